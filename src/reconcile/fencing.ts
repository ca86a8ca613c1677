// Persists fencing tokens on this machine. The agent saves a role assignment's token before acting on the assignment, and rejects
// assignments with smaller tokens. Otherwise, a leader that had been paused, or an agent that was restored from a backup, could reinstate
// an outdated assignment.
import { z } from 'zod';
import { textOf } from '../host/file-text.ts';
import type { Host } from '../host/host.ts';
import { SerialQueue } from '../host/serial.ts';
import { newProblem } from '../model/problems/catalogue.ts';
import { ServiceError } from '../model/service-error.ts';
import type { Assignment } from '../model/state/cluster-state.ts';
import { parseStored } from '../model/stored.ts';

/** The highest token of each role, by `SERVICE/ROLE`. */
export const tokensShape = z.record(z.string(), z.int());

export interface Fence {
  /**
   * Saves the token of `assignment` to disk if it is the highest seen so far for the role.
   * @throws ServiceError `stale-token` for an older token
   */
  admit(host: Host, assignment: Assignment): Promise<void>;
  /** Whether `assignment` is the last one that was admitted for its role. */
  has(host: Host, assignment: Assignment): Promise<boolean>;
}

/** Creates a fence that stores its tokens in `file`. The parent folder must exist. */
export function fenceIn(file: string): Fence {
  const mutex = new SerialQueue();
  return {
    // Roles are reconciled in parallel and share this file, so serialise updates to it.
    admit: (host, assignment) => mutex.run(() => admitNext(host, file, assignment)),
    has: async (host, { service, role, token }) => (await read(host, file))[`${service}/${role}`] === token,
  };
}

async function admitNext(host: Host, file: string, { service, role, token }: Assignment): Promise<void> {
  const tokens = await read(host, file);
  const key = `${service}/${role}`;
  const newest = tokens[key] ?? 0;
  if (token < newest) {
    throw new ServiceError(newProblem('stale-token', { service, role, token, newest }), {
      isPermanent: true,
    });
  }
  if (token > newest)
    await host.writeFile(file, `${JSON.stringify({ ...tokens, [key]: token })}\n`, { mode: 0o600 });
}

async function read(host: Host, file: string): Promise<Readonly<Record<string, number>>> {
  const text = (await textOf(host, file)) ?? '{}';
  return parseStored(tokensShape, text, file, newProblem('fencing-damaged', { file }));
}
