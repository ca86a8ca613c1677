// Tests which versions of SLURM are compatible.
import assert from 'node:assert/strict';
import test from 'node:test';
import { accepts, releaseOf, versionOf } from '../../../../src/integrations/slurm/plan/versions.ts';

test('a release is the first two numbers of a version', () => {
  assert.equal(releaseOf('22.05.8'), '22.05');
  assert.equal(releaseOf('24.11.0-0rc1'), '24.11');
  assert.equal(releaseOf('25.05'), '25.05');
  for (const none of [undefined, '', '2.6.5', 'wlm', '22.055.1']) assert.equal(releaseOf(none), undefined);
  assert.equal(versionOf({ facts: { versions: { slurm: '22.05.8' } } }), '22.05.8');
  assert.equal(versionOf({ facts: { cores: 2 } }), undefined);
});

test('slurmctld accepts a slurmd of its own release and of the last two releases, or of the last three since 24.11', () => {
  const releases = '20.02 20.11 21.08 22.05 23.02 23.11 24.05 24.11 25.05 25.11 26.05'.split(' ');
  for (const [at, controller] of releases.entries()) {
    const oldest = Math.max(0, at - (controller < '24.11' ? 2 : 3));
    const accepted = releases.filter(worker => accepts(controller, worker));
    assert.deepEqual(accepted, releases.slice(oldest, at + 1), controller);
  }
});
