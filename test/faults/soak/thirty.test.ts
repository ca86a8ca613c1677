// The largest cluster that we promise, with homes and accounting. Nobody helps it after the first commands.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { asUser, controllerOf, missingForSoak } from '../../harness/cluster/cluster.ts';
import {
  addServices,
  prepareMembers,
  startAgents,
  untilJobWrites,
  untilWorks,
} from '../../harness/cluster/large-cluster.ts';
import { secondsSince } from '../../harness/cluster/observe.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSoak(), 1_800_000);
let lab: Lab;
let held = '';
after(() => lab?.stop());

const untilHealthy = (host: Host) =>
  untilWorks(host, 'a healthy cluster', ['clusterctl', 'wait', '--for', 'healthy']);

test('thirty members form, and a job writes to the shared folders on all', async t => {
  lab = await prepareMembers(30);
  const sinceMs = performance.now();
  await startAgents(lab.hosts);
  t.diagnostic(`a job has run on all after ${secondsSince(sinceMs)} s`);
  const first = lab.host('node-a');
  await addServices(first);
  await untilJobWrites(lab.hosts);
  t.diagnostic(`a job has written on all after ${secondsSince(sinceMs)} s`);
  held = (await exec(first, asUser('sbatch --parsable --hold --wrap true'))).trim();
  await untilHealthy(first);
});

test("they lose the controller's machine, and keep the queue", async t => {
  const controller = await controllerOf(lab);
  const others = lab.hosts.filter(each => each !== controller);
  const sinceMs = performance.now();
  await lab.powerOff(controller.name);
  await untilJobWrites(others);
  t.diagnostic(`a job has written on all others after ${secondsSince(sinceMs)} s`);
  assert.equal(await exec(others[0] as Host, `squeue -h -j ${held} -o %u`), 'ada\n');
});

test('they return from a power cut of all', async t => {
  await Promise.all(lab.hosts.filter(each => each.isOn).map(({ name }) => lab.powerOff(name)));
  const sinceMs = performance.now();
  for (const { name } of lab.hosts) await lab.powerOn(name);
  const first = lab.host('node-a');
  await untilJobWrites(lab.hosts);
  t.diagnostic(`a job has written on all after ${secondsSince(sinceMs)} s`);
  await untilHealthy(first);
  t.diagnostic(await exec(first, 'clusterctl status'));
  assert.equal(await exec(first, `squeue -h -j ${held} -o %u`), 'ada\n');
  assert.equal(await exec(first, 'ls /cluster/home/ada | grep -c ^node-'), '30\n');
});
