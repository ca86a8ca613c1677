// Tests how our patches get into SLURM, what the daily check reports, and what the packages say about their security.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ownSecurityLevel } from '../../../deploy/package/security-fields.ts';
import { apptainerPackage, apptainerSha256 } from '../../../deploy/release/apptainer.ts';
import { findingsFor, versionsInTags } from '../../../deploy/release/check-sources.ts';
import { recipeDigest, revision } from '../../../deploy/slurm/sources.ts';
import { type ShippedPart, shipped } from '../../../src/model/shipped.ts';
import { missingFor } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

const root = join(import.meta.dirname, '../../..');
const newFolder = () => mkdtempDisposableSync(join(tmpdir(), 'clusteros-shipped-'));

test('a change of the patches or of the build of SLURM gives the package a higher version', () => {
  assert.equal(
    recipeDigest(),
    revision.digest,
    'raise revision.number in deploy/slurm/sources.ts, and note the new digest there',
  );
});

test('each patch says what it fixes, and which release makes it unnecessary', () => {
  const patches = globSync(join(root, 'deploy/slurm/patches/*'));
  assert.notEqual(patches.length, 0);
  for (const file of patches)
    assert.match(readFileSync(file, 'utf8'), /^Description: .+\n( .+\n)+Fixed-Upstream: .+/, file);
});

const patch = `Description: a check
Fixed-Upstream: 26.05.5
Debian-Changelog: launch credential

--- a/code.c
+++ b/code.c
@@ -1,2 +1,3 @@
 before
+check
 after
`;

testUnless(missingFor({ patch: 'patch', dpkg: 'dpkg' }))(
  'a patch that no longer applies fails the build, unless Debian has the fix',
  () => {
    const outcomeFor = (code: string, changelog = 'slurm-wlm (24.11.5-4+deb13u2) trixie') => {
      using work = newFolder();
      mkdirSync(join(work.path, 'debian'));
      for (const [name, text] of Object.entries({
        'code.c': code,
        'debian/changelog': changelog,
        'a.patch': patch,
      }))
        writeFileSync(join(work.path, name), text);
      const script = join(root, 'deploy/slurm/apply-patches.sh');
      const { status, stdout, stderr } = spawnSync('sh', [script, 'a.patch'], {
        cwd: work.path,
        encoding: 'utf8',
      });
      return [status, `${stdout}${stderr}`.split(' ')[0], readFileSync(join(work.path, 'code.c'), 'utf8')];
    };
    const [fixed, changed] = ['before\ncheck\nafter\n', 'before\nother\nafter\n'];
    assert.deepEqual(outcomeFor('before\nafter\n'), [0, 'applied', fixed]);
    assert.deepEqual(outcomeFor(changed), [1, 'error:', changed]);
    assert.deepEqual(outcomeFor('similar\nafter\n'), [1, 'error:', 'similar\nafter\n']);
    assert.deepEqual(outcomeFor(fixed), [0, 'skipped', fixed]);
    assert.deepEqual(outcomeFor(changed, 'slurm-wlm (26.05.5-1) forky'), [0, 'skipped', changed]);
    assert.deepEqual(outcomeFor(changed, 'slurm-wlm (26.05.4-1) forky'), [1, 'error:', changed]);
    const backport = 'slurm-wlm (24.11.5-4+deb13u2) trixie\n  * Check the owner of a launch\n    credential.';
    assert.deepEqual(outcomeFor(changed, backport), [0, 'skipped', changed]);
  },
);

test('the daily check reports a newer version, a new branch, and an end of support in good time', () => {
  const branch = (version: string, supportEnds: string): ShippedPart => ({
    ...shipped.k3s[0],
    version,
    branch: version.slice(0, 4),
    supportEnds,
  });
  const all = [branch('1.37.9+k3s1', '2027-10-28'), branch('1.36.6+k3s1', '2027-06-28')];
  const findings = (day: string, ...more: readonly string[]) =>
    all.flatMap(part => findingsFor(part, ['1.36.6+k3s1', ...more, '1.37.9+k3s1'], all, Date.parse(day)));
  assert.deepEqual(findings('2027-06-01'), []);
  assert.deepEqual(findings('2027-06-01', '1.37.10+k3s1', '1.36.6+k3s2'), [
    'k3s-io/k3s has 1.37.10+k3s1',
    'k3s-io/k3s has 1.36.6+k3s2',
  ]);
  assert.deepEqual(findings('2027-06-01', '1.38.0+k3s1'), ['k3s-io/k3s has the new branch of 1.38.0+k3s1']);
  assert.deepEqual(findings('2027-07-01'), ['the last day of its support is 2027-06-28']);
  assert.equal(findings('2027-08-01').length, 2);
  assert.deepEqual(findingsFor(shipped.node, [shipped.node.version, '99.0.0'], [shipped.node], 0), []);
  assert.deepEqual(findingsFor(shipped.uv, [], [shipped.uv], 0), ['uv lists no such version']);
});

test('the daily check reads the tags of releases, and not those of release candidates', () => {
  const tags = 'v1.5.4 v1.6.0-rc.1 v1.37.2+k3s1 v1.37.3-rc1+k3s1 slurm-26-05-5-1 slurm-26-11-0-0rc1'.split(
    ' ',
  );
  const output = tags.map(tag => `0a1b2c\trefs/tags/${tag}\n`).join('');
  assert.deepEqual(versionsInTags(output), ['1.5.4', '1.37.2+k3s1', '26.05.5']);
});

test('only a security entry in the changelog raises the security level of our own code', () => {
  using work = newFolder();
  const levelWith = (entry: string) => {
    writeFileSync(join(work.path, 'CHANGELOG.md'), `${entry}\n- **Security: an old fix.**\n`);
    return ownSecurityLevel(work.path);
  };
  assert.deepEqual(levelWith('- A page about security.'), levelWith(''));
  assert.notDeepEqual(levelWith('- **Security:** a new fix.'), levelWith(''));
});

testUnless(missingFor({ curl: 'curl' }))(
  'another download than the pinned Apptainer is refused',
  async () => {
    using work = newFolder();
    writeFileSync(join(work.path, `apptainer_${shipped.apptainer.version}_amd64.deb`), 'changed');
    await assert.rejects(
      apptainerPackage(`file://${work.path}`, apptainerSha256, work.path),
      /does not match its pinned checksum/,
    );
  },
);
