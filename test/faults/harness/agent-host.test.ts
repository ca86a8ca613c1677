// Tests the helpers that run real agents on the hosts of a lab. test/unit/election/scenarios tests the agent itself.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { membersOn, startAgent, startAgents } from '../../harness/agents/agent-host.ts';
import { Lab } from '../../harness/lab/lab.ts';
import { missingForLab } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForLab(), 120_000);
const settings = { 'integrations.slurm.enabled': false } as const;
let lab: Lab | undefined;
after(() => lab?.stop());

test('agents on three hosts form a cluster, detect a crash, and accept the restarted agent', async () => {
  lab = await Lab.start({ hosts: 3 });
  const [a, b, c] = await startAgents(lab.hosts, { settings });
  assert.ok(a && b && c);
  await Promise.all([a, b, c].map(agent => agent.untilEvent('agent.ready')));
  const states = async () => (await membersOn(a.machine)).map(({ name, state }) => `${name} ${state}`).sort();
  assert.deepEqual(await states(), ['node-a alive', 'node-b alive', 'node-c alive']);
  c.kill('SIGKILL');
  assert.deepEqual(await c.child.exited, { exitCode: 137, signal: 'SIGKILL' });
  await a.untilEvent('member.failed', { member: 'node-c' });
  const again = await startAgent(c.machine, { peers: ['100.64.0.1:7443', '100.64.0.2:7443'], settings });
  await again.untilEvent('agent.ready');
  await waitFor(async () => (await states()).includes('node-c alive'), { what: 'node-c to be alive again' });
  assert.equal((await again.stop()).exitCode, 0);
  await b.untilEvent('member.left', { member: 'node-c' });
});
