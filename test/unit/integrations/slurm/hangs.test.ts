import assert from 'node:assert/strict';
import { test } from 'node:test';
import { slurmQueryTimeoutMs } from '../../../../src/integrations/slurm/limits.ts';
import { faultOf, reportText } from '../../../../src/model/report.ts';
import { type Bench, type Node, readyCluster, reportOf } from './bench.ts';

/** From now on, the present slurmctld answers no query, or only late. A query that a pass waits for costs its time. */
function hang(bench: Bench, { host }: Node, answersAfterMs = Number.POSITIVE_INFINITY): void {
  const pid = host.pidOf('slurmctld');
  const run = host.run.bind(host);
  host.run = async (program, args, options) => {
    const { timeoutMs = 0 } = options ?? {};
    const isSilent = program === 'squeue' && host.pidOf('slurmctld') === pid && timeoutMs < answersAfterMs;
    if (!isSilent) return await run(program, args, options);
    if (timeoutMs === slurmQueryTimeoutMs) bench.wallMs += timeoutMs;
    return { exitCode: -1, stdout: '', stderr: 'squeue did not finish', hasTimedOut: true };
  };
}

async function faultAfter(bench: Bench, node: Node, seconds: number) {
  for (const untilMs = bench.wallMs + 1000 * seconds; bench.wallMs < untilMs; bench.wallMs += 5000)
    await bench.pass(node);
  return faultOf(reportOf(node, 'controller'));
}

test('a slurmctld that answers nothing is reported, then restarted, and moved if it happens again', async () => {
  const { bench, a, b } = await readyCluster();
  const pid = a.host.pidOf('slurmctld');
  hang(bench, a);
  assert.equal(await faultAfter(bench, a, 50), undefined);
  assert.equal(await faultAfter(bench, a, 50), 'slurmctld-hung');
  bench.decide(b);
  assert.deepEqual([a.host.pidOf('slurmctld'), bench.controller?.node], [pid, a.id]);
  assert.equal(await faultAfter(bench, a, 40), undefined);
  assert.notEqual(a.host.pidOf('slurmctld'), pid);
  hang(bench, a);
  assert.equal(await faultAfter(bench, a, 80), 'slurmctld-hangs-again');
  bench.decide(b);
  assert.equal(bench.controller?.node, b.id);
});

test('the controller names the jobs of a machine that is off, but not of one whose agent has only stopped', async () => {
  const { bench, a, c } = await readyCluster();
  const squeue = a.host.programs.get('squeue') ?? assert.fail();
  a.host.programs.set('squeue', (args, ...rest) =>
    args.includes('ceres') ? { stdout: '17 ada\n18 ada\n20 bob\n' } : squeue(args, ...rest),
  );
  bench.away.add(c.id);
  const accepts = a.host.accepts.bind(a.host);
  for (const [isOn, expected] of [
    [true, /^$/],
    [false, /^ceres had jobs 17, 18 of ada, job 20 of bob\. .* 15 minutes after/],
  ] as const) {
    a.host.accepts = async (ip, ...rest) => (ip === c.ip ? isOn : await accepts(ip, ...rest));
    await bench.pass(a);
    assert.match(reportText(reportOf(a, 'controller')), expected);
  }
});

test('a slurmctld that answers only slowly is neither called hung nor restarted', async () => {
  const { bench, a } = await readyCluster();
  const pid = a.host.pidOf('slurmctld');
  hang(bench, a, 30_000);
  assert.equal(await faultAfter(bench, a, 300), undefined);
  assert.equal(a.host.pidOf('slurmctld'), pid);
});
