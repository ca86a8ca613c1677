// Encodes claims (members' signed descriptions of themselves), and validates claims received from peers or read from disk.
import { z } from 'zod';
import {
  absurdCount,
  capabilitiesMax,
  claimBytesMax,
  evidenceMax,
  formerClustersMax,
  lossyMax,
  problemsMax,
  servicesMax,
  tagBytesMax,
  textLengthMax,
} from './limits.ts';
import type { Claim } from './member.ts';

// biome-ignore lint/suspicious/noControlCharactersInRegex: this pattern finds control characters
const controlCharacters = /[\u0000-\u001f\u007f-\u009f]/;

/** Returns why the tags are invalid, or undefined if they are valid. */
export function tagProblem(tags: Readonly<Record<string, string>>): string | undefined {
  for (const [key, value] of Object.entries(tags)) {
    if (!/^[a-z0-9]([a-z0-9._/-]{0,61}[a-z0-9])?$/.test(key))
      return `invalid tag key "${key.slice(0, 80)}": use 1 to 63 lower-case letters, digits, ".", "_", "/" and "-"`;
    if (value.length > 256 || controlCharacters.test(value))
      return `invalid value for tag "${key}": use at most 256 characters and no control characters`;
  }
  const bytes = Buffer.byteLength(JSON.stringify(tags));
  return bytes > tagBytesMax
    ? `the tags take up ${bytes} bytes, but the maximum is ${tagBytesMax}: remove or shorten some tags`
    : undefined;
}

/** Text that is safe to show in a terminal or a log. */
const text = z
  .string()
  .max(textLengthMax)
  .refine(value => !controlCharacters.test(value));
const id = z.string().regex(/^[0-9a-f]{32}$/);
/** HOST:PORT, with IPv6 addresses in brackets. Ports above 65535 are rejected, because they would make Node.js throw an error. */
const address = text.refine(
  value => Number(/^(?:\[[0-9a-fA-F:.]+\]|[^\s:[\]]+):(\d{1,5})$/.exec(value)?.[1]) <= 65_535,
);
/** A plausible counter value. */
const count = z.int().min(0).max(absurdCount);

export const isAddress = (value: unknown): boolean => address.safeParse(value).success;

const reportStates = ['starting', 'ready', 'draining', 'drained', 'failing', 'released', 'absent'] as const;
const report = z.object({
  service: text,
  role: text,
  token: count,
  // A newer agent may report other states. `starting` is the safe reading: nobody relies on such a role, and nobody moves it.
  state: text.transform(state => reportStates.find(known => known === state) ?? 'starting'),
  step: text,
  reason: text,
  detail: text,
  keyId: text.exactOptional(),
  settingsVersion: count.exactOptional(),
  evidence: z.array(text).max(evidenceMax).exactOptional(),
  drainId: count.exactOptional(),
});

/** The order here determines the order of the fields in the signed text. Older agents do not send the fields that have defaults. */
const claimShape = z.object({
  id,
  epoch: count,
  boot: text,
  incarnation: count,
  state: z.enum(['alive', 'left']),
  name: text,
  address,
  version: text,
  clusterId: id.or(z.literal('')),
  clusterSize: count,
  capabilities: z.array(text).max(capabilitiesMax),
  tags: z.record(z.string(), z.string()),
  services: z.array(report).max(servicesMax),
  lossy: z.array(id).max(lossyMax),
  clusterVersion: count.default(1),
  problems: z.array(text).max(problemsMax).default([]),
  formerClusters: z.array(id).max(formerClustersMax).default([]),
  observedGeneration: count.exactOptional(),
}) satisfies z.ZodType<Claim>;
const fields = claimShape.keyof().options;
const counters: readonly unknown[] = ['epoch', 'incarnation', 'clusterSize', 'clusterVersion'];

export function claimText(claim: Claim): string {
  return JSON.stringify(Object.fromEntries(fields.map(field => [field, claim[field]])));
}

/** Parses and validates `body`. Returns the claim without unknown fields, or the reason it was rejected. Never throws. */
export function claimFrom(body: string): Claim | 'oversized' | 'malformed' | 'absurd' {
  if (body.length > claimBytesMax) return 'oversized';
  let value: unknown;
  try {
    value = JSON.parse(body);
  } catch {
    return 'malformed';
  }
  const { data, error } = claimShape.safeParse(value);
  if (!data) return error.issues.every(({ path }) => counters.includes(path[0])) ? 'absurd' : 'malformed';
  return tagProblem(data.tags) === undefined ? data : 'oversized';
}
