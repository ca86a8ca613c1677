// Runs cluster-os-install to install a small system on a loop device, without boot loaders. Also tests which disks it refuses, and that an
// installation succeeds after an earlier one has been killed at any step.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import {
  closeSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
} from 'node:fs';
import { test } from 'node:test';
import { canary, LoopDisk, missingForLoop } from '../../unit/boot/install/loop-disk.ts';

const missing = missingForLoop();
const options = missing === undefined ? {} : { skip: missing };

function onDisk(title: string, work: (disk: LoopDisk) => Promise<void>, sizeMib?: number): void {
  test(title, options, async () => {
    const disk = new LoopDisk(sizeMib);
    try {
      await work(disk);
    } finally {
      disk.remove();
    }
  });
}

const modeOf = (path: string) => (lstatSync(path).mode & 0o7777).toString(8);
const tableOf = (disk: LoopDisk) => execFileSync('sgdisk', ['--print', disk.path], { encoding: 'utf8' });
/** Returns the mounts of the disk, and the mounts on the installer's own mount points. */
const mountsOf = (disk: LoopDisk) =>
  readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .filter(line => line.includes(disk.path) || / \/mnt\/(system|disk)[ /]/.test(line));

/** Checks that the disk contains the complete system, without identities. */
function assertInstalled(disk: LoopDisk): void {
  assert.match(
    tableOf(disk),
    /^ +1 .*1024\.0 KiB +EF02 +bios-boot\n +2 .*512\.0 MiB +EF00 +esp\n +3 .* 8304 +root$/m,
  );
  const rootBytes = execFileSync('blockdev', ['--getsize64', disk.root], { encoding: 'utf8' });
  assert.equal(Number(rootBytes) % 4096, 0, 'systemd-repart rejects the root partition');
  disk.look(root => {
    const uuid = (part: string) =>
      execFileSync('blkid', ['-p', '-s', 'UUID', '-o', 'value', part], { encoding: 'utf8' }).trim();
    const fstab = readFileSync(`${root}/etc/fstab`, 'utf8');
    assert.ok(fstab.includes(`UUID=${uuid(disk.root)} / ext4`), fstab);
    assert.ok(fstab.includes(`UUID=${uuid(`${disk.path}p2`)} /boot/efi vfat`), fstab);
    assert.equal(readFileSync(`${root}/etc/machine-id`, 'utf8'), '');
    for (const identity of ['etc/ssh', 'var/lib/clusteros', 'var/lib/tailscale'])
      assert.deepEqual(readdirSync(`${root}/${identity}`), [], identity);
    assert.equal(existsSync(`${root}/var/lib/systemd/random-seed`), false);
    assert.equal(readFileSync(`${root}/etc/clusteros/cluster.key`, 'utf8'), canary);
    assert.equal(modeOf(`${root}/etc/clusteros/cluster.key`), '600');
    assert.equal(modeOf(`${root}/etc/clusteros/tailscale.env`), '600');
    assert.equal(modeOf(`${root}/etc/clusteros`), '750');
    assert.equal(modeOf(`${root}/root/.ssh/authorized_keys`), '600');
    assert.equal(modeOf(`${root}/usr/bin/tool`), '4755');
    assert.equal(modeOf(`${root}/tmp`), '1777');
    assert.equal(lstatSync(`${root}/usr/bin/same-tool`).ino, lstatSync(`${root}/usr/bin/tool`).ino);
    assert.equal(readlinkSync(`${root}/usr/bin/link`), 'tool');
    assert.deepEqual(
      [lstatSync(`${root}/var/log/munge`).uid, readdirSync(`${root}/var/log/munge`)],
      [1234, []],
    );
    assert.deepEqual(readFileSync(`${root}/usr/bin/node`), readFileSync(`${disk.source}/usr/bin/node`));
    const log = readFileSync(`${root}/var/log/cluster-os-install.log`, 'utf8');
    assert.match(log, /\$ rsync .*\n[\s\S]*files compared[\s\S]*all done/);
    assert.equal(log.includes(canary), false, 'the log contains a secret');
    assert.equal(modeOf(`${root}/var/log/cluster-os-install.log`), '600');
  });
  assert.equal(spawnSync('e2fsck', ['-f', '-n', disk.root]).status, 0);
}

onDisk('the system is installed on a blank disk, without its identities', async disk => {
  const { exitCode, output } = await disk.run([disk.path, '--yes']);
  assert.equal(exitCode, 0, output);
  assert.match(
    output,
    /\[1\/6\] erase .*\n(.*\n)*\[6\/6\] .*\n.*is ready\. Run "poweroff", remove the stick/,
  );
  assert.equal(output.includes(canary), false, 'the output contains a secret');
  assert.deepEqual(mountsOf(disk), []);
  assertInstalled(disk);
  // The disk is no longer blank.
  const again = await disk.run([disk.path, '--yes']);
  assert.equal(again.exitCode, 2);
  assert.match(
    again.output,
    /--yes is not enough to erase this disk \(content: gpt with 3 partitions: vfat "ESP", ext4 "clusteros"\)/,
  );
  assertInstalled(disk);
});

const unfinished = /current content \(will be erased\): an interrupted installation/;
onDisk('after a kill at any step, nothing stays mounted, and the next run succeeds', async disk => {
  for (const step of [1, 2, 3, 4, 5, 6]) {
    const killed = await disk.endAt(`[${step}/6]`, 'SIGKILL');
    assert.equal(killed.exitCode, null, killed.output);
    assert.deepEqual(mountsOf(disk), [], `step ${step}`);
    if (step > 2) assert.match(killed.output, unfinished);
  }
  const { exitCode, output } = await disk.run(['--auto', '--yes']);
  assert.equal(exitCode, 0, output);
  assert.match(output, unfinished);
  assertInstalled(disk);
});

onDisk('a system that has booted is not treated as an interrupted installation', async disk => {
  await disk.endAt('[6/6]', 'SIGKILL');
  // The first boot fills this file.
  const fill =
    'd=$(mktemp -d); mount "$0" "$d"; echo 0123456789abcdef0123456789abcdef > "$d/etc/machine-id"; umount "$d"; rmdir "$d"';
  execFileSync('sh', ['-ec', fill, disk.root]);
  const { exitCode, output } = await disk.run([disk.path, '--yes']);
  assert.equal(exitCode, 2, output);
  assert.match(
    output,
    /--yes is not enough to erase this disk \(content: a system that has already booted\)/,
  );
});

onDisk('the next run waits while the kernel still uses the disk of a killed installation', async disk => {
  await disk.endAt('[4/6]', 'SIGKILL');
  // Like the kernel while it writes copied data to a slow disk: the file system is mounted, but in no namespace that the installer sees.
  const release = await disk.mountElsewhere();
  const next = disk.start(['--auto', '--yes'], true);
  next.whenSaid('is still in use; waiting up to', release);
  const { exitCode, output } = await next.ended;
  assert.equal(exitCode, 0, output);
  assert.match(output, /is still in use; waiting up to \d+ s, in case/);
  assertInstalled(disk);
});

onDisk('an interrupted installation reports the current step, and the next run starts over', async disk => {
  const ended = await disk.endAt('[3/6]', 'SIGTERM');
  assert.equal(ended.exitCode, 143, ended.output);
  assert.match(
    ended.output,
    /\[3\/6\] copy [\s\S]*error: interrupted by SIGTERM\nhint: run the same command again/,
  );
  assert.deepEqual(mountsOf(disk), []);
  assert.equal((await disk.run([disk.path, '--yes'])).exitCode, 0);
  assertInstalled(disk);
});

onDisk('the error names the failed step, and nothing stays mounted', async disk => {
  mkdirSync(`${disk.source}/etc/fstab`);
  const failed = await disk.run([disk.path, '--yes']);
  assert.equal(failed.exitCode, 1, failed.output);
  assert.match(failed.output, /\[4\/6\] write fstab[\s\S]*error: EISDIR/);
  assert.match(failed.output, /hint: the installation is incomplete/);
  assert.deepEqual(mountsOf(disk), []);
  rmdirSync(`${disk.source}/etc/fstab`);
  assert.equal((await disk.run([disk.path, '--yes'])).exitCode, 0);
  assertInstalled(disk);
});

onDisk('a second installation on the same disk is refused', async disk => {
  const first = await disk.holdAt('[3/6]', async () => {
    for (const choice of [disk.path, '--auto']) {
      const second = await disk.run([choice, '--yes']);
      assert.equal(second.exitCode, 4, second.output);
      assert.match(second.output, /another cluster-os-install process is using/);
    }
  });
  assert.equal(first.exitCode, 0, first.output);
  assertInstalled(disk);
});

onDisk('--dry-run and --check-only change nothing', async disk => {
  const dry = await disk.run([disk.path, '--dry-run', '--yes']);
  assert.equal(dry.exitCode, 0, dry.output);
  assert.match(dry.output, /current content \(will be erased\): blank\n/);
  assert.match(dry.output, /1\. erase /);
  const check = await disk.run([disk.path, '--check-only', '--yes']);
  assert.equal(check.exitCode, 0, check.output);
  assert.match(check.output, /this disk can be used/);
  // The backing file was never written to.
  assert.equal(disk.writtenBlocks, 0);
});

onDisk('a disk in use, a path that is not a disk, and a missing confirmation are refused', async disk => {
  const refused = async (args: readonly string[], code: number, words: RegExp, inTestMode = true) => {
    const { exitCode, output } = await disk.run(args, { inTestMode });
    assert.equal(exitCode, code, output);
    assert.match(output, words);
  };
  // Outside test mode, the installer does not accept a loop device as a disk.
  await refused([disk.path, '--check-only'], 4, /is not a disk \(loop\)/, false);
  await refused([disk.path], 2, /cannot ask for confirmation without a terminal/);
  await refused(
    ['--disk', 'serial:none-such', '--yes'],
    4,
    /no disk has the serial number none-such\nhint: available disks/,
  );
  await refused(['/dev/none-such', '--yes'], 4, /is not a block device/);
  await refused([], 2, /no disk selected/);

  const holder = openSync(disk.path, constants.O_RDONLY | constants.O_EXCL);
  await refused([disk.path, '--yes'], 4, /in use, but not mounted/);
  closeSync(holder);

  execFileSync('sgdisk', ['--clear', '--new=1:0:+64M', '--new=2:0:+64M', disk.path]);
  execFileSync('partx', ['--update', disk.path]);
  await refused([`${disk.path}p1`, '--yes'], 4, /p1 is not a disk \(part\)/);
  await refused(
    [disk.path, '--yes'],
    2,
    /--yes is not enough to erase this disk \(content: gpt with 2 partitions\)/,
  );
  execFileSync('mkswap', [`${disk.path}p1`]);
  execFileSync('mke2fs', ['-q', `${disk.path}p2`]);
  execFileSync('swapon', [`${disk.path}p1`]);
  try {
    await refused([disk.path, '--yes'], 4, /contains active swap space \(.*p1\)\nhint: run "swapoff/);
  } finally {
    execFileSync('swapoff', [`${disk.path}p1`]);
  }
  const elsewhere = disk.mountSecond();
  try {
    await refused([disk.path, '--yes'], 4, /p2 is mounted on .*\nhint: run "umount/);
  } finally {
    execFileSync('umount', [elsewhere]);
  }
  assert.match(tableOf(disk), /^ +2 .*64\.0 MiB/m);
});

onDisk('in a terminal, a blank disk is confirmed with "y", and any other disk with its name', async disk => {
  const no = await disk.answer('n');
  assert.equal(no.exitCode, 1, no.output);
  assert.match(
    no.output,
    /\(will be erased\): blank\n[\s\S]*Continue\? \[y\/N\] [\s\S]*error: nothing was changed/,
  );
  assert.equal(disk.writtenBlocks, 0);
  execFileSync('mke2fs', ['-q', '-F', '-L', 'photos', disk.path]);
  const yes = await disk.answer('yes');
  assert.equal(yes.exitCode, 1, yes.output);
  assert.match(
    yes.output,
    /\(will be erased\): ext2 "photos"\n[\s\S]*type the name of the disk \(loop\d+\) [\s\S]*nothing was changed/,
  );
  const named = await disk.answer(disk.path);
  assert.equal(named.exitCode, 0, named.output);
  assertInstalled(disk);
});

onDisk('the disk is not erased if its content has changed since the question', async disk => {
  const meanwhile = () => execFileSync('mke2fs', ['-q', '-F', '-L', 'photos', disk.path]);
  const { exitCode, output } = await disk.answer('y', { meanwhile });
  assert.equal(exitCode, 4, output);
  assert.match(output, /has changed since you confirmed \(now: ext2 "photos"\)/);
  assert.match(execFileSync('blkid', ['--probe', disk.path], { encoding: 'utf8' }), /LABEL="photos"/);
});

onDisk('a disk that has lost only its partition table does not count as blank', async disk => {
  execFileSync('mke2fs', ['-q', '-F', '-E', `offset=${2 ** 20}`, disk.path, '512M']);
  const { output } = await disk.run([disk.path, '--dry-run']);
  assert.match(output, /\(will be erased\): data without a partition table/);
});

onDisk('a disk with data but without a partition table does not count as blank', async disk => {
  execFileSync('dd', ['if=/dev/urandom', `of=${disk.path}`, 'bs=1M', 'count=64', 'seek=1024', 'status=none']);
  const { exitCode, output } = await disk.run(['--auto', '--yes']);
  assert.equal(exitCode, 4, output);
  assert.match(output, /is not blank \(data without a partition table/);
});

onDisk(
  'a disk that is too small is refused, and the error contains its size and the required size',
  async disk => {
    const { exitCode, output } = await disk.run([disk.path, '--yes']);
    assert.equal(exitCode, 4);
    assert.match(output, /has 1\.0 GiB, but the system needs 1\.\d GiB/);
  },
  1024,
);
