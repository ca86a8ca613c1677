// Settings for the `home` service: where the shared folders are stored. Pure.

import { z } from 'zod';
import { sharedFolder } from './folders.ts';
import { remembered } from './remembered.ts';
import type { Condition, ServiceReport } from './report.ts';
import { hasCondition } from './report.ts';
import { readable, settingsError, withoutUnknown } from './schema.ts';
import { numberOf } from './tags.ts';
import type { ClusterView, ViewNode } from './view.ts';

export { homesFolder, isShared, projectsFolder, sharedFolder } from './folders.ts';

export const service = 'home';
/** The folder for Kubernetes volumes. */
export const volumesFolder = `${sharedFolder}/.kubernetes`;
/** The folder in which each member tests that it can write. */
export const probeFolder = `${sharedFolder}/.health`;
/** New files are written here, where only root can reach them, and then renamed. */
export const stagingFolder = `${sharedFolder}/.staging`;
/** Keeps what a member had in its own /cluster before the shared storage was mounted there. */
export const formerFolder = `${sharedFolder}.old`;

const storage = z
  .string()
  .max(400)
  .regex(
    // The path is written to a systemd unit, so it must not contain white space, or a % that systemd would expand.
    /^(none|replicated|[A-Za-z0-9][\w.:-]*:\/[\w./@+-]*)$/,
    'must be none, replicated, or an NFS server such as fs1:/export/lab',
  );

export const homeShape = z.strictObject({
  storage: storage
    .default('none')
    .describe(
      'Where `/cluster` is stored: `none` (each member has its own, as in a new cluster), `replicated` (on three members) or `SERVER:/PATH` (on an existing NFS server).',
    ),
  moveFiles: z
    .boolean()
    .default(true)
    .describe(
      'Whether the files move along when the storage changes. Turn it off if the old storage is lost.',
    ),
});

/** A change of the storage that is in progress (src/operations/move-storage.ts). `by` is the ID of the member that copies the files. */
const storageMove = z.object({
  from: storage,
  stage: z.enum(['preparing', 'draining', 'copying']),
  by: z.string(),
});
export type StorageMove = z.infer<typeof storageMove>;

export const storedHomeShape = homeShape.extend({ move: storageMove.optional() });
export type HomeSettings = z.infer<typeof storedHomeShape>;

export const noStorage: HomeSettings = { storage: 'none', moveFiles: true };

/** The settings in `value`, or the reason why they are invalid. */
export function settingsFrom(value: unknown): HomeSettings | { readonly refused: string } {
  const { data, error } = storedHomeShape.safeParse(value);
  return data ?? { refused: settingsError(error, Object.keys(homeShape.shape)) };
}

/** The settings in the cluster state; undefined if this version of ClusterOS cannot read them. */
export function settingsIn({ settings }: Pick<ClusterView, 'settings'>): HomeSettings | undefined {
  const decided = settings[service];
  return decided ? parsed(decided) : noStorage;
}

const parsed = remembered(({ settings }: { readonly settings: unknown }) =>
  readable(settingsFrom(withoutUnknown(storedHomeShape, settings))),
);

/** The storage that the members mount now. During a move, that is the old one until no job runs any more. */
export function storageInUse(view: Pick<ClusterView, 'settings'>): string | undefined {
  const { storage, move } = settingsIn(view) ?? {};
  return move && move.stage !== 'copying' ? move.from : storage;
}

/** Whether the replicated storage has the files, or is about to get them. */
export function usesReplicas(view: Pick<ClusterView, 'settings'>): boolean {
  const { storage, move } = settingsIn(view) ?? {};
  return storage === 'replicated' || move?.from === 'replicated';
}

export const foreignHomeText = (home: string, owner: number): string =>
  `${home} belongs to somebody else (UID ${owner}): as root, move the folder away`;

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

/** Whether a report for this service is about the storage, and not only about one member's use of it. */
export const isOfStorage = ({ role }: ServiceReport) => role === 'storage' || role === 'coordinator';

export const mountReport = ({ reports }: ViewNode): ServiceReport | undefined =>
  reports.find(each => each.service === service && each.role === 'mount');

/** The free space that a member has for a copy, as it was when its agent last looked. */
export const roomGibOf = (node: ViewNode): number => numberOf(node, 'home-room-gib');

export const copyHas = (node: ViewNode, condition: Condition): boolean =>
  hasCondition(storageReport(node), condition);

/** The space that the home folders use now, and the space that is left for them, in bytes. The largest folder comes first. */
export const homeUsage = z.object({
  usedBytes: z.number(),
  freeBytes: z.number(),
  folders: z.array(z.object({ name: z.string(), bytes: z.number() })),
});
export type HomeUsage = z.infer<typeof homeUsage>;
