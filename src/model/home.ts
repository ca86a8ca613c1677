// Settings for the `home` service: where the members' home folders are stored. Pure.
import { z } from 'zod';
import { readable, settingsError, withoutUnknown } from './schema.ts';
import type { ClusterView, ServiceReport, ViewNode } from './view.ts';

export const service = 'home';
/** The mount point for the home folders on every member. */
export const homeFolder = '/home';

export const shape = z.strictObject({
  storage: z
    .string()
    .max(1000)
    .regex(
      // The path is written to a systemd unit, so it must not contain white space, or a % that systemd would expand.
      /^(none|replicated|[A-Za-z0-9][\w.:-]*:\/[\w./@+-]*)$/,
      'must be none, replicated, or an NFS server such as fs1:/export/home',
    )
    .describe(
      'Where the home folders are stored: `none` (each member has its own, as in a new cluster), `replicated` (on three members) or `SERVER:/PATH` (on an existing NFS server).',
    ),
});
export type HomeSettings = z.infer<typeof shape>;

export const noStorage: HomeSettings = { storage: 'none' };

/** The settings in `value`, or the reason why they are invalid. */
export function settingsFrom(value: unknown): HomeSettings | { readonly refused: string } {
  const { data, error } = shape.safeParse(value);
  return data ?? { refused: settingsError(error, ['storage']) };
}

/** The settings in the cluster state; undefined if this version of ClusterOS cannot read them. */
export function settingsIn({ settings }: Pick<ClusterView, 'settings'>): HomeSettings | undefined {
  const decided = settings[service];
  if (!decided) return noStorage;
  return readable(settingsFrom(withoutUnknown(shape, decided.settings)));
}

export const foreignHomeText = (home: string, owner: number): string =>
  `${home} belongs to somebody else (UID ${owner}): move the folder away (see "Repair a home folder" in operations.md)`;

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

/** The evidence in a storage report. */
export const marks = {
  /** The member has a copy on its disk, even if GlusterFS is not working at the moment. */
  copy: 'copy',
  /** A copy is missing some files, or it is unknown whether one does. */
  incomplete: 'incomplete',
  /** The copies contradicted each other when they were last compared. */
  splitBrain: 'split-brain',
  /** The copy has just started, so some members may not have connected to it yet. */
  young: 'young',
  /** Followed by the size of the system disk in MiB, if the copy is on that disk. */
  sharedDisk: 'shared-disk-mib=',
  /** The copy was started by an older agent, without the filter that protects the reserve. */
  unfiltered: 'unfiltered',
  /** The copy has a disk of its own. */
  ownDisk: 'own-disk',
  /** The system disk is running out of inodes. */
  fewInodes: 'few-inodes',
} as const;

export const hasMark = (node: ViewNode, mark: string): boolean =>
  storageReport(node)?.evidence?.includes(mark) === true;
