// Scenarios in which upgrades, reboots and removals meet faults and each other.
import assert from 'node:assert/strict';
import { rebootMember } from '../../src/agent/handlers/availability.ts';
import { removeMember } from '../../src/agent/handlers/members.ts';
import { startUpgrade } from '../../src/agent/handlers/upgrade.ts';
import { runningOperations } from '../../src/model/operations.ts';
import { detectionMs, FleetWorld } from './fleet-world.ts';
import type { Machine } from './machine.ts';
import { scenario } from './scenario.ts';

const minuteMs = 60_000;

class Trial extends FleetWorld {
  pick = <T>(items: readonly T[]): T =>
    items[Math.floor(this.world.random() * items.length)] ?? assert.fail('no choice');

  get members(): readonly Machine[] {
    const nodes = this.world.leader()?.agent?.state.nodes;
    return this.world.machines.filter(each => !this.removed.has(each) && (!nodes || each.id in nodes));
  }

  async form(): Promise<void> {
    const { world } = this;
    world.bootAll();
    const isFormed = () => {
      const agent = world.leader()?.agent;
      return (
        agent?.configuration.voters.length === 3 &&
        agent.view().storage.volume?.isStandbyCurrent === true &&
        world.agreed()
      );
    };
    await world.runUntil(isFormed, minuteMs, 'three voters and two copies');
  }

  upgrade(names: readonly string[]): Promise<boolean> {
    const members = this.members.map(({ name }) => name);
    const surveyed = this.members.filter(each => !this.isOff(each));
    const changes = names.map(name => ({
      name,
      from: '1',
      to: '2',
      platform: 'debian 13 amd64',
      members: surveyed.map(each => each.name),
    }));
    return this.request(this.pick(surveyed), admin => startUpgrade(admin, { changes, members }));
  }

  /** Switches a member off for long. If a voter dies at the moment at which another is removed, the cluster needs it back, so avoid that. */
  async leave(): Promise<Machine> {
    const { world } = this;
    const isCalm = () => {
      const agent = world.leader()?.agent;
      return (
        agent?.configuration.outgoing.length === 0 &&
        agent.configuration.voters.every(id => agent.isAdmitted(id)) &&
        runningOperations(agent.state, 'remove').length === 0
      );
    };
    await world.runUntil(isCalm, 30 * minuteMs, 'I22: every removal ends');
    // Without its only voter, a cluster can do nothing.
    const absent = this.pick(this.members.filter(({ id }) => String(world.leader()?.voters) !== id));
    this.powerOff(absent);
    await world.run(detectionMs);
    return absent;
  }

  /** One thing that an operator, a user or fate does. It leaves `absent` alone. */
  async act(absent: Machine | undefined): Promise<void> {
    const { world } = this;
    const machine = this.pick(this.members.filter(each => each !== absent));
    const target = this.pick(this.members);
    const leader = world.leader() ?? machine;
    const acts = [
      () => this.powerOff(machine, 5000 + 2 * minuteMs * world.random()),
      () => this.powerOff(leader, 5000 + minuteMs * world.random()),
      () => this.restartAgent(leader),
      () => {
        world.isolate(machine);
        world.timeline.after(30_000 * world.random(), () => world.network.healAll());
      },
      () => {
        // slurmctld starts no job on a member that it sees as drained.
        if (!this.isOff(machine) && world.machines.every(({ agent }) => !agent?.state.drains[machine.id]))
          this.hostOf(machine).jobUntilMs = world.timeline.nowMs + 3 * minuteMs * world.random();
      },
      () =>
        this.request(machine, admin =>
          rebootMember(admin, { member: target.name, force: false, requeue: false, requeueAfterMs: 0 }),
        ),
      () =>
        this.members.length > 3 &&
        this.request(machine, admin =>
          removeMember(admin, { member: target.name, force: true, rotate: 'none' }),
        ),
    ];
    await this.pick(acts)();
  }

  /** Waits until no operation runs, no member has its turn, and nothing is left drained. */
  async untilEnded(limitMs: number): Promise<void> {
    const hasEnded = () => {
      const agent = this.world.leader()?.agent;
      if (!agent || this.violations.length > 0) return this.violations.length > 0;
      const { operations, upgrade, drains, nodes } = agent.state;
      return (
        upgrade?.state !== 'running' &&
        Object.keys(nodes).every(id =>
          ['download', 'queued', 'done', 'failed'].includes(upgrade?.members[id]?.step ?? 'done'),
        ) &&
        operations.every(({ outcome }) => outcome !== 'running') &&
        Object.values(drains).every(({ reason }) => reason.includes('health check')) &&
        agent.decisionsDue() === 0
      );
    };
    await this.world.runUntil(hasEnded, limitMs, 'I22: every operation ends').catch(error => {
      const { upgrade, operations = [], drains } = this.world.leader()?.agent?.state ?? {};
      const running = operations.filter(({ outcome }) => outcome === 'running');
      throw new Error(`${error.message}\n${JSON.stringify({ upgrade, running, drains })}`);
    });
    assert.deepEqual(this.violations, [], 'I23: no operation stops a machine that the cluster cannot spare');
  }
}

scenario(
  'S90: upgrades, reboots and removals end and spare the quorums, whatever fails or stays off',
  7,
  async seed => {
    const trial = new Trial(seed, 3 + (seed % 3));
    const { world } = trial;
    await trial.form();
    const names = world.random() < 0.7 ? ['library', 'grub-pc'] : ['library'];
    const allergic = world.random() < 0.15 ? trial.pick(world.machines) : undefined;
    if (allergic) trial.hostOf(allergic).isAllergic = true;
    const leavesAt = world.random() < 0.7 ? Math.floor(world.random() * 8) : -1;
    let absent: Machine | undefined;
    await world.run(2000);
    assert.ok(await trial.upgrade(names));
    for (let round = 0; round < 12; round++) {
      if (round === leavesAt) absent = await trial.leave();
      await world.run(40_000 * world.random() ** 2);
      await trial.act(absent);
    }
    await world.run(2 * minuteMs + 5000);
    // A reboot waits an hour for an absent member, which takes most of a run. With every tenth seed, the member returns before that.
    if (seed % 10 !== 0) await trial.untilEnded(100 * minuteMs);
    if (absent) trial.powerOn(absent);
    await world.run(30_000);
    await trial.untilEnded(45 * minuteMs);
    if (world.leader()?.agent?.state.upgrade?.state === 'failed') {
      assert.ok(allergic || absent, 'the upgrade has failed without a cause');
      if (allergic) trial.hostOf(allergic).isAllergic = false;
      assert.ok(await trial.upgrade(names), 'a later upgrade is refused');
      await trial.untilEnded(45 * minuteMs);
    }
    for (const machine of trial.members)
      for (const name of names)
        assert.equal(trial.hostOf(machine).versions.get(name), '2', `${name} on ${machine.name}`);
    return world;
  },
);
