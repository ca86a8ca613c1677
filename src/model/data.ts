// Settings for the `data` service: large folders of a member or a NAS that every member mounts. They have one copy, and no backup. Pure.
import { z } from 'zod';
import { dataFolder } from './folders.ts';
import { faultOf } from './report.ts';
import { settingsError } from './schema.ts';
import { sectionReader } from './section.ts';
import { statusIn } from './statuses.ts';
import type { ClusterView, ViewNode } from './view.ts';

export const service = 'data';

/** Each folder of a member has its own NFS server, at one of these ports. IANA's 601 and 623 are in use on real machines. */
export const dataPorts = { first: 602, last: 621 } as const;
/** As many as a report can list. It is fewer than the ports, so that a port rests before it is used again. */
const foldersMax = 16;

const folder = z.strictObject({
  name: z
    .string()
    .regex(/^[A-Za-z0-9][\w.-]{0,39}$/, 'must have 1 to 40 letters, digits, ".", "_" and "-"')
    .describe('The folder appears as `/cluster-data/NAME`.'),
  source: z
    .string()
    .max(200)
    // It is written to a systemd unit, so it must not contain white space, or a % that systemd would expand.
    .regex(
      /^[A-Za-z0-9][\w.-]*:(\/|(\/(?!\.\.?(\/|$))[\w.@+-]+)+)$/,
      'must be a machine or an NFS server, and a path without spaces, such as atlas:/mnt/raid',
    )
    .describe('`MACHINE:/PATH` (a folder of a machine) or `SERVER:/PATH` (an export of an NFS server).'),
  readOnly: z.boolean().default(false).describe('Whether the folder is read-only.'),
});

/** The file system that had a member's folder when it was added. `id` is its UUID, or else its source, such as the name in a ZFS pool. */
export const diskShape = z.object({ mountPoint: z.string().max(200), id: z.string().max(400) });
export type Disk = z.infer<typeof diskShape>;

const port = z.int().min(dataPorts.first).max(dataPorts.last);
/** `served` is absent for the export of a NAS. */
const storedFolder = folder.extend({ served: z.object({ port, disk: diskShape }).optional() });
export type DataFolder = z.infer<typeof storedFolder>;
export type MemberFolder = DataFolder & { readonly served: NonNullable<DataFolder['served']> };

export const dataShape = z.strictObject({
  folders: z
    .array(folder)
    .max(foldersMax)
    .default([])
    .describe('Large folders that all machines mount below `/cluster-data`. They are in no backup.'),
});

export const storedDataShape = z.strictObject({
  folders: z.array(storedFolder).max(foldersMax).default([]),
  /** The names of the folders that the last change has added. It is in effect once these work, whatever the others do. */
  added: z.array(folder.shape.name).max(foldersMax).default([]),
  /** The port that was given out last. */
  lastPort: port.default(dataPorts.last),
});
export type DataSettings = z.infer<typeof storedDataShape>;

export const noData: DataSettings = { folders: [], added: [], lastPort: dataPorts.last };

/** The settings in `value`, or the reason why they are invalid. */
export function settingsFrom(value: unknown): DataSettings | { readonly refused: string } {
  const { data, error } = storedDataShape.safeParse(value);
  return data ?? { refused: settingsError(error, Object.keys(folder.shape)) };
}

export const settingsIn = sectionReader(service, storedDataShape, settingsFrom);

export const dataFoldersIn = (view: Pick<ClusterView, 'settings'>): readonly DataFolder[] =>
  settingsIn(view).folders;

/** Where users find the folder. */
export const pathOf = ({ name }: Pick<DataFolder, 'name'>): string => `${dataFolder}/${name}`;

/** `machine` is the name of a member, or the address of a NAS. */
export function sourceOf({ source }: Pick<DataFolder, 'source'>): { machine: string; path: string } {
  const [machine = '', path = ''] = source.split(':');
  return { machine, path };
}

export const isOfMember = (each: DataFolder): each is MemberFolder => each.served !== undefined;

/** The folders on the disks of the member with this name. */
export const foldersOn = (view: Pick<ClusterView, 'settings'>, member: string): readonly MemberFolder[] =>
  dataFoldersIn(view)
    .filter(isOfMember)
    .filter(each => sourceOf(each).machine === member);

/** Undefined if no member has that name, as after its removal. A reinstalled machine that gets the name serves the folder again. */
export const memberOf = ({ nodes }: ClusterView, each: MemberFolder): ViewNode | undefined =>
  nodes.find(({ name }) => name === sourceOf(each).machine);

/** Whether the member has last reported that it serves the folder. */
export const serves = ({ reports }: ViewNode, { served }: MemberFolder): boolean =>
  reports.some(report => statusIn(report, 'data').servedPorts?.includes(served.port));

/** Whether a data folder does not work on this member. */
export const missesData = (node: ViewNode | undefined): boolean =>
  node?.reports.some(each => each.service === service && faultOf(each) !== undefined) === true;

/**
 * The next free port. They are given out in turn, because a member that has missed a change would otherwise find another folder behind its
 * old mount.
 */
export function nextPort(lastPort: number, taken: readonly number[]): number {
  const next = lastPort === dataPorts.last ? dataPorts.first : lastPort + 1;
  return taken.includes(next) ? nextPort(next, taken) : next;
}

/** What one UID has in a folder. `closed` counts the entries that others may not read. */
const owner = z.object({ uid: z.int(), files: z.int(), bytes: z.int(), closed: z.int() });
export type Owner = z.infer<typeof owner>;

/**
 * What a folder contains. `owners` has those with the most files, and `otherOwners` counts the rest. `special` counts the setuid and setgid
 * programs and the devices. `isComplete` is false if the time ran out, or if a folder could not be read.
 */
export const contentsShape = z.object({
  owners: z.array(owner).readonly(),
  otherOwners: z.int(),
  special: z.int(),
  isEmpty: z.boolean(),
  isComplete: z.boolean(),
});
export type Contents = z.infer<typeof contentsShape>;

/** What a member has found out about a source. `disk` is absent for a NAS. `remarks` are lines for the plan. */
export const inspectionShape = z.object({
  contents: contentsShape,
  disk: diskShape.optional(),
  remarks: z.array(z.string()).readonly(),
});
export type Inspection = z.infer<typeof inspectionShape>;
