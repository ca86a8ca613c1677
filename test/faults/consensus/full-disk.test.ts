// Fills the leader's disk, which is a small tmpfs. Another node must become the leader, and writes must continue. The node with the full
// disk must report the problem, and recover when there is space again. The test restarts the agent when it exits, as systemd does.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { clusterctl } from '../../harness/agents/agent-host.ts';
import { LabCluster } from '../../harness/agents/lab-cluster.ts';
import type { Exit } from '../../harness/lab/child.ts';
import { recoveryTimeoutMs } from '../../harness/lab/limits.ts';
import { missingForLab } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { WriteTrial } from '../../harness/writes/write-trial.ts';

const test = testUnless(missingForLab(), 200_000);
/** Size of the small disk. It must be larger than the agent's reserve file plus the free space that a leader needs. */
const diskMegabytes = 128;
/** Free space on the nearly full disk: too little for a leader, but enough for writes. */
const leftMegabytes = 8;
/** Pause before the agent is restarted, like RestartSec in its unit. */
const restartDelayMs = 1000;

const dataDir = '/run/disk';
const filler = `${dataDir}/filler`;
const small = 'node-a';
const cluster = new LabCluster({ 'integrations.slurm.enabled': false, dataDir });
const trial = new WriteTrial(cluster, { dataDir });
let stopping = false;
after(async () => {
  stopping = true;
  await trial.pause();
  await cluster.stop();
});

const host = () => cluster.lab.host(small);

async function runs(script: string): Promise<string> {
  const { exitCode, stdout, stderr } = await host().run(['bash', '-c', script]);
  assert.equal(exitCode, 0, stderr);
  return stdout;
}

/**
 * Restarts the agent on the host with the small disk whenever it exits, until `stop` is called.
 * @returns `exits` and `words`, which are updated after each exit
 */
function supervise(): { readonly exits: Exit[]; readonly words: string[]; stop(): void } {
  const exits: Exit[] = [];
  const words: string[] = [];
  let supervising = true;
  const run = async () => {
    while (supervising && !stopping) {
      const agent = cluster.agentOn(small);
      const exit = await agent.child.exited;
      if (!supervising || stopping) return;
      exits.push(exit);
      words.push(agent.logTail());
      await sleep(restartDelayMs);
      await trial.restart([small]).catch((error: unknown) => words.push(String(error)));
    }
  };
  void run();
  return {
    exits,
    words,
    stop: () => {
      supervising = false;
    },
  };
}

/** Transfers leadership to the node with the small disk. */
async function haveItLead(): Promise<void> {
  const leads = async () => {
    const { name } = (await clusterctl(host(), ['cluster', 'leader', 'transfer', small])) as {
      readonly name: string;
    };
    return name === small;
  };
  await waitFor(leads, { timeoutMs: recoveryTimeoutMs, what: `${small} to lead` });
}

async function anotherLeads(): Promise<void> {
  const another = async () => (await trial.leader()) !== small;
  await waitFor(another, { timeoutMs: recoveryTimeoutMs, what: `a leader other than ${small}` });
}

test('a leader with a nearly full disk transfers leadership, and can lead again when there is enough space', async () => {
  await cluster.start(3, async lab => {
    for (const each of lab.hosts) await each.run(['mkdir', dataDir]);
    await lab.host(small).run(['mount', '-t', 'tmpfs', '-o', `size=${diskMegabytes}m`, 'tmpfs', dataDir]);
  });
  await trial.begin();
  await haveItLead();
  const agent = cluster.agentOn(small);
  await waitFor(async () => Number(await runs(`stat -c %s ${dataDir}/reserve 2>/dev/null || echo 0`)) > 0, {
    what: 'the agent to create its reserve file',
  });
  const kilobytes = Number((await runs(`df --output=avail ${dataDir}`)).split('\n')[1]);
  await runs(`head -c $(( (${kilobytes} - ${leftMegabytes} * 1024) * 1024 )) /dev/zero > ${filler}`);
  await anotherLeads();
  const reported = await agent.untilEvent('disk.problem', { timeoutMs: recoveryTimeoutMs });
  assert.match(reported.text, /nearly full/);
  await trial.progress(20, 'writes to continue under another leader');
  await runs(`rm ${filler}`);
  await agent.untilEvent('disk.recovered', { timeoutMs: recoveryTimeoutMs });
  assert.ok(agent.child.isRunning, 'the agent stopped');
  await haveItLead();
  await trial.progress(20);
});

test('a leader whose disk is suddenly full exits with an error, returns as a follower, and catches up', async t => {
  const supervisor = supervise();
  const words = () => supervisor.words.join('\n');
  // Keep writing for a while, because the agent deletes its reserve file to free some space.
  await runs(
    `for try in $(seq 1 40); do head -c 200M /dev/zero >> ${filler} 2>/dev/null; sleep 0.1; done; true`,
  );
  await anotherLeads();
  await trial.progress(20, 'writes to continue under another leader');
  const [first] = await waitFor(() => supervisor.exits.length > 0 && supervisor.exits, {
    timeoutMs: recoveryTimeoutMs,
    what: `the agent on ${small} to exit`,
    explain: words,
  });
  assert.equal(first?.exitCode, 1, words());
  assert.match(words(), /error: .*(cannot write to the log|is full)/);
  const ledBefore = elections();
  await trial.progress(20, 'writes to continue while the disk is full');
  assert.equal(elections(), ledBefore, `${small} became the leader with a full disk`);
  await runs(`rm ${filler}`);
  await waitFor(() => cluster.agentOn(small).child.isRunning && cluster.agentOn(small), {
    timeoutMs: recoveryTimeoutMs,
    what: `the agent on ${small} to run again`,
    explain: words,
  });
  await haveItLead();
  await trial.progress(20);
  supervisor.stop();
  await trial.assertNothingLost();
  t.diagnostic(trial.account());
});

/** Returns the number of times that the node with the small disk became the leader, as reported by the other nodes. */
function elections(): number {
  return cluster.hosts
    .filter(({ name }) => name !== small)
    .flatMap(({ name }) => cluster.eventsOf(name, 'leader.elected'))
    .filter(({ member }) => member === small).length;
}
