// Ensures that each command is applied only once (Raft dissertation, section 6.3). If the leader fails before it replies, the client
// retries the command. The cluster state stores each client's last request, so a duplicate request has no effect and receives the original
// reply.
import { sessionsMax } from '../limits.ts';

/** Identifies a request. Each client numbers its requests in ascending order and sends them one at a time. */
export interface Session {
  /** Random ID of the client. */
  readonly client: string;
  readonly seq: number;
  /** The operator who sent the request, as shown in the cluster history. Absent if a program sent the request. */
  readonly by?: string;
  /** Wall-clock time of the request, as shown in the cluster history. */
  readonly atMs?: number;
}

/** A client's last request and its outcome. */
export interface LastRequest extends Session {
  /** Log index of the request. */
  readonly index: number;
  /** Why the command was refused; empty if it was applied. */
  readonly refused: string;
}

/** Each client's last request, oldest first. Stored as a list, because an object with many random keys would be slow to copy. */
export type Sessions = readonly LastRequest[];

/**
 * Returns the original outcome of a retried request. Returns `stale-request` if the client has already sent a later request, or undefined
 * if the request is new.
 */
export function earlierOutcome(sessions: Sessions, { client, seq }: Session): string | undefined {
  const last = sessions.find(each => each.client === client);
  if (!last || seq > last.seq) return undefined;
  return seq === last.seq ? last.refused : 'stale-request';
}

/** Records the outcome of a request. If there are too many clients, evicts the one with the oldest request. */
export function withOutcome(
  sessions: Sessions,
  { client, seq }: Session,
  index: number,
  refused: string,
): Sessions {
  const others = sessions.filter(each => each.client !== client);
  return [...others.slice(Math.max(0, others.length + 1 - sessionsMax)), { client, seq, index, refused }];
}
