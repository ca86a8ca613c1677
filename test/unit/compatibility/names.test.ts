// A program that follows the user docs of a release keeps working, unless CHANGELOG.md has the step (docs/compatibility.md).
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { must } from '../../harness/command.ts';
import { releases } from '../../harness/release/former-builds.ts';
import { buf, fixtures, recorded, root } from './fixture.ts';
import { publicNames, stepsSince, unannounced } from './public-names.ts';

const changelog = readFileSync(join(root, 'CHANGELOG.md'), 'utf8');

test('every release in CHANGELOG.md has been recorded', () => {
  const [, ...earlier] = [...changelog.matchAll(/^## (\S+)/gm)].map(([, version]) => version);
  assert.deepEqual(
    releases.map(({ version }) => version),
    earlier,
    'see test/unit/compatibility/README.md',
  );
});

for (const { version, commit } of releases) {
  test(`the API has all that it had in ${version}`, () => {
    must(buf, ['breaking', 'proto', `--against=${join(fixtures, commit, 'api.binpb')}`], { cwd: root });
  });

  test(`each command, option, JSON key, exit code, setting, event and metric of ${version} exists`, async () => {
    const former = recorded(commit, 'names.txt').trim().split('\n');
    assert.deepEqual(
      unannounced(former, await publicNames(), stepsSince(version, changelog)),
      [],
      'keep the name. If users gain from the change, write "Removed: `NAME`" or "Changed: `NAME`" and the step below "### Upgrade steps" in CHANGELOG.md',
    );
  });
}

test('only an upgrade step of a later release excuses a removal', () => {
  const text = `## 3
### Upgrade steps
- Removed: \`ctl old\`. Use \`ctl new\`.
- Removed: \`ctl run --node\`. Run \`ctl older\` first.
### Fixes
- Removed: \`ctl run --force\`.
## 2
### Upgrade steps
- Removed: \`ctl run --quiet\`.`;
  const former = [
    'ctl old',
    'ctl old -x',
    'ctl older',
    'ctl run',
    'ctl run --node',
    'ctl run --force',
    'ctl run --quiet',
  ];
  assert.deepEqual(unannounced(former, ['ctl new', 'ctl run'], stepsSince('2', text)), [
    'ctl older',
    'ctl run --force',
    'ctl run --quiet',
  ]);
});
