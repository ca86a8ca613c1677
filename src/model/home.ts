// Settings for the `home` service: where the members' home folders are stored. Pure.
import { z } from 'zod';
import type { Condition, ServiceReport } from './report.ts';
import { hasCondition } from './report.ts';
import { readable, settingsError, withoutUnknown } from './schema.ts';
import type { ClusterView, ViewNode } from './view.ts';

export const service = 'home';
/** The mount point for the home folders on every member. */
export const homeFolder = '/home';

export const homeShape = z.strictObject({
  storage: z
    .string()
    .max(1000)
    .regex(
      // The path is written to a systemd unit, so it must not contain white space, or a % that systemd would expand.
      /^(none|replicated|[A-Za-z0-9][\w.:-]*:\/[\w./@+-]*)$/,
      'must be none, replicated, or an NFS server such as fs1:/export/home',
    )
    .default('none')
    .describe(
      'Where the home folders are stored: `none` (each member has its own, as in a new cluster), `replicated` (on three members) or `SERVER:/PATH` (on an existing NFS server).',
    ),
});
export type HomeSettings = z.infer<typeof homeShape>;

export const noStorage: HomeSettings = { storage: 'none' };

/** The settings in `value`, or the reason why they are invalid. */
export function settingsFrom(value: unknown): HomeSettings | { readonly refused: string } {
  const { data, error } = homeShape.safeParse(value);
  return data ?? { refused: settingsError(error, ['storage']) };
}

/** The settings in the cluster state; undefined if this version of ClusterOS cannot read them. */
export function settingsIn({ settings }: Pick<ClusterView, 'settings'>): HomeSettings | undefined {
  const decided = settings[service];
  if (!decided) return noStorage;
  return readable(settingsFrom(withoutUnknown(homeShape, decided.settings)));
}

export const foreignHomeText = (home: string, owner: number): string =>
  `${home} belongs to somebody else (UID ${owner}): move the folder away (see "Repair a home folder" in files.md)`;

/** The folder for Kubernetes volumes, within the shared home folders. */
export const volumesFolder = '/home/.kubernetes';
/** The folder in which each member tests that it can write. */
export const probeFolder = '/home/.health';
/** The user and group `nobody`, to which root squash maps root. It owns the folders of services. */
export const nobodyId = 65_534;

/** The members that store the home folders, in the order of their assignments. */
export function storageMembers({ assignments, nodes }: ClusterView): readonly ViewNode[] {
  return assignments
    .filter(each => each.service === service && each.role === 'storage')
    .toSorted((a, b) => a.token - b.token)
    .flatMap(({ node }) => nodes.find(({ id }) => id === node) ?? []);
}

/** A member's own report on its copy of the home folders. */
export function storageReport({ reports }: ViewNode): ServiceReport | undefined {
  return reports.find(each => each.service === service && each.role === 'storage');
}

export const mountReport = ({ reports }: ViewNode): ServiceReport | undefined =>
  reports.find(each => each.service === service && each.role === 'mount');

export const copyHas = (node: ViewNode, condition: Condition): boolean =>
  hasCondition(storageReport(node), condition);

/** The space that the home folders use now, and the space that is left for them, in bytes. The largest folder comes first. */
export const homeUsage = z.object({
  usedBytes: z.number(),
  freeBytes: z.number(),
  folders: z.array(z.object({ name: z.string(), bytes: z.number() })),
});
export type HomeUsage = z.infer<typeof homeUsage>;
