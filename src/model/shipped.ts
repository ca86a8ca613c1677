// The programs of other projects that a release of ClusterOS contains. The build, the daily check of the sources and docs/reference.md read
// this table, and `status` reads what the build has copied from it into the packages. Pure.

export type Source =
  /** A source package of Debian 13, and one of the binary packages that Debian builds from it. */
  | { readonly kind: 'debian'; readonly name: string; readonly binary: string }
  | { readonly kind: 'github' | 'npm' | 'pypi'; readonly name: string };

export interface ShippedPart {
  readonly name: string;
  /** Our package that contains it. */
  readonly package: string;
  /** For a source of Debian, this is the last version that we have reviewed. A build always takes Debian's newest. */
  readonly version: string;
  readonly source: Source;
  /** The branch that we follow, such as `1.37`. Absent if we follow the newest version. */
  readonly branch?: string;
  /** The last day on which it gets security fixes, as YYYY-MM-DD. Absent if only the newest version gets them. */
  readonly supportEnds?: string;
}

/** The release of Debian whose security team maintains our SLURM and our restic (debian.org/releases/trixie). */
export const upstreamDebian = { name: 'debian 13', suite: 'trixie', supportEnds: '2028-08-09' };

const fromDebian = (name: string, binary = name) =>
  ({ source: { kind: 'debian', name, binary }, supportEnds: upstreamDebian.supportEnds }) as const;

/** The dates are from kubernetes.io/releases. */
const k3s = (version: string, supportEnds: string) =>
  ({
    name: 'k3s',
    package: 'clusteros-k3s',
    version,
    source: { kind: 'github', name: 'k3s-io/k3s' },
    branch: version.split('.', 2).join('.'),
    supportEnds,
  }) as const;

export const shipped = {
  node: {
    name: 'Node.js',
    package: 'clusteros',
    version: '26.15.1',
    source: { kind: 'npm', name: 'node' },
    branch: '26',
    supportEnds: '2029-04-30',
  },
  slurm: {
    name: 'SLURM',
    package: 'clusteros-slurm',
    version: '24.11.5-4+deb13u1',
    ...fromDebian('slurm-wlm'),
  },
  pmix: {
    name: 'PMIx',
    package: 'clusteros-slurm',
    version: '5.0.7-1',
    ...fromDebian('pmix', 'libpmix-dev'),
  },
  restic: { name: 'restic', package: 'clusteros-restic', version: '0.18.0-1', ...fromDebian('restic') },
  /** Every maintained minor release, the newest first. A new cluster gets that one, and an older cluster must not skip any. */
  k3s: [
    k3s('1.37.2+k3s1', '2027-10-28'),
    k3s('1.36.6+k3s1', '2027-06-28'),
    k3s('1.35.10+k3s1', '2027-02-28'),
  ],
  apptainer: {
    name: 'Apptainer',
    package: 'clusteros-apptainer',
    version: '1.5.4',
    source: { kind: 'github', name: 'apptainer/apptainer' },
  },
  uv: { name: 'uv', package: 'clusteros-uv', version: '0.14.0', source: { kind: 'pypi', name: 'uv' } },
} as const satisfies Record<string, ShippedPart | readonly ShippedPart[]>;

export const shippedParts: readonly ShippedPart[] = Object.values(shipped).flat();

/** A source that the daily check watches. */
export type WatchedPart = Omit<ShippedPart, 'package'>;

/** SLURM's makers fix faults that Debian's source keeps. This is the last release whose notes we have read for them (decision 0023). */
export const upstreamSlurm: WatchedPart = {
  name: 'release notes of SLURM',
  version: '26.05.7',
  source: { kind: 'github', name: 'SchedMD/slurm' },
  branch: '26.05',
};

/** The control fields (deb-control(5)) in which our packages tell the agent about their security. */
export const controlFields = {
  /** As {@link ShippedPart.supportEnds}. */
  supportEnds: 'Support-Ends',
  /** Debian's source packages, such as `pmix (= 5.0.7-1)`, separated by commas. */
  builtUsing: 'Built-Using',
  /** Changes with each security fix. Without this field, every new version counts as one. */
  securityLevel: 'Security-Level',
} as const;

/** Orders versions that consist of numbers and the same separators, such as `1.36.6+k3s1`. Debian's need dpkg. */
export const byVersion = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true });
