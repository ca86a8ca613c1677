// Three machines with kernels of their own. Each member takes minutes to form, so there are only two.
//
//   node-a  is the only voter, and serves the replicated folders
//   node-b  is a desktop. It has the other copy, and the disk of /cluster-data/images
//   node-c  is the lab's NAS, with /cluster-data/results
import { readFileSync } from 'node:fs';
import { atHome, labTree } from '../cluster/cluster.ts';
import { addDisk, fillUsedFolder } from '../cluster/data-folders.ts';
import { installDeb } from '../cluster/installed-package.ts';
import { fillHome, homeListing } from '../cluster/people.ts';
import { initLine, storageMachines } from '../cluster/start.ts';
import { untilBooted } from '../cluster/systemd-cluster.ts';
import { realApptainer, relocation } from '../containers/apptainer.ts';
import { type Shell, shellOn } from '../guide.ts';
import { asRoot, joinCluster, waitForHealthy } from '../journey.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { scripted } from '../rows/faults.ts';
import type { Row } from '../rows/shared-cluster.ts';
import { makeDesktop } from './desktop.ts';

export const images = '/cluster-data/images';
export const results = '/cluster-data/results';

/** `homeListings` are those of ada's home before and after it has moved into the replicated folders. */
export type KernelRow = Row<{ readonly homeListings: readonly string[] }>;

/** The port of the one data folder on `host`. It changes with the folder's settings. */
export const dataPortOf = async (host: Host) =>
  Number(await asRoot(host, "ls /sys/class/net | grep -oP '^clusteros\\K\\d+'"));

/** Its requests get no answer, as if it were off. */
export const silentNas = (nas: Host) =>
  scripted(nas, {
    cause:
      "nft 'table ip silent { chain in { type filter hook input priority -10; tcp dport 2049 drop; }; }'",
    proof: `test -n "$(ss -Hltn sport :2049)"; test -z "$(python3 /opt/knock.py ${nas.ip} 2049)"`,
    cure: 'nft delete table ip silent',
  });

/** Installs Apptainer, and the image /opt/box, which is a folder. */
async function addApptainer(host: Host): Promise<void> {
  const copy = (path: string, mode: number) =>
    host.writeFile(path, readFileSync(realApptainer() + path), { mode });
  for (const path of ['/usr/bin/apptainer', '/usr/libexec/apptainer/bin/starter']) copy(path, 0o755);
  for (const name of ['apptainer.conf', 'capability.json', 'ecl.toml']) copy(`/etc/apptainer/${name}`, 0o644);
  host.writeFile('/opt/box/bin/busybox', readFileSync('/bin/busybox'), { mode: 0o755 });
  await asRoot(
    host,
    `${relocation}; mkdir -p /var/lib/apptainer/mnt/session; ln -s busybox /opt/box/bin/sh; chmod -R a+rX /opt/box`,
  );
}

async function makeNas(host: Host): Promise<void> {
  const exports = `/scans *(rw,no_subtree_check,mountpoint)
/export/results *(rw,no_subtree_check)
/export/lab *(rw,no_root_squash,no_subtree_check)
`;
  host.writeFile('/etc/exports', exports);
  await asRoot(
    host,
    `${addDisk('/scans')}; mkdir -p /export/{lab,results}; (${fillUsedFolder('/scans')}); (${fillUsedFolder('/export/results')})
systemctl enable nfs-server; systemctl restart nfs-server`,
  );
}

/** ada has files before the cluster has shared folders. Resolves with their listing. */
async function createCluster(first: Host, key: string): Promise<string> {
  first.writeFile('/root/key', key, { mode: 0o600 });
  await asRoot(
    first,
    `${initLine} --no-shared-homes; ssh-keygen -y -f key >key.pub; clusterctl user add ada --ssh-key key.pub
clusterctl project add vision --user ada; install -d -m 700 -o ada ~ada/.ssh; install -m 600 -o ada key ~ada/.ssh/id_ed25519`,
  );
  await atHome(
    first,
    `${fillHome}; head -c 20M /dev/urandom >dense; truncate -s 100M sparse; mkdir /cluster/projects/vision/data`,
  );
  return await homeListing(first);
}

/** Root on the desktop has ada's key. The caller runs the documented commands, because only tests are searched for them. */
export async function startKernelLab(
  docs: Record<'shareHomes' | 'addImages', (shell: Shell) => Promise<unknown>>,
) {
  const lab = await Lab.start({ ...storageMachines, hosts: 3, tree: labTree(), ownKernels: { cpus: 2 } });
  const [a, b, c] = lab.hosts as [Host, Host, Host];
  await Promise.all(lab.hosts.map(untilBooted));
  await Promise.all([installDeb(a), installDeb(b), makeNas(c)]);
  await Promise.all([addApptainer(a), makeDesktop(b)]);
  await asRoot(b, `${addDisk('/mnt/raid')}; ${fillUsedFolder('/mnt/raid')}`);
  for (const host of lab.hosts) await storageMachines.prepare?.(host);
  const local = await createCluster(a, b.readFile('/root/.ssh/id_ed25519'));
  await docs.shareHomes(shellOn(a, '/root'));
  await asRoot(a, `clusterctl user add bob; clusterctl home data add results ${c.ip}:/export/results --yes`);
  await joinCluster(b, a);
  await docs.addImages(shellOn(a, '/root'));
  await waitForHealthy(a);
  return { lab, members: [a, b], homeListings: [local, await homeListing(b)] };
}
