// Chooses the ten minutes of test/faults, and of the simulator with all its seeds, that one CI run takes.
import { createHash } from 'node:crypto';

const sliceSeconds = 600;

/** How long each file has taken on two cores, by its name in test/faults/seconds.json. */
export type Durations = Readonly<Record<string, number>>;

/** The areas of test/faults that try each part of the repository. */
const areasByPath: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^src\/(election|membership|model\/state)\//, ['consensus', 'simulation']],
  [/^src\/agent\/(effects|runtime|storage|peers)\//, ['consensus', 'simulation']],
  [
    /^(src\/agent\/(identity|peers|admin|request)|src\/integrations\/(nftables|ufw)|src\/controllers\/firewall)\//,
    ['security'],
  ],
  [/^(src\/(operations|reconcile)|src\/agent\/(leader|loops))\//, ['operations', 'simulation']],
  [
    /^(proto|src\/(api|cli|page)|src\/agent\/(handlers|health|http)|src\/controllers\/(console|members|notifications))\//,
    ['operations'],
  ],
  [
    /^(src\/integrations\/slurm|src\/agent\/replication|deploy\/slurm|src\/controllers\/sites)\/|^src\/model\/(slurm|sites)\.ts/,
    ['slurm'],
  ],
  [/^(src\/integrations\/k3s|src\/controllers\/namespaces)\/|^src\/model\/k3s\.ts/, ['k3s']],
  [
    /^src\/(tasks|integrations\/(drbd|nfs)|controllers\/(homes|data|backups|fence))\/|^src\/model\/(home|data|placement|backup|fence)\.ts/,
    ['home'],
  ],
  [/^src\/(jobs|controllers\/(users|logins|shares))\/|^src\/model\/users\.ts/, ['people']],
  [/^src\/(controllers\/health|operations\/reboot|host)\//, ['health']],
  [/^src\/integrations\/gpu\//, ['gpu']],
  [/^(src\/(operations\/upgrade|integrations\/apt|controllers\/packages)|deploy\/release)\//, ['fleet']],
  [/^src\/(integrations\/tailscale|agent\/(tailnet|doctor)|controllers\/(tailnet|access))\//, ['tailnet']],
  [/^(src\/boot|deploy\/(image|systemd))\//, ['boot']],
  [/^(src\/setup|deploy\/package)\//, ['package']],
  [
    /^src\/model\/(state\/|section\.ts|stored\.ts)|^src\/agent\/(storage\/|handlers\/state-backup)/,
    ['formats'],
  ],
  [/^test\/simulation\//, ['simulation']],
  [/^test\/harness\//, ['harness']],
];

/** Returns the areas that a change of these files touches. A test file belongs to its own area. */
export function areasOf(paths: readonly string[]): ReadonlySet<string> {
  const ofPath = (path: string) => {
    const [, own] = /^test\/faults\/([^/]+)\//.exec(path) ?? [];
    return own ?? areasByPath.flatMap(([pattern, areas]) => (pattern.test(path) ? areas : []));
  };
  return new Set(paths.filter(path => !path.endsWith('.md')).flatMap(ofPath));
}

export interface Slice {
  /** The files of the changed areas that run, shortest first. */
  readonly changed: readonly string[];
  /** The other files that run. */
  readonly drawn: readonly string[];
  /** The files of the changed areas for which there is no time. */
  readonly leftOut: readonly string[];
}

/**
 * Takes the files of the changed areas, shortest first, and fills the time that is left in an order that the commit's ID gives. Only the
 * first file of a slice may be longer than ten minutes, and only if nothing that was changed has a short one.
 */
export function sliceOf(seconds: Durations, areas: ReadonlySet<string>, commit: string): Slice {
  const takes = (name: string) => seconds[name] ?? 0;
  const names = Object.keys(seconds);
  const touched = names
    .filter(name => areas.has(name.split('/')[0] ?? ''))
    .sort((a, b) => takes(a) - takes(b) || a.localeCompare(b));
  let leftS = sliceSeconds;
  const take = (name: string) => {
    if (takes(name) > leftS) return false;
    leftS -= takes(name);
    return true;
  };
  const changed = touched.filter(take);
  const lotOf = (name: string) => createHash('sha256').update(`${commit} ${name}`).digest('hex');
  const others = names
    .filter(name => !changed.includes(name))
    .sort((a, b) => lotOf(a).localeCompare(lotOf(b)));
  const [first] = others;
  const isLongTurn = changed.length === 0 && first !== undefined && takes(first) > sliceSeconds;
  const drawn = isLongTurn ? [first] : others.filter(take);
  return {
    changed,
    drawn,
    leftOut: touched.filter(name => !changed.includes(name) && !drawn.includes(name)),
  };
}

/**
 * Returns the journeys that CI leaves out to have the time for these files. A file on machines with their own kernels cannot be divided,
 * and can take 45 minutes. It then stands in for the journeys on such machines.
 */
export function journeysReplacedBy(names: readonly string[], seconds: Durations): readonly string[] {
  const hasLongFile = names.some(name => (seconds[name] ?? 0) > 1.5 * sliceSeconds);
  return hasLongFile ? ['homes', 'kubernetes', 'limits'] : [];
}

/** How long a journey can take on a slow computer. That is about twice the usual time. */
export function journeySecondsMax(name: string): number {
  const long: Durations = { homes: 1400, kubernetes: 1100, limits: 900, upgrade: 900, 'used-machine': 800 };
  return long[name] ?? 650;
}

/** Returns those of the journeys that end within `leftS` seconds, if `atOnce` of them run at a time, in this order. */
export function journeysWithin(leftS: number, names: readonly string[], atOnce: number): readonly string[] {
  const busyS = Array.from({ length: atOnce }, () => 0);
  return names.filter(name => {
    const startS = Math.min(...busyS);
    const endS = startS + journeySecondsMax(name);
    if (endS > leftS) return false;
    busyS[busyS.indexOf(startS)] = endS;
    return true;
  });
}

/** Returns the path of the file that test/faults/seconds.json calls `name`. */
export const fileOf = (name: string): string =>
  `test/${name.startsWith('simulation/') ? '' : 'faults/'}${name}.test.ts`;
