// Tests the functions that recover jobs that slurmctld had not saved. They parse slurmctld's files and build the arguments for sbatch.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  formerIdIn,
  jobRequestFrom,
  remapDependency,
  resubmitBlocker,
  sbatchOptions,
} from '../../../../src/integrations/slurm/submission/job-request.ts';
import { exportFileText } from '../../../../src/integrations/slurm/unsaved-jobs/resubmit.ts';
import { environmentFrom, nextJobIdIn } from '../../../../src/integrations/slurm/unsaved-jobs/state-files.ts';
import { environmentBytes, jobStateBytes } from './state-files.ts';

const head = 'request=0123456789abcdef0123456789abcdef\nuser_id=5\ngroup_id=60\nuser_name=games\n';
const request = (lines: string) => {
  const found = jobRequestFrom(`${head}${lines}`);
  assert.ok(found);
  return found;
};
const optionsOf = (lines: string) => sbatchOptions(request(lines), 7, new Map()).options;

test('the next job ID is read from the job_state file of SLURM 22.05 and 24.11, but not from those of other releases', () => {
  // Written by SLURM 22.05.8 when the last job had ID 2, and by 24.11.5 when the last job had ID 3.
  const [real, newer] = ['2600000000006b08a46f00000003', '2a00000000006b27896d00000004'].map(end =>
    Buffer.from(`0000001150524f544f434f4c5f56455253494f4e00${end}000000`, 'hex'),
  );
  assert.ok(real && newer);
  assert.deepEqual([nextJobIdIn(real), nextJobIdIn(newer)], [3, 4]);
  assert.equal(nextJobIdIn(jobStateBytes(5001)), 5001);
  assert.equal(nextJobIdIn(jobStateBytes(0)), 0, 'there was no job yet');
  assert.equal(nextJobIdIn(real.subarray(0, 30)), undefined, 'incomplete');
  assert.equal(nextJobIdIn(new Uint8Array()), undefined);
  assert.equal(nextJobIdIn(jobStateBytes(0xfffffffe)), undefined);
  real[21] = 0x2b;
  assert.equal(nextJobIdIn(real), undefined, 'another version');
});

test('a recorded submission is parsed with escaped characters, and an incomplete one is rejected', () => {
  const { fields: _, ...parsed } = request('name=a\\nb\\\\n\nargument=two words\nargument=\n');
  assert.deepEqual(parsed, {
    request: '0123456789abcdef0123456789abcdef',
    userId: '5',
    groupId: '60',
    user: 'games',
    name: 'a\nb\\n',
    comment: '',
    scriptArguments: ['two words', ''],
  });
  for (const text of [head.replace('user_id=5\n', ''), head.replace('0123', 'x'), ''])
    assert.equal(jobRequestFrom(text), undefined);
});

test('options that the original submission did not set are omitted', () => {
  const nothing =
    'name=x\ntime_limit=4294967294\nnice=4294967294\ncpus_per_task=65534\nmin_nodes=1\nmax_nodes=4294967294\n' +
    'num_tasks=4294967294\nshared=65534\nrequeue=65534\nmail_type=0\nbitflags=503316480\nbegin_time=0\n' +
    'pn_min_tmp_disk=4294967294\nreboot=65534\ncontiguous=0\nthreads_per_core=65534\n';
  assert.deepEqual(optionsOf(nothing), ['--comment=clusteros: recovered job 7', '--job-name=x']);
});

test('the options of the original submission are passed to sbatch', () => {
  const expected = {
    'comment=mine': '--comment=clusteros: recovered job 7; mine',
    'account=lab': '--account=lab',
    'partition=main': '--partition=main',
    'time_limit=7': '--time=7',
    'time_min=4294967295': '--time-min=UNLIMITED',
    'min_mem_per_node=33': '--mem=33M',
    'array_inx=1-4%2': '--array=1-4%2',
    'min_nodes=1\nmax_nodes=2': '--nodes=1-2',
    'num_tasks=3': '--ntasks=3',
    'cpus_per_task=2': '--cpus-per-task=2',
    'nice=2147483653': '--nice=5',
    'begin_time=1795729000': '--begin=uts1795729000',
    'mail_type=6': '--mail-type=END,FAIL',
    'shared=0': '--exclusive',
    'requeue=0': '--no-requeue',
    'bitflags=503316481': '--kill-on-invalid-dep=yes',
    'tres_per_node=gres:gpu:a100:2,gres:tape:1': '--gres=gpu:a100:2,tape:1',
    'tres_per_job=gres:gpu:4': '--gpus=4',
    'mem_per_tres=gres:gpu:1024': '--mem-per-gpu=1024',
    'exc_nodes=b': '--exclude=b',
    'work_dir=/usr': '--chdir=/usr',
    'std_out=/x/%j': '--output=/x/%j',
  };
  const options = optionsOf(Object.keys(expected).join('\n'));
  assert.deepEqual(options.toSorted(), Object.values(expected).toSorted());
});

test('a dependency gets the new ID of a resubmitted job, and is dropped with a note if that job was lost', () => {
  const others = new Map([
    [7, 5007],
    [8, 0],
  ]);
  for (const [text, dependency, dropped = ''] of [
    ['afterok:7:9,afterany:8', 'afterok:5007,afterok:9', 'afterany:8'],
    ['afterok:7_3?after:7+5', 'afterok:5007_3?after:5007+5'],
    ['singleton', 'singleton'],
    ['', ''],
  ] as const)
    assert.deepEqual(remapDependency(text, others), { dependency, dropped });
  const { options, leftOut } = sbatchOptions(request('dependency=afterok:8\ncomment=mine\n'), 7, others);
  assert.ok(options.includes('--comment=clusteros: recovered job 7; dependency afterok:8 was removed; mine'));
  assert.equal(leftOut, 'dependency afterok:8 was removed');
});

test("only a comment with ClusterOS's prefix names a previous job", () => {
  assert.equal(formerIdIn('clusteros: recovered job 1234; mine'), 1234);
  assert.equal(formerIdIn('my clusteros: recovered job 1234'), undefined);
  assert.equal(formerIdIn('(null)'), undefined);
});

test('a component of a heterogeneous job is not resubmitted', () => {
  assert.match(resubmitBlocker(request('het_job_offset=0\n')) ?? '', /heterogeneous job/);
  assert.equal(resubmitBlocker(request('het_job_offset=4294967294\ncron_job=false\n')), undefined);
});

test('the environment is passed on, including the variables that sbatch would overwrite', () => {
  const bytes = environmentBytes(['A=1', 'SLURM_SUBMIT_DIR=/usr', 'CLUSTEROS_REQUEST=x', 'B=\xe9\n']);
  const environment = environmentFrom(bytes);
  assert.ok(environment);
  assert.equal(
    Buffer.from(exportFileText(environment)).toString('latin1'),
    'A=1\0SLURM_SUBMIT_DIR=/usr\0B=\xe9\n\0CLUSTEROS_REQUEST=restore\nSLURM_SUBMIT_DIR=/usr\0',
  );
  assert.equal(environmentFrom(bytes.subarray(0, 10)), undefined, 'incomplete');
});
