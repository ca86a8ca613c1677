// Plays the same story three times: with steady wall clocks, and with clocks that jump by a day in each direction.
import assert from 'node:assert/strict';
import { rebootMember } from '../../src/agent/handlers/availability.ts';
import { startUpgrade } from '../../src/agent/handlers/upgrade.ts';
import { FleetWorld } from './fleet-world.ts';
import { scenario } from './scenario.ts';
import { StorageWorld } from './storage-world.ts';
import type { World } from './world.ts';

const minuteMs = 60_000;
const dayMs = 24 * 60 * minuteMs;
/** A jump causes other log entries, and so other random delays. That moves an event by a few passes at most. */
const toleranceMs = 12_000;

/** Measures the timeouts of one story, in simulated time. */
class Stopwatch {
  readonly world: World;
  readonly #jumpMs: number;
  readonly tookMs = new Map<string, number>();

  constructor(world: World, jumpMs: number) {
    this.world = world;
    this.#jumpMs = jumpMs;
  }

  /** Makes all wall clocks jump after `jumpAfterMs`, and measures the time until `hasHappened`. */
  async measure(what: string, jumpAfterMs: number, hasHappened: () => boolean): Promise<void> {
    const { timeline, machines } = this.world;
    const startMs = timeline.nowMs;
    timeline.after(jumpAfterMs, () => {
      for (const machine of machines) machine.wallOffsetMs += this.#jumpMs;
    });
    await this.world.runUntil(hasHappened, 30 * minuteMs, what);
    this.tookMs.set(what, timeline.nowMs - startMs);
  }
}

async function compare(story: (jumpMs: number) => Promise<Stopwatch>): Promise<World> {
  const steady = await story(0);
  for (const jumpMs of [dayMs, -dayMs]) {
    const { tookMs } = await story(jumpMs);
    for (const [what, usualMs] of steady.tookMs) {
      const differenceMs = (tookMs.get(what) ?? 0) - usualMs;
      assert.ok(
        Math.abs(differenceMs) < toleranceMs,
        `a jump of ${jumpMs} ms has moved "${what}" by ${differenceMs} ms`,
      );
    }
  }
  return steady.world;
}

async function formedFleet(seed: number): Promise<FleetWorld> {
  const fleet = new FleetWorld(seed, 3);
  const { world } = fleet;
  world.bootAll();
  const isFormed = () =>
    world.leader()?.voters.length === 3 &&
    world.leader()?.agent?.state.storage?.volume?.isStandbyCurrent === true;
  await world.runUntil(isFormed, minuteMs, 'three voters and two copies');
  await world.run(5000);
  return fleet;
}

scenario('S110: a jump of the wall clock changes no wait of an upgrade', 2, seed =>
  compare(async jumpMs => {
    const fleet = await formedFleet(seed);
    const { world } = fleet;
    const watch = new Stopwatch(world, jumpMs);
    const members = world.machines.map(({ name }) => name);
    const changes = [{ name: 'grub-pc', from: '1', to: '2', platform: 'debian 13 amd64', members }];
    const progress = () => Object.values(world.leader()?.agent?.state.upgrade?.members ?? {});
    const isAt = (wanted: string) => progress().some(({ step }) => step === wanted);
    for (const machine of world.machines) fleet.hostOf(machine).jobUntilMs = Number.POSITIVE_INFINITY;
    assert.ok(await fleet.request(world.machine(0), admin => startUpgrade(admin, { changes, members })));
    await watch.measure('the first member is skipped', 30_000, () => isAt('busy'));
    await watch.measure('all members are skipped', 30_000, () =>
      progress().every(({ detail }) => detail !== ''),
    );
    await watch.measure('a skipped member gets its next turn', minuteMs, () => isAt('drain'));
    return watch;
  }),
);

scenario('S111: a jump of the wall clock during a reboot changes no wait for the health checks', 2, seed =>
  compare(async jumpMs => {
    const fleet = await formedFleet(seed);
    const { world } = fleet;
    const watch = new Stopwatch(world, jumpMs);
    const [machine = assert.fail()] = world.others(world.leader() ?? assert.fail());
    const request = { member: machine.name, force: false, requeue: false, requeueAfterMs: 0 };
    assert.ok(await fleet.request(machine, admin => rebootMember(admin, request)));
    await world.runUntil(() => fleet.isOff(machine), 5 * minuteMs, 'the reboot begins');
    const host = fleet.hostOf(machine);
    host.isAllergic = true;
    host.versions.set('library', '2');
    const reboot = () => world.leader()?.agent?.state.operations.find(({ kind }) => kind === 'reboot');
    await watch.measure('the reboot fails', 1000, () => reboot()?.reason === 'not-healthy');
    return watch;
  }),
);

scenario('S112: a jump of the wall clock does not change when the standby takes over', 2, seed =>
  compare(async jumpMs => {
    const storage = new StorageWorld(seed, 3);
    const { world } = storage;
    const watch = new Stopwatch(world, jumpMs);
    world.bootAll();
    await world.runUntil(() => world.leader()?.voters.length === 3, minuteMs, 'three voters');
    await storage.untilServed(3 * minuteMs);
    await world.run(10_000);
    const { server, standby } = storage;
    storage.powerOff(server);
    await watch.measure('the standby serves', 15_000, () => storage.hostOf(standby).isServing);
    return watch;
  }),
);
