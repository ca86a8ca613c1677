// Detects which SLURM roles this machine supports, and which SLURM version is installed.

import { textOrEmpty } from '../../host/file-text.ts';
import { entriesOf } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import { versionQueryTimeoutMs } from '../../host/limits.ts';
import { tryRun } from '../../host/run-checked.ts';
import type { Capability, Facts } from '../../model/facts.ts';
import { hasMysql, installedOn } from '../apt/apt.ts';

/** A role needs its daemon and munge. Accounting needs slurmdbd and MariaDB. */
export async function slurmCapabilities(host: Host): Promise<Capability[]> {
  const has = async (program: string) => (await host.which(program)) !== undefined;
  if (!(await has('munged'))) return [];
  const found: Capability[] = [];
  if (await has('slurmctld')) found.push('slurm-controller');
  if ((await has('slurmdbd')) && (await has('mariadbd'))) found.push('slurm-accounting');
  else if ((await has('dpkg-query')) && (await installedOn(host).then(hasMysql, () => false)))
    found.push('mysql');
  if (await has('slurmd')) found.push('slurm-worker');
  return found.includes('slurm-worker') && (await canConfine(host)) ? [...found, 'slurm-cgroups'] : found;
}

export async function slurmFacts(host: Host): Promise<Facts> {
  if ((await slurmCapabilities(host)).length === 0) return {};
  const [[, , uid] = []] = await entriesOf(host, 'passwd', ['slurm']).catch(() => []);
  return uid ? { slurmUid: Number(uid) } : {};
}

/** slurmd needs cgroup v2 to limit jobs, and does not start if any of these cgroup controllers is missing. */
async function canConfine(host: Host): Promise<boolean> {
  const controllers = (await textOrEmpty(host, '/sys/fs/cgroup/cgroup.controllers')).trim().split(' ');
  return ['cpuset', 'cpu', 'memory'].every(each => controllers.includes(each));
}

/** The installed SLURM version, such as `22.05.8`. */
export async function slurmVersion(host: Host): Promise<string | undefined> {
  for (const program of ['slurmd', 'slurmctld', 'scontrol']) {
    const output = await tryRun(host, program, ['-V'], { timeoutMs: versionQueryTimeoutMs });
    const version = /^slurm\S* (\d+\.\S*)/m.exec(output ?? '')?.[1];
    if (version !== undefined) return version;
  }
  return undefined;
}
