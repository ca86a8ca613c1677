// How a member turns the results of its checks into a verdict, and the checks that test/faults/slurm cannot cause on a real machine.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HealthCheck } from '../../../src/controllers/health/check.ts';
import { accountingCheck } from '../../../src/controllers/health/checks/accounting.ts';
import { memoryCheck } from '../../../src/controllers/health/checks/memory.ts';
import { CheckRunner } from '../../../src/controllers/health/runner.ts';
import type { Kube } from '../../../src/integrations/k3s/api/kube-client.ts';
import { Troubles } from '../../../src/integrations/k3s/coordinator/troubles.ts';
import { faultOf, reportText } from '../../../src/model/report.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { kubeNodeWith } from '../integrations/k3s/samples.ts';
import { clusterView, viewNode } from '../model/views.ts';

const accounting = {
  service: 'slurm',
  role: 'accounting',
  token: 1,
  state: 'ready',
  step: '',
  detail: '',
} as const;

/** Returns a function that lets a minute pass, runs the check, and resolves with the state and the reason of the report. */
function memberWith(check: HealthCheck) {
  const [host, runner] = [new MemoryHost(), new CheckRunner(async () => [check])];
  const nodes = [viewNode({ id: 'a', reports: [accounting] })];
  let wallMs = 0;
  const next = async () => {
    wallMs += 60_000;
    const [report] = await runner.pass(
      host,
      clusterView({ self: { id: 'a', name: 'a', ip: '' }, nodes, wallMs }),
    );
    return `${report?.state} ${faultOf(report) ?? ''}`.trim();
  };
  const after = async (passes: number) => {
    for (let n = 1; n < passes; n++) await next();
    return next();
  };
  return { host, runner, next, after };
}

test('three failures in a row fail a member, and two successes in a row end that', async () => {
  const results = [...'xx.xx.xxx.x..'];
  const run = async () => (results.shift() === 'x' ? Promise.reject(new Error('broken')) : undefined);
  const { next } = memberWith({ name: 'x', effect: 'drain', run });
  let states = '';
  while (results.length > 0) states += (await next())[0];
  assert.equal(states, 'ssrrrrrrffffr');
});

test('a machine that has lost memory fails until an operator accepts that', async () => {
  const { host, runner, after } = memberWith(memoryCheck('/data'));
  const withGib = (gib: number) => host.put('/proc/meminfo', `MemTotal: ${gib * 2 ** 20} kB\n`);
  withGib(64);
  assert.equal(await after(1), 'ready');
  withGib(63);
  assert.equal(await after(3), 'ready');
  withGib(56);
  assert.equal(await after(3), 'failing memory-lost');
  await runner.overrule(host);
  assert.equal(await after(2), 'ready');
  withGib(48);
  assert.equal(await after(3), 'failing memory-lost');
});

test('a finished job that is missing from the accounting causes a warning, unless it ended before a failover', async () => {
  const { host, after } = memberWith(accountingCheck());
  let [endS, recorded] = [10, ''];
  host.programs.set('squeue', (_args, _host, _input, env) => ({
    stdout: `${env?.SQUEUE_FORMAT?.replace('%A', '7').replace('%e', String(endS))}\n`,
  }));
  host.programs.set('sacct', () => ({ stdout: recorded }));
  assert.equal(await after(4), 'ready');
  endS = 200;
  assert.equal(await after(3), 'ready jobs-unrecorded');
  recorded = '7\n';
  assert.equal(await after(2), 'ready');
});

test('Kubernetes reports pressure at once, and pods or DNS that stay down', async () => {
  let wallMs = 0;
  const kube = {
    sandboxFailures: async () => [{ node: 'borea', why: 'no CNI' }],
    lacksDns: async () => true,
  };
  const troubles = new Troubles(kube as Partial<Kube> as Kube, () => wallMs);
  assert.deepEqual(await troubles.look([kubeNodeWith()]), []);
  assert.match(
    reportText({ problems: await troubles.look([kubeNodeWith({ pressures: ['DiskPressure'] })]) }),
    /^atlas cannot start pods \(DiskPressure\)/,
  );
  wallMs = 120_000;
  assert.match(
    reportText({ problems: await troubles.look([]) }),
    /^borea cannot start pods \(no CNI\).*; pods have no DNS/,
  );
});
