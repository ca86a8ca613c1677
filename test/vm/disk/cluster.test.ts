// Boots three machines from USB sticks on one network, without a tailnet. Each machine gets its cluster key, settings and address from a
// cloud-init seed disk. The machines must form a cluster and run a job without manual steps.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before } from 'node:test';
import type { DiskMachine } from '../../harness/disk/disk-machine.ts';
import { diskImage, ensureImage, missingForDisk } from '../../harness/disk/image.ts';
import { clusterTimeoutMs, jobTimeoutMs, stickMib, threeTimeoutMs } from '../../harness/disk/limits.ts';
import { clusterSlowdown, missingForSlowClock } from '../../harness/disk/slow-clock.ts';
import { wiredMachines, wiredName } from '../../harness/disk/wired-machines.ts';
import { type WatchedFolder, watchedFolder } from '../../harness/image/janitor.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const missing = missingForDisk() ?? missingForSlowClock(clusterSlowdown);
const test = testUnless(missing);
const names = [1, 2, 3].map(wiredName);
let folder: WatchedFolder;
let machines: readonly DiskMachine[] = [];

before(() => {
  if (missing !== undefined) return;
  ensureImage();
  folder = watchedFolder('clusteros-three-');
  machines = wiredMachines({
    folder: folder.path,
    count: names.length,
    image: diskImage,
    diskMib: stickMib,
    bus: 'usb',
  });
});
after(async () => {
  await Promise.all(machines.map(each => each.powerOff()));
  folder?.remove();
});

test('three machines form a cluster after power-on and run a job together', async t => {
  const onAt = performance.now();
  const [first] = machines;
  assert.ok(first);
  try {
    await Promise.all(machines.map(each => each.powerOn()));
    const shellAt = performance.now();
    // Use a single command that waits, because repeated requests would keep an emulated machine too busy to make progress.
    await first.must(
      `clusterctl wait --for members=3 --for healthy --timeout ${threeTimeoutMs / 1000 - 10}s`,
      {
        timeoutMs: threeTimeoutMs,
      },
    );
    const argv = ['srun', '--immediate=60', '-N3', 'hostname'];
    const ranOnAll = async () => {
      const { stdout } = await first.run(argv, { timeoutMs: jobTimeoutMs });
      return stdout.trim().split('\n').sort().join() === names.join();
    };
    await waitFor(ranOnAll, {
      what: 'a job on all three machines',
      timeoutMs: threeTimeoutMs * clusterSlowdown,
    });
    const seconds = (at: number) => Math.round((at - onAt) / 1000);
    t.diagnostic(
      `all three machines had a shell after ${seconds(shellAt)} s, and had run a job together after ${seconds(performance.now())} s`,
    );
  } catch (error) {
    const words = machines.map(each => `${each.name}:\n  ${each.logTail()}`).join('\n');
    throw new Error(`${(error as Error).message}\n${words}`, { cause: error });
  }
});

test('each machine has its own identity, and no systemd unit has failed', async () => {
  for (const command of [
    'cat /etc/machine-id',
    'cut -d" " -f2 /etc/ssh/ssh_host_ed25519_key.pub',
    'cat /etc/munge/munge.key | sha256sum',
  ]) {
    const reported = await Promise.all(machines.map(each => each.must(command)));
    // The munge key is the same on all machines.
    assert.equal(new Set(reported).size, command.includes('munge') ? 1 : 3, command);
  }
  await machines[0]?.must('clusterctl wait --for healthy --timeout 850s', { timeoutMs: clusterTimeoutMs });
  for (const each of machines) assert.equal(await each.must('systemctl --failed --no-legend'), '');
  const members = JSON.parse((await machines[0]?.must('clusterctl members -o json')) ?? '');
  assert.deepEqual(
    members.map((each: { readonly name: string; readonly state: string }) => [each.name, each.state]),
    names.map(name => [name, 'alive']),
  );
});

test('the output of "systemd-analyze critical-chain" is saved next to the image', async () => {
  const [first] = machines;
  const chain = await first?.must('systemd-analyze critical-chain node-agent.service --no-pager');
  writeFileSync(join(dirname(diskImage), 'critical-chain.txt'), `${chain}\n`);
  assert.match(chain ?? '', /node-agent\.service/);
  assert.match(chain ?? '', /network-online\.target|wait-for-tailscale\.service/);
});
