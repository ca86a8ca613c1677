// `clusterctl gpu enable` with the real apt. The packages and NVIDIA's repository are stand-ins with the real names.
import assert from 'node:assert/strict';
import type { Researchers } from '../../harness/cluster/researchers.ts';
import { must } from '../../harness/command.ts';
import { exec } from '../../harness/exec.ts';
import { cards, type RecordedCard } from '../../harness/gpu/recorded.ts';
import { giveCards } from '../../harness/gpu/stand-ins.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import type { Host } from '../../harness/lab/host.ts';
import { Site, versionsOf } from '../../harness/release/site.ts';
import type { Fault } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

const named = (names: string, version: string) => names.split(' ').map(name => ({ name, version }));

/** NVIDIA's repository is flat, and also has packages with Debian's names. */
function publishNvidia(site: Site, version: string): void {
  const cwd = `${site.folder}/nvidia/x86_64`;
  site.publish(
    'nvidia/x86_64',
    named('nvidia-kernel-open-dkms nvidia-driver-cuda nvidia-kernel-dkms', version),
  );
  const index =
    'rm -rf dists InRelease; apt-ftparchive packages pool >Packages; apt-ftparchive release . >../Release';
  must('sh', ['-ec', index], { cwd });
  site.signer.sign('--clearsign', `${cwd}/../Release`, `${cwd}/InRelease`);
}

const newCardsWithoutDriver = (host: Host, all: readonly RecordedCard[]): Fault => ({
  name: `new cards in ${host.name}`,
  async cause() {
    await exec(
      host,
      'rm -rf /usr/bin/nvidia-smi /dev/{nvidia*,kfd,dri} /run/class/drm /var/lib/clusteros/gpu-count',
    );
    await giveCards(host, all, false);
    await exec(host, 'systemctl restart node-agent');
  },
  hasHappened: async () => (await exec(host, 'ls /sys/bus/pci/devices | wc -l')) === `${all.length}\n`,
});

export function driverRows(row: Row<Researchers>): void {
  row('each member gets the driver for its cards, and a newer one waits for an upgrade', async lab => {
    const { a, c, outside, members, inject, shows, spend, t } = lab;
    spend();
    const site = new Site(outside.ip);
    t.after(() => site.stop());
    for (const host of members) site.useAsMirror(host);
    await site.serve(outside);
    const debian =
      'linux-headers-amd64 mokutil nvidia-kernel-dkms libcuda1 nvidia-smi nvidia-persistenced firmware-amd-graphics libdrm-common';
    site.publish('debian', named(debian, '550'));
    publishNvidia(site, '595');
    await inject(newCardsWithoutDriver(a, [cards.rtx5090]));
    await inject(newCardsWithoutDriver(c, [cards.p2000, cards.rx7900]));
    await exec(a, 'clusterctl wait --for leader');
    await shows(a, 'gpus-broken', { reporter: a.name, args: { cause: /gpu enable/ } });
    const values = { enable: `enable --url ${site.url}/nvidia --key /etc/apt/keyrings/site.gpg` };
    await followDocs('clusterctl gpu enable', shellOn(a, '/root'), { values });
    // The driver of node-b works, so it is left alone.
    assert.deepEqual(await versionsOf(members, 'nvidia-kernel-open-dkms'), ['595', '', '']);
    assert.deepEqual(await versionsOf(members, 'nvidia-kernel-dkms'), ['', '', '550']);
    assert.deepEqual(await versionsOf(members, 'firmware-amd-graphics'), ['', '', '550']);
    publishNvidia(site, '610');
    assert.deepEqual((await askJson(a, 'upgrade --dry-run')).rebooting, [a.name]);
    await exec(a, 'clusterctl package add mokutil');
    assert.deepEqual(await versionsOf([a], 'nvidia-kernel-open-dkms'), ['595']);
  });
}
