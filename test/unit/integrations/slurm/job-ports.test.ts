// Finds a job's ports with the real ss and find. Only SLURM's list of the job's processes is made up.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { userInfo } from 'node:os';
import { type TestContext, test } from 'node:test';
import { type Host, type Outcome, realHost } from '../../../../src/host/host.ts';
import { jobPorts } from '../../../../src/integrations/slurm/reports/job-ports.ts';

const { uid } = userInfo();

/** Starts a program of this name, which listens on a free port at each address. */
async function server(t: TestContext, name: string, addresses: readonly string[]) {
  const script = `process.title = ${JSON.stringify(name)};
const listen = host => new Promise(done => net.createServer().listen({ host, port: 0 }, function () { done(this.address().port); }));
Promise.all(${JSON.stringify(addresses)}.map(listen)).then(ports => console.log(JSON.stringify(ports)));`;
  const child = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => child.kill());
  const [line] = await once(child.stdout, 'data');
  return { pid: child.pid, ports: JSON.parse(line) as number[] };
}

function hostWith(pids: readonly unknown[], outcome: Partial<Outcome> = {}): Host {
  const real = realHost();
  const stdout = ['PID JOBID STEPID LOCALID GLOBALID', ...pids.map(pid => `${pid}  17  batch  0  0`)].join(
    '\n',
  );
  return {
    ...real,
    listFolder: async () => ['node-a_17.4294967291'],
    run: async (program, ...rest) =>
      program === 'scontrol' ? { exitCode: 0, stdout, stderr: '', ...outcome } : real.run(program, ...rest),
  };
}

test("a job's ports leave out those of SLURM, MPI, sshd and other jobs", async t => {
  const own = await server(t, 'tensorboard', ['127.0.0.1', '::ffff:127.0.0.1']);
  const helpers = await Promise.all(
    ['srun', 'slurmstepd', 'prterun', 'sshd'].map(name => server(t, name, ['127.0.0.1'])),
  );
  await server(t, 'other-job', ['127.0.0.1']);
  // No process has the last ID.
  const host = hostWith([own.pid, ...helpers.map(({ pid }) => pid), 2 ** 23]);
  assert.deepEqual(await jobPorts(host, { id: '17', uid }), {
    listeners: own.ports
      .toSorted((a, b) => a - b)
      .map(port => ({ address: '127.0.0.1', port, program: 'tensorboard' })),
    others: 0,
  });
  assert.deepEqual((await jobPorts(host, { id: '17', uid: uid + 54_321 })).listeners, []);
  assert.deepEqual((await jobPorts(host, { id: '7', uid })).listeners, []);
});

test('of many ports, ten are listed and the others are counted', async t => {
  const { pid } = await server(t, 'ray', Array(40).fill('127.0.0.1'));
  const { listeners, others } = await jobPorts(hostWith([pid]), { id: '17', uid });
  assert.deepEqual([listeners.length, others], [10, 30]);
});

test('if SLURM does not list the processes, the ports are unknown', async t => {
  await server(t, 'tensorboard', ['127.0.0.1']);
  await assert.rejects(jobPorts(hostWith([], { exitCode: 1 }), { id: '17', uid }), /scontrol listpids/);
});
