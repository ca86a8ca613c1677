// The recorded history of a trial: the clients' writes and their outcomes, the logs on the nodes' disks, and the reported leaders.
import type { Payload } from '../../../src/election/entry.ts';
import type { Saved } from '../../../src/election/replica.ts';

/** A write to a register. Only one client writes to each register, so the order of the writes is known. */
export interface Write {
  /** Name of the register: "override of <id>" or "voters wanted". */
  readonly register: string;
  readonly value: string;
  /** ID of the request. The cluster uses it to recognise repeated requests. Empty if the request has no ID. */
  readonly request: string;
}

/** "unknown" means that the write may have been committed, or may be committed later. */
export type Outcome = 'acknowledged' | 'refused' | 'unknown';

/**
 * A write as its client saw it. Repeated requests count as one write. A client starts a write only after the previous write has returned.
 */
export interface Operation extends Write {
  /** Logical times at which the write started and returned. All clients share the same logical clock. */
  readonly invokedAt: number;
  readonly returnedAt: number;
  readonly outcome: Outcome;
  /** The agent's error message; empty for an acknowledged write. */
  readonly answer: string;
}

/** The content of a node's log, read from disk while the node was down. */
export interface DiskLog {
  readonly node: string;
  readonly saved: Pick<Saved, 'clusterId' | 'term' | 'votedFor' | 'commitIndex' | 'base' | 'entries'>;
}

/** The leader of a term, as reported by one node. */
export interface LeaderReport {
  readonly reporter: string;
  readonly term: number;
  readonly leader: string;
}

export interface History {
  /** All writes, in the order in which they started. */
  readonly operations: readonly Operation[];
  /** All logs, in the order in which they were read. The last log of each node shows its final state. */
  readonly diskLogs: readonly DiskLog[];
  readonly leaders: readonly LeaderReport[];
  /** The last log index that every node had applied at the end, as reported by the nodes. */
  readonly decidedIndex: number;
}

/** Returns the client's write in a log entry; undefined if the entry contains no write. */
export function writeIn(payload: Payload): Write | undefined {
  if (payload.kind !== 'command') return undefined;
  const { command, session } = payload;
  const request = session?.client ?? '';
  if (command.kind === 'override-voter')
    return { register: `override of ${command.node}`, value: command.override, request };
  if (command.kind === 'want-voters')
    return { register: 'voters wanted', value: String(command.count), request };
  return undefined;
}
