// Keeps people's reservations while a node is deleted, which a change of its resources and a new name need too. SLURM cannot delete a
// reserved node, and would drop a later reservation of it. So the node leaves its reservations first, and returns to them when it is back.
import { z } from 'zod';
import { textOf } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { SerialQueue } from '../../../host/serial.ts';
import { waitUntil } from '../../../host/wait-until.ts';
import { parseStored } from '../../../model/stored.ts';
import type { ClusterView } from '../../../model/view.ts';
import {
  isDrained,
  isOurDrain,
  jobRecords,
  listNodes,
  registeringReason,
  type SlurmNode,
  scontrol,
} from '../commands.ts';
import { files } from '../names.ts';
import { drainReason } from './drain-reason.ts';
import {
  creationsOf,
  ownPrefix,
  type Reservation,
  reservationShape,
  reservationsOn,
} from './reservation-list.ts';

/** A reservation as it was, until it has all its nodes again. Standbys copy these records with the queue. */
export const keptShape = z.object({
  reservation: reservationShape,
  /** The member ID of each of its nodes, or the name of a node that is no member. */
  members: z.array(z.string()),
  /** Set while ClusterOS has deleted it, to the jobs that had asked for it. */
  detachedJobs: z.array(z.string()).optional(),
});
type Kept = z.infer<typeof keptShape>;
type View = Pick<ClusterView, 'assignments' | 'nodes' | 'wallMs'>;

const guard = `${ownPrefix}guard`;
/** The guard ends by itself after this time, if the agent crashes. */
const guardS = 60;
/** slurmctld usually needs a second. */
const responseTimes = { timeoutMs: 20_000, pollMs: 250 };
const jobIsGone = /invalid job id|already (finished|completing|completed)|no longer pending/i;

/** A worker's request and the controller's pass must not change a reservation at once. */
const queues = new WeakMap<Host, SerialQueue>();
const inTurn = (host: Host, work: () => Promise<void>) =>
  queues.getOrInsertComputed(host, () => new SerialQueue()).run(work);

/** Deletes an idle node that is about to register again. Once it has left its reservations, only the drain keeps other jobs away. */
export async function deleteForRegistration(host: Host, view: View, name: string): Promise<void> {
  await scontrol(host, ['update', `nodename=${name}`, 'state=drain', `reason=${registeringReason}`]);
  await deleteNode(host, view, name);
}

/** Deletes an idle node from slurmctld. @throws ServiceError */
export const deleteNode = (host: Host, view: View, name: string): Promise<void> =>
  inTurn(host, async () => {
    await matchAll(host, view, name);
    await scontrol(host, ['delete', `nodename=${name}`]);
  });

/** Gives the reservations the nodes that are back. Call this before such a node is resumed. @throws ServiceError */
export const restoreReservations = (host: Host, view: View): Promise<void> =>
  inTurn(host, async () => {
    if ((await textOf(host, files.keptReservations)) !== undefined) await matchAll(host, view);
  });

/** @param leaving the node that is about to be deleted */
async function matchAll(host: Host, view: View, leaving?: string): Promise<void> {
  const text = (await textOf(host, files.keptReservations)) ?? '[]';
  const kept = parseStored(z.array(keptShape), text, files.keptReservations);
  const save = () =>
    kept.length === 0
      ? host.removeFile(files.keptReservations)
      : host.writeFile(files.keptReservations, JSON.stringify(kept), { mode: 0o600, owner: 'slurm' });
  const present = await reservationsOn(host);
  const nodes = await listNodes(host);
  const memberOf = (name: string) => nodes.find(each => each.name === name)?.member || name;
  for (const reservation of present) {
    const isKept = kept.some(each => each.reservation.name === reservation.name);
    if (!isKept && reservation.nodes.some(name => name === leaving))
      kept.push({ reservation, members: reservation.nodes.map(memberOf) });
  }
  await save();
  const staying = nodes.filter(({ name }) => name !== leaving);
  for (const record of [...kept]) {
    const current = present.find(({ name }) => name === record.reservation.name);
    const isDone = await match(host, view, { record, current, nodes: staying, save });
    if (isDone) kept.splice(kept.indexOf(record), 1);
    await save();
  }
}

interface Change {
  readonly record: Kept;
  /** Undefined if slurmctld does not have the reservation. */
  readonly current: Reservation | undefined;
  readonly nodes: readonly SlurmNode[];
  readonly save: () => Promise<void>;
}

/** Gives a reservation those of its nodes that exist. Resolves with false while it waits for another. */
async function match(host: Host, view: View, change: Change): Promise<boolean> {
  const { record, current, nodes } = change;
  // Somebody has deleted it, or it has ended.
  if (!current && !record.detachedJobs) return true;
  const wanted = record.members.flatMap(
    id => view.nodes.find(each => each.id === id)?.name ?? nodes.find(({ name }) => name === id)?.name ?? [],
  );
  const isPartial = Object.keys(record.reservation.part).length > 0;
  // SLURM reserves no part of a node that takes no jobs.
  const here = nodes.filter(node => wanted.includes(node.name) && !(isPartial && isOutOfService(node, view)));
  const names = here.map(({ name }) => name);
  const isComplete = here.length === wanted.length;
  const isSame = `${current?.nodes.toSorted() ?? []}` === `${names.toSorted()}`;
  if (isSame && (!current || !record.detachedJobs)) return isComplete;
  if (current && here.length > 0 && !record.detachedJobs && canBeUpdated(current)) {
    const isAll =
      isComplete && record.reservation.flags.includes('ALL_NODES') && here.length === nodes.length;
    await scontrol(host, [
      'update',
      `ReservationName=${current.name}`,
      `Nodes=${isAll ? 'ALL' : names}`,
      'Flags+=IGNORE_JOBS',
    ]);
  } else await whileGuarded(host, here, () => recreate(host, view, change, here));
  return isComplete;
}

function isOutOfService(node: SlurmNode, view: View): boolean {
  const member = view.nodes.find(({ name }) => name === node.name);
  const hasForeignDrain = isDrained(node) && !isOurDrain(node);
  return (
    hasForeignDrain ||
    node.words.includes('down') ||
    (member !== undefined && drainReason(view, member) !== undefined)
  );
}

/** A node that was resumed counts as silent until slurmctld has asked it. */
async function resume(host: Host, nodes: readonly SlurmNode[]): Promise<void> {
  for (const { name } of nodes.filter(isOurDrain))
    await scontrol(host, ['update', `nodename=${name}`, 'state=resume'], /invalid node state/i);
  const isSilent = (node: SlurmNode) =>
    node.words.includes('not_responding') && nodes.some(({ name }) => name === node.name);
  await waitUntil(host, responseTimes, async () => !(await listNodes(host)).some(isSilent));
}

/** SLURM cannot change the nodes of a reservation that has only a part of them, or that chooses them itself. */
const canBeUpdated = ({ part, flags }: Reservation) =>
  Object.keys(part).length === 0 && !flags.some(flag => flag.startsWith('REPLACE'));

/** Keeps other people's jobs away from `nodes` while their reservation does not exist. */
async function whileGuarded(
  host: Host,
  nodes: readonly SlurmNode[],
  work: () => Promise<void>,
): Promise<void> {
  if (nodes.length === 0) return await work();
  const remove = () => scontrol(host, ['delete', `ReservationName=${guard}`], /invalid/i);
  const times = ['StartTime=now', `EndTime=now+${guardS}`];
  const scope = [`Nodes=${nodes.map(({ name }) => name)}`, 'Users=root', 'Flags=IGNORE_JOBS,OVERLAP'];
  await remove();
  await scontrol(host, ['create', 'reservation', `ReservationName=${guard}`, ...times, ...scope]);
  try {
    await work();
  } finally {
    await remove();
  }
}

async function recreate(host: Host, view: View, change: Change, nodes: readonly SlurmNode[]): Promise<void> {
  const { record, current, save } = change;
  const { reservation } = record;
  const moveJobs = async (name: string) => {
    for (const id of record.detachedJobs ?? [])
      await scontrol(host, ['update', `JobId=${id}`, `Reservation=${name}`], name === '' ? jobIsGone : /./);
  };
  if (current) {
    // SLURM cannot delete a reservation that a job has asked for.
    const { records } = await jobRecords(host, ['%A'], [`--reservation=${current.name}`]);
    record.detachedJobs = [
      ...new Set([...(record.detachedJobs ?? []), ...records.map(([id = '']) => id.trim())]),
    ];
    await save();
    await moveJobs('');
    await scontrol(host, ['delete', `ReservationName=${current.name}`]);
  }
  if (nodes.length === 0) return;
  const isPartial = Object.keys(reservation.part).length > 0;
  if (isPartial) await resume(host, nodes);
  const create = async (wanted: Reservation) => {
    const names = nodes.map(({ name }) => name);
    for (const options of creationsOf(wanted, names, view.wallMs / 1000))
      await scontrol(host, ['create', 'reservation', ...options], /Duplicate reservation/i);
  };
  try {
    await create(reservation);
  } catch (error) {
    if (!isPartial) throw error;
    // The nodes no longer have that much. All of them is what comes closest.
    await create({ ...reservation, part: {}, flags: [...reservation.flags, 'OVERLAP'] });
  }
  // A job that cannot return to it, for example because it has started elsewhere, loses nothing.
  await moveJobs(reservation.name);
  record.detachedJobs = undefined;
}
