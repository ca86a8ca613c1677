// Scenarios about what `clusterctl status` says: I29, a machine that it calls expendable is, and I30, a planned operation raises no alarm.
import assert from 'node:assert/strict';
import { examine } from '../../src/agent/handlers/health.ts';
import { Speaker } from '../../src/controllers/notifications/speaker.ts';
import { confMark } from '../../src/host/file-text.ts';
import { homeMountUnit } from '../../src/host/home-mount.ts';
import { isControllerReady } from '../../src/integrations/slurm/plan/candidates.ts';
import { slurmIntegration } from '../../src/integrations/slurm/slurm.ts';
import { lossesIn } from '../../src/model/availability.ts';
import { isAlarm } from '../../src/model/problems/finding.ts';
import { findingText } from '../../src/model/problems/words.ts';
import type { Integration } from '../../src/reconcile/controller.ts';
import { MemoryHost, SlurmWorld } from '../unit/host/memory-host.ts';
import { CopyWorld, MemoryCopies } from '../unit/reconcile/memory-copies.ts';
import type { Machine } from './machine.ts';
import { type Kind, minuteMs, OperationsWorld, oldExport, starters } from './operations-world.ts';
import { scenario } from './scenario.ts';
import { StorageWorld } from './storage-world.ts';

/** Runs an integration on a host of its own, because the simulated storage and the simulated SLURM each bring one. */
function on(host: MemoryHost, slurm: Integration): Integration {
  const { exclusiveRole = assert.fail() } = slurm;
  return {
    ...slurm,
    capabilities: () => slurm.capabilities(host),
    facts: async () => ({}),
    roleGroups: slurm.roleGroups.map(group => ({
      name: group.name,
      pass: (_host, ...rest) => group.pass(host, ...rest),
    })),
    exclusiveRole: {
      renew: (_host, ...rest) => exclusiveRole.renew(host, ...rest),
      pause: () => exclusiveRole.pause(host),
      stop: (_host, view) => exclusiveRole.stop(host, view),
    },
  };
}

/** A cluster with the real controllers of SLURM and of the copies. */
class Lab {
  readonly storage: StorageWorld;
  readonly #slurm = new SlurmWorld();
  readonly #copies = new CopyWorld();
  readonly #hosts = new Map<Machine, MemoryHost>();

  constructor(seed: number, nodes: number) {
    this.storage = new StorageWorld(seed, nodes, machine => {
      const host = this.slurmHostOf(machine);
      host.put('/proc/self/mounts', 'server:/ /cluster nfs4 rw 0 0');
      host.put(homeMountUnit, confMark);
      const slurm = slurmIntegration({
        fencingFile: '/var/lib/clusteros/fencing.json',
        takenFile: '/var/lib/clusteros/slurm-taken',
        retry: attempt => attempt(),
        copies: new MemoryCopies(this.#copies, machine.id, host),
        counterparts: { ask: async () => undefined },
        wallMs: () => this.world.timeline.nowMs,
        record: async () => true,
        view: () => Promise.reject(new Error('no request is simulated')),
      });
      return [on(host, slurm)];
    });
  }

  get world() {
    return this.storage.world;
  }

  pick = <T>(items: readonly T[]): T =>
    items[Math.floor(this.world.random() * items.length)] ?? assert.fail();

  slurmHostOf(machine: Machine): MemoryHost {
    return this.#hosts.getOrInsertComputed(machine, () =>
      this.#slurm.addHost(machine.name, machine.address.replace(/:\d+$/, '')),
    );
  }

  powerOff(machine: Machine, forMs?: number): void {
    this.storage.powerOff(machine, forMs);
    this.slurmHostOf(machine).reboot();
  }

  /** Each of these lasts until `repair`, or ends by itself. */
  strike(): void {
    const { storage, world } = this;
    const machine = this.pick(world.machines);
    const faults = [
      () => {},
      () => this.powerOff(machine),
      () => this.powerOff(machine, 2 * minuteMs * world.random()),
      () => storage.killAgent(machine, minuteMs * world.random()),
      () => {
        for (const each of world.others(storage.server))
          storage.hostOf(each).put('/etc/exports', '/srv *(ro)\n');
      },
      () => {
        for (const each of world.machines.map(one => this.slurmHostOf(one)))
          if (!each.runs('slurmctld')) each.freeBytes = 0;
      },
    ];
    this.pick(faults)();
  }

  repair(): void {
    for (const machine of this.world.machines) {
      this.storage.hostOf(machine).files.delete('/etc/exports');
      this.slurmHostOf(machine).freeBytes = 2 ** 40;
      this.storage.powerOn(machine);
    }
  }

  async untilWorking(what: string): Promise<void> {
    const works = () => {
      const view = this.world.leader()?.agent?.view();
      const { isServing, device } = view?.storage.volume ? this.storage.hostOf(this.storage.server) : {};
      const hasController =
        view && isControllerReady(view) && [...this.#hosts.values()].some(each => each.runs('slurmctld'));
      return Boolean(hasController && isServing && device?.canConfirm);
    };
    await this.world.runUntil(works, 10 * minuteMs, what);
  }
}

scenario(
  'S130: if status says that a machine may be lost, SLURM and the shared folders survive its loss',
  6,
  async seed => {
    const lab = new Lab(seed, 3 + (seed % 2));
    const { world } = lab;
    world.bootAll();
    let losses = 0;
    for (let round = 0; round < 6; round++) {
      lab.repair();
      await lab.storage.untilServed(15 * minuteMs);
      await lab.untilWorking('the cluster works');
      await world.run(minuteMs * world.random());
      lab.strike();
      // Each member looks at its machine at least every half minute.
      await world.run(40_000 + minuteMs * world.random());
      const { agent = assert.fail() } = lab.pick(world.machines.filter(each => each.agent));
      const spare = lossesIn(agent.view(), agent.options.controllers).filter(
        ({ stops }) => stops.length === 0,
      );
      const candidates = world.machines.filter(({ name }) => spare.some(({ member }) => member === name));
      if (candidates.length === 0) continue;
      const busy = candidates.filter(
        each => each === lab.storage.server || lab.slurmHostOf(each).runs('slurmctld'),
      );
      const lost = lab.pick([...busy, ...busy, ...candidates]);
      lab.powerOff(lost);
      losses += 1;
      await world.run(minuteMs);
      await lab.untilWorking(`I29: the cluster works without ${lost.name}, as status has said`);
    }
    assert.ok(losses > 0, 'status never says that a machine may be lost');
    return world;
  },
);

/** Asks every agent for its status every two seconds, and runs its notifications. */
function watchAlarms({ world, fleet }: OperationsWorld): void {
  const speakers = new Map<Machine, Speaker>();
  const look = async (machine: Machine) => {
    const { agent } = machine;
    if (!agent?.isAdmitted(machine.id) || fleet.removed.has(machine)) return;
    const { findings } = await examine(fleet.adminOf(agent));
    const alarm = findings.find(each => isAlarm(each) && !each.cause);
    if (alarm && machine.agent === agent)
      world.fail(`I30: ${machine.name} raises the alarm ${alarm.code}: ${findingText(alarm)}`);
    const parts = {
      dataDir: '/',
      findings: async () => agent.health.findings(),
      leader: async () => agent.leadership.leader,
      record: async () => true,
    };
    const speaker = speakers.getOrInsertComputed(
      machine,
      () =>
        new Speaker(parts, async (_host, _view, { text }) =>
          world.fail(`I30: ${machine.name} sends "${text}"`),
        ),
    );
    await speaker.speak(new MemoryHost(), agent.view());
  };
  const tick = () => {
    world.timeline.after(2000, tick);
    for (const machine of world.machines) look(machine).catch(error => world.fail(error.stack));
  };
  tick();
}

scenario('S131: no planned operation that succeeds raises an alarm or sends a message', 10, async seed => {
  const isReplicated = seed % 2 === 0;
  const trial = new OperationsWorld(seed, isReplicated ? 'replicated' : oldExport);
  const { world } = trial;
  const target = await trial.form();
  await trial.untilEnded();
  watchAlarms(trial);
  const unfit: readonly Kind[] = isReplicated
    ? ['move-storage', 'backup', 'check-backup', 'restore-files', 'restore']
    : ['move-disk'];
  const kinds = (Object.keys(starters) as Kind[]).filter(each => each !== 'remove' && !unfit.includes(each));
  const pick = <T>(items: readonly T[]) => items[Math.floor(world.random() * items.length)] ?? assert.fail();
  for (const kind of [pick(kinds), 'reboot', pick(kinds), 'remove'] as const) {
    trial.start(kind, kind === 'reboot' ? pick(world.machines) : target);
    await world.run(5000);
    await trial.untilEnded();
    await world.run(90_000 * world.random());
  }
  assert.deepEqual(
    trial.state?.operations.filter(({ outcome }) => outcome !== 'done'),
    [],
  );
  return world;
});

scenario('S132: status names the real cause of trouble with the copies', 3, async seed => {
  const storage = new StorageWorld(seed, 3);
  const { world } = storage;
  world.bootAll();
  await storage.untilServed(5 * minuteMs);
  const alarmsAfter = async (fault: () => unknown) => {
    fault();
    await world.run(90_000);
    const findings = world.leader()?.agent?.health.findings() ?? [];
    return findings.filter(each => isAlarm(each) && !each.cause).map(({ code }) => code);
  };
  const server = storage.hostOf(storage.server);
  const others = world.others(storage.server).map(each => storage.hostOf(each));
  assert.deepEqual(await alarmsAfter(() => others.map(each => each.put('/etc/exports', '/srv *(ro)\n'))), [
    'home-no-failover',
  ]);
  assert.deepEqual(await alarmsAfter(() => others.map(each => each.files.delete('/etc/exports'))), []);
  assert.deepEqual(await alarmsAfter(() => (server.isShutDown = true)), []);
  assert.ok(server.isServing && !server.isShutDown, 'the volume was not mounted again');
  const images = [...server.files.keys()].filter(path => path.endsWith('/files.img'));
  assert.deepEqual(await alarmsAfter(() => images.map(path => server.files.delete(path))), ['copy-deleted']);
  assert.ok(server.isServing && images.every(path => !server.files.has(path)));
  return world;
});
