// Runs this version in one cluster with a later one that has a new report state, a new record field and a new log command.
import assert from 'node:assert/strict';
import {
  clusterctlText,
  membersOn,
  type RunningAgent,
  startAgent,
  startAgents,
  untilCluster,
} from '../../harness/agents/agent-host.ts';
import { missingForServices, serviceLab } from '../../harness/agents/service-cluster.ts';
import { sharedPath } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { startCluster } from '../../harness/cluster/start.ts';
import type { Host } from '../../harness/lab/host.ts';
import { newReportState, writeNextVersion } from '../../harness/release/next-version.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const timeoutMs = 120_000;

testUnless(missingForServices())('jobs keep running while each of two versions leads in turn', async t => {
  const lab = await startCluster(serviceLab(3));
  t.after(() => lab.stop());
  const folder = sharedPath;
  writeNextVersion(lab.sharedFolder, newReportState);
  const [a, , c] = lab.hosts as [Host, Host, Host];
  const [first, second, third] = (await startAgents(lab.hosts)) as [RunningAgent, RunningAgent, RunningAgent];
  await untilCluster(a, 120, 'members=3', 'healthy');
  const upgrade = async (agent: RunningAgent) => {
    await agent.crash();
    return startAgent(agent.machine, { peers: [], program: `${folder}/bin/node-agent` });
  };
  const lead = (name: string) =>
    waitFor(
      async () =>
        (await membersOn(a)).some(each => each.name === name && each.role === 'leader') ||
        (await clusterctlText(a, ['cluster', 'leader', 'transfer', name])),
      { what: `${name} to lead`, timeoutMs },
    );
  const long = await a.spawn([
    'srun',
    '-N3',
    '--mem=10',
    'sh',
    '-c',
    `until [ -e ${folder}/end ]; do sleep 0.5; done`,
  ]);
  await untilOutput(a, 'squeue -h -o %T', /RUNNING/);

  const newer = await upgrade(third);
  const ovenFrom = async (host: Host) =>
    (await membersOn(host)).flatMap(({ services }) => services).find(({ service }) => service === 'oven')
      ?.state;
  assert.equal(await waitFor(() => ovenFrom(a), { what: 'the new report', timeoutMs }), 'starting');
  const env = { CLUSTERCTL_ENDPOINT: `unix:${c.paths.socket}` };
  assert.match(
    (await c.run([`${folder}/bin/clusterctl`, 'members', '-o', 'json'], { env })).stdout,
    /"state": "warming"/,
  );
  // The older clusterctl gets only the number of the new state.
  assert.match(await clusterctlText(c, ['members', '-o', 'wide']), /oven/);
  for (const [leader, other] of [
    [c, a],
    [a, c],
  ] as const) {
    await lead(leader.name);
    await newer.untilEvent('banner.older-members', { timeoutMs });
    await clusterctlText(other, ['invite', '--ticket']);
    const { stdout, stderr } = await other.run(['srun', '-N3', '--mem=10', 'hostname'], { timeoutMs });
    assert.equal(stdout.match(/node-/g)?.length, 3, stderr);
  }

  const all = [newer, await upgrade(second), await upgrade(first)];
  await waitFor(() => all.some(({ events }) => events.some(({ event }) => event === 'banner.set')), {
    what: 'the new command',
    timeoutMs,
  });
  await a.run(['touch', `${folder}/end`]);
  assert.equal((await long.exited).exitCode, 0, long.stderr.join('\n'));
});
