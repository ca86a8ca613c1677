// The replicated shared folders on the image, whose kernel has DRBD, nfsd and XFS as modules. One machine is enough, because it has both
// copies while they move to another disk.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import type { DiskMachine } from '../../harness/disk/disk-machine.ts';
import { diskImage, ensureImage, missingForDisk } from '../../harness/disk/image.ts';
import { clusterTimeoutMs } from '../../harness/disk/limits.ts';
import { clusterSlowdown, missingForSlowClock } from '../../harness/disk/slow-clock.ts';
import { wiredMachines } from '../../harness/disk/wired-machines.ts';
import { type WatchedFolder, watchedFolder } from '../../harness/image/janitor.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForDisk() ?? missingForSlowClock(clusterSlowdown));
let folder: WatchedFolder;
let machine: DiskMachine;
after(async () => {
  await machine?.powerOff();
  folder?.remove();
});

const root = (script: string) => machine.must(`set -e; ${script}`, { timeoutMs: clusterTimeoutMs });
const asAda = (script: string) => root(`runuser -u ada -- sh -ec 'cd; ${script}'`);
const healthy = 'clusterctl wait --for healthy --timeout 10m';

test('the image stores the folders, and a job writes there', async () => {
  ensureImage();
  folder = watchedFolder('clusteros-homes-');
  [machine] = wiredMachines({
    folder: folder.path,
    count: 1,
    image: diskImage,
    diskMib: 20_480,
    bus: 'virtio',
    settings: () => ({ bootstrap: 'auto' }),
    files: {
      '/opt/knock.py': readFileSync(new URL('../../harness/fixtures/knock.py', import.meta.url), 'utf8'),
    },
  }) as [DiskMachine];
  await machine.powerOn();
  await root(
    `${healthy}; clusterctl home set replicated --yes; clusterctl user add ada --quota 1G --timeout 5m`,
  );
  assert.equal(await asAda('srun --mem=50 -o note echo hello; stat --file-system --format=%T note'), 'nfs');
});

test('a user does not reach DRBD with a socket that the kernel connects for her', async () => {
  await root('systemd-run --quiet --unit=listener --socket-property=ListenStream=651 sleep 600');
  // 256 is IPPROTO_SMC.
  assert.equal(await asAda('PROTOCOL=256 python3 /opt/knock.py 100.64.0.1 649 651 22'), '22');
  await root('systemctl stop listener.socket listener.service');
});

test('the copy moves to another disk', async () => {
  const disk = await root('truncate --size=6G /second.img; losetup --direct-io=on --find --show /second.img');
  await root(`clusterctl home use-disk $(hostname) ${disk} --yes --timeout 10m; ${healthy}`);
  assert.equal(await asAda('echo again >>note; cat note'), 'hello\nagain');
  assert.match(await root('ls /srv/clusteros'), /^disk-\S+$/);
  assert.equal(await root('systemctl --failed --no-legend'), '');
});
