// Tests the recovery of jobs that slurmctld acknowledged but did not save. Their files are set aside before slurmctld starts, and each job
// is resubmitted exactly once, even after crashes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jobIdGap } from '../../../../src/integrations/slurm/limits.ts';
import { startKeeping } from '../../../../src/integrations/slurm/unsaved-jobs/guarded-start.ts';
import type { RecoveredJob } from '../../../../src/integrations/slurm/unsaved-jobs/job-records.ts';
import { offerUnrecorded } from '../../../../src/integrations/slurm/unsaved-jobs/resubmit.ts';
import { setAside, unrecordedIds } from '../../../../src/integrations/slurm/unsaved-jobs/set-aside.ts';
import { openModeVariable } from '../../../../src/model/containers.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { environmentBytes, jobStateBytes } from './state-files.ts';

const state = '/var/lib/slurm/slurmctld';
const nameOf = (id: number) => id.toString(16).padStart(32, '0');
const rejection = (why: string) => `sbatch: error: Batch job submission failed: ${why}`;

/** A machine with the state folder of a dead slurmctld, and with a fake SLURM whose queue contains only the comments of jobs. */
class Machine {
  readonly host = new MemoryHost();
  /** Job ID → `UID COMMENT`. */
  readonly queue = new Map<number, string>();
  readonly submissions: { args: readonly string[]; script: string; environment: string }[] = [];
  reported: readonly RecoveredJob[] = [];
  /** SLURM's error message for jobs with a dependency; empty if it accepts them. */
  refusal = '';
  diesInOffer = false;
  #lastId = 10_000;

  constructor(nextId: number) {
    const { programs } = this.host;
    this.save(nextId);
    programs.set('sbatch', () => ({}));
    programs.set('getent', ([, uid]) =>
      uid === '404' ? { exitCode: 2 } : { stdout: `games:x:${uid}:60::/:\n` },
    );
    programs.set('squeue', (_args, _host, _input, { SQUEUE_FORMAT: format = '' } = {}) => {
      const lines = [...this.queue].map(([id, job]) =>
        format.replace('%A', String(id)).replace('%U', job.slice(0, 1)).replace('%k', job.slice(2)),
      );
      return { stdout: lines.map(line => `${line}\n`).join('') };
    });
    programs.set('setpriv', args => this.#submit(args));
  }

  #submit(args: readonly string[]) {
    if (this.refusal !== '' && args.some(arg => arg.startsWith('--dependency')))
      return { exitCode: 1, stderr: this.refusal };
    this.#lastId += 1;
    this.queue.set(this.#lastId, `5 ${args.find(arg => arg.startsWith('--comment='))?.slice(10)}`);
    const [script = '', environment = ''] = ['script', 'environment'].map(part =>
      this.host.text(`/run/clusteros-offer/${part}`),
    );
    this.submissions.push({ args, script, environment });
    if (this.diesInOffer) throw new Error('the agent has died');
    return { stdout: `${this.#lastId}\n` };
  }

  #put(path: string, content: Uint8Array): void {
    this.host.files.set(path, { mode: 0o600, owner: 'slurm', content });
  }

  save(nextId: number): void {
    this.#put(`${state}/job_state`, jobStateBytes(nextId));
  }

  /** Submits a job that slurmctld does not save. `lines` are further lines of the recorded submission. */
  job(id: number, lines = 'name=x\n', user = 5, variables = ['SLURM_OPEN_MODE=a']): string {
    const folder = `${state}/hash.${id % 10}/job.${id}`;
    const environment = [`CLUSTEROS_REQUEST=${nameOf(id)}`, 'SECRET=s3cret', ...variables];
    this.#put(`${folder}/script`, Buffer.from('#!/bin/sh\n\0'));
    this.#put(`${folder}/environment`, environmentBytes(environment));
    const head = `request=${nameOf(id)}\nuser_id=${user}\ngroup_id=60\nuser_name=games\n`;
    this.host.put(`${state}/requests/${id % 1024}`, `${head}${lines}`);
    return `${folder}/script`;
  }

  async firstJobId(): Promise<number | undefined> {
    return (await setAside(this.host)).firstJobId;
  }

  ids(): Promise<readonly number[]> {
    return unrecordedIds(this.host);
  }

  offer(isRemembered = true): Promise<string | undefined> {
    return offerUnrecorded(this.host, async jobs => {
      if (isRemembered) this.reported = jobs;
      return isRemembered;
    });
  }
}

test('only unsaved jobs are set aside, and new job IDs are higher than all IDs that may already be in use', async () => {
  const machine = new Machine(4);
  const saved = machine.job(3);
  const lost = machine.job(12);
  assert.equal(await machine.firstJobId(), 13 + jobIdGap);
  assert.deepEqual(await machine.ids(), [12]);
  assert.deepEqual([machine.host.files.has(saved), machine.host.files.has(lost)], [true, false]);
  assert.equal(await machine.firstJobId(), 4 + jobIdGap, 'a second call changes nothing');
  assert.deepEqual(await machine.ids(), [12]);
});

test('an empty queue requires no minimum job ID, but unsaved jobs do, even if slurmctld has never saved its queue', async () => {
  for (const hasState of [true, false]) {
    const machine = new Machine(0);
    if (!hasState) await machine.host.removeFile(`${state}/job_state`);
    assert.equal(await machine.firstJobId(), undefined);
    machine.job(1);
    assert.equal(await machine.firstJobId(), 2 + jobIdGap);
    assert.deepEqual(await machine.ids(), [1]);
  }
});

test('if job_state is missing, its previous version is used, and a file of an unknown SLURM release is not parsed', async () => {
  const machine = new Machine(9);
  const { host } = machine;
  machine.job(7);
  await host.rename(`${state}/job_state`, `${state}/job_state.old`);
  await setAside(host);
  assert.deepEqual(await machine.ids(), []);
  host.put(`${state}/job_state`, 'something else');
  await startKeeping(host, { conf: '', saved: false, wallMs: 0 }, async () => {});
  const first = new RegExp(`^FirstJobId=${8 + jobIdGap}$`, 'm');
  assert.match(host.text('/etc/slurm/clusteros-slurmctld.conf'), first, 'no job ID is used twice');
  assert.deepEqual(await machine.ids(), []);
  assert.match((await machine.offer()) ?? '', /an unknown SLURM release/);
  await host.removeFile(`${state}/hash.7/job.7/script`);
  await host.removeFile(`${state}/hash.7/job.7/environment`);
  assert.equal(await machine.firstJobId(), jobIdGap, 'jobs without a script may also have used IDs');
});

test('a job is resubmitted in the next pass if the lookup of its owner times out', async () => {
  const machine = new Machine(4);
  const { programs } = machine.host;
  const getent = programs.get('getent');
  assert.ok(getent);
  machine.job(5);
  await setAside(machine.host);
  programs.set('getent', () => ({
    exitCode: -1,
    stderr: '/usr/bin/getent did not finish within 5000 ms',
    hasTimedOut: true,
  }));
  await assert.rejects(machine.offer(), /getent did not finish/);
  programs.set('getent', getent);
  await machine.offer();
  assert.deepEqual(machine.reported, [{ formerId: 5, id: 10_001, user: 'games', name: 'x', note: '' }]);
});

test('a resubmitted job keeps its own --open-mode, and gets none from the job that has submitted it', async () => {
  const machine = new Machine(4);
  for (const [at, mode] of ['a', 't', 'default'].entries())
    machine.job(5 + at, undefined, undefined, ['SLURM_OPEN_MODE=a', `${openModeVariable}=${mode}`]);
  await setAside(machine.host);
  await machine.offer();
  assert.deepEqual(
    machine.submissions.map(({ args }) => args.find(each => each.startsWith('--open-mode'))),
    ['--open-mode=append', '--open-mode=truncate', undefined],
  );
});

test('each job is resubmitted once with its script and environment, and its files are deleted after the new job is saved', async () => {
  const machine = new Machine(4);
  const { host, submissions } = machine;
  machine.job(5, 'name=one\ntime_limit=7\nargument=a b\n');
  machine.job(6, 'name=two\ndependency=afterok:5\n');
  await setAside(host);
  assert.equal(await machine.offer(), undefined);
  assert.deepEqual(machine.reported, [
    { formerId: 5, id: 10_001, user: 'games', name: 'one', note: '' },
    { formerId: 6, id: 10_002, user: 'games', name: 'two', note: '' },
  ]);
  const [first, second] = submissions;
  assert.ok(first && second);
  assert.equal(first.script, '#!/bin/sh\n');
  assert.match(first.environment, /SECRET=s3cret/);
  assert.deepEqual(first.args.slice(0, 7), [
    '--inh-caps=+audit_write',
    '--ambient-caps=+audit_write',
    '--reuid=5',
    '--regid=60',
    '--init-groups',
    'env',
    '-i',
  ]);
  for (const each of ['--parsable', '--hold', '--export=ALL', '--time=7', '--open-mode=append'])
    assert.ok(first.args.includes(each), each);
  assert.deepEqual(first.args.slice(-2), ['/run/clusteros-offer/script', 'a b']);
  assert.ok(second.args.includes('--dependency=afterok:10001'));
  assert.ok(!host.commands.join('\n').includes('s3cret'));
  assert.deepEqual(await host.listFolder('/run/clusteros-offer'), []);
  await machine.offer();
  assert.equal(submissions.length, 2);
  assert.deepEqual(await machine.ids(), [5, 6], 'the files may still be needed');
  machine.save(10_003);
  await machine.offer(false);
  assert.deepEqual(await machine.ids(), [5, 6], 'the cluster state does not list the jobs yet');
  await machine.offer();
  assert.deepEqual(await machine.ids(), []);
});

test('if the agent dies while it resubmits a job, it later finds the new job by its comment', async () => {
  const machine = new Machine(4);
  machine.job(5);
  await setAside(machine.host);
  machine.diesInOffer = true;
  await assert.rejects(machine.offer(), /has died/);
  machine.diesInOffer = false;
  await machine.offer();
  assert.equal(machine.submissions.length, 1);
  assert.equal(machine.reported[0]?.id, 10_001);
});

test('a resubmitted job that is lost again keeps its original ID in the reports, even if its new folder was not copied', async () => {
  for (const copied of [true, false]) {
    const machine = new Machine(4);
    machine.refusal = rejection('Job dependency problem');
    machine.job(5, 'name=x\ndependency=afterok:2\n');
    await setAside(machine.host);
    await machine.offer();
    // The controller dies. The queue is lost, and only the copied job folders are left.
    machine.queue.clear();
    if (copied) machine.job(10_001, 'name=x\ncomment=clusteros: recovered job 5\n');
    await setAside(machine.host);
    assert.deepEqual(await machine.ids(), [5]);
    await machine.offer();
    assert.deepEqual(
      machine.reported.map(({ formerId, id }) => [formerId, id]),
      [[5, 10_002]],
    );
    assert.equal(machine.queue.size, 1);
  }
});

test("another user's job with ClusterOS's comment is treated like any other job, and never as a resubmission", async () => {
  const machine = new Machine(4);
  machine.job(5);
  machine.job(6, 'name=x\ncomment=clusteros: recovered job 5\n', 6);
  await setAside(machine.host);
  assert.deepEqual(await machine.ids(), [5, 6]);
  machine.queue.set(9, '6 clusteros: recovered job 5');
  // A comment can contain line breaks, and so imitate the row of another user's job.
  machine.queue.set(10, '6 x\n11 5 clusteros: recovered job 5\n\x1f12\x1f5\x1fclusteros: recovered job 5');
  await machine.offer();
  assert.deepEqual(
    machine.reported.map(({ id }) => id),
    [10_001, 10_002],
  );
});

test('a job whose owner is unknown is reported, but never resubmitted', async () => {
  for (const [user, note] of [
    [5, /owner and options of the job are unknown/],
    [404, /has no user with UID 404/],
  ] as const) {
    const machine = new Machine(4);
    machine.job(5, 'name=x\n', user);
    if (user === 5) await machine.host.removeFile(`${state}/requests/5`);
    await setAside(machine.host);
    for (let passes = 0; passes < 2; passes++) await machine.offer();
    assert.equal(machine.submissions.length, 0);
    assert.equal(machine.reported[0]?.id, 0);
    assert.match(machine.reported[0]?.note ?? '', note);
    assert.deepEqual(await machine.ids(), [5], 'an operator can still read its script');
  }
});

test('a dependency that SLURM rejects is dropped with a note, and a job that SLURM rejects is not resubmitted', async () => {
  const machine = new Machine(4);
  machine.job(5, 'name=x\ndependency=afterok:2\n');
  await setAside(machine.host);
  machine.refusal = rejection('Job dependency problem');
  await machine.offer();
  assert.deepEqual(machine.reported, [
    { formerId: 5, id: 10_001, user: 'games', name: 'x', note: 'dependency afterok:2 was removed' },
  ]);
  machine.job(10_050, 'name=y\ndependency=afterok:3\n');
  await setAside(machine.host);
  machine.refusal = rejection('Invalid partition name specified');
  await machine.offer();
  assert.match(machine.reported.at(-1)?.note ?? '', /Invalid partition/);
});

test('if slurmctld stops answering, the jobs resubmitted so far are recorded, and the next pass continues with the others', async () => {
  const machine = new Machine(4);
  const newIds = () => machine.reported.map(({ id }) => id);
  machine.job(4);
  machine.job(5, 'name=x\ndependency=afterok:2\n');
  await setAside(machine.host);
  machine.refusal = rejection('Unable to contact slurm controller (connect failure)');
  await assert.rejects(machine.offer(), /is not responding/);
  assert.deepEqual(newIds(), [10_001]);
  machine.refusal = '';
  await machine.offer();
  assert.deepEqual(newIds(), [10_001, 10_002]);
});
