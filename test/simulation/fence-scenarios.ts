// Scenarios with the real fence, firewall and SLURM controller, and one job that keeps writing to a file server.
import assert from 'node:assert/strict';
import { fenceController } from '../../src/controllers/fence/fence.ts';
import { firewallController } from '../../src/controllers/firewall/firewall.ts';
import { slurmIntegration } from '../../src/integrations/slurm/slurm.ts';
import { serviceIp } from '../../src/model/home.ts';
import { MemoryHost, SlurmWorld } from '../unit/host/memory-host.ts';
import { CopyWorld, MemoryCopies } from '../unit/reconcile/memory-copies.ts';
import { decideThrough } from './acts.ts';
import type { Machine } from './machine.ts';
import { scenario } from './scenario.ts';
import { World } from './world.ts';

const job = 17;
const jobsGroup = '/sys/fs/cgroup/system.slice/slurmstepd.scope/cgroup.events';
const ipOf = ({ address }: Machine) => address.split(':')[0] ?? '';
const hostOf = ({ host }: Machine) => (host instanceof MemoryHost ? host : assert.fail());

class FenceWorld {
  readonly world: World;
  readonly slurm = new SlurmWorld();
  readonly victim: Machine;
  /** A killed run still has pages to write, until that succeeds or is made to fail. */
  run: 'none' | 'running' | 'killed' = 'none';
  writes = 0;
  /** Until then, nft fails on the file server. */
  brokenUntilMs = 0;
  readonly #server: Machine | 'nas';
  readonly #copies = new CopyWorld();
  #isolated: readonly Machine[] = [];
  #admitted = '';
  #holdAtMs: number | undefined;

  constructor(seed: number) {
    this.world = new World({
      seed,
      nodes: 4,
      host: (name, ip) => this.slurm.addHost(name, ip),
      integrations: name =>
        this.#controllers(this.world.machines.find(each => each.name === name) ?? assert.fail()),
    });
    this.#server = seed % 2 === 0 ? this.world.machine(0) : 'nas';
    this.victim = this.world.machine(1 + Math.floor(3 * this.world.random()));
    for (const machine of this.world.machines) this.#equip(machine);
  }

  get isGivenUp(): boolean {
    return !this.slurm.jobs.has(job);
  }

  async start(): Promise<void> {
    const { world, victim } = this;
    world.bootAll();
    await this.untilSettled();
    const served = { port: 602, disk: { mountPoint: '/', id: 'raid' } };
    const folders =
      this.#server === 'nas' ? [] : [{ name: 'raid', source: `${this.#server.name}:/raid`, served }];
    const sections = { slurm: { keepJobsMinutes: 1 }, data: { folders } };
    await decideThrough(world, { kind: 'configure', from: { slurm: 0, data: 0 }, sections });
    await world.run(20_000);
    this.slurm.jobs.set(job, victim.name);
    this.#setRun('running');
    this.#write();
    await world.run(1000 + 20_000 * world.random());
    assert.ok(this.writes > 0, 'the job writes');
  }

  untilSettled(): Promise<unknown> {
    const isReady = ({ agent, id }: Machine) =>
      agent?.state.assignments.every(({ service }) => service !== 'fence') &&
      agent.record(id)?.services.some(({ role, state }) => role === 'worker' && state === 'ready');
    return this.world.runUntil(() => this.world.machines.every(isReady), 300_000, 'all machines take jobs');
  }

  isolate(...machines: readonly Machine[]): void {
    this.#isolated = machines;
    for (const each of machines) this.world.isolate(each);
  }

  heal(): void {
    this.#isolated = [];
    this.world.network.healAll();
  }

  #setRun(run: FenceWorld['run']): void {
    this.run = run;
    hostOf(this.victim).put(jobsGroup, `populated ${run === 'none' ? 0 : 1}\n`);
  }

  /** The lab's own server is always in reach. */
  #write(): void {
    const { world, victim } = this;
    if (this.run === 'none') return;
    world.timeline.after(200, () => this.#write());
    const isAccepted =
      this.#server === 'nas'
        ? world.timeline.nowMs < (this.#holdAtMs ?? Number.POSITIVE_INFINITY)
        : !this.#isolated.includes(victim) && this.#admitted.includes(` ${ipOf(victim)},`);
    if (!isAccepted) return;
    if (this.isGivenUp) world.fail('I31: a run that SLURM has given up has changed a file');
    this.writes += 1;
    if (this.run === 'killed') this.#setRun('none');
  }

  #equip(machine: Machine): void {
    const host = hostOf(machine);
    const { accepting, programs } = host;
    const isCut = (ip: string) =>
      ip !== '127.0.0.1' &&
      ip !== ipOf(machine) &&
      this.#isolated.some(each => each === machine || ipOf(each) === ip);
    host.accepting = (ip, port) => !isCut(ip) && accepting(ip, port);
    programs.set('nft', (args, _host, script) => this.#nft(machine, args.join(' '), script));
    programs.set('pgrep', () => ({ exitCode: machine === this.victim && this.run === 'running' ? 0 : 1 }));
    if (machine !== this.victim) return;
    const address = this.#server === 'nas' ? 'addr=192.0.2.1' : `addr=${serviceIp},port=602`;
    host.put('/proc/1/mountinfo', `90 1 0:50 / /cluster-data/raid rw - nfs4 server:/ rw,${address}\n`);
    const systemctl = programs.get('systemctl') ?? assert.fail();
    programs.set('systemctl', (...given) => {
      if (given[0].includes('*slurmstepd.scope') && given[0][0] === 'kill' && this.run === 'running')
        this.#setRun('killed');
      return systemctl(...given);
    });
    programs.set('timeout', args => {
      if (args.includes('--force') && this.run === 'killed') this.#setRun('none');
      return {};
    });
    for (const name of ['sync', 'ss']) programs.set(name, () => ({}));
  }

  #nft(machine: Machine, command: string, script: string) {
    const { nowMs } = this.world.timeline;
    if (machine === this.#server && nowMs < this.brokenUntilMs)
      return { exitCode: 1, stderr: 'out of memory' };
    if (command.includes('clusteros_hold'))
      return { exitCode: machine === this.victim && this.#holdAtMs !== undefined ? 0 : 1 };
    const [, admitted] = /ip saddr \{([^}]*) \} tcp sport < 1024 tcp dport/.exec(script) ?? [];
    if (machine === this.#server && admitted) this.#admitted = `${admitted},`;
    if (machine === this.victim && script.includes('clusteros_hold')) {
      const [, seconds = 0] = /timeout (\d+)s/.exec(script) ?? [];
      this.#holdAtMs = script.includes('reject') ? nowMs + 1000 * Number(seconds) : undefined;
    }
    return {};
  }

  #controllers(machine: Machine) {
    const { timeline } = this.world;
    const view = async () => machine.agent?.view() ?? assert.fail('the agent is starting');
    return [
      slurmIntegration({
        fencingFile: '/var/lib/clusteros/fencing.json',
        takenFile: '/var/lib/clusteros/slurm-taken',
        retry: attempt => attempt(),
        copies: new MemoryCopies(this.#copies, machine.id, hostOf(machine)),
        counterparts: { ask: async () => undefined },
        wallMs: () => timeline.nowMs,
        record: async () => true,
        view,
      }),
      fenceController({
        view,
        nowMs: () => timeline.nowMs,
        catchUp: async () => machine.agent?.view().isCurrent === true,
      }),
      firewallController({ ports: { httpPort: undefined, remotePort: 745 }, tailscaled: '' }),
    ];
  }
}

function withJob(title: string, act: (fence: FenceWorld, world: World) => Promise<void>): void {
  scenario(title, 10, async seed => {
    const fence = new FenceWorld(seed);
    await fence.start();
    await act(fence, fence.world);
    return fence.world;
  });
}

withJob('S140: a run that SLURM has given up changes no file', async (fence, world) => {
  const { victim } = fence;
  if (world.random() < 0.5) fence.brokenUntilMs = world.timeline.nowMs + 200_000;
  fence.isolate(victim);
  await world.run(30_000 * world.random());
  const restarted = world.machine(Math.floor(4 * world.random()));
  restarted.crash();
  await world.run(2000);
  world.boot(restarted);
  await world.runUntil(() => fence.isGivenUp, 600_000, 'the job is requeued');
  assert.equal(fence.run, 'running', 'silence alone has ended nothing');
  await world.run(world.random() < 0.5 ? 0 : 300_000);
  fence.heal();
  await fence.untilSettled();
  await world.run(10_000);
  assert.equal(fence.run, 'none');
  assert.equal(
    world.events.filter(({ on, event }) => on === victim.name && event === 'member.fenced').length,
    1,
  );
});

withJob('S141: a job survives a short gap, and a long time without a majority', async (fence, world) => {
  for (const [machines, gapMs] of [
    [[fence.victim], 40_000],
    [world.machines, 600_000],
  ] as const) {
    fence.isolate(...machines);
    await world.run(gapMs);
    fence.heal();
    await world.run(30_000);
    await fence.untilSettled();
    const { writes } = fence;
    await world.run(90_000);
    assert.deepEqual([fence.run, fence.isGivenUp, fence.writes - writes], ['running', false, 450]);
  }
});
