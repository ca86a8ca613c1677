// Scenarios in which the copies of the shared folders meet faults. storage-world.ts checks I24, I25 and I27 at each write.
import assert from 'node:assert/strict';
import { drainMember, resumeMember } from '../../src/agent/handlers/availability.ts';
import { compareCopies, useCopy } from '../../src/agent/handlers/home-copies.ts';
import { replacedAfterMs } from '../../src/model/volume-sizes.ts';
import type { Machine } from './machine.ts';
import { scenario } from './scenario.ts';
import { StorageWorld } from './storage-world.ts';

const minuteMs = 60_000;
const forFans = { reason: 'fans', requeue: false, requeueAfterMs: 0 };

class Trial extends StorageWorld {
  /** Images of the disks of machines that were off, with the stamp that each had. */
  readonly #images = new Map<Machine, { readonly stamp: number | undefined; readonly restore: () => void }>();

  static async formed(seed: number, nodes = 3): Promise<Trial> {
    const trial = new Trial(seed, nodes);
    const { world } = trial;
    world.bootAll();
    await world.runUntil(() => (world.leader()?.voters.length ?? 0) >= 3, minuteMs, 'three voters');
    await trial.untilServed(3 * minuteMs);
    await world.run(10_000 + 10_000 * world.random());
    return trial;
  }

  pick = <T>(items: readonly T[]): T =>
    items[Math.floor(this.world.random() * items.length)] ?? assert.fail();

  #copyOn = ({ id }: Machine) => [this.volume?.server, this.volume?.standby].find(each => each?.node === id);

  /** Waits until `server` confirms writes. */
  async untilServer(server: Machine, limitMs: number): Promise<void> {
    const serves = () => this.hostOf(server).isServing && this.hostOf(server).device?.canConfirm === true;
    await this.world.runUntil(serves, limitMs, `I26: ${server.name} serves`);
  }

  async assertPaused(forMs: number): Promise<void> {
    const count = this.confirmed.length;
    await this.world.run(forMs);
    assert.equal(this.confirmed.length, count, 'a copy has served');
  }

  /** Ends with both copies having every confirmed write. */
  async finish() {
    await this.untilServed(15 * minuteMs);
    await this.world.run(5000);
    for (const machine of [this.server, this.standby]) {
      const lost = this.confirmed.filter(each => !this.hostOf(machine).device?.stored.writes.has(each));
      assert.equal(lost.length, 0, `I25: the copy on ${machine.name} lacks confirmed writes`);
    }
    return this.world;
  }

  /** One thing that fate does to a machine. Everything but a lost disk ends within two minutes. */
  strike(machine: Machine): void {
    const { world } = this;
    const { network, timeline, random, machines } = world;
    const forMs = 1000 + 2 * minuteMs * random() ** 2;
    const cut = (...others: readonly Machine[]) => {
      for (const { id } of others) network.cut(machine.id, id);
      timeline.after(forMs, () => network.healAll());
    };
    const faults = [
      () => this.#cutPower(machine, forMs),
      () => this.#cutPower(machine, forMs),
      () => {
        for (const each of machines) this.#cutPower(each, 1000 + forMs * random());
      },
      () => this.killAgent(machine, forMs / 2),
      () => machine.agent && world.freeze(machine, forMs / 8),
      () => cut(...world.others(machine)),
      () => cut(this.pick(world.others(machine))),
      () => this.#breakDisk(machine, forMs),
    ];
    // So the volume grows during some of the faults.
    this.fileSystem.usedGib = this.fileSystem.sizeGib * random();
    for (const each of machines) this.hostOf(each).roomGib += 1;
    this.pick(faults)();
  }

  /** The machine may return with an earlier image of its disk, as long as the other copy is current. */
  #cutPower(machine: Machine, forMs: number): void {
    const [host, copy, image] = [this.hostOf(machine), this.#copyOn(machine), this.#images.get(machine)];
    const isCurrent = copy === this.volume?.server || this.volume?.isStandbyCurrent;
    // Nobody can know that a disk has missed writes if it fails, all machines that saw it lose power, and then it works again.
    if (host.device?.hasDisk === false && isCurrent) host.loseFiles();
    this.powerOff(machine, forMs);
    if (!image) this.#images.set(machine, { stamp: copy?.stamp, restore: host.snapshot() });
    else if (!isCurrent && image.stamp !== copy?.stamp && this.world.random() < 0.3) image.restore();
  }

  #breakDisk(machine: Machine, forMs: number): void {
    const host = this.hostOf(machine);
    if (!host.device) return;
    host.breakDisk();
    const isLost = this.world.random() < 0.3;
    this.world.timeline.after(forMs, () => {
      host.isDiskBroken = false;
      if (isLost && !host.device) host.loseFiles();
    });
  }
}

/** @param strike causes the next fault */
async function withFaults(seed: number, strike: (trial: Trial) => Promise<void>) {
  const trial = await Trial.formed(seed, 3 + (seed % 2));
  const { world } = trial;
  for (let round = 0; round < 12; round++) await strike(trial);
  trial.onStep = () => {};
  await world.run(5 * minuteMs);
  const { device, hasLostDisk } = trial.hostOf(trial.server);
  // The disk with the only current copy has failed, so nobody may serve.
  if (hasLostDisk && !trial.volume?.isStandbyCurrent && !device?.canConfirm) return world;
  return await trial.finish();
}

scenario('S91: one server and no lost write, whatever fails at any time', 6, seed =>
  withFaults(seed, async trial => {
    const { world } = trial;
    trial.strike(trial.pick([trial.server, ...world.machines]));
    await world.run(2 * minuteMs * world.random() ** 2);
  }),
);

scenario('S91b: the same, with a second fault at each step of the repair', 6, seed =>
  withFaults(seed, async trial => {
    const { world } = trial;
    let stepsLeft = 1 + Math.floor(20 * world.random());
    trial.onStep = machine => {
      if (--stepsLeft === 0) trial.strike(trial.pick([machine, machine, ...world.machines]));
    };
    trial.strike(trial.pick([trial.server, ...world.machines]));
    await world.run(minuteMs + minuteMs * world.random());
  }),
);

scenario('S92: the standby takes over from a server that is off, cut off or stuck', 3, async seed => {
  const trial = await Trial.formed(seed);
  const { world } = trial;
  const faults: readonly (readonly [limitMs: number, (server: Machine) => void])[] = [
    // The grace period of NFS takes another 25 s.
    [60_000, server => trial.powerOff(server, 2 * minuteMs)],
    [60_000, server => world.isolate(server)],
    [3 * minuteMs, server => trial.hostOf(server).hang(true)],
  ];
  for (const [limitMs, strike] of faults) {
    const { server, standby } = trial;
    strike(server);
    await trial.untilServer(standby, limitMs);
    world.network.healAll();
    trial.hostOf(server).hang(false);
    await trial.finish();
    assert.equal(trial.standby.name, server.name, 'a copy has moved without need');
    await world.run(10_000);
  }
  const { server, standby } = trial;
  await trial.request(standby, async () => world.leader()?.agent?.consensus.handOver(standby.id));
  world.network.cut(server.id, standby.id);
  await world.run(20_000);
  const count = trial.confirmed.length;
  await world.runUntil(() => trial.confirmed.length > count, 2 * minuteMs, 'I26: writes without the link');
  world.network.healAll();
  return await trial.finish();
});

scenario('S93: a gap of 20 s, or a dead agent, causes no failover', 3, async seed => {
  const trial = await Trial.formed(seed);
  const { world, server, standby } = trial;
  for (const cut of [[server], [standby], world.machines, [server], []]) {
    for (const machine of cut) world.isolate(machine);
    if (cut.length === 0) trial.killAgent(server, 5 * minuteMs);
    await world.run(cut.length === 0 ? 6 * minuteMs : 20_000);
    world.network.healAll();
    await world.run(minuteMs + 5000 * world.random());
    await trial.finish();
    assert.equal(trial.server.name, server.name, 'the server has moved');
  }
  return world;
});

scenario(
  'S94: a stale copy serves only if an operator says so, and a half-written one never',
  3,
  async seed => {
    const trial = await Trial.formed(seed);
    const { world, server, standby } = trial;
    const choose = () =>
      trial.request(standby, async admin => {
        const { effects = [] } = await useCopy(admin, { member: standby.name, dryRun: true, confirmed: [] });
        return useCopy(admin, { member: standby.name, dryRun: false, confirmed: [...effects] });
      });
    const fallBehind = async () => {
      trial.powerOff(standby);
      await world.run(minuteMs);
    };
    await fallBehind();
    trial.powerOn(standby);
    await world.runUntil(() => trial.hostOf(standby).device?.peer !== undefined, minuteMs, 'a resync');
    trial.powerOff(server);
    await trial.assertPaused(5 * minuteMs);
    assert.match(String(await choose()), /is incomplete/);
    trial.powerOn(server);
    await trial.finish();

    await fallBehind();
    trial.powerOff(server);
    trial.powerOn(standby);
    await trial.assertPaused(5 * minuteMs);
    const newer = structuredClone(trial.hostOf(server).stored);
    const older = trial.hostOf(standby).device?.content;
    trial.confirmed.splice(0, Infinity, ...trial.confirmed.filter(each => older?.has(each)));
    assert.match(JSON.stringify(await choose()), /give up all changes after 2023-11-14 22:13:20 UTC/);
    await trial.untilServer(standby, minuteMs);
    trial.powerOn(server);
    await trial.finish();
    for (const [folder, { writes }] of newer)
      assert.deepEqual(trial.hostOf(server).stored.get(folder)?.writes, writes);
    return world;
  },
);

scenario(
  'S95: a disk that has failed, or an earlier image of it, is not taken for the current copy',
  3,
  async seed => {
    const trial = await Trial.formed(seed);
    const { world } = trial;
    const failing = trial.server;
    trial.killAgent(failing, minuteMs);
    trial.hostOf(failing).breakDisk();
    await world.run(5000);
    trial.hostOf(failing).isDiskBroken = false;
    trial.powerOff(failing, 10_000);
    await world.run(minuteMs);
    await trial.finish();

    for (const role of ['server', 'standby'] as const) {
      const cutAll = () => world.machines.map(each => trial.powerOff(each));
      const machine = trial[role];
      cutAll();
      const restore = trial.hostOf(machine).snapshot();
      for (const each of world.machines) trial.powerOn(each);
      await world.run(2 * minuteMs);
      await trial.finish();
      cutAll();
      restore();
      const other = machine === trial.server ? trial.standby : trial.server;
      for (const each of world.others(other)) trial.powerOn(each);
      await trial.assertPaused(2 * minuteMs);
      trial.powerOn(other);
      await trial.finish();
    }
    return world;
  },
);

scenario(
  'S96: another member gets the copy of a standby that stays off, or whose disk stays broken',
  2,
  async seed => {
    const trial = await Trial.formed(seed, 4);
    for (const strike of [
      (each: Machine) => trial.powerOff(each),
      (each: Machine) => trial.hostOf(each).breakDisk(),
    ]) {
      const { standby, world, confirmed } = trial;
      const count = confirmed.length;
      strike(standby);
      await world.run(replacedAfterMs - minuteMs);
      assert.equal(trial.standby.name, standby.name);
      assert.ok(confirmed.length > count + 400, 'the writes have stopped');
      await trial.finish();
      assert.notEqual(trial.standby.name, standby.name);
    }
    return trial.world;
  },
);

scenario('S97: an interrupted comparison goes on, and does not count as finished', 2, async seed => {
  const trial = await Trial.formed(seed);
  const { world, server, standby } = trial;
  const device = trial.hostOf(server).device ?? assert.fail();
  const pieces = [0, 1, 2, 3].map(gib => gib * 2 ** 21);
  for (const isSeenByAgent of [true, false]) {
    await trial.request(server, admin => compareCopies(admin, { start: true }));
    await world.runUntil(() => device.text.includes('VerifyS'), 10 * minuteMs, 'a comparison');
    if (!isSeenByAgent) trial.killAgent(server, minuteMs);
    world.network.cut(server.id, standby.id);
    await world.runUntil(() => !device.peer, minuteMs, 'the end of the connection');
    if (isSeenByAgent) {
      await world.runUntil(() => device.canConfirm, minuteMs, 'writes without the standby');
      // The journal has been rotated.
      device.kernelLog = '';
    }
    world.network.healAll();
    await world.runUntil(() => trial.volume?.comparedAtMs !== 0, 15 * minuteMs, 'the end of the comparison');
    assert.deepEqual(device.compared.splice(0), pieces);
    await trial.finish();
  }
  await trial.request(server, admin => compareCopies(admin, { start: true }));
  await world.runUntil(() => trial.volume?.comparedGib === 2, 10 * minuteMs, 'two pieces');
  await trial.request(server, admin => drainMember(admin, { member: server.name, ...forFans }));
  await world.runUntil(() => trial.volume?.comparedAtMs !== 0, 15 * minuteMs, 'the end of the comparison');
  assert.deepEqual(trial.hostOf(standby).device?.compared, pieces.slice(2));
  return world;
});

scenario('S98: a server that leaves its standby holds no write back, and is fenced again', 2, async seed => {
  const trial = new Trial(seed, 2);
  const { world } = trial;
  world.bootAll();
  await trial.untilServed(5 * minuteMs);
  const voter = world.leader() ?? assert.fail();
  const [other = assert.fail()] = world.others(voter);
  const host = trial.hostOf(other);
  const drain = { member: voter.name, ...forFans };
  trial.onStep = () => {
    if (host.device?.isSuspended) world.fail('the server has suspended its device');
  };
  // This leaves the same state as an agent that dies just before the command.
  let refusesToDisconnect = false;
  const drbdsetup = host.programs.get('drbdsetup') ?? assert.fail();
  host.programs.set('drbdsetup', (args, ...rest) =>
    refusesToDisconnect && args[0] === 'disconnect' ? { exitCode: 1 } : drbdsetup(args, ...rest),
  );
  for (const isInterrupted of [false, true]) {
    await trial.untilServer(voter, 5 * minuteMs);
    await world.run(minuteMs);
    refusesToDisconnect = isInterrupted;
    await trial.request(voter, admin => drainMember(admin, drain));
    await world.runUntil(() => host.isServing && !host.device?.isFenced, 5 * minuteMs, 'no fencing');
    await world.run(10_000);
    assert.equal(host.device?.peer !== undefined, isInterrupted);
    await trial.request(voter, admin => resumeMember(admin, { member: voter.name }));
    await world.run(10_000);
    refusesToDisconnect = false;
    await world.runUntil(() => trial.volume?.isStandbyCurrent === true, 5 * minuteMs, 'two current copies');
    assert.ok(host.device?.isFenced, 'I25: the server would go on without a current standby');
  }
  return await trial.finish();
});

scenario(
  'S133: the volume never outgrows the disk of a standby that reboots, or whose agent restarts',
  3,
  async seed => {
    const trial = await Trial.formed(seed, 3);
    const { world, server, standby, fileSystem } = trial;
    for (const each of world.others(server)) trial.hostOf(each).roomGib = 6;
    trial.hostOf(server).roomGib = 50;
    fileSystem.usedGib = 5.9;
    await world.runUntil(() => fileSystem.sizeGib === 6, 5 * minuteMs, 'growth');
    for (const strike of [
      () => trial.killAgent(standby, 10_000),
      () => trial.powerOff(standby, 2 * minuteMs),
    ]) {
      strike();
      await world.run(4 * minuteMs);
      assert.equal(trial.volume?.sizeGib, 6, 'I26: the volume has outgrown the standby');
      await trial.finish();
    }
    // The room goes between the report and the reservation, and the standby then reboots.
    trial.hostOf(standby).roomGib = 40;
    await world.runUntil(() => (trial.volume?.sizeGib ?? 0) > 6, 5 * minuteMs, 'the decision to grow');
    trial.hostOf(standby).roomGib = 6;
    trial.powerOff(standby, 2 * minuteMs);
    await world.run(4 * minuteMs);
    return await trial.finish();
  },
);

scenario(
  'S134: a replaced copy that returns does not block its own member, and saves the transfer',
  3,
  async seed => {
    const trial = await Trial.formed(seed, 5);
    const { world, standby: first } = trial;
    await world.run(30 * minuteMs);
    trial.fullResyncS = 300;
    trial.fileSystem.usedGib = 1;
    trial.powerOff(first);
    await world.runUntil(() => trial.standby !== first, 2 * replacedAfterMs, 'a new standby');
    const second = trial.standby;
    for (const each of world.others(first))
      if (each !== second && each !== trial.server) trial.hostOf(each).roomGib = 0;
    await world.runUntil(() => trial.hostOf(second).device?.peer !== undefined, 2 * minuteMs, 'a resync');
    trial.powerOff(second);
    trial.powerOn(first);
    await world.runUntil(
      () => trial.standby === first,
      5 * minuteMs,
      'I26: the first standby gets the copy back',
    );
    await trial.finish();
    assert.ok(trial.resentShare < 0.5, `${trial.resentShare} of the files were sent`);
    trial.powerOn(second);
    await world.runUntil(
      () => trial.hostOf(second).stored.size === 0,
      5 * minuteMs,
      'the unfinished copy is deleted',
    );
    return world;
  },
);

scenario(
  'S135: two machines are shut down in turn, and the one that stopped last is needed',
  4,
  async seed => {
    const trial = new Trial(seed, 2);
    const { world } = trial;
    world.bootAll();
    await trial.untilServed(5 * minuteMs);
    const otherOf = (machine: Machine) => world.others(machine)[0] ?? assert.fail();
    for (let round = 0; round < 5; round++) {
      const machine = trial.pick(world.machines);
      await world.run(minuteMs * world.random());
      await trial.shutDown(machine);
      await trial.untilServer(otherOf(machine), 10_000);
      await world.runUntil(() => otherOf(machine).leads, 10_000, 'the other machine leads');
      await world.run(5 * minuteMs * world.random());
      trial.powerOn(machine);
      await trial.finish();
    }
    const first = trial.pick(world.machines);
    await trial.shutDown(first);
    await world.run(minuteMs);
    await trial.shutDown(otherOf(first));
    trial.powerOn(first);
    await trial.assertPaused(5 * minuteMs);
    const voters = first.agent?.view().nodes.filter(({ standing }) => standing === 'voter');
    assert.deepEqual(
      voters?.map(({ id }) => id),
      [otherOf(first).id],
    );
    trial.powerOn(otherOf(first));
    await trial.finish();
    await world.runUntil(
      () => Object.keys(first.agent?.state.drains ?? {}).length === 0,
      minuteMs,
      'I22: no drain stays',
    );
    return world;
  },
);

scenario('S136: a standby with a stamp that the log has never seen is kept', 2, async seed => {
  const trial = await Trial.formed(seed);
  const { standby } = trial;
  const host = trial.hostOf(standby);
  trial.powerOff(standby, minuteMs);
  for (const path of [...host.files.keys()].filter(each => each.includes('/stamp-')))
    await host.rename(path, `${path}0`);
  const before = structuredClone(host.stored);
  await trial.world.run(2 * minuteMs);
  await trial.finish();
  for (const [folder, { writes }] of before) assert.deepEqual(host.stored.get(folder)?.writes, writes);
  return trial.world;
});

scenario('S137: the copies meet again after one has booted a kernel that needs flushes', 2, async seed => {
  const trial = await Trial.formed(seed);
  const { world, server, standby } = trial;
  const cache = `/sys/block/drbd${140 + (trial.volume?.server.deviceIndex ?? 0)}/queue/write_cache`;
  const host = trial.hostOf(server);
  host.put(cache, 'write back');
  for (const [kernel, wanted] of [
    ['5.15', 'write back'],
    ['6.8', 'write through'],
  ] as const) {
    await world.run(2 * minuteMs);
    trial.hostOf(standby).kernel = kernel;
    trial.powerOff(standby, 30_000);
    await world.runUntil(
      () => trial.hostOf(standby).device?.peer !== undefined,
      5 * minuteMs,
      'a connection',
    );
    if (kernel === '5.15') assert.equal(host.text(cache), wanted, 'I25: the standby gets no flushes');
    await trial.finish();
    await world.run(2 * minuteMs);
    assert.equal(host.text(cache), wanted);
  }
  return world;
});

scenario('S138: a drained standby keeps its copy, also if it is resumed before it is back', 2, async seed => {
  const trial = await Trial.formed(seed);
  const { world, server, standby } = trial;
  const copy = trial.volume?.standby?.id;
  await trial.request(server, admin => drainMember(admin, { member: standby.name, ...forFans }));
  await world.run(minuteMs);
  trial.powerOff(standby);
  await world.run(3 * replacedAfterMs);
  await trial.request(server, admin => resumeMember(admin, { member: standby.name }));
  await world.run(2 * minuteMs);
  assert.equal(trial.volume?.standby?.id, copy);
  await world.runUntil(() => trial.standby !== standby, 2 * replacedAfterMs, 'a new standby');
  trial.powerOn(standby);
  return await trial.finish();
});

scenario('S139: of two machines, only a whole copy serves, and only once the log knows', 2, async seed => {
  const trial = new Trial(seed, 2);
  const { world } = trial;
  world.bootAll();
  const isConnected = (machine: Machine) => trial.hostOf(machine).device?.peer !== undefined;
  await world.runUntil(() => world.machines.every(isConnected), 5 * minuteMs, 'the first resync');
  const first = trial.server;
  trial.powerOff(first);
  await trial.assertPaused(2 * minuteMs);
  trial.powerOn(first);
  await trial.finish();

  const voter = world.leader() ?? assert.fail();
  await trial.untilServer(voter, 5 * minuteMs);
  await trial.finish();
  const { standby } = trial;
  trial.killAgent(voter, 2 * minuteMs);
  trial.powerOff(standby);
  await trial.assertPaused(2 * minuteMs);
  await trial.untilServer(voter, minuteMs);
  trial.powerOn(standby);
  return await trial.finish();
});
