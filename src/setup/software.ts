// Chooses the packages that a machine needs to be a complete member. Changes nothing.
import type { Host } from '../host/host.ts';
import { systemOf } from '../host/os-release.ts';
import { ask, hasMysql, installedOn, simulate } from '../integrations/apt/apt.ts';
import { machineObstacle, systemDiskObstacle } from '../integrations/drbd/requirements.ts';
import { accepts } from '../integrations/slurm/plan/versions.ts';
import { mungeFault } from '../integrations/slurm/vulnerabilities.ts';
import { storagePackages } from '../model/home.ts';
import { sentenceOf, wordsOf } from '../model/problems/catalogue.ts';
import { accountingPackages, jobPackages, localNames, mpiPackages } from '../model/releases.ts';
import { messageOf, ServiceError } from '../model/service-error.ts';
import { shipped } from '../model/shipped.ts';
import type { Finding } from './checks.ts';

/** What a cluster has besides SLURM. */
export interface Extras {
  /** As in the setting `home.storage`. */
  readonly storage: string;
  readonly hasAccounting: boolean;
  readonly hasMpi: boolean;
}

export interface SoftwareWish extends Extras {
  readonly usesTailnet: boolean;
  /** The SLURM release of the cluster to join; undefined for a new cluster. */
  readonly clusterSlurm: string | undefined;
  /** `script`: install.sh installs the packages next. `preview`: somebody may. `nobody`: the machine starts with what it has. */
  readonly installer: 'script' | 'preview' | 'nobody';
}

export interface SoftwarePlan {
  readonly packages: readonly string[];
  /** The distribution's SLURM, where ours must take its place. */
  readonly removals: readonly string[];
  /** The SLURM release that the machine will have; empty if that is unknown. */
  readonly slurm: string;
  /** Those of the wish that the machine can have. */
  readonly extras: Extras;
  /** Whether the accounting is wanted, but only another member can run it. */
  readonly awaitsAccounting: boolean;
  readonly findings: readonly Finding[];
}

const ownSlurm = shipped.slurm.package;
const ofRelease = ['clusteros', 'clusteros-archive-keyring', 'clusteros-restic', 'clusteros-uv'];
const tools = ['libpam-systemd', 'logrotate', 'mtools', 'openssh-server', 'rsync'];
const releaseIn = (text: string) => /\b(\d\d\.\d\d)\./.exec(text)?.[1] ?? '';

/** The version that apt would install; empty if there is none. */
const candidateOf = async (host: Host, name: string) =>
  /Candidate: (\d\S*)/.exec(await ask(host, 'apt-cache', 'policy', name))?.[1] ?? '';

async function chooseSlurm(host: Host, { clusterSlurm, installer }: SoftwareWish) {
  const installed = await installedOn(host);
  const present = releaseIn((installed.get(ownSlurm) ?? installed.get('slurmd'))?.version ?? '');
  const offered = async (name: string) => releaseIn(await candidateOf(host, name));
  const ours = installer === 'nobody' ? '' : await offered(ownSlurm);
  // Even the same release of the distribution lacks our security patches.
  const lacksOurs = ours !== '' && (ours !== present || !installed.has(ownSlurm));
  // A cluster whose controller has the distribution's SLURM may run an older release.
  if (lacksOurs && accepts(clusterSlurm || ours, ours)) return { slurm: ours, names: [ownSlurm] };
  if (await host.which('slurmd')) return { slurm: present, names: [] };
  return { slurm: present || (await offered('slurmd')), names: ['slurm-wlm'] };
}

/** @param present the installed version of munge */
async function chooseMunge(host: Host, { installer }: SoftwareWish, present: string | undefined) {
  if (present !== undefined && mungeFault(present) === undefined) return { needsUpdate: false, findings: [] };
  const candidate = await candidateOf(host, 'munge');
  const hasFix = candidate !== '' && mungeFault(candidate) === undefined;
  if (hasFix && installer !== 'nobody') return { needsUpdate: present !== undefined, findings: [] };
  const version = present ?? candidate;
  const fault = version ? mungeFault(version) : undefined;
  if (fault === undefined) return { needsUpdate: false, findings: [] };
  const { text: why, fix } = wordsOf(fault);
  const finding = hasFix
    ? { why, fix }
    : {
        why: `${why}, and this machine's package lists have no fix`,
        fix: `turn on the distribution's security updates, and ${fix}. If that does not help, move to a later release`,
      };
  return { needsUpdate: false, findings: [{ ...finding, isWarning: true }] };
}

async function hasTimeDaemon(host: Host): Promise<boolean> {
  const lines = await ask(host, 'dpkg-query', '--show', `--showformat=\${db:Status-Status} \${Provides}\\n`);
  return /^installed .*time-daemon/m.test(lines);
}

class Conflict extends Error {}

/** Resolves with the packages that apt would remove for `names`. @throws Error if it cannot install them, or would remove more than SLURM */
async function removalsFor(host: Host, names: readonly string[]): Promise<readonly string[]> {
  if (names.length === 0) return [];
  const changes = await simulate(host, 'install', '--no-install-recommends', '--fix-broken', ...names);
  const removed = changes.filter(({ to }) => to === '').map(({ name }) => name);
  const other = removed.find(name => !names.includes(ownSlurm) || !/slurm|^(sackd|sview)$/.test(name));
  if (other) throw new Conflict(`apt would remove ${other}`);
  return removed;
}

/** Says how to get the packages that apt has refused with `error`. */
export function installFix(error: unknown, names: readonly string[]): string {
  const install = `run "apt-get install --no-remove ${names.join(' ')}"`;
  const isUnknown = error instanceof ServiceError && error.reason === 'unknown-package';
  // A release lacks Apptainer if its build could not reach GitHub.
  return isUnknown && names.includes('clusteros-apptainer')
    ? `run "make serve" again with internet access. Then run "apt-get update" here, and ${install}`
    : install;
}

function packagesFor(storage: string): readonly string[] {
  if (storage === 'replicated') return storagePackages;
  return storage.includes(':') ? ['nfs-common'] : [];
}

/** What the founder of a cluster with replicated folders must know. */
async function storageFindings(host: Host, usesTailnet: boolean): Promise<readonly Finding[]> {
  const obstacle = (await machineObstacle(host)) || (await systemDiskObstacle(host));
  const warning = (why: string, fix: string) => [{ why, fix, isWarning: true }];
  if (obstacle !== undefined)
    return warning(
      `the cluster starts without shared homes, because this machine ${sentenceOf(obstacle)}`,
      'add a machine that can store them, or choose another storage: see "clusterctl home --help"',
    );
  return usesTailnet
    ? []
    : warning(
        'without Tailscale, the shared folders cross the network unencrypted. A computer that takes the address of one of the machines can read and change all files',
        'if you do not trust every computer on this network, use Tailscale',
      );
}

const mysqlFinding = (isNew: boolean): Finding => ({
  why: `this machine has MySQL, and the accounting needs MariaDB, which would replace it. MySQL stays`,
  fix: isNew
    ? 'add a machine without MySQL. The SLURM controller then moves there, and the accounting starts'
    : 'none is needed: the SLURM controller runs on another machine',
  isWarning: true,
});

/** See github.com/NVIDIA/nvidia-container-toolkit, issue 48. */
const dockerGpuFinding: Finding = {
  why: 'running containers of "docker --gpus" can lose their cards when systemd reloads, which the setup and the agent make it do',
  fix: 'let them finish first, or start them with "--device nvidia.com/gpu=all"',
  isWarning: true,
};

/** @throws ServiceError if apt or dpkg is broken */
export async function planSoftware(host: Host, wish: SoftwareWish): Promise<SoftwarePlan> {
  const { installer, storage, usesTailnet } = wish;
  const isNew = wish.clusterSlurm === undefined;
  const system = await systemOf(host);
  const installed = await installedOn(host);
  const slurm = await chooseSlurm(host, wish);
  const hasOurSlurm = slurm.names.includes(ownSlurm) || installed.has(ownSlurm);
  const missing = (names: readonly string[]) =>
    localNames(names, system, hasOurSlurm).filter(name => installed.get(name)?.state !== 'installed');
  const forHomes = packagesFor(storage);
  const munge = await chooseMunge(host, wish, installed.get('munge')?.version);
  const required = [
    ...(installer === 'script'
      ? [...ofRelease, ...missing([...tools, ...((await hasTimeDaemon(host)) ? [] : ['systemd-timesyncd'])])]
      : []),
    ...slurm.names,
    ...(munge.needsUpdate ? ['munge'] : missing(['munge'])),
    ...missing(isNew ? [] : forHomes),
  ];
  const packages = [] as string[];
  const findings = [...munge.findings] as Finding[];
  let removals: readonly string[] = [];
  /** Resolves with false if the machine will not have these packages. @param loss what happens then; absent if they are needed */
  const add = async (names: readonly string[], loss?: string) => {
    if (names.length === 0) return true;
    try {
      if (installer === 'nobody') throw new Error('');
      removals = await removalsFor(host, [...packages, ...names]);
      packages.push(...names);
      return true;
    } catch (error) {
      const cause = installer === 'nobody' ? 'not installed' : `cannot install (${messageOf(error)})`;
      const why = `${cause}: ${names.join(', ')}${loss ? `, so ${loss}` : ''}`;
      const fix =
        error instanceof Conflict
          ? `if you still need that package, ${loss ? 'do nothing' : 'use another machine'}; otherwise, remove it first`
          : installFix(error, names);
      findings.push({ why, fix, isWarning: loss !== undefined });
      return false;
    }
  };
  await add(required);
  const without = (what: string) => `the cluster starts without ${what}`;
  const hasHomes = !isNew || (await add(missing(forHomes), without('shared homes')));
  if (isNew && hasHomes && storage === 'replicated')
    findings.push(...(await storageFindings(host, usesTailnet)));
  const forAccounting = isNew ? without('accounting') : 'this machine cannot be the SLURM controller';
  const awaitsAccounting = wish.hasAccounting && hasMysql(installed);
  if (awaitsAccounting) findings.push(mysqlFinding(isNew));
  const hasAccounting =
    wish.hasAccounting && !awaitsAccounting && (await add(missing(accountingPackages), forAccounting));
  const hasMpi =
    wish.hasMpi &&
    (await add(missing(mpiPackages), isNew ? without('MPI') : 'the agent will try to install MPI'));
  if (installer === 'script') await add(missing(jobPackages), 'job scripts may miss "module" or "python"');
  if (installer === 'script' && !(await host.which('apptainer')))
    await add(['clusteros-apptainer'], 'this machine cannot run containers');
  if ((await host.which('dockerd')) && (await host.which('nvidia-container-runtime')))
    findings.push(dockerGpuFinding);
  // Its apt source is added later.
  if (usesTailnet && !(await host.which('tailscaled'))) {
    const fix = 'install it (tailscale.com/download), or create the cluster with --no-tailscale';
    if (installer === 'nobody') findings.push({ why: 'tailscale is not installed', fix });
    else packages.push('tailscale');
  }
  const extras = { storage: hasHomes ? storage : 'none', hasAccounting, hasMpi };
  return { packages, removals, slurm: slurm.slurm, extras, awaitsAccounting, findings };
}
