// Uses a loop device to test that deploy/image/write-usb writes and verifies an image, and does not change a disk that it rejects.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { closeSync, constants, openSync, readFileSync, readSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { LoopDisk, missingForLoop } from '../boot/install/loop-disk.ts';

const missing = missingForLoop();
const options = missing === undefined ? {} : { skip: missing };
const program = new URL('../../../deploy/image/write-usb', import.meta.url).pathname;
const content = randomBytes(9 * 2 ** 20 + 512);

function onDisk(title: string, work: (disk: LoopDisk, image: string) => Promise<void>): void {
  test(title, options, async () => {
    const disk = new LoopDisk(64);
    try {
      const image = `${disk.source}/image.raw.gz`;
      const stored = gzipSync(content);
      writeFileSync(image, stored);
      const sum = createHash('sha256').update(stored).digest('hex');
      writeFileSync(`${disk.source}/SHA256SUMS`, `${sum}  image.raw.gz\n`);
      await work(disk, image);
    } finally {
      disk.remove();
    }
  });
}

function startOf(path: string): Buffer {
  const file = openSync(path, 'r');
  const bytes = Buffer.alloc(content.length);
  readSync(file, bytes, 0, bytes.length, 0);
  closeSync(file);
  return bytes;
}

onDisk('an image is written and verified', async (disk, image) => {
  const { exitCode, output } = await disk.run([disk.path, '--image', image, '--yes'], { program });
  assert.equal(exitCode, 0, output);
  assert.match(
    output,
    /checking image\.raw\.gz\n[\s\S]*writing: done.*\nverifying: done.*\nImage written to .* and verified/,
  );
  assert.ok(startOf(disk.path).equals(content));
});

onDisk(
  'nothing is written without confirmation, or if the image is damaged, too large or has a wrong checksum',
  async (disk, image) => {
    const refused = async (code: number, words: RegExp, more: readonly string[] = ['--yes']) => {
      const { exitCode, output } = await disk.run([disk.path, '--image', image, ...more], { program });
      assert.equal(exitCode, code, output);
      assert.match(output, words);
      assert.equal(disk.writtenBlocks, 0, 'something was written');
    };
    await refused(2, /cannot ask for confirmation/, []);
    const dry = await disk.run([disk.path, '--image', image, '--dry-run'], { program });
    assert.match(dry.output, /current content \(will be erased\): blank/);
    writeFileSync(image, readFileSync(image).subarray(0, 1_000_000));
    await refused(1, /does not match its checksum in SHA256SUMS/);
    writeFileSync(`${disk.source}/SHA256SUMS`, '');
    await refused(1, /is damaged/);
    writeFileSync(image, gzipSync(Buffer.alloc(65 * 2 ** 20)));
    await refused(4, /the image \(68\.2 MB\) does not fit on the stick \(67\.1 MB\)/);
  },
);

onDisk(
  'nothing is written if the content of the stick has changed since the question',
  async (disk, image) => {
    const { exitCode, output } = await disk.answer('y', {
      program,
      args: ['--image', image],
      meanwhile: () => execFileSync('mke2fs', ['-q', '-F', '-L', 'photos', disk.path]),
    });
    assert.equal(exitCode, 4, output);
    assert.match(output, /has changed since you confirmed/);
    assert.match(execFileSync('blkid', ['--probe', disk.path], { encoding: 'utf8' }), /LABEL="photos"/);
  },
);

onDisk('a stick in use is rejected, even with --yes-really', async (disk, image) => {
  const holder = openSync(disk.path, constants.O_RDONLY | constants.O_EXCL);
  const { exitCode, output } = await disk.run([disk.path, '--image', image, '--yes-really'], { program });
  closeSync(holder);
  assert.equal(exitCode, 4, output);
  assert.match(output, /is in use/);
});

onDisk('a loop device is rejected outside of tests', async (disk, image) => {
  const { exitCode, output } = await disk.run([disk.path, '--image', image, '--yes-really'], {
    program,
    inTestMode: false,
  });
  assert.equal(exitCode, 4, output);
  assert.match(output, /is not a disk \(loop\)/);
  assert.equal(disk.writtenBlocks, 0);
});
