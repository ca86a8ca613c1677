// The releases that can be members, and everything that differs between them. Pure.
// AppArmor needs to be told about homes outside /home on every release that has it (controllers/health/sandboxes.ts).
// The rows for Ubuntu come from its package lists, and have never run (docs/guarantees.md, "What is tested").

export interface Release {
  /** Such as `ubuntu 24.04`. */
  readonly name: string;
  readonly codename: string;
  /** The packages that have another name here than on Debian 13. */
  readonly packageNames: Readonly<Record<string, string>>;
  /** Finds the flavour in a kernel's release, such as `cloud-amd64` or `generic`. It is the end of the names of the kernel's packages. */
  readonly kernelFlavour: RegExp;
  readonly gpu: {
    /** NVIDIA's open driver, which runs Turing and later cards. Absent if the release has none that is recent enough. */
    readonly open?: NvidiaPackages;
    /** The closed driver, which also runs Maxwell, Pascal and Volta, but not Blackwell. */
    readonly closed: NvidiaPackages;
    readonly amd: readonly string[];
    /** The components that the mirrors must also offer for these packages. */
    readonly components: readonly string[];
  };
  /** The AppArmor profile with which the package mariadb-server confines every MariaDB server. Absent if that profile is empty. */
  readonly databaseProfile?: string;
}

export interface NvidiaPackages {
  /** The kernel module comes first. */
  readonly compute: readonly string[];
  /** The kernel module turns nouveau off, so a desktop needs this package too. */
  readonly desktop: string;
  /** Set if the packages are in NVIDIA's repository, and not in the distribution's. */
  readonly isFromNvidia?: true;
}

const debian = {
  packageNames: {},
  kernelFlavour: /-((?:cloud-|rt-)?a\w+64\S*)/,
  gpu: {
    closed: {
      compute: ['nvidia-kernel-dkms', 'libcuda1', 'nvidia-smi', 'nvidia-persistenced'],
      desktop: 'nvidia-driver',
    },
    amd: ['firmware-amd-graphics', 'libdrm-common'],
    components: ['contrib', 'non-free', 'non-free-firmware'],
  },
};

/** 580 is the last branch that runs the cards before Turing. */
const ubuntuDriver = (suffix: string) => ({
  compute: [
    `nvidia-dkms-580-server${suffix}`,
    `nvidia-headless-580-server${suffix}`,
    'nvidia-utils-580-server',
  ],
  desktop: `nvidia-driver-580-server${suffix}`,
});

const ubuntu = {
  packageNames: { 'firmware-amd-graphics': 'linux-firmware' },
  kernelFlavour: /^[\d.]+-\d+-([a-z]\S*)/,
  gpu: {
    open: ubuntuDriver('-open'),
    closed: ubuntuDriver(''),
    amd: ['linux-firmware', 'libdrm-common'],
    components: [],
  },
};

/** The oldest release of each family comes first. */
export const releases: readonly Release[] = [
  { ...debian, name: 'debian 12', codename: 'bookworm' },
  {
    ...debian,
    name: 'debian 13',
    codename: 'trixie',
    gpu: {
      ...debian.gpu,
      open: {
        compute: ['nvidia-kernel-open-dkms', 'nvidia-driver-cuda'],
        desktop: 'nvidia-driver',
        isFromNvidia: true,
      },
    },
  },
  {
    ...ubuntu,
    name: 'ubuntu 22.04',
    codename: 'jammy',
    packageNames: { ...ubuntu.packageNames, 'mariadb-server-core': 'mariadb-server-core-10.6' },
  },
  { ...ubuntu, name: 'ubuntu 24.04', codename: 'noble' },
  { ...ubuntu, name: 'ubuntu 26.04', codename: 'resolute', databaseProfile: 'mariadbd' },
];

/** Their C library or their systemd is too old. */
const formerCodenames =
  'jessie stretch buster bullseye trusty xenial bionic focal groovy hirsute impish'.split(' ');

export interface System {
  /** The release that the machine or its derivative is based on, such as `ubuntu 24.04` for Linux Mint 22. */
  readonly name: string;
  /** The row to use. For a release without a row of its own, that is the nearest older one. Absent if the machine cannot be a member. */
  readonly release?: Release;
}

/** @param text the content of os-release(5) */
export function systemFrom(text: string): System {
  const field = (name: string) => new RegExp(`^${name}=["']?([\\w. -]+)`, 'm').exec(text)?.[1];
  const codename = field('UBUNTU_CODENAME') ?? field('DEBIAN_CODENAME') ?? field('VERSION_CODENAME') ?? '';
  const exact = releases.find(each => each.codename === codename);
  if (exact) return { name: exact.name, release: exact };
  const id = field('ID') ?? 'linux';
  const name = `${id} ${field('VERSION_ID') ?? (codename || 'unknown')}`;
  const family = ['ubuntu', 'debian'].find(each =>
    [id, ...(field('ID_LIKE')?.split(' ') ?? [])].includes(each),
  );
  const rows = releases.filter(each => each.name.startsWith(`${family} `));
  // A derivative has numbers of its own.
  const isOlder = (each: Release) =>
    id !== family || each.name.localeCompare(name, 'en', { numeric: true }) <= 0;
  const release = formerCodenames.includes(codename) ? undefined : rows.findLast(isOlder);
  return { name, ...(release && { release }) };
}

/** The distributions' packages that clusteros-slurm replaces. */
export const slurmPackages: readonly string[] = [
  'slurm-wlm',
  'slurm-client',
  'slurmd',
  'slurmctld',
  'slurmdbd',
  'slurm-wlm-basic-plugins',
  'sackd',
];

/** Unlike mariadb-server, these start no server of their own. */
export const accountingPackages: readonly string[] = ['slurmdbd', 'mariadb-server-core', 'mariadb-client'];
/** What job scripts from other clusters take for granted: `module`, `python` and `srun --x11`. */
export const jobPackages: readonly string[] = ['lmod', 'python-is-python3', 'xauth'];
export const mpiPackages: readonly string[] = ['openmpi-bin', 'libopenmpi-dev', 'libpmix-dev', 'gcc', 'g++'];

/** Translates package names of Debian 13. Leaves out those that clusteros-slurm has taken the place of. */
export function localNames(names: readonly string[], { release }: System, hasOurSlurm: boolean): string[] {
  const others = names.filter(name => !(hasOurSlurm && slurmPackages.includes(name)));
  const renamed = new Map(Object.entries(release?.packageNames ?? {}));
  return [...new Set(others.map(name => renamed.get(name) ?? name))];
}
