// Tests which jobs count as ended although SLURM lists them as running. test/faults/slurm/munge.rows.ts causes one.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LostEndings } from '../../../../src/integrations/slurm/worker/lost-endings.ts';
import { MemoryHost } from '../../host/memory-host.ts';

/** A node with the extern step of each listed job. `passAt` takes seconds, and resolves with the commands that change a job. */
function nodeWith(...jobs: readonly string[]) {
  const host = new MemoryHost();
  for (const job of jobs) host.put(`/var/spool/slurmd/atlas_${job.split(' ')[0]}.4294967292`, '');
  host.programs.set('squeue', () => ({ stdout: `${jobs.join('\n')}\n` }));
  for (const program of ['scontrol', 'scancel']) host.programs.set(program, () => ({}));
  const endings = new LostEndings();
  const passAt = async (seconds: number) => {
    await endings.requeue(host, 'atlas', 1000 * seconds);
    return host.commands.filter(each => !each.startsWith('squeue'));
  };
  return { host, passAt };
}

test('a batch job without its script is requeued after two minutes, or cancelled if it forbids that', async () => {
  const { host, passAt } = nodeWith(
    '1 1_4 1 1 T atlas None',
    '2 2 1 0 T atlas None',
    '3 3 0 0 T atlas None',
    '4 4 1 1 T borea None',
    '5 5 1 1 T atlas Prolog',
    '6 6 1 1 T atlas None',
    '8 7+1 1 1 T atlas None',
  );
  host.put('/var/spool/slurmd/atlas_6.4294967291', '');
  for (const seconds of [0, 110]) assert.deepEqual(await passAt(seconds), []);
  assert.deepEqual(await passAt(130), ['scontrol requeue 1_4', 'scancel 2']);
});

test('the wait begins again after slurmctld has not answered, and for another run of the job', async () => {
  const { host, passAt } = nodeWith('1 1 1 1 T atlas None');
  await passAt(0);
  host.programs.set('squeue', () => ({ exitCode: 1 }));
  await assert.rejects(passAt(60));
  for (const [seconds, start] of [
    [130, 'T'],
    [260, 'U'],
  ] as const) {
    host.programs.set('squeue', () => ({ stdout: `1 1 1 1 ${start} atlas None\n` }));
    assert.deepEqual(await passAt(seconds), []);
  }
});

test('a node whose jobs all have their scripts asks SLURM nothing', async () => {
  const { host, passAt } = nodeWith('1');
  host.put('/var/spool/slurmd/atlas_1.4294967291', '');
  await passAt(0);
  assert.deepEqual(host.commands, []);
});
