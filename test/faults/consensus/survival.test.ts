// Checks that acknowledged writes survive failures. While clients write, agents are killed, stopped and disconnected, and hosts lose power.
// Then the responses to the clients are compared with the logs on all disks.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { LabCluster } from '../../harness/agents/lab-cluster.ts';
import { missingForLab } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { WriteTrial } from '../../harness/writes/write-trial.ts';

const test = testUnless(missingForLab(), 300_000);
/** Minimum number of times that the first test kills an agent. */
const killsMin = 20;
/**
 * Maximum time in milliseconds for which a leader and a follower are stopped together. It is too short to cause a suspicion or an election.
 */
const shortStopMaxMs = 300;

const cluster = new LabCluster({ 'integrations.slurm.enabled': false });
after(async () => {
  await trial.pause();
  await cluster.stop();
});

/** All tests in this file share one history and run in order. */
const trial = new WriteTrial(cluster);
const names = () => cluster.hosts.map(({ name }) => name);
const followersOf = (leader: string) => names().filter(name => name !== leader);

/** Stops the agents while `act` runs. They continue even if `act` fails, because the following tests need them. */
async function whileStopped<T>(stopped: readonly string[], act: () => Promise<T>): Promise<T> {
  for (const name of stopped) cluster.agentOn(name).kill('SIGSTOP');
  try {
    return await act();
  } finally {
    for (const name of stopped) cluster.agentOn(name).kill('SIGCONT');
  }
}

async function endAndGoOn(): Promise<void> {
  await trial.assertNothingLost();
  await trial.restart(names());
  trial.resume();
}

test('agents that are killed at random times lose no acknowledged write', async t => {
  await cluster.start(3);
  await trial.begin();
  t.diagnostic(`seed ${trial.seed}`);
  for (let kills = 0; kills < killsMin;) {
    await trial.progress(1 + Math.floor(trial.random() * 20));
    const order = trial.shuffled(names());
    const victims = order.slice(0, trial.pick([1, 1, 1, 2, 3]));
    await trial.kill(victims);
    kills += victims.length;
    if (victims.length === 1) await trial.progress(5, `writes to continue without ${victims[0]}`);
    await trial.restart(victims);
  }
  await endAndGoOn();
  t.diagnostic(trial.account());
});

test('a leader or follower that was stopped for a while loses no acknowledged write', async t => {
  for (const who of ['leader', 'follower', 'both', 'leader'] as const) {
    await trial.progress(10);
    const leader = await trial.leader();
    const [follower = ''] = trial.shuffled(followersOf(leader));
    const stopped = { leader: [leader], follower: [follower], both: [leader, follower] }[who];
    await whileStopped(stopped, async () => {
      if (who === 'both') await sleep(trial.random() * shortStopMaxMs);
      else await trial.progress(5, `writes to continue while the ${who} ${stopped} is stopped`);
    });
  }
  await trial.progress(10);
  await endAndGoOn();
  t.diagnostic(trial.account());
});

test('if the leader cannot finish a write, it reports the outcome as unknown, because the write may still be committed', async () => {
  await trial.pause();
  const leader = await trial.leader();
  // The followers are stopped, so the entry is only in the leader's log.
  const { outcome, answer } = await whileStopped(followersOf(leader), () =>
    trial.write(cluster.lab.host(leader)),
  );
  assert.equal(outcome, 'unknown', answer);
  assert.match(answer, /the outcome is unknown/);
  await endAndGoOn();
});

test('if links are cut in one or both directions, writes continue, and no acknowledged write is lost', async t => {
  const { lab } = cluster;
  const harms: readonly ((leader: string, one: string, other: string) => Promise<void>)[] = [
    async leader => lab.isolate(leader),
    async (leader, one) => lab.cut(leader, one),
    async (_leader, one, other) => lab.cut(one, other),
    async (leader, one, other) => {
      await lab.cutOneWay(leader, one);
      await lab.cutOneWay(leader, other);
    },
    async (leader, one, other) => {
      await lab.cutOneWay(one, leader);
      await lab.cutOneWay(other, leader);
    },
    async (leader, one, other) => {
      await lab.cutOneWay(leader, one);
      await lab.cutOneWay(one, other);
    },
  ];
  for (const [at, harm] of harms.entries()) {
    await trial.progress(5);
    const leader = await trial.leader();
    const [one = '', other = ''] = trial.shuffled(followersOf(leader));
    await harm(leader, one, other);
    await trial.progress(
      8,
      `writes to continue with cut ${at} (leader: ${leader}, followers: ${one}, ${other})`,
    );
    await lab.heal();
  }
  await trial.progress(10);
  await endAndGoOn();
  t.diagnostic(trial.account());
});

test('after a power cut of all hosts, no acknowledged write is lost', async t => {
  for (const round of [1, 2]) {
    await trial.progress(5 + Math.floor(trial.random() * 20));
    await Promise.all(names().map(name => cluster.lab.powerOff(name)));
    await trial.recordLogs(names());
    await Promise.all(names().map(name => cluster.lab.powerOn(name)));
    await trial.restart(names());
    await trial.progress(5, `writes to continue after power cut ${round}`);
  }
  await trial.assertNothingLost();
  t.diagnostic(trial.account());
  assert.ok(trial.acknowledged > 0);
});
