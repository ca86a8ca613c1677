// Tests what the package list cleans up after dpkg has failed. test/faults/setup/list.rows.ts uses the real dpkg.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Installer } from '../../../../src/integrations/apt/install.ts';
import { MemoryHost } from '../../host/memory-host.ts';

test('the repair on a full disk removes only a package that has never worked, and that the cluster does not run on', async () => {
  const host = new MemoryHost();
  const names = ['viewer', 'drbd-utils', 'newcomer'];
  host.put('/run/owned.json', JSON.stringify({ listed: names, all: names }));
  await host.ensureFolder('/run', { mode: 0o755 });
  // The last column is the version that was configured before.
  const states =
    'viewer 1 half-configured install 1\ndrbd-utils 1 unpacked install \nnewcomer 1 unpacked install \n';
  host.programs.set('dpkg-query', () => ({ stdout: states }));
  host.programs.set('dpkg', () => ({ stdout: 'amd64\n' }));
  host.programs.set('apt-get', () => ({}));
  const removed = new Set<string>();
  host.programs.set('timeout', args => {
    if (args.includes('install')) return { exitCode: 100, stderr: 'No space left on device\n' };
    if (args.includes('--remove')) for (const name of names) if (args.includes(name)) removed.add(name);
    return {};
  });
  const problems = await new Installer(host, '/run/owned.json', () => {}).match(names);
  assert.match(problems[0] ?? '', /the disk is full/);
  assert.deepEqual([...removed], ['newcomer']);
});
