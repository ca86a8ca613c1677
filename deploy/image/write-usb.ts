// `deploy/image/write-usb /dev/sdX`: writes the image to a stick and verifies it. Verifies the image checksum first, and applies the same
// disk safety checks as cluster-os-install.
import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { constants, open } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { createGunzip } from 'node:zlib';
import { Command } from 'commander';
import { confirmed } from '../../src/boot/confirmation.ts';
import { isRemovable } from '../../src/boot/disks/devices.ts';
import { BootError, exitCode, type Problem, runProgram } from '../../src/boot/exit.ts';
import {
  inspectDisk,
  inspectDisks,
  inspectMachine,
  refuseIfChanged,
} from '../../src/boot/install/inspect.ts';
import {
  chosenDisk,
  contentText,
  type Disk,
  deviceText,
  diskRefusals,
  diskSelectorFrom,
} from '../../src/boot/install/plan.ts';
import { realHost } from '../../src/host/host.ts';
import { ownArchitecture } from '../package/architectures.ts';
import { sumOf, sumsIn } from '../package/sums.ts';
import { megabytes } from '../package/tools.ts';
import { imageNameOf, usbNameOf } from './layout.ts';
import { stickBytesMax, writeBytes } from './limits.ts';

const dist = fileURLToPath(new URL('../../dist', import.meta.url));
const [imageName, usbName] = [imageNameOf(ownArchitecture), usbNameOf(ownArchitecture)];
const names = [usbName, `${imageName}.raw.gz`, `${imageName}.raw`];

interface Flags {
  readonly image?: string;
  readonly yes?: boolean;
  readonly yesReally?: boolean;
  readonly dryRun?: boolean;
}

const program = new Command('write-usb')
  .description(
    'Write the image from "make usb" or "make image" to a USB stick and verify it. This erases the stick.',
  )
  .argument('<DEVICE>', 'the stick, such as /dev/sdX')
  .option(
    '--image <FILE>',
    `image file, raw or raw.gz (default: the first of ${names.join(', ')} that exists in dist). Its checksum is read from SHA256SUMS in the same folder`,
  )
  .option('--dry-run', 'show what would happen, and change nothing')
  .option('--yes', 'skip the confirmation')
  .option(
    '--yes-really',
    `also accept a disk that is not removable or larger than ${megabytes(stickBytesMax)}; a disk in use is always rejected`,
  )
  .exitOverride()
  .addHelpText('after', '\nExit codes: 0 written and verified   1 failed   2 invalid usage   4 refused');

const host = realHost();
const noTerminal = BootError.usage(
  'cannot ask for confirmation: standard input is not a terminal',
  'add --yes to skip the confirmation, or --dry-run to see what would happen',
);

async function main(): Promise<number> {
  program.parse();
  const flags = program.opts<Flags>();
  const image = flags.image ?? names.map(name => join(dist, name)).find(existsSync) ?? join(dist, usbName);
  if (!existsSync(image))
    throw BootError.usage(`${image} does not exist`, 'run "make usb", or select an image with --image');
  if (process.getuid?.() !== 0)
    throw BootError.refused('this command must be run as root', 'run it with sudo');
  const machine = await inspectMachine(host);
  const wish = diskSelectorFrom(program.args[0], undefined, false);
  const device = chosenDisk(wish, await inspectDisks(host, machine), machine);
  const disk = await inspectDisk(host, device);
  // Pass size 0, because the size of a compressed image is known only after reading it.
  const [refusal] = [...diskRefusals(disk, machine, 0), ...(flags.yesReally ? [] : stickRefusals(disk))];
  if (refusal) throw BootError.refused(refusal.why, refusal.fix);
  const { bytes, sha256 } = await readImage(image);
  if (bytes > device.size)
    throw BootError.refused(
      `the image (${megabytes(bytes)}) does not fit on the stick (${megabytes(device.size)})`,
      'use a larger stick',
    );
  console.error(
    `target: ${deviceText(device)}\ncurrent content (will be erased): ${contentText(disk.content)}`,
  );
  if (flags.dryRun) return exitCode.done;
  if (!flags.yes) await confirmed(noTerminal);
  await refuseIfChanged(host, disk);
  // O_EXCL prevents other programs from mounting the stick. O_DSYNC makes the progress reflect data written to the stick rather than to the
  // page cache.
  await using stick = await open(device.path, constants.O_RDWR | constants.O_EXCL | constants.O_DSYNC);
  await stick.writeFile(withProgress('writing', contentOf(image), bytes));
  await host.run('blockdev', ['--flushbufs', device.path], { timeoutMs: 60_000 });
  const written = stick.createReadStream({
    end: bytes - 1,
    start: 0,
    highWaterMark: writeBytes,
    autoClose: false,
  });
  if ((await hashOf(withProgress('verifying', written, bytes))).sha256 !== sha256)
    throw BootError.failed(
      `verification failed: the data on ${device.path} does not match the image`,
      'the stick is faulty or smaller than its reported size: use another one',
    );
  console.log(`Image written to ${device.path} and verified. You can now unplug the stick.`);
  return exitCode.done;
}

function stickRefusals({ device }: Disk): readonly Problem[] {
  const fix = 'add --yes-really if this is the right disk';
  const { path, size, type } = device;
  if (type === 'disk' && !isRemovable(device))
    return [{ why: `${path} is not removable, so it is probably not a stick`, fix }];
  if (size <= stickBytesMax) return [];
  return [{ why: `${path} is ${megabytes(size)}, which is unusually large for a stick`, fix }];
}

/** Reads the whole image once. Resolves with its uncompressed size and hash. @throws BootError if it is damaged */
async function readImage(image: string) {
  const listed = sumsIn(dirname(image)).get(basename(image));
  console.error(
    `checking ${basename(image)}${listed === undefined ? ', which is not listed in SHA256SUMS' : ''}`,
  );
  const fix = 'build or copy it again';
  if (listed !== undefined && listed !== (await sumOf(image)))
    throw BootError.failed(`${image} does not match its checksum in SHA256SUMS`, fix);
  return await hashOf(contentOf(image)).catch((error: Error) => {
    throw BootError.failed(`${image} is damaged: ${error.message}`, fix);
  });
}

/** Reads the image, decompressing it if necessary. */
function contentOf(image: string): AsyncIterable<Buffer> {
  const file = createReadStream(image, { highWaterMark: writeBytes });
  if (!image.endsWith('.gz')) return file;
  // Errors propagate to the loop that consumes the stream.
  return pipeline(file, createGunzip({ chunkSize: writeBytes }), () => {});
}

async function hashOf(
  chunks: AsyncIterable<Buffer>,
): Promise<{ readonly bytes: number; readonly sha256: string }> {
  const hash = createHash('sha256');
  let bytes = 0;
  for await (const chunk of chunks) {
    hash.update(chunk);
    bytes += chunk.length;
  }
  return { bytes, sha256: hash.digest('hex') };
}

/** Passes the chunks through and prints progress. */
async function* withProgress(what: string, chunks: AsyncIterable<Buffer>, totalBytes: number) {
  let bytes = 0;
  for await (const chunk of chunks) {
    yield chunk;
    bytes += chunk.length;
    if (process.stderr.isTTY) process.stderr.write(`\r${what}: ${Math.floor((bytes / totalBytes) * 100)} %`);
  }
  console.error(`${process.stderr.isTTY ? '\r' : ''}${what}: done  `);
}

await runProgram(main);
