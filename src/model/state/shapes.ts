// The schemas that log entries and snapshots share.
import { z } from 'zod';
import { nestingMax, runScriptLengthMax } from '../limits.ts';

export const text = z.string();
export const count = z.int().min(0);
export const texts = z.array(text).readonly();

/**
 * An object whose values all match `value`. Use this instead of `z.record`, which does not check the key `__proto__`. That matters here,
 * because entries and snapshots are stored as they arrived, with the fields that only newer agents know.
 */
export function table<Value extends z.ZodType>(value: Value) {
  const checkProto = (given: unknown, context: z.RefinementCtx) => {
    const own = Object.getOwnPropertyDescriptor(Object(given), '__proto__');
    if (own && !value.safeParse(own.value).success) context.addIssue('invalid value for __proto__');
    return given;
  };
  return z.preprocess(checkProto, z.record(text, value)) as z.ZodType<
    Readonly<Record<string, z.infer<Value>>>
  >;
}

/** True if parsed JSON is nested so deeply that a recursive function could overflow the stack on it. */
export function isTooDeep(value: unknown, levels = nestingMax): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return levels === 0 || Object.values(value).some(each => isTooDeep(each, levels - 1));
}

export const settings = table(z.unknown());
export const drainPhase = z.enum(['draining', 'drained']);

/** A record that a service shares with all members. Only the service interprets the fields. */
export const serviceRecord = z.object({
  /** A later record with the same key replaces this one. */
  key: text,
  /** Name and message of the event that each member reports when the record is added. */
  event: text,
  message: text,
  fields: table(z.union([text, count])),
});
/** An event for the cluster history (history.ts). */
export const recordedEvent = z.object({
  atMs: count,
  event: text,
  level: z.enum(['info', 'warn', 'error']),
  member: text,
  message: text,
  /** The service that the event is about, if any. */
  service: text.exactOptional(),
});
/** A shell command that an administrator wants `nodes` to run as root. */
export const run = z.object({
  id: text.regex(/^[0-9a-f]{32}$/),
  script: text.max(runScriptLengthMax),
  nodes: texts,
  timeoutS: count,
  atMs: count,
});
