// Two builds of the same commit with the same packages must be identical, so that anyone can verify an image by building it again.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { sumOf } from '../../../deploy/package/sums.ts';
import { diskImage, makeImage, manifest, missingForDisk } from '../../harness/disk/image.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForDisk());

test('two builds of the image are identical', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'clusteros-again-'));
  try {
    const made = ['first', 'second'].map(name => {
      const out = join(folder, name);
      // FRESH=1 rebuilds the base system, because an existing base system has the timestamps of the commit that it was built from.
      makeImage(out, { FRESH: '1' });
      return { packages: join(out, basename(manifest)), disk: join(out, basename(diskImage)) };
    });
    const [first, second] = await Promise.all(
      made.map(async ({ packages, disk }) => [readFileSync(packages, 'utf8'), await sumOf(disk)]),
    );
    assert.deepEqual(second, first);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
