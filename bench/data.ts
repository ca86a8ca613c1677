// Compares reading a large file from a data folder with a plain NFS server that exports the same disk of the same machine. Needs root.
// RUNS sets the number of runs.
import { addDisk } from '../test/harness/cluster/data-folders.ts';
import { startCluster, storageMachines } from '../test/harness/cluster/start.ts';
import { asRoot } from '../test/harness/journey.ts';
import { kernelPackages } from '../test/harness/kernel/build.ts';
import type { Host } from '../test/harness/lab/host.ts';
import type { Lab } from '../test/harness/lab/lab.ts';
import { installPackages } from '../test/harness/lab/requirements.ts';
import { median } from './testbed/samples.ts';
import { spread } from './testbed/seconds.ts';

const runs = Number(process.env.RUNS ?? 15);
const folders = { 'plain NFS': '/mnt', 'data folder': '/cluster-data/images' };

async function readSeconds(client: Host, folder: string): Promise<number> {
  const script = `dd if=${folder}/large iflag=nocache count=0 status=none
echo $EPOCHREALTIME; dd if=${folder}/large of=/dev/null bs=1M status=none; echo $EPOCHREALTIME`;
  const [start = 0, end = 0] = (await asRoot(client, script)).split('\n').map(Number);
  return end - start;
}

async function compare(lab: Lab): Promise<void> {
  const [client, server] = lab.hosts as [Host, Host];
  server.writeFile('/etc/nfs.conf.d/bench.conf', '[nfsd]\ngrace-time=10\nvers3=n\n');
  await asRoot(
    server,
    `${addDisk('/mnt/raid')}; head -c 500MB /dev/urandom >/mnt/raid/large; sync
clusterctl home data add images ${server.name}:/mnt/raid --yes
echo '/mnt/raid ${client.ip}(rw,sync,no_subtree_check)' >/etc/exports; systemctl restart nfs-server`,
  );
  await asRoot(client, `mount -t nfs4 ${server.ip}:/mnt/raid /mnt`);
  const results: { readonly storage: string; readonly seconds: number }[] = [];
  for (const folder of Object.values(folders)) await readSeconds(client, folder);
  for (let run = 1; run <= runs; run++)
    // Alternate, so that other load on the computer affects both equally.
    for (const [storage, folder] of Object.entries(folders)) {
      const seconds = await readSeconds(client, folder);
      results.push({ storage, seconds });
      console.log(`run ${run} of ${runs}: ${storage}: ${seconds.toFixed(2)} s`);
    }
  const [plain = [], ours = []] = Object.keys(folders).map(storage =>
    results.filter(each => each.storage === storage).map(({ seconds }) => seconds),
  );
  console.log('\n| workload | plain NFS | data folder | ratio |\n| --- | --- | --- | --- |');
  console.log(
    `| read 500 MB | ${spread(plain)} | ${spread(ours)} | ${(median(ours) / median(plain)).toFixed(2)} |`,
  );
}

installPackages('this benchmark', kernelPackages);
console.log('Starting two machines, which takes a few minutes.');
const lab = await startCluster({ ...storageMachines, hosts: 2, members: 2, ownKernels: { memoryMib: 3072 } });
await compare(lab).finally(() => lab.stop());
