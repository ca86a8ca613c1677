// Scenarios about hostile nodes that have the cluster key, and about nodes that return to a changed cluster.
import assert from 'node:assert/strict';
import { decodeFrame, encodeMessage, FrameError } from '../../src/agent/peers/codec.ts';
import type { PeerMessage, TransportEvent } from '../../src/agent/runtime/environment.ts';
import { v1 } from '../../src/api/proto.ts';
import { admissionBurst, replaceVoterAfterMs } from '../../src/election/limits.ts';
import type { ElectionMessage, MessageOf } from '../../src/election/messages.ts';
import { variantsOf } from '../harness/variants.ts';
import { carried, claimOf } from '../unit/membership/records.ts';
import { decideThrough, haveVoters, inCluster } from './acts.ts';
import { hostileMessage } from './hostile-messages.ts';
import type { Machine } from './machine.ts';
import { sealOf } from './seal.ts';
import type { World } from './world.ts';

const attackerId = 'ba'.repeat(16);

/** A node that was never admitted, but has the cluster key. */
class Attacker {
  readonly #world: World;
  readonly #transport: ReturnType<World['network']['transport']>;

  constructor(world: World) {
    this.#world = world;
    this.#transport = world.network.transport(attackerId, world.machine(0).key);
  }

  /** Connects to all machines, and sends `perSecond` messages per second to each machine for `durationMs`. */
  async attack(durationMs: number, perSecond: number): Promise<void> {
    const { machines, timeline } = this.#world;
    await this.#transport.open(
      { epoch: 1, boot: 'ba', name: 'mallory', address: '100.64.9.9:7443' },
      () => {},
    );
    for (const { address } of machines) this.#transport.dial(address);
    const endMs = timeline.nowMs + durationMs;
    const send = () => {
      for (const machine of machines) this.#transport.send(machine.id, this.#message(machine));
      if (timeline.nowMs < endMs) timeline.after(1000 / perSecond, send);
    };
    timeline.after(100, send);
    await this.#world.run(durationMs);
    await this.#transport.close();
  }

  #message({ agent }: Machine) {
    const { random } = this.#world;
    assert.ok(agent);
    const { leadership, state, consensus } = agent;
    const { leader, term } = leadership;
    const { clusterId, nodes } = state;
    const last = consensus.logIndexes.last;
    return hostileMessage(random, {
      self: attackerId,
      leader,
      term,
      clusterId,
      nodes: Object.keys(nodes),
      last,
    });
  }
}

inCluster('S70: random messages from a hostile node do no harm', 4, 5, async world => {
  const former = world.leader();
  const term = former?.term;
  await new Attacker(world).attack(60_000, 50);
  await world.settleDown();
  for (const { name, agent, fatal } of world.machines) assert.ok(agent, `${name} has stopped: ${fatal}`);
  assert.equal(world.leader(), former);
  assert.equal(world.leader()?.term, term);
});

inCluster('S71: every agent refuses a removed node', 4, 3, async world => {
  const gone = world.machines.find(({ leads }) => !leads);
  assert.ok(gone);
  gone.crash();
  await decideThrough(world, { kind: 'remove', node: gone.id, atMs: 1 });
  await world.run(1000);
  const events: TransportEvent[] = [];
  const transport = world.network.transport(gone.id, gone.key);
  const greeting = { epoch: 99, boot: 'ba', name: gone.name, address: gone.address };
  await transport.open(greeting, event => events.push(event));
  const others = world.others(gone);
  for (const { address } of others) transport.dial(address);
  await world.run(5000);
  await transport.close();
  const reasons = events.map(event => (event.kind === 'unreachable' ? event.reason : event.kind));
  assert.deepEqual(
    reasons.filter(reason => reason !== 'removed'),
    [],
  );
  assert.equal(reasons.length, others.length);
});

inCluster('S72: two machines catch up after all others were reinstalled', 5, 5, async world => {
  await world.run(5000);
  const away = world.machines.slice(3);
  for (const each of away) {
    each.crash();
    const isReplaced = () => world.leader()?.voters.includes(each.id) === false;
    await world.runUntil(
      isReplaced,
      replaceVoterAfterMs + 140_000,
      `another node replaces ${each.name} as a voter`,
    );
  }
  for (const index of [0, 1, 2]) {
    // Let all voters receive the latest entries before one of them loses its disk.
    await world.run(2000);
    const fresh = world.recreated(world.machine(index));
    world.boot(fresh);
    const isIn = () => haveVoters(world.machines.slice(0, 3), 3) && fresh.voters.includes(fresh.id);
    await world.runUntil(isIn, 200_000, `${fresh.name} votes again after it was reinstalled`);
  }
  for (const each of away) world.boot(each);
  const follow = () => away.every(({ agent }) => agent && agent.leadership.leader !== '');
  await world.runUntil(follow, 120_000, 'the two machines follow the leader');
  await world.settleDown();
});

inCluster('S73: a hostile node cannot fill the cluster with invented members', 4, 3, async world => {
  const former = world.leader();
  const attacker = world.network.transport(attackerId, world.machine(0).key);
  const greeting = { epoch: 1, boot: 'ba', name: 'mallory', address: '100.64.9.9:7443' };
  await attacker.open(greeting, () => {});
  for (const { address } of world.machines) attacker.dial(address);
  await world.run(100);
  const admitted = () => Object.keys(former?.agent?.state.nodes ?? {}).length;
  const invent = async (from: number, count: number) => {
    for (let n = from; n < from + count; n++) {
      const message = { kind: 'records', records: [inventedRecord(n)], buckets: [] } as const;
      for (const { id } of world.machines) attacker.send(id, { layer: 'membership', message });
      if (n % 20 === 0) await world.run(1000);
    }
  };
  await invent(0, 300);
  assert.equal(world.leader(), former);
  await world.run(45_000);
  assert.ok(admitted() <= 4 + admissionBurst + 1, `${admitted()} nodes are admitted`);
  const reinstall = () => {
    const gone = world.machines.find(({ leads }) => !leads);
    assert.ok(gone);
    gone.crash();
    const fresh = world.recreated(gone);
    world.boot(fresh);
    return { id: fresh.id, isIn: () => fresh.agent?.isAdmitted(fresh.id) === true };
  };
  await world.runUntil(reinstall().isIn, 120_000, 'a real machine joins');
  await decideThrough(world, { kind: 'require-approval', required: true });
  const before = admitted();
  await invent(300, 100);
  assert.equal(admitted(), before);
  const fresh = reinstall();
  await decideThrough(world, { kind: 'approve', node: fresh.id });
  await world.runUntil(fresh.isIn, 120_000, 'an approved machine joins');
  assert.equal(world.leader(), former);
  await attacker.close();
});

/** Stops the agent of `machine`, and connects to all other machines with its identity. */
async function takeOver(world: World, machine: Machine) {
  machine.crash();
  world.hostile.add(machine.id);
  const transport = world.network.transport(machine.id, machine.key);
  await transport.open({ epoch: 99, boot: 'ba', name: machine.name, address: machine.address }, () => {});
  for (const { address } of world.others(machine)) transport.dial(address);
  await world.run(100);
  return transport;
}

/** The messages with which a node claims to be the leader of the next term, and then reports that `victim` has lost its log. */
function falseLeadership(
  { agent }: Machine,
  entries: MessageOf<'append-request'>['entries'] = [],
): PeerMessage[] {
  assert.ok(agent);
  const envelope = { clusterId: agent.state.clusterId, term: agent.leadership.term + 1 };
  const { last } = agent.consensus.logIndexes;
  const position = {
    prevLogIndex: last,
    prevLogTerm: agent.leadership.term,
    commitIndex: last + entries.length,
  };
  const messages: ElectionMessage[] = [
    {
      kind: 'vote-request',
      ...envelope,
      preVote: false,
      transfer: true,
      lastLogIndex: 1e6,
      lastLogTerm: envelope.term,
    },
    { kind: 'append-request', ...envelope, ...position, entries, round: 1, echo: 0, confirmed: 0 },
    { kind: 'log-lost', ...envelope, matchIndex: 1e6 },
  ];
  return messages.map(message => ({ layer: 'election', message }));
}

function assertRunning(machines: readonly Machine[]): void {
  for (const { name, agent, fatal } of machines) assert.ok(agent, `${name} has stopped: ${fatal}`);
}

inCluster('S70b: a member that is not a voter cannot act as the leader', 4, 3, async world => {
  await world.run(5000);
  const leader = world.leader();
  const hostile = world.machines.find(({ id }) => !leader?.voters.includes(id));
  assert.ok(leader?.agent && hostile);
  const { term } = leader.agent.leadership;
  const transport = await takeOver(world, hostile);
  // An agent that applied this entry would stop for good.
  const command = { kind: 'raise-version', clusterVersion: 1000 } as const;
  for (const victim of world.others(hostile)) {
    const index = (victim.agent?.consensus.logIndexes.last ?? 0) + 1;
    const entries = [{ index, term: term + 1, payload: { kind: 'command', command } } as const];
    for (const message of falseLeadership(victim, entries)) {
      transport.send(victim.id, message);
      await world.run(20);
    }
  }
  await world.run(3000);
  await transport.close();
  assertRunning(world.others(hostile));
  assert.equal(world.leader()?.term, term);
});

inCluster(
  'S70c: a voter does not stop because another voter claims that its log is lost',
  3,
  3,
  async world => {
    await world.run(5000);
    const [hostile, victim] = world.machines.filter(({ leads }) => !leads);
    assert.ok(hostile && victim);
    const transport = await takeOver(world, hostile);
    for (const message of falseLeadership(victim).slice(1)) {
      transport.send(victim.id, message);
      await world.run(20);
    }
    await world.run(3000);
    await transport.close();
    assertRunning(world.others(hostile));
  },
);

const { requestSerialize, requestDeserialize } = v1.PeerService.service.Exchange;

/** Returns every variant of `message` that survives the encoder and the decoder. */
function decodableVariants(message: PeerMessage): PeerMessage[] {
  return [...variantsOf(encodeMessage(message))].flatMap(frame => {
    let bytes: Buffer;
    try {
      bytes = requestSerialize(frame as never);
    } catch {
      // Protocol Buffers cannot carry this value.
      return [];
    }
    try {
      return [decodeFrame(requestDeserialize(bytes))];
    } catch (error) {
      assert.ok(error instanceof FrameError, String(error));
      return [];
    }
  });
}

inCluster('S70d: no variant of any message from a member stops an agent', 4, 1, async world => {
  await world.run(5000);
  const leader = world.leader();
  const hostile = world.machines.find(({ id }) => !leader?.voters.includes(id));
  assert.ok(leader?.agent && hostile);
  const { clusterId, nodes } = leader.agent.state;
  const target = {
    self: hostile.id,
    leader: leader.id,
    term: leader.agent.leadership.term,
    clusterId,
    nodes: Object.keys(nodes),
    last: leader.agent.consensus.logIndexes.last,
  };
  const samples = Array.from({ length: 1000 }, () => hostileMessage(world.random, target));
  // Prefer the longest message of each kind, because it has the most fields.
  const longestLast = samples.toSorted((a, b) => JSON.stringify(a).length - JSON.stringify(b).length);
  const byKind = new Map(longestLast.map(each => [each.message.kind, each]));
  assert.equal(byKind.size, 19, 'a kind of message is missing');
  const transport = await takeOver(world, hostile);
  const claims = [...variantsOf(claimOf(hostile.id, { epoch: 99, services: [report], tags: { site: 'a' } }))];
  const withRecords = claims.map((claim): PeerMessage => {
    const body = JSON.stringify(claim) ?? '';
    const signed = { body, publicKey: hostile.id, signature: sealOf(hostile.id).sign(body) };
    return {
      layer: 'membership',
      message: { kind: 'records', records: [{ signed, accusations: [] }], buckets: [] },
    };
  });
  for (const message of [...withRecords, ...[...byKind.values()].flatMap(decodableVariants)]) {
    for (const { id } of world.others(hostile)) transport.send(id, message);
    await world.run(5);
  }
  await transport.close();
  assertRunning(world.others(hostile));
});

const report = {
  service: 'slurm',
  role: 'worker',
  token: 3,
  state: 'ready',
  step: '',
  detail: '',
} as const;

function inventedRecord(n: number) {
  const id = `${n.toString(16).padStart(4, '0')}${'ee'.repeat(14)}`;
  const claim = claimOf(id, {
    name: `invented-${n}`,
    address: `100.100.${n >> 8}.${n % 256}:7443`,
    clusterVersion: 2,
  });
  return carried(claim);
}
