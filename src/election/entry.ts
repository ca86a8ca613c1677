// Defines the entries of the Raft log, and parses them from disk and from peers.
import { z } from 'zod';

import type { Command } from '../model/state/command.ts';
import { commandFrom, migratedCommand } from '../model/state/command.ts';
import type { Session } from '../model/state/sessions.ts';
import { count, isTooDeep, text, texts } from '../model/state/shapes.ts';
import type { Configuration } from './quorum.ts';

export type Payload =
  /** First entry of a leader's term (Raft, section 8). */
  | { readonly kind: 'noop' }
  | { readonly kind: 'configuration'; readonly configuration: Configuration }
  /** A command that belongs to a client session is applied at most once, even if the log contains it several times. */
  | { readonly kind: 'command'; readonly command: Command; readonly session?: Session };

export interface Entry {
  readonly index: number;
  readonly term: number;
  readonly payload: Payload;
}

export const sessionShape = z.object({
  client: text,
  seq: count,
  by: text.optional(),
  atMs: count.optional(),
});
export const configurationShape = z.object({ voters: texts, outgoing: texts, learners: texts });

/** Parses a Raft configuration. Returns undefined if it is malformed. */
export function configurationFrom(value: unknown): Configuration | undefined {
  return configurationShape.safeParse(value).data;
}

/** Parses the payload of a log entry, or returns the reason this agent cannot read it. */
export function payloadFrom(value: unknown): Payload | { readonly refused: string } {
  if (isTooDeep(value)) return { refused: 'the entry is nested too deeply' };
  const { kind, configuration, command, session } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (kind === 'noop') return { kind };
  if (kind === 'configuration') {
    const isValid = configurationFrom(configuration) !== undefined;
    return isValid ? (value as Payload) : { refused: 'the configuration is malformed' };
  }
  if (kind !== 'command') return { refused: 'unknown entry type' };
  const given = commandFrom(command);
  const read = 'refused' in given ? (migratedCommand(command) ?? given) : given;
  if ('refused' in read) return read;
  const isValid = sessionShape.optional().safeParse(session).success;
  if (!isValid) return { refused: `the command ${read.kind} is malformed` };
  return { ...(value as object), kind, command: read };
}
