// Reads the reservations that people have made with scontrol(1), and says how to make one again.
import { z } from 'zod';
import type { Host } from '../../../host/host.ts';
import { outputOf, scontrol, wordIn } from '../commands.ts';

export const reservationShape = z.object({
  name: z.string(),
  /** Unix times. */
  startS: z.number(),
  endS: z.number(),
  nodes: z.array(z.string()),
  flags: z.array(z.string()),
  /** What it has on all nodes together, such as `corecnt` and `gres/gpu`; empty if it has whole nodes. */
  part: z.record(z.string(), z.number()),
  /** The other options for scontrol, such as `Users=ada`. */
  options: z.array(z.string()),
});
export type Reservation = z.infer<typeof reservationShape>;

/** ClusterOS's own reservations last only seconds. */
export const ownPrefix = 'clusteros-';

const copiedKeys = ['Users', 'Groups', 'Accounts', 'Licenses', 'PartitionName', 'MaxStartDelay'];

/** Parses a line of `scontrol --oneliner show reservations`. Pure. */
export function reservationFrom(line: string, nodes: readonly string[]): Reservation {
  const [head = '', comment] = line.split(/ Comment=(.*)/);
  const options = copiedKeys
    .filter(key => wordIn(head, key) !== '')
    .map(key => `${key}=${wordIn(head, key)}`);
  const gres = [...wordIn(head, 'TRES').matchAll(/(gres\/[^=,]+)=(\d+)/g)].map(([, name, count]) => [
    name,
    Number(count),
  ]);
  const isPartial = head.includes(' CoreIDs=');
  return {
    name: /^ReservationName=(.*?) StartTime=/.exec(head)?.[1] ?? '',
    startS: Number(wordIn(head, 'StartTime')),
    endS: Number(wordIn(head, 'EndTime')),
    nodes: [...nodes],
    flags: wordIn(head, 'Flags').split(',').filter(Boolean),
    part: isPartial ? { corecnt: Number(wordIn(head, 'CoreCnt')), ...Object.fromEntries(gres) } : {},
    options: comment === undefined ? options : [...options, `Comment=${comment}`],
  };
}

/** @throws ServiceError */
export async function reservationsOn(host: Host): Promise<readonly Reservation[]> {
  const show = ['env', 'SLURM_TIME_FORMAT=%s', 'scontrol', '--oneliner', 'show', 'reservations'] as const;
  const lines = (await outputOf(host, 'listing the reservations', show)).split('\n');
  const all: Reservation[] = [];
  for (const line of lines.filter(each => each.startsWith('ReservationName='))) {
    const list = wordIn(line, 'Nodes');
    const nodes = list === '' ? [] : (await scontrol(host, ['show', 'hostnames', list])).trim().split('\n');
    all.push(reservationFrom(line, nodes));
  }
  return all.filter(({ name }) => !name.startsWith(ownPrefix));
}

const dayS = 86_400;
const periodsS: Readonly<Record<string, number>> = {
  HOURLY: 3600,
  DAILY: dayS,
  WEEKDAY: dayS,
  WEEKEND: dayS,
  WEEKLY: 7 * dayS,
};
/** These say how SLURM chooses the nodes. */
const choiceFlag = /^(SPEC_NODES|ALL_NODES|PART_NODES|REPLACE|REPLACE_DOWN|TIME_FLOAT)$/;

/**
 * The arguments of `scontrol create reservation` that make it again on `nodes`. SLURM accepts no start in the past, so a repeating
 * reservation that is under way needs a second one for the rest of this turn. Pure.
 */
export function creationsOf(
  reservation: Reservation,
  nodes: readonly string[],
  nowS: number,
): readonly (readonly string[])[] {
  const { name, startS, endS, part, options } = reservation;
  const share = (count: number) => Math.max(1, Math.floor((count * nodes.length) / reservation.nodes.length));
  const { corecnt, ...gres } = part;
  const tres = Object.entries(gres).map(([each, count]) => `${each}=${share(count)}`);
  const creation = (its: string, fromS: number, toS: number, flags: readonly string[]) => [
    `ReservationName=${its}`,
    `StartTime=${fromS > nowS ? `uts${fromS}` : 'now'}`,
    `EndTime=uts${toS}`,
    `Nodes=${nodes}`,
    // The jobs that run on its other nodes were there before.
    `Flags=${[...new Set([...flags, 'IGNORE_JOBS'])]}`,
    ...(corecnt ? [`CoreCnt=${share(corecnt)}`] : []),
    ...(tres.length > 0 ? [`TRES=${tres}`] : []),
    ...options,
  ];
  const flags = reservation.flags.filter(flag => !choiceFlag.test(flag));
  const repeat = flags.find(flag => flag in periodsS);
  if (startS > nowS) return [creation(name, startS, endS, flags)];
  const once = flags.filter(flag => flag !== repeat);
  const rest = (its: string) => (endS > nowS ? [creation(its, startS, endS, once)] : []);
  const periodS = periodsS[repeat ?? ''];
  if (periodS === undefined) return rest(name);
  const shiftS = periodS * (1 + Math.floor((nowS - startS) / periodS));
  return [creation(name, startS + shiftS, endS + shiftS, flags), ...rest(`${name}-until-${endS}`)];
}
