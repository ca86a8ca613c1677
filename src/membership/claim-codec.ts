// Encodes claims (members' signed descriptions of themselves), and validates claims received from peers or read from disk.

import { z } from 'zod';
import { capabilities, factsShape } from '../model/facts.ts';
import { tagProblem } from '../model/members.ts';
import { reportShape } from '../model/report.ts';
import { safeText as text } from '../model/report-fields.ts';
import {
  absurdCount,
  capabilitiesMax,
  claimBytesMax,
  formerClustersMax,
  lossyMax,
  problemsMax,
  servicesMax,
} from './limits.ts';
import type { Claim } from './member.ts';

const id = z.string().regex(/^[0-9a-f]{32}$/);
/** HOST:PORT, with IPv6 addresses in brackets. Ports above 65535 are rejected, because they would make Node.js throw an error. */
const address = text.refine(
  value => Number(/^(?:\[[0-9a-fA-F:.]+\]|[^\s:[\]]+):(\d{1,5})$/.exec(value)?.[1]) <= 65_535,
);
/** A plausible counter value. */
const count = z.int().min(0).max(absurdCount);

export const isAddress = (value: unknown): boolean => address.safeParse(value).success;

/** The order here determines the order of the fields in the signed text. */
export const claimShape = z.object({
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
  // A newer agent may have others.
  capabilities: z
    .array(text)
    .max(capabilitiesMax)
    .transform(names => names.flatMap(name => capabilities.find(known => known === name) ?? [])),
  facts: factsShape.default({}),
  tags: z.record(z.string(), z.string()),
  services: z.array(reportShape).max(servicesMax),
  lossy: z.array(id).max(lossyMax),
  clusterVersion: count,
  problems: z.array(text).max(problemsMax),
  formerClusters: z.array(id).max(formerClustersMax),
  observedGeneration: count.exactOptional(),
}) satisfies z.ZodType<Claim>;
const fields = claimShape.keyof().options;
const counters: readonly unknown[] = ['epoch', 'incarnation', 'clusterSize', 'clusterVersion'];

export function claimText(claim: Claim): string {
  return JSON.stringify(Object.fromEntries(fields.map(field => [field, claim[field]])));
}

/**
 * True if `body` begins like a claim that the same process has since replaced. This needs no validation. A busy node gets such claims from
 * all its neighbours, and validating them would keep it busy.
 */
export function isOutdated(
  body: string,
  latestOf: (id: string) => Omit<Claim, 'state'> | undefined,
): boolean {
  const [, id = '', epoch, boot, incarnation] =
    /^\{"id":"(\w+)","epoch":(\d+),"boot":"([^"]*)","incarnation":(\d+),/.exec(body) ?? [];
  const latest = latestOf(id);
  return latest?.epoch === Number(epoch) && latest.boot === boot && latest.incarnation > Number(incarnation);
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
