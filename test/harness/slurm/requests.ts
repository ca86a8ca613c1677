// Sends the requests of fixtures/slurm-request.py to the daemons of a lab, and runs its user's commands.
import assert from 'node:assert/strict';
import { asUser, user } from '../cluster/cluster.ts';
import { attempt } from '../cluster/observe.ts';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';

export type Hosts = Readonly<Record<'login' | 'worker' | 'controller', Host>>;

const ports = { slurmctld: 6817, slurmd: 6818, slurmdbd: 6819 };
type Daemon = keyof typeof ports;
const hostOf = ({ worker, controller }: Hosts, daemon: Daemon) => (daemon === 'slurmd' ? worker : controller);
export const logOf = (hosts: Hosts, daemon: Daemon) =>
  exec(hostOf(hosts, daemon), `cat /var/log/slurm/${daemon}.log`);
export const pidOf = (hosts: Hosts, daemon: Daemon) =>
  exec(hostOf(hosts, daemon), `pgrep --oldest --exact "${daemon}(-wlm)?"`);

/** Sends a case, and resolves with the answer. The daemon must survive it. */
export async function request(hosts: Hosts, daemon: Daemon, name: string, sender = user): Promise<string> {
  const before = await pidOf(hosts, daemon);
  const script = `python3 /opt/slurm-request.py ${hostOf(hosts, daemon).ip} ${ports[daemon]} ${name}`;
  const answer = await exec(hosts.login, `runuser -u ${sender} -- ${script}`);
  assert.equal(await pidOf(hosts, daemon), before, `${daemon} has ended after ${name}`);
  return answer.trim();
}

export const tryAsUser = (on: Host, script: string) =>
  attempt(on, `cd /; timeout 100 runuser -u ${user} -- ${script}`);
export const sacctmgr = 'sacctmgr --immediate --noheader --parsable2';

/** Submits a job that stays in the queue, and resolves with its ID. */
export const submitWaiting = async (on: Host, options = '') =>
  (await exec(on, asUser(`sbatch --parsable --begin=now+1days -o /dev/null ${options} --wrap true`))).trim();
