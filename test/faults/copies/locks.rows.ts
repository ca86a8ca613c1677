// A lock in a data folder must exclude every machine, also the one with the disk.
import assert from 'node:assert/strict';
import { asUser, atHome } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

export const sets = '/cluster-data/sets';
export const addSets = (host: Host, flags = '') =>
  asRoot(host, `clusterctl home data add sets ${host.name}:/mnt/raid --yes ${flags}`);
export const removeSets = (host: Host) => asRoot(host, 'clusterctl home data remove sets --yes');

const isLocked = async (host: Host) =>
  (await atHome(host, `flock --nonblock --conflict-exit-code 9 ${sets}/lock true || echo $?`)) === '9\n';

/** Resolves with the function that releases the lock. */
async function lockOn(host: Host): Promise<() => Promise<unknown>> {
  const mark = '/tmp/holds';
  await host.spawn(
    asUser(`timeout 300 flock ${sets}/lock sh -c 'touch ${mark}; while [ -e ${mark} ]; do sleep 1; done'`),
  );
  await untilOutput(host, `ls ${mark}`, /^\/tmp/);
  return () => atHome(host, `rm ${mark}; flock ${sets}/lock true`);
}

export function lockRows(row: Row): void {
  row(
    "flock on a data folder's own machine excludes the other one, also while the disk is away",
    async ({ a, b, inject, shows, undo }) => {
      await addSets(a);
      undo(() => removeSets(a));
      const releaseOnB = await lockOn(b);
      assert.equal(await isLocked(a), true);
      await releaseOnB();
      assert.equal(await isLocked(a), false);

      const releaseOnA = await lockOn(a);
      assert.equal(await isLocked(b), true);
      const remount = await inject(
        scripted(a, { cause: 'umount /mnt/raid', proof: '! mountpoint /mnt/raid', cure: 'mount /mnt/raid' }),
      );
      await shows(b, 'data-disk-missing');
      await remount();
      await waitForHealthy(b);
      assert.equal(await isLocked(b), true);
      await releaseOnA();

      const ports = 'sysctl net.ipv4.ip_unprivileged_port_start';
      const closePorts = await inject(
        scripted(a, { cause: `${ports}=0`, proof: `${ports} | grep '= 0'`, cure: `${ports}=1024` }),
      );
      const knock = 'python3 /opt/knock.py 169.254.20.49 602; python3 /opt/knock.py 169.254.21.2 2049';
      assert.equal((await atHome(a, knock)).trim(), '', 'a user reaches the server');
      await closePorts();
      await addSets(a, '--read-only');
      assert.equal(
        await atHome(a, `stat --file-system --format=%T ${sets}/lock`),
        'ext2/ext3\n',
        'it needs no NFS',
      );
    },
  );
}
