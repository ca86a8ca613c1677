// Damages the programs that the real k3s has unpacked from its binary, as a power cut would. The agent must make k3s unpack them again.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { realHost } from '../../../src/host/host.ts';
import { removeDamagedPrograms } from '../../../src/integrations/k3s/node/power-cut.ts';
import { buildRelease, isReleaseBuilt } from '../../harness/k3s/release.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(
  isReleaseBuilt() ? undefined : 'k3s is not built yet; run "node test/harness/k3s/release.ts" to build it',
);
const folder = mkdtempSync(join(tmpdir(), 'clusteros-k3s-programs-'));
const bin = join(folder, 'data/current/bin');
after(() => rmSync(folder, { recursive: true }));

/** Runs one of the programs. k3s unpacks them first if they are missing. */
async function canRun(): Promise<boolean> {
  const { program } = await buildRelease(line => console.error(line));
  return spawnSync(program, ['ctr', '--version'], { env: { K3S_DATA_DIR: folder } }).status === 0;
}

test('intact programs are kept', async () => {
  await removeDamagedPrograms(realHost(), folder);
  assert.ok(await canRun());
  await removeDamagedPrograms(realHost(), folder);
  assert.ok(existsSync(join(bin, 'k3s')));
});

for (const [what, names, sizeBytes] of [
  ['a program is incomplete', ['k3s'], 4096],
  ['a program and the list of checksums are empty', ['k3s', '.sha256sums'], 0],
] as const)
  test(`if ${what}, k3s unpacks the programs again`, async () => {
    for (const name of names) truncateSync(join(bin, name), sizeBytes);
    assert.equal(await canRun(), false);
    await removeDamagedPrograms(realHost(), folder);
    assert.ok(await canRun());
  });
