// Scenarios in which every kind of operation meets a fault, a cancel or another operation at each of its steps.
import assert from 'node:assert/strict';
import { cancelOperation } from '../../src/agent/handlers/operations.ts';
import { settingsIn } from '../../src/model/home.ts';
import { rebootSteps, stepIndexOf } from '../../src/model/operations.ts';
import type { ClusterState } from '../../src/model/state/cluster-state.ts';
import { sequences } from '../../src/operations/sequences.ts';
import type { Machine } from './machine.ts';
import {
  type Kind,
  minuteMs,
  newExport,
  OperationsWorld,
  oldExport,
  type Storage,
  starters,
} from './operations-world.ts';
import { scenario } from './scenario.ts';

const upgradeSteps = ['download', 'queued', 'drain', 'evacuate', 'install', 'reboot', 'check', 'confirm'];
const stepsOf = (kind: Kind): readonly string[] =>
  sequences.find(each => each.kind === kind)?.steps.map(({ name }) => name) ??
  (kind === 'reboot' ? rebootSteps : upgradeSteps);

const firstOf = (state: ClusterState | undefined, kind: Kind) =>
  kind === 'upgrade' ? state?.upgrade : state?.operations.find(each => each.kind === kind);

/** Whether the operation is at this step, or was too fast to be seen there. */
function hasReached(state: ClusterState | undefined, kind: Kind, step: string): boolean {
  const found = firstOf(state, kind);
  if (!found) return false;
  if ('changes' in found)
    return found.state !== 'running' || Object.values(found.members).some(each => each.step === step);
  return found.outcome !== 'running' || stepIndexOf(found) >= stepsOf(kind).indexOf(step);
}

/** Cuts a member off until the leader has doubted it for one poll of a step, and does that several times. */
async function keepSuspect({ world }: OperationsWorld, machine: Machine, times: number): Promise<void> {
  for (let left = times; left > 0; left--) {
    world.isolate(machine);
    const isDoubted = () =>
      world.others(machine).some(each => each.leads && each.agent?.record(machine.id)?.state !== 'alive');
    await world.runUntil(isDoubted, minuteMs, 'a suspicion');
    await world.run(1500);
    world.network.healAll();
    await world.run(4000);
  }
}

type Fault = (trial: OperationsWorld, target: Machine, kind: Kind) => unknown;

const faults: Readonly<Record<string, Fault>> = {
  'a suspect member': (trial, target) => keepSuspect(trial, target, 2),
  'a reboot': ({ fleet }, target) => fleet.powerOff(target, 30_000),
  'a new leader': ({ fleet, world }) => fleet.restartAgent(world.leader() ?? assert.fail()),
  async 'a cancel'(trial, _target, kind) {
    const id = firstOf(trial.state, kind)?.id ?? 0;
    await trial.fleet.request(trial.world.leader() ?? assert.fail(), admin =>
      cancelOperation(admin, { id, dryRun: false }),
    );
  },
  'a second operation'(trial, target, kind) {
    const { world, storage } = trial;
    const needs: Partial<Record<Kind, boolean>> = {
      'move-disk': storage === 'replicated',
      // The model of the copies mounts nothing.
      'move-storage': storage !== 'replicated',
      backup: storage !== 'replicated',
      // With the member that has them, the homes would leave the cluster.
      remove: storage !== 'none',
    };
    const others = (Object.keys(starters) as Kind[]).filter(each => each !== kind && needs[each] !== false);
    const pick = <T>(items: readonly T[]) =>
      items[Math.floor(world.random() * items.length)] ?? assert.fail();
    trial.start(pick(others), pick([target, target, ...world.machines]));
  },
};

const subjects: readonly (readonly [Kind, Storage])[] = [
  ['move-storage', 'none'],
  ...(Object.keys(starters) as Kind[]).map(
    kind => [kind, kind === 'move-disk' ? 'replicated' : oldExport] as const,
  ),
];
const cases = subjects.flatMap(([kind, storage]) =>
  stepsOf(kind).flatMap(step => Object.keys(faults).map(fault => ({ kind, storage, step, fault }))),
);
/** It shares no factor with the number of faults, so each seed has all of them. */
const seedsForAll = 47;

/** These faults cost time, but must not fail an operation. A reboot interrupts a task. */
const harmless = ['a suspect member', 'a new leader'];

async function runCase(seed: number, { kind, storage, step, fault }: (typeof cases)[number]) {
  const trial = new OperationsWorld(seed, storage);
  const { world } = trial;
  const target = await trial.form();
  trial.start(kind, target);
  await world.runUntil(() => hasReached(trial.state, kind, step), 20 * minuteMs, 'the step');
  await faults[fault]?.(trial, target, kind);
  await world.run(2000);
  await trial.untilEnded();
  const ended = firstOf(trial.state, kind) ?? assert.fail();
  if (harmless.includes(fault) || (fault === 'a reboot' && kind === 'move-storage'))
    assert.equal('changes' in ended ? ended.state : ended.outcome, 'done', JSON.stringify(ended));
  if ('reason' in ended && ended.reason === 'cancelled') {
    assert.equal(
      settingsIn(trial.state ?? assert.fail())?.storage,
      storage,
      'a cancel has not put the storage back',
    );
    assert.equal(
      trial.state?.nodes[target.id]?.name,
      target.name,
      'a cancel has not left the member as it was',
    );
    assert.deepEqual(trial.state?.voting.overrides, {});
    assert.deepEqual([...trial.hostOf(target).tasks.values()], [], 'a cancel has left a task running');
  }
  return world;
}

scenario(
  'S100: every kind of operation ends, whatever happens at each step, and no job starts while a home is in transit',
  seedsForAll,
  async seed => {
    const worlds = [];
    for (const each of cases.filter((_, at) => at % seedsForAll === seed % seedsForAll))
      worlds.push(
        await runCase(seed, each).catch(error => {
          throw new Error(
            `${each.fault} at the step ${each.step} of ${each.kind} on ${each.storage}: ${error.message}`,
            { cause: error },
          );
        }),
      );
    const hashes = worlds.map(each => each.traceHash()).join();
    return { traceHash: () => hashes, events: worlds.flatMap(({ events }) => events) };
  },
);

scenario('S101: a move waits for the member with the files while that is a suspect', 5, async seed => {
  const trial = new OperationsWorld(seed, 'none');
  const target = await trial.form();
  trial.start('move-storage', target);
  await trial.world.runUntil(() => hasReached(trial.state, 'move-storage', 'copy'), minuteMs, 'the copy');
  await keepSuspect(trial, target, 2);
  await trial.untilEnded();
  assert.ok(
    trial.world.events.some(({ event, member }) => event === 'member.suspected' && member === target.name),
  );
  const steps = trial.state?.operations.find(({ kind }) => kind === 'move-storage')?.steps;
  assert.ok(steps?.find(({ name }) => name === 'copy')?.answered?.includes(target.id));
  return trial.world;
});

scenario('S102: a move ends although its target is full, or a member never returns', 4, async seed => {
  const trial = new OperationsWorld(seed, oldExport);
  const { world, fleet } = trial;
  const target = await trial.form();
  const step = [undefined, 'drain', 'switch', 'copy'][seed % 4];
  if (!step) for (const machine of world.machines) trial.hostOf(machine).fullStorage = newExport;
  trial.start('move-storage', world.leader() ?? assert.fail());
  await world.runUntil(() => hasReached(trial.state, 'move-storage', step ?? 'copy'), minuteMs, 'the step');
  if (step) fleet.powerOff(target);
  const hasEnded = () => trial.state !== undefined && !settingsIn(trial.state)?.move;
  await world.runUntil(hasEnded, 150 * minuteMs, 'I22: the move ends');
  const isSkipped = step === 'switch' || step === 'copy';
  assert.equal(settingsIn(trial.state ?? assert.fail())?.storage, isSkipped ? newExport : oldExport);
  if (step) fleet.powerOn(target);
  await trial.untilEnded();
  return world;
});
