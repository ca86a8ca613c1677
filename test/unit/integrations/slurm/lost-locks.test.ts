// Which jobs are requeued after a member has lost its locks in the shared folders.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requeueAfterLostLocks } from '../../../../src/integrations/slurm/worker/lost-locks.ts';
import { MemoryHost } from '../../host/memory-host.ts';

test('only a job that ran during the loss, and failed afterwards, is requeued', async () => {
  const host = new MemoryHost();
  host.put('/proc/self/mounts', '169.254.20.49:/ /cluster nfs4 rw 0 0\n');
  const jobs = [
    [1, 100, 900],
    [2, 100, 1001],
    [3, 1100, 1200],
  ];
  host.programs.set('journalctl', () => ({
    stdout: '1000.496338 b kernel: NFS: 169.254.20.49: lost 1 locks\n',
  }));
  host.programs.set('squeue', (_args, _host, _input, env) => {
    const [mark] = env?.SQUEUE_FORMAT?.split('\x1f') ?? [];
    return { stdout: jobs.map(fields => `${[mark, ...fields].join('\x1f')}\n`).join('') };
  });
  host.programs.set('scontrol', () => ({}));
  await requeueAfterLostLocks(host, 'b');
  assert.deepEqual(
    host.commands.filter(each => each.startsWith('scontrol')),
    ['scontrol requeue 2'],
  );
});
