// Tests how the output of squeue and scontrol is parsed. The lines come from SLURM 22.05. test/faults/people/privacy.rows.ts runs the real programs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recordsEndingIn } from '../../../../src/integrations/slurm/commands.ts';
import { allocationsFrom, cancelJob, jobsFrom } from '../../../../src/integrations/slurm/reports/workload.ts';
import { MemoryHost } from '../../host/memory-host.ts';

const mark = 'unguessable';
const job = (...fields: readonly (string | number)[]) => `${fields.join('\x1f')}${mark}\n`;

test('running jobs come first, and a name cannot imitate other fields or jobs', () => {
  const evil = 'a|b\x1froot\n99\x1froot\x1fRUNNING';
  const text =
    job(
      '18_[1-4]',
      'bob',
      'PENDING',
      'Resources',
      'main',
      '',
      8,
      1_700_000_100,
      1_700_009_999,
      'N/A',
      18,
      'cpu=8',
      2,
      'gres/gpu:t4:2',
      'N/A',
      evil,
    ) +
    job(
      17,
      'ada',
      'RUNNING',
      'None',
      'main',
      'node-[a-b]',
      2,
      1_700_000_200,
      1_700_000_201,
      1_700_003_801,
      17,
      'cpu=2,gres/gpu=1',
      2,
      'N/A',
      'N/A',
      'train',
    );
  const [first, second, ...others] = jobsFrom(recordsEndingIn(text, mark));
  assert.deepEqual(others, []);
  assert.deepEqual(
    [first?.id, first?.name, first?.reason, first?.startedAtMs, first?.nodes],
    ['17', 'train', '', 1_700_000_201_000, 'node-[a-b]'],
  );
  assert.deepEqual(
    [second?.name, second?.user, second?.reason, second?.startedAtMs, second?.cores],
    ['a|b root 99 root RUNNING', 'bob', 'Resources', 0, 8],
  );
  assert.deepEqual(
    [first?.gpus, first?.limitAtMs, second?.gpus, second?.limitAtMs],
    [1, 1_700_003_801_000, 4, 0],
  );
  assert.equal(second?.note, 'not enough cores, memory or GPUs are free');
  assert.deepEqual(jobsFrom(recordsEndingIn('', mark)), []);
});

test('allocated and free cores, memory and GPUs are read for each node', () => {
  const text =
    'NodeName=node-a Arch=x86_64 CPUAlloc=3 CPUEfctv=7 CPUTot=8 Gres=gpu:a100:4 GresUsed=gpu:a100:2(IDX:0-1) RealMemory=64000 AllocMem=2048 State=MIXED\n' +
    'NodeName=node-b CPUAlloc=0 CPUEfctv=8 CPUTot=8 Gres=(null) GresUsed= RealMemory=64000 AllocMem=0 State=IDLE+DRAIN\n';
  assert.deepEqual(allocationsFrom(text), [
    {
      name: 'node-a',
      cores: 3,
      memoryMib: 2048,
      gpus: 2,
      free: { cores: 4, memoryMib: 61952, gpus: 2 },
      offered: { cores: 7, memoryMib: 64000 },
      whyClosed: '',
    },
    {
      name: 'node-b',
      cores: 0,
      memoryMib: 0,
      gpus: 0,
      free: { cores: 0, memoryMib: 0, gpus: 0 },
      offered: { cores: 8, memoryMib: 64000 },
      whyClosed: 'the machine is drained',
    },
  ]);
});

test('a person can cancel only the jobs of their own account', async () => {
  const host = new MemoryHost();
  host.programs.set('squeue', () => ({ stdout: 'ada\n' }));
  host.programs.set('scancel', () => ({}));
  await assert.rejects(cancelJob(host, { id: '17', account: 'bob' }), /job 17 belongs to ada, not to bob/);
  assert.ok(!host.commands.some(each => each.startsWith('scancel')));
  await cancelJob(host, { id: '17', account: 'ada' });
  await cancelJob(host, { id: '18_[1-4,7%2]', account: '' });
  await cancelJob(host, { id: '19_[1-10:3%2]', account: '' });
  for (const id of ['19_[0-99999999999:1]', '19_[1-9:0]', '19_[9-1:2]'])
    await assert.rejects(cancelJob(host, { id: id, account: '' }), /invalid or too large/);
  await assert.rejects(cancelJob(host, { id: '--user=ada', account: '' }), /invalid job ID/);
  assert.deepEqual(
    host.commands.filter(each => each.startsWith('scancel')),
    ['scancel 17', 'scancel 18_[1-4,7]', 'scancel 19_[1,4,7,10]'],
  );
});
