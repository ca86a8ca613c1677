// Tests leader election with agents on four hosts. Leaders transfer leadership, and are killed, stopped and demoted.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import {
  type AgentEvent,
  clusterctl,
  clusterctlText,
  untilCluster,
} from '../../harness/agents/agent-host.ts';
import { LabCluster } from '../../harness/agents/lab-cluster.ts';
import { recoveryTimeoutMs } from '../../harness/lab/limits.ts';
import type { Machine } from '../../harness/lab/machine.ts';
import { missingForLab } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

interface LeaderRow {
  readonly name: string;
  readonly term: number;
  readonly confirmed: boolean;
}
interface VotingRow {
  readonly name: string;
  readonly role: string;
  readonly override: string;
  readonly why: string;
}

const test = testUnless(missingForLab(), 200_000);
const cluster = new LabCluster({ 'integrations.slurm.enabled': false });
after(() => cluster.stop());

const leaderSeenBy = async (on: Machine) => (await clusterctl(on, ['cluster', 'leader'])) as LeaderRow;
const voting = async (on: Machine) => (await clusterctl(on, ['cluster', 'voters'])) as VotingRow[];
const isVoting = ({ role }: VotingRow) => role === 'leader' || role === 'voter';

/** Waits until the host reports a confirmed leader. On a busy computer, a single confirmation can time out. */
function confirmedLeader(on: Machine): Promise<LeaderRow> {
  const look = async () => {
    const leader = await leaderSeenBy(on);
    return leader.confirmed && leader;
  };
  return waitFor(look, { timeoutMs: recoveryTimeoutMs, what: `a confirmed leader on ${on.name}` });
}

/** Returns the leader, and a host that is not the leader. */
async function besideLeader(): Promise<{ readonly host: Machine; readonly leader: LeaderRow }> {
  const [first, second] = cluster.hosts;
  assert.ok(first && second);
  const leader = await confirmedLeader(first);
  return { host: leader.name === first.name ? second : first, leader };
}

test('every node reports a leader that a majority has confirmed, and the reason for each voting role', async () => {
  await cluster.start(4);
  const { first } = cluster;
  await untilCluster(first, 30, 'members=4', 'leader');
  const three = async () => (await voting(first)).filter(isVoting).length === 3;
  await waitFor(three, { timeoutMs: 20_000, what: 'three voters' });
  const allAgree = async () => {
    const seen = await Promise.all(cluster.hosts.map(leaderSeenBy));
    return seen.every(({ name, confirmed }) => confirmed && name === seen[0]?.name);
  };
  await waitFor(allAgree, {
    timeoutMs: recoveryTimeoutMs,
    what: 'all nodes to report the same confirmed leader',
  });
  for (const { why } of await voting(first)) assert.notEqual(why, '');
});

test('an operator can transfer leadership to a given voter from any node', async () => {
  const { host, leader } = await besideLeader();
  const target = (await voting(host)).find(({ role }) => role === 'voter');
  assert.ok(target);
  const next = (await clusterctl(host, ['cluster', 'leader', 'transfer', target.name])) as LeaderRow;
  // A slow disk can cost an extra election, so only tests with a virtual clock check the exact term (S6 and transfer.txt).
  for (const { name, term } of [next, await confirmedLeader(host)]) {
    assert.equal(name, target.name);
    assert.ok(term > leader.term, `the term is still ${term}`);
  }
  for (const each of cluster.hosts) {
    const agrees = async () => (await leaderSeenBy(each)).name === target.name;
    await waitFor(agrees, { what: `${each.name} to follow ${target.name}` });
  }
});

test('a killed leader is replaced, and returns as a follower', async () => {
  const { host, leader } = await besideLeader();
  await cluster.agentOn(leader.name).crash();
  const another = async () => {
    const { name, confirmed } = await leaderSeenBy(host);
    return name !== leader.name && confirmed;
  };
  await waitFor(another, { timeoutMs: recoveryTimeoutMs, what: 'a new leader' });
  await clusterctlText(host, ['member', 'promote', host.name]);
  await cluster.restart(leader.name);
  const back = async () => (await leaderSeenBy(cluster.lab.host(leader.name))).name !== leader.name;
  await waitFor(back, { timeoutMs: recoveryTimeoutMs, what: `${leader.name} to follow the new leader` });
});

test('a leader transfers leadership before it stops', async () => {
  const { host, leader } = await besideLeader();
  const stopped = cluster.agentOn(leader.name);
  stopped.kill('SIGTERM');
  assert.equal((await stopped.child.exited).exitCode, 0, stopped.logTail());
  // Without a transfer, an ordinary election would also choose a new leader, but only after the agent has stopped.
  const stopping = await stopped.untilEvent('agent.stopping');
  const before = stopped.events.slice(0, stopped.events.indexOf(stopping));
  const isLaterTerm = ({ event, fields }: AgentEvent) =>
    event.startsWith('leader.') && Number(fields.term) > leader.term;
  assert.ok(before.some(isLaterTerm), stopped.logTail());
  const { name, term } = await confirmedLeader(host);
  assert.notEqual(name, leader.name);
  assert.ok(term > leader.term, `the term is still ${term}`);
  await cluster.restart(leader.name);
  await untilCluster(host, 20, 'members=4');
});

test('a demoted leader transfers leadership, and a standby becomes a voter in its place', async () => {
  const { host, leader } = await besideLeader();
  await clusterctlText(host, ['member', 'demote', leader.name]);
  const replaced = async () => {
    const rows = await voting(host);
    const demoted = rows.find(({ name }) => name === leader.name);
    return demoted !== undefined && !isVoting(demoted) && rows.filter(isVoting).length === 3;
  };
  await waitFor(replaced, {
    timeoutMs: 20_000,
    what: `a standby to become a voter instead of ${leader.name}`,
  });
  const demoted = (await voting(host)).find(({ name }) => name === leader.name);
  assert.deepEqual(
    [demoted?.override, demoted?.why],
    ['never', 'an operator set this machine to never vote'],
  );
});

test('a cluster with one voter gets as many voters as it can if the operator asks for five', async () => {
  const { host } = await besideLeader();
  for (const [count, expected] of [
    ['1', 1],
    ['5', 3],
  ] as const) {
    await clusterctlText(host, ['cluster', 'voters', '--count', count]);
    const isReached = async () => (await voting(host)).filter(isVoting).length === expected;
    await waitFor(isReached, {
      timeoutMs: recoveryTimeoutMs,
      what: `the number of voters to be ${expected}`,
    });
  }
});
