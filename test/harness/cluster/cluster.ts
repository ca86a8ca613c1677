// What the tests ask of a cluster that start.ts has started, and of its user.

import { readFileSync } from 'node:fs';
import type { MemberRow } from '../agents/agent-host.ts';
import { exec } from '../exec.ts';
import { debianTree } from '../lab/debian-tree.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { missingForSystemd } from '../lab/requirements.ts';
import { compileShim, missingForShim } from '../lab/shim.ts';
import { missingForPackage } from '../package/requirements.ts';
import { serves } from '../slurm/slurm-controller.ts';
import { waitFor } from '../wait-for.ts';
import { untilHealthy } from './agent-service.ts';
import { control } from './systemd-cluster.ts';

export const user = 'ada';

/** One folder of this computer, on every host of a lab that has no kernel of its own. */
export const sharedPath = '/lustre/lab';

export const missingForSoak = () => missingForSystemd() ?? missingForPackage() ?? missingForShim();

/** The command that runs a script as the user. */
export const asUser = (script: string) => ['runuser', '-u', user, '--', 'bash', '-c', `cd /; ${script}`];

/** Makes programs that start from now on wait in fsync for as many milliseconds as /run/slow-disk says. */
export function preloadSlowDisk(hosts: readonly Host[]): void {
  const { shim, remove } = compileShim('slow-disk');
  for (const host of hosts) {
    host.writeFile('/usr/lib/slow-disk.so', readFileSync(shim));
    host.writeFile('/etc/ld.so.preload', '/usr/lib/slow-disk.so\n');
  }
  remove();
}

/** Waits until the first three machines are healthy. */
export async function untilSettled({ hosts }: Lab): Promise<void> {
  for (const host of hosts.slice(0, 3)) await untilHealthy(host);
}

/** Waits until `asked` knows a controller that is ready. After packet loss, its member may still count as degraded. */
export async function controllerOf(lab: Lab, asked = lab.hosts[0] as Host): Promise<Host> {
  const look = async () =>
    (JSON.parse(await control(asked, 'members', '-o', 'json')) as MemberRow[]).find(
      row => row.state !== 'dead' && row.state !== 'left' && serves({ ...row, state: 'alive' }, 'controller'),
    );
  return lab.host((await waitFor(look, { what: 'a controller', timeoutMs: 120_000 })).name);
}

/** Returns the lines of a file on all hosts. */
export async function linesOf(hosts: readonly Host[], file: string): Promise<string[]> {
  const texts = await Promise.all(hosts.map(async host => (await host.run(['cat', file])).stdout));
  return texts.flatMap(text => text.split('\n').filter(Boolean));
}

/** The wall-clock times at which slurmctld has started on any host, according to its own log. The hosts use UTC. */
export async function controllerStartsMs({ hosts }: Pick<Lab, 'hosts'>): Promise<number[]> {
  const lines = await linesOf(hosts, '/var/log/slurm/slurmctld.log');
  return lines
    .flatMap(line => /^\[(\S+)\] slurmctld version \S+ started/.exec(line)?.[1] ?? [])
    .map(time => Date.parse(`${time}Z`));
}

export const controllerStarts = async (lab: Lab) => (await controllerStartsMs(lab)).length;

/** Packages of a machine that people log in to. */
export const loginPackages =
  'adduser dbus jq less libpam-systemd make python3-venv restic rsync strace stress-ng sudo udev'.split(' ');

/** The Debian system of the journeys and of the testbed. */
export const labTree = () => debianTree('trixie', loginPackages);

/** Runs a script as the user in the home folder, and resolves with its output. */
export const atHome = (host: Host, script: string) =>
  exec(host, asUser(`set -e; cd; ${script}`), { timeoutMs: 600_000 });

/** sbatch prints this note to standard error for each job without --time. faults/people/job-defaults.rows.ts checks it. */
export const withoutTimeNote = (text: string) =>
  text.replace(/^sbatch: (\d+: )?the job has the default time limit .*\n/gm, '');
