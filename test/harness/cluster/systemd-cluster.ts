// Runs SLURM on three hosts with systemd, where the agent is a service. Kills, freezes and stops agents while jobs are being submitted, and
// checks that each job has run exactly once. A fourth host checks that there are never two controllers at the same time.

import assert from 'node:assert/strict';
import type { MemberRow } from '../agents/agent-host.ts';
import { exec } from '../exec.ts';
import { programsPath } from '../image/programs-disk.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { trust, turnsOf } from '../slurm/port-watch.ts';
import { serves } from '../slurm/slurm-controller.ts';
import { waitFor } from '../wait-for.ts';
import { agentUnit, clusterctl, until, untilHealthy } from './agent-service.ts';

export const faults = ['kill', 'hang', 'stop'] as const;
const slurmctldPort = '6817';
const files = {
  load: '/var/tmp/load',
  ran: '/var/tmp/ran',
  acknowledged: '/var/tmp/acknowledged',
  served: '/var/tmp/served',
};
const faultTimeoutMs = 120_000;
/** Longer than the default timeout of `clusterctl home set`, so that the command can report why it failed. */
const controlTimeoutMs = 200_000;

/** Submits up to two jobs a second. Each job appends its name to a file on the host that runs the job. */
const submitJobs = `n=0; while sleep 0.5; do n=$((n+1))
id=$(timeout 10 sbatch --parsable -D / -o /dev/null --mem=10 --wrap="echo job$n >> ${files.ran}") && echo "job$n $id" >> ${files.acknowledged}
done`;

export class SystemdCluster {
  readonly #lab: Lab;
  readonly #members: readonly Host[];
  readonly #first: Host;
  readonly #bystander: Host;
  /** Addresses of all controllers so far, in order. */
  readonly #turns: string[] = [];
  #faults = 0;

  /** @param lab a cluster of three, and a fourth host */
  constructor(lab: Lab) {
    const [first, second, third, bystander] = lab.hosts;
    assert.ok(first && second && third && bystander);
    this.#lab = lab;
    this.#members = [first, second, third];
    this.#first = first;
    this.#bystander = bystander;
  }

  /** Starts submitting jobs, and recording which hosts accept connections to slurmctld. */
  async beginLoad(): Promise<void> {
    this.#turns.push((await this.#settled()).ip);
    for (const each of this.#members) await exec(each, ['install', '-m', '666', '/dev/null', files.ran]);
    await trust(this.#first, this.#bystander);
    const ips = this.#members.map(({ ip }) => ip).join(' ');
    const asker = `${programsPath}/node_modules/.bin/node ${programsPath}/test/harness/fixtures/port-asker.ts`;
    const watch = `exec ${asker} ${slurmctldPort} ${ips} > ${files.served}`;
    await exec(this.#bystander, ['systemd-run', '--unit=watch', 'sh', '-c', watch]);
    await exec(this.#first, ['install', '-m', '666', '/dev/null', files.acknowledged]);
    // The script is in a file, because systemd would replace variables in the arguments.
    this.#first.writeFile(files.load, submitJobs);
    await exec(this.#first, ['systemd-run', '--unit=load', '--uid=games', 'bash', files.load]);
  }

  /** Causes the next fault on the controller's host, and waits until SLURM works again. Resolves with a description of the result. */
  async failOver(): Promise<string> {
    const fault = faults[this.#faults++ % faults.length] ?? 'kill';
    const former = await this.#settled();
    const [before] = await this.#controllers();
    const agent = () => exec(former, ['systemctl', 'show', '--value', '--property=InvocationID', agentUnit]);
    const agentBefore = await agent();
    const atMs = performance.now();
    const signal = `--signal=${fault === 'kill' ? 'KILL' : 'STOP'}`;
    const action = fault === 'stop' ? ['stop'] : ['kill', signal, '--kill-whom=main'];
    await exec(former, ['systemctl', ...action, agentUnit]);
    const other = this.#members.find(each => each !== former) ?? this.#first;
    // systemd replaces a killed or hung agent in time, and the new agent adopts the paused slurmctld.
    const isServing = async () => {
      const now = await this.#controllers();
      const answer = await other.run(['timeout', '2', 'squeue', '--noheader']);
      const isReplaced = fault === 'stop' ? now[0] !== before : (await agent()) !== agentBefore;
      return now.length === 1 && isReplaced && answer.exitCode === 0;
    };
    await until(former, { what: 'SLURM to work again', timeoutMs: faultTimeoutMs }, isServing);
    const seconds = (performance.now() - atMs) / 1000;
    if (fault === 'stop') await exec(former, ['systemctl', 'start', agentUnit]);
    const next = await this.#settled();
    if (fault !== 'stop') assert.deepEqual(await this.#controllers(), [before], 'slurmctld was restarted');
    if (next !== former) this.#turns.push(next.ip);
    return `fault "${fault}" on ${former.name}, SLURM works again after ${seconds.toFixed(1)} s with the controller on ${next.name}`;
  }

  /**
   * Stops submitting jobs and checks the results.
   * @throws AssertionError if a job was lost or ran twice, if two jobs had the same ID, or if two controllers served at the same time
   */
  async checkJobs(): Promise<string> {
    await exec(this.#first, ['systemctl', 'stop', 'load']);
    const acknowledged = (await linesOf(this.#first, files.acknowledged)).map(line => line.split(' '));
    let ran: readonly string[] = [];
    const lost = () => acknowledged.map(([name = '']) => name).filter(name => !ran.includes(name));
    await waitFor(
      async () => {
        ran = (await Promise.all(this.#members.map(each => linesOf(each, files.ran)))).flat();
        return lost().length === 0;
      },
      { what: 'all acknowledged jobs to run', timeoutMs: faultTimeoutMs, explain: () => lost().join(' ') },
    );
    assert.equal(new Set(ran).size, ran.length, 'a job ran twice');
    const ids = new Set(acknowledged.map(([, id]) => id));
    assert.equal(ids.size, acknowledged.length, 'two jobs got the same ID');
    const served = (await linesOf(this.#bystander, files.served)).map(line => JSON.parse(line));
    assert.deepEqual(turnsOf(served), this.#turns, 'two controllers served at the same time');
    return `each of the ${acknowledged.length} jobs ran exactly once, and there were never two controllers at the same time`;
  }

  async stop(): Promise<void> {
    await this.#lab.stop();
  }

  /** Returns all running slurmctld processes, as HOST:PID. */
  async #controllers(): Promise<readonly string[]> {
    const found = await Promise.all(
      this.#members.map(async host => {
        const pids = (await host.run(['pidof', 'slurmctld'])).stdout.trim();
        return pids === '' ? [] : pids.split(' ').map(pid => `${host.name}:${pid}`);
      }),
    );
    return found.flat();
  }

  /** Waits until all hosts are healthy. Resolves with the host of the controller. */
  async #settled(): Promise<Host> {
    for (const each of this.#members) await untilHealthy(each);
    const options = { what: 'a controller', timeoutMs: faultTimeoutMs };
    return this.#lab.host(await waitFor(() => controllerFrom(this.#first), options));
  }
}

/** Lets root log in from one host to others with SSH. */
export async function allowSsh(from: Host, ...to: readonly Host[]): Promise<void> {
  await exec(from, ['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', '/root/.ssh/id_ed25519']);
  from.writeFile('/root/.ssh/config', 'StrictHostKeyChecking no\nExitOnForwardFailure yes\n');
  for (const host of to) {
    host.writeFile('/root/.ssh/authorized_keys', from.readFile('/root/.ssh/id_ed25519.pub'));
    await exec(host, ['systemctl', 'start', 'ssh']);
  }
}

/** Runs clusterctl, which must succeed, and returns its output. */
export async function control(host: Host, ...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await clusterctl(host, args, controlTimeoutMs);
  assert.equal(exitCode, 0, `clusterctl ${args.join(' ')}: ${stdout}${stderr}`);
  return stdout;
}

/** Waits until systemd responds. Does not wait for all units, because the packaged slurmd waits for settings that only the agent writes. */
export async function untilBooted(host: Host): Promise<void> {
  const isUp = async () =>
    /starting|running|degraded/.test((await host.run(['systemctl', 'is-system-running'])).stdout);
  await waitFor(isUp, { what: `systemd to respond on ${host.name}`, timeoutMs: 60_000 });
}

async function controllerFrom(host: Host): Promise<string | undefined> {
  const { exitCode, stdout } = await clusterctl(host, ['members', '-o', 'json']);
  if (exitCode !== 0) return undefined;
  return (JSON.parse(stdout) as readonly MemberRow[]).find(row => serves(row, 'controller'))?.name;
}

async function linesOf(host: Host, file: string): Promise<readonly string[]> {
  return (await exec(host, ['cat', file])).split('\n').filter(line => line !== '');
}
