// Settings for the `home` service: where the shared folders are stored. Pure.

import { z } from 'zod';
import { sharedFolder } from './folders.ts';
import type { ServiceReport } from './report.ts';
import { settingsError } from './schema.ts';
import { sectionReader } from './section.ts';
import { copiesOf } from './state/storage.ts';
import { statusIn } from './statuses.ts';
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

/** The file by which a member knows that the lab's own file system is mounted. */
export const sharedMark = '.clusteros-shared';
/** Has this member's copies of the replicated storage. Only root can enter it. */
export const copiesFolder = '/srv/clusteros';
export const storagePackages = ['conntrack', 'drbd-utils', 'nfs-kernel-server', 'xfsprogs'] as const;

/** The address at which each member finds the server of the replicated storage, wherever that is. It never appears on a network. */
export const serviceIp = '169.254.20.49';
/**
 * The firewall lets no user answer on these ports, and NFS clients choose theirs from 665 upwards. At 2049, a client could reach the machine's own server,
 * which would tell programs that their files are gone.
 */
export const nfsPort = 649;
/** DRBD's port for each of a member's two devices. */
export const replicationPorts = [650, 651] as const;
export const storagePorts: readonly number[] = [nfsPort, ...replicationPorts];

const ipv4 = z.ipv4();
export const isIpv4 = (text: string): boolean => ipv4.safeParse(text).success;

/** Whether the storage is a file system that the lab mounts itself. */
export const isPath = (storage: string): boolean => storage.startsWith('/');

const storage = z
  .string()
  .max(400)
  .regex(
    // The path is written to a systemd unit, so it must not contain white space, or a % that systemd would expand.
    /^(none|replicated|[A-Za-z0-9][\w.:-]*:\/[\w./@+-]*|(?!\/cluster(\/|$))(\/[\w@+][\w.@+-]*)+)$/,
    'must be none, replicated, an NFS server such as fs1:/export/lab, or a folder outside /cluster such as /lustre/lab',
  );

export const homeShape = z.strictObject({
  storage: storage
    .default('none')
    .describe(
      'Where `/cluster` is stored: `none` (each machine has its own), `replicated` (on two machines), `SERVER:/PATH` (on an existing NFS server) or `/PATH` (in a file system that every machine has mounted there).',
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
  /** Set if the files go back, because the move was cancelled or has failed. */
  isReturn: z.boolean().optional(),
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

export const settingsIn = sectionReader(service, storedHomeShape, settingsFrom);

/** The storage that the members mount now. During a move, that is the old one until no job runs any more. */
export function storageInUse(view: Pick<ClusterView, 'settings'>): string {
  const { storage, move } = settingsIn(view);
  return move && move.stage !== 'copying' ? move.from : storage;
}

/** Whether the replicated storage has the files, or is about to get them. */
export function usesReplicas(view: Pick<ClusterView, 'settings'>): boolean {
  const { storage, move } = settingsIn(view);
  return storage === 'replicated' || move?.from === 'replicated';
}

/** The user and group `nobody`, to which root squash maps root. It owns the folders of services. */
export const nobodyId = 65_534;

/** The members with a copy of the replicated storage, the older copy first. */
export const storageMembers = ({ storage, nodes }: ClusterView): readonly ViewNode[] => [
  ...new Set(
    copiesOf(storage)
      .toSorted((a, b) => a.id - b.id)
      .flatMap(({ node }) => nodes.find(({ id }) => id === node) ?? []),
  ),
];

/** A member reports one of these two roles. A copy is `absent` on a member that has none. */
export const serverRole = 'file-server';
export const copyRole = 'copy';

/** Whether a report for this service is about the storage, and not only about one member's use of it. */
export const isOfStorage = ({ role }: ServiceReport) => role === serverRole || role === copyRole;

export const storageReport = ({ reports }: ViewNode): ServiceReport | undefined =>
  reports.find(each => each.service === service && isOfStorage(each));

export const mountReport = ({ reports }: ViewNode): ServiceReport | undefined =>
  reports.find(each => each.service === service && each.role === 'mount');

/** The space that the home folders use now, and the space that is left for them, in bytes. The largest folder comes first. */
export const homeUsage = z.object({
  usedBytes: z.number(),
  freeBytes: z.number(),
  /** What the volume can still grow by. */
  growthBytes: z.number(),
  folders: z.array(z.object({ name: z.string(), bytes: z.number(), quotaBytes: z.number() })),
});
export type HomeUsage = z.infer<typeof homeUsage>;

export const mountStatus = (node: ViewNode) => statusIn(mountReport(node), 'mount');
