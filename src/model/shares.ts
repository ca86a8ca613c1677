// Settings for the `shares` service: how members are divided between jobs, pods and people. Pure.
import { z } from 'zod';
import { settingsError, textual } from './schema.ts';
import { sectionReader } from './section.ts';
import { hasTags } from './tags.ts';
import type { ClusterView, ViewNode } from './view.ts';

export const service = 'shares';

const cores = z.int().min(0).max(4096).optional();
const mib = z.int().min(256, 'must be at least 256 MiB').optional();

const rule = z.strictObject({
  tags: z
    .record(z.string(), textual)
    .default({})
    .describe('The rule applies to machines with all these tags.'),
  podCores: cores.describe('Cores for pods, as `nproc` counts them. Default: one physical core.'),
  podMemoryMib: mib.describe('Memory for pods. Default: 1024.'),
  desktopCores: cores.describe('Cores for the desktop of a workstation or laptop. Default: a quarter.'),
  desktopMemoryMib: mib.describe('Memory for that desktop. Default: a quarter, and at least 4096.'),
  loginMemoryMib: mib.describe('Memory for all logins together. Default: a tenth, from 1024 to 8192.'),
  gpus: z.enum(['jobs', 'pods', 'none']).optional().describe('Who gets the GPUs. Default: jobs.'),
  gpuShards: z.int().min(0).max(64).optional().describe('Number of jobs that can share one GPU. Default: 0.'),
  integratedGpus: z
    .boolean()
    .optional()
    .describe('Whether to offer graphics built into an AMD processor. Default: false.'),
});
export const sharesShape = z.strictObject({
  rules: z
    .array(rule)
    .max(64)
    .default([])
    .describe('Rules with more tags override rules with fewer, and later rules override earlier ones.'),
});

export type Rule = z.infer<typeof rule>;

export function settingsFrom(value: unknown): z.infer<typeof sharesShape> | { readonly refused: string } {
  const { data, error } = sharesShape.safeParse(value ?? {});
  return data ?? { refused: settingsError(error, ['rules', ...Object.keys(rule.shape)]) };
}

export const settingsIn = sectionReader(service, sharesShape, settingsFrom);

export const rulesIn = (view: Pick<ClusterView, 'settings'>): readonly Rule[] => settingsIn(view).rules;

/** The operator's choices for one member. */
export function ruleFor(
  view: Pick<ClusterView, 'settings'>,
  node: Pick<ViewNode, 'tags'> | undefined,
): Omit<Rule, 'tags'> {
  const matching = node ? rulesIn(view).filter(({ tags }) => hasTags(node, tags)) : [];
  return Object.assign(
    {},
    ...matching.toSorted((a, b) => Object.keys(a.tags).length - Object.keys(b.tags).length),
  );
}
