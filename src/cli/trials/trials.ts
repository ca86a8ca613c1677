// The trials of `clusterctl doctor test`. They use the cluster as a person does, with srun and kubectl.
import { randomBytes } from 'node:crypto';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AdminError } from '../../api/admin-client.ts';
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import { readScript } from '../../host/scripts.ts';
import { isShared } from '../../model/folders.ts';
import { nfsPort, probeFolder, serviceIp } from '../../model/home.ts';
import { background } from '../../model/slurm.ts';
import { CliError, exitCode } from '../exit.ts';
import { runLocal } from '../local-program.ts';
import { plain } from '../shell.ts';
import type { Session } from '../verb.ts';

/** `untested`: something is in the way that is no fault, such as a full machine. `off`: the cluster does not have this part. */
export type Outcome = readonly [result: 'passed' | 'FAILED' | 'untested' | 'off', detail: string];

export interface Result {
  readonly test: string;
  /** The members, separated by commas. */
  readonly on: string;
  readonly result: Outcome[0];
  readonly detail: string;
}

/** A member as SLURM has it. `gpus` are kinds such as `gpu:a6000`. */
interface Node {
  readonly member: Member__Output;
  readonly partition: string;
  readonly gpus: readonly string[];
}

const scripts = {
  gpu: readScript(new URL('./gpu.py', import.meta.url)),
  files: readScript(new URL('./files.sh', import.meta.url)),
  link: readScript(new URL('./link.sh', import.meta.url)),
  mpi: readScript(new URL('./mpi.sh', import.meta.url)),
};
/** Each job ends within this time, so that one that hangs leaves time for the other trials. */
const jobMsMax = 40_000;
/** These trials run one after the other, or need all their members at once. */
const measuredMax = 2;
const ranksMax = 4;
const detailLengthMax = 300;
/** files.sh writes files of this size. */
const largeFileMb = (4 * 2 ** 20) / 1e6;
const notShared: Outcome = ['untested', 'your home is not shared: run this as root'];
const isBusy =
  /Unable to allocate resources: (Requested nodes are busy|Required node not available|Immediate execution|.*temporarily|Connection timed out)|time is over/;

const hasService = (members: readonly Member__Output[], name: string, wanted: RegExp) =>
  members.some(({ services }) =>
    services.some(({ service, role, state }) => service === name && wanted.test(role) && state !== 'absent'),
  );

export class Trials {
  readonly results: Result[] = [];
  readonly #session: Session;
  readonly #endMs: number;

  /** The trials end within the session's time limit. */
  constructor(session: Session) {
    this.#session = session;
    this.#endMs = performance.now() + session.timeoutMs;
  }

  /** @throws CliError if this is not a member, or if SLURM does not answer */
  async run(members: readonly Member__Output[]): Promise<void> {
    const listed = await this.#run(['sinfo', '--noheader', '--Node', '--format=%N %P %G']);
    const lines = listed.split('\n').map(line => line.split(' '));
    const nodes = members.map(member => {
      const own = lines.filter(([name]) => name === member.name);
      const inDefault = own.find(([, its]) => its?.endsWith('*'));
      const inAnother = own.find(([, its]) => its !== background);
      const [, partition = '', gres = ''] = inDefault ?? inAnother ?? own[0] ?? [];
      const gpus = [...gres.matchAll(/\b(gpu(?::[^:,(]+)?):\d/g)].map(([, kind = '']) => kind);
      return { member, partition: partition.replace('*', ''), gpus };
    });
    const jobs = async () => {
      const usable = (await Promise.all(nodes.map(node => this.#onMember(node)))).flat();
      await this.#mpi(usable);
      await this.#files(usable, hasService(members, 'home', /^mount$/));
      await this.#copies(nodes, usable);
    };
    await Promise.all([jobs(), this.#try('pod', [], () => this.#pod(members))]);
  }

  #run(command: readonly [string, ...string[]], msMax = jobMsMax): Promise<string> {
    const timeoutMs = Math.round(Math.min(msMax, this.#endMs - performance.now()));
    if (timeoutMs < 1000)
      throw new CliError(exitCode.timedOut, 'the time is over; allow more with --timeout');
    return runLocal({ ...this.#session, timeoutMs }, command);
  }

  #srun(nodes: readonly Node[], options: readonly string[], ...command: readonly string[]): Promise<string> {
    const where = [
      `--nodes=${nodes.length}`,
      `--nodelist=${nodes.map(({ member }) => member.name)}`,
      `--partition=${nodes[0]?.partition}`,
    ];
    const usual = [
      '--quiet',
      '--job-name=doctor-test',
      '--immediate=15',
      '--time=1',
      '--mem=256',
      '--chdir=/',
    ];
    return this.#run(['srun', ...usual, ...where, ...options, ...command]);
  }

  /** Resolves with true if the trial has passed. */
  async #try(test: string, nodes: readonly Node[], trial: () => Promise<Outcome>): Promise<boolean> {
    const [result, detail] = await Promise.try(trial).catch((error: unknown): Outcome => {
      if (!(error instanceof CliError || error instanceof AdminError)) throw error;
      return [isBusy.test(error.message) ? 'untested' : 'FAILED', error.message];
    });
    const on = nodes.map(({ member }) => member.name).join();
    this.results.push({ test, on, result, detail: plain(detail).trim().slice(0, detailLengthMax) });
    return result === 'passed';
  }

  /** Resolves with the node if it can run jobs. */
  async #onMember(node: Node): Promise<readonly Node[]> {
    if (!(await this.#try('job', [node], () => this.#job(node)))) return [];
    await this.#try('memory limit', [node], () => this.#memoryLimit(node));
    for (const kind of node.gpus)
      await this.#try(kind, [node], async () => [
        'passed',
        await this.#srun([node], [`--gres=${kind}:1`, '--mem=768'], 'python3', '-c', scripts.gpu),
      ]);
    return [node];
  }

  async #job(node: Node): Promise<Outcome> {
    const { state, tags, drainReasons, capabilities } = node.member;
    const owners = Object.keys(drainReasons);
    if (!capabilities.includes('slurm-worker')) return ['off', 'it has no SLURM'];
    if (state === 'dead' || state === 'left')
      return [tags.kind === 'laptop' ? 'untested' : 'FAILED', 'it is offline'];
    if (drainReasons.health) return ['FAILED', drainReasons.health];
    // An operator's reason is free text, which does not belong in a public report.
    if (owners.length > 0) return ['untested', drainReasons.logins ?? `it is drained (${owners})`];
    if (node.partition === '') return ['FAILED', 'SLURM does not list it in any partition'];
    const startMs = performance.now();
    await this.#srun([node], [], 'true');
    return ['passed', `${Math.round(performance.now() - startMs)} ms`];
  }

  async #memoryLimit(node: Node): Promise<Outcome> {
    try {
      await this.#srun([node], ['--mem=64'], 'dd', 'if=/dev/zero', 'of=/dev/null', 'bs=256M', 'count=1');
      return ['FAILED', 'a job with --mem=64M could use 256 MiB: SLURM needs cgroup v2 to limit jobs'];
    } catch (error) {
      if (!/oom.kill|Out Of Memory|Killed/i.test((error as Error).message)) throw error;
      return ['passed', 'a job beyond its memory ended'];
    }
  }

  /** The ranks of a job need the same Open MPI, the same partition and the same site. */
  async #mpi(nodes: readonly Node[]): Promise<void> {
    const kindOf = ({ member: { facts, site }, partition }: Node) =>
      [facts?.os, facts?.arch, site, partition].join();
    const trials = [...Map.groupBy(nodes, kindOf).values()].map(same => {
      const some = same.slice(0, ranksMax);
      return this.#try('MPI', some, async () => {
        const output = await this.#srun(some, ['--mpi=pmix', '--kill-on-bad-exit'], 'sh', '-c', scripts.mpi);
        if (output.includes('no mpicc')) return ['off', 'Open MPI is not installed'];
        const isWhole = output.match(new RegExp(`^ranks ${some.length}$`, 'gm'))?.length === some.length;
        return isWhole ? ['passed', `${some.length} of ${some.length} ranks`] : ['FAILED', output];
      });
    });
    await Promise.all(trials);
  }

  /** One member may be the server itself, so a second one shows the network. */
  async #files(nodes: readonly Node[], hasStorage: boolean): Promise<void> {
    if (!hasStorage)
      return void (await this.#try('/cluster', [], async () => ['off', 'there are no shared folders']));
    for (const node of nodes.slice(0, measuredMax))
      await this.#try('/cluster', [node], async () => {
        const folder = this.#sharedFolder();
        if (!folder) return notShared;
        const output = await this.#srun([node], [], 'bash', '-c', scripts.files, 'bash', folder);
        const [write = 0, read = 0, create = 0] = [...output.matchAll(/^(\d+) (\d+)$/gm)].map(
          ([, count, us]) => (1e6 * Number(count)) / Number(us),
        );
        const speed = (files: number) => `${(files * largeFileMb).toFixed(1)} MB/s`;
        return [
          'passed',
          `writes ${speed(write)}, reads ${speed(read)}, creates ${Math.round(create)} files/s`,
        ];
      });
  }

  /** Each write waits for the link between the two copies. The standby's mount of /cluster uses the same one. */
  async #copies(nodes: readonly Node[], usable: readonly Node[]): Promise<void> {
    const withRole = (wanted: RegExp) => nodes.find(({ member }) => hasService([member], 'home', wanted));
    const server = withRole(/^file-server$/);
    const standby = withRole(/^copy$/);
    if (!server || !standby) return;
    await this.#try('link of the copies', [server, standby], async () => {
      const folder = this.#sharedFolder();
      if (!folder) return notShared;
      if (!usable.includes(standby)) return ['untested', `${standby.member.name} runs no job now`];
      const output = await this.#srun(
        [standby],
        [],
        'bash',
        '-c',
        scripts.link,
        'bash',
        folder,
        `${serviceIp}:${nfsPort}`,
      );
      const [, bytes, us, roundTripMs] = /^(\d+) (\d+) ([\d.]+)$/m.exec(output) ?? [];
      if (!roundTripMs) return ['FAILED', output];
      return [
        'passed',
        `round trip ${Number(roundTripMs).toFixed(2)} ms, ${(Number(bytes) / Number(us)).toFixed(1)} MB/s`,
      ];
    });
  }

  /** A folder in /cluster to which the caller can write. */
  #sharedFolder(): string | undefined {
    const home = this.#session.shell.env.HOME ?? '';
    if (process.geteuid?.() === 0) return probeFolder;
    return isShared(home) ? home : undefined;
  }

  async #pod(members: readonly Member__Output[]): Promise<Outcome> {
    if (!hasService(members, 'k3s', /^server$/)) return ['off', 'Kubernetes is not enabled'];
    const reply = await this.#session.client.createKubeconfig({ lifeMs: 600_000 }).catch(error => {
      if (!(error instanceof AdminError && error.reason === 'denied')) throw error;
    });
    if (!reply) return ['untested', 'run this as root'];
    using folder = mkdtempDisposableSync(join(tmpdir(), 'clusteros-'));
    const file = join(folder.path, 'config');
    const pod = `doctor-test-${randomBytes(3).toString('hex')}`;
    writeFileSync(file, reply.kubeconfig, { mode: 0o600 });
    const kubectl = (...args: readonly string[]) =>
      this.#run(
        ['k3s', 'kubectl', `--kubeconfig=${file}`, `--cache-dir=${folder.path}`, ...args],
        2 * jobMsMax,
      );
    await kubectl('run', pod, '--image=busybox:stable', '--restart=Never', '--command', '--', 'sleep', '120');
    try {
      // The report shows the phase, so wait for that. The condition Ready is set separately, and can come first.
      const running = '--for=jsonpath={.status.phase}=Running';
      const hasRun = await kubectl('wait', running, '--timeout=60s', `pod/${pod}`).then(
        () => true,
        () => false,
      );
      const fields = '{.status.phase} {.spec.nodeName} {.status.containerStatuses[*].state.waiting.reason}';
      return [hasRun ? 'passed' : 'FAILED', await kubectl('get', 'pod', pod, `--output=jsonpath=${fields}`)];
    } finally {
      await kubectl('delete', 'pod', pod, '--wait=false', '--grace-period=1');
    }
  }
}
