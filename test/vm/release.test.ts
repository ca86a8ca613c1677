// The check before a release: its image boots from a stick, installs itself, and runs a user's job from the disk with both firmwares.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { DiskMachine, type MachineDisk, makeDisk, makeKey } from '../harness/disk/disk-machine.ts';
import { missingForUefi } from '../harness/disk/image.ts';
import { installTimeoutMs } from '../harness/disk/limits.ts';
import { clusterSlowdown, missingForSlowClock } from '../harness/disk/slow-clock.ts';
import { releaseImage } from '../harness/release/image.ts';
import { missingForFleet, Site } from '../harness/release/site.ts';
import { testUnless } from '../harness/test-unless.ts';

const test = testUnless(missingForUefi() ?? missingForFleet() ?? missingForSlowClock(clusterSlowdown));
const long = { timeoutMs: installTimeoutMs };
let site: Site;
let stick: MachineDisk;
let target: MachineDisk;
after(() => site?.stop());

test('the release builds, with its SLURM and its image', t => {
  site = new Site('127.0.0.1');
  const { image, output } = releaseImage(site, { SLURM: '1' });
  t.diagnostic(output);
  assert.match(output, /Created release 0\.3\.0/);
  makeKey(site.folder);
  stick = {
    file: makeDisk(`${site.folder}/stick`, 8192, image),
    format: 'qcow2',
    bus: 'usb',
    serial: 'STICK',
  };
  target = {
    file: makeDisk(`${site.folder}/target`, 32_768),
    format: 'qcow2',
    bus: 'virtio',
    serial: 'TARGET',
  };
});

test('the stick boots, and installs the system', async () => {
  const machine = new DiskMachine({
    folder: site.folder,
    name: 'live',
    firmware: 'uefi',
    disks: [stick, target],
  });
  await machine.whileOn(async () => {
    assert.match(await machine.must('cluster-os-install /dev/vda --yes 2>&1', long), /is ready/);
    await machine.shutDown();
  });
});

/** Only Debian's kernel has IPPROTO_SMC (256), with which the kernel connects a socket for its user. */
async function assertDrbdIsClosed(machine: DiskMachine): Promise<void> {
  const knock = readFileSync(new URL('../harness/fixtures/knock.py', import.meta.url), 'base64');
  await machine.must('systemd-run --quiet --unit=listener --socket-property=ListenStream=651 sleep 600');
  const asAda = 'runuser -u ada -- env PROTOCOL=256 python3 - 10.0.2.15 649 651 22';
  assert.equal(await machine.must(`echo ${knock} | base64 -d | ${asAda}`), '22');
  await machine.must('systemctl stop listener.socket listener.service');
}

const init =
  'clusterctl init --no-tailscale --address 10.0.2.15 --timeout 25m && clusterctl user add ada --timeout 10m';

for (const [firmware, command, notes] of [
  ['uefi', init, 'ada uefi'],
  ['bios', 'clusterctl wait --for healthy --timeout 25m', 'ada uefi\nada bios'],
] as const)
  test(`the disk boots with ${firmware}, and a user's job writes to her shared home`, async () => {
    const machine = new DiskMachine({
      folder: site.folder,
      name: firmware,
      firmware,
      disks: [target],
      hasSlowClock: true,
    });
    const asAda = (script: string) => machine.must(`runuser --login ada --command '${script}'`, long);
    await machine.whileOn(async () => {
      assert.equal(await machine.must('findmnt -no SOURCE /'), '/dev/vda3');
      assert.equal(await machine.must('test -d /sys/firmware/efi && echo uefi || echo bios'), firmware);
      await machine.must(command, long);
      await asAda(`sbatch --wait --wrap "echo \\$(whoami) ${firmware} >>notes"`);
      assert.equal(
        await asAda('pwd; stat --file-system --format=%T .; cat notes'),
        `/cluster/home/ada\nnfs\n${notes}`,
      );
      await assertDrbdIsClosed(machine);
      assert.equal(await machine.must('systemctl --failed --no-legend'), '');
      await machine.shutDown();
    });
  });
