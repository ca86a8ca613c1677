// Boots the image of a release, and upgrades it to a kernel that cannot boot. Then removes that kernel, and resumes the upgrade.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { must } from '../harness/command.ts';
import { type FlashedMachine, flash } from '../harness/disk/flashed-machine.ts';
import { missingForDisk } from '../harness/disk/image.ts';
import { releaseImage } from '../harness/release/image.ts';
import { missingForFleet, Site, withPostinst } from '../harness/release/site.ts';
import { testUnless } from '../harness/test-unless.ts';
import { waitFor } from '../harness/wait-for.ts';

const test = testUnless(missingForDisk() ?? missingForFleet());
const long = { timeoutMs: 1_800_000 };
let site: Site;
let flashed: FlashedMachine;
after(async () => {
  await flashed?.remove();
  site?.stop();
});

/** Waits until the upgrade has ended, also while the machine reboots. */
function untilEnded(): Promise<string> {
  const look = async () => {
    const { stdout } = await flashed.machine.run(['sh', '-c', 'sleep 20; clusterctl upgrade status'], {
      timeoutMs: 90_000,
    });
    return /^node-\w+ +(done|failed)/m.test(stdout) && stdout;
  };
  return waitFor(look, { what: 'the upgrade to end', ...long });
}

test('the image of a release has no key, and has the apt sources of ClusterOS and Tailscale', async t => {
  site = new Site('127.0.0.1');
  const { image, output } = releaseImage(site);
  t.diagnostic(output);
  flashed = flash({
    firmware: 'bios',
    uuid: 'a1f0c0de-1111-4222-8333-444455556670',
    image,
    sizeMib: 8192,
  });
  await flashed.machine.powerOn();
  assert.equal(
    await flashed.machine.must('ls /etc/apt/sources.list.d'),
    'clusteros.sources\ntailscale.sources',
  );
  assert.doesNotMatch(await flashed.machine.must('ls /etc/clusteros'), /\.key|\.env/);
  await flashed.machine.must('clusterctl init --no-tailscale --address 10.0.2.15 --timeout 15m', long);
});

test('a machine whose new kernel cannot boot comes back on the old one', async t => {
  const { machine } = flashed;
  const kernel = await machine.must('uname -r');
  const install = `cp /boot/vmlinuz-${kernel} /boot/vmlinuz-99.0-amd64; echo broken >/boot/initrd.img-99.0-amd64; update-grub`;
  site.publish('kernel', [{ ...withPostinst('linux-image-amd64', install, '99'), architecture: 'amd64' }]);
  must('tar', ['-czf', 'kernel.tar.gz', 'kernel'], { cwd: site.folder });
  await machine.must('base64 -d | tar -xz -C /srv', {
    input: readFileSync(`${site.folder}/kernel.tar.gz`, 'base64'),
  });
  await machine.must(
    'rm /etc/apt/sources.list.d/*; echo deb [signed-by=/srv/kernel/trixie.noarmor.gpg] file:/srv/kernel trixie main >/etc/apt/sources.list',
  );
  await machine.must('clusterctl upgrade --yes --no-wait', long);
  const status = await untilEnded();
  t.diagnostic(status);
  assert.match(status, /the kernel 99.0-amd64 did not boot, so the machine came back with/);
  assert.match(machine.console(), /Kernel panic/);
  assert.ok((await machine.must('cat /proc/cmdline')).includes(`vmlinuz-${kernel}`));
  assert.match(await machine.must('srun hostname', long), /^node-/);
});

test('once the broken kernel is gone, the upgrade passes, and GRUB boots the newest kernel again', async () => {
  const { machine } = flashed;
  await machine.must(
    'rm /boot/*-99.0-amd64; touch /run/reboot-required; update-grub; clusterctl upgrade resume',
    long,
  );
  assert.match(await untilEnded(), / done/);
  await waitFor(() => machine.must('sleep 5; grep default=.0. /boot/grub/grub.cfg'), {
    what: "GRUB's default",
    timeoutMs: 300_000,
  });
});
