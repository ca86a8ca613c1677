// A machine with a past joins, is renamed, serves the shared folders and leaves. Nobody's files change, except as it was planned.
import assert from 'node:assert/strict';
import { attempt, untilOutput, untilStatus } from '../harness/cluster/observe.ts';
import { leaveFuseMount } from '../harness/cluster/people.ts';
import { initLine, startCluster, storageMachines } from '../harness/cluster/start.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../harness/journey.ts';
import { missingForKernel } from '../harness/kernel/build.ts';
import type { Host } from '../harness/lab/host.ts';

const step = journey(missingForKernel());
let first: Host;
let used: Host;
const before = { first: '', used: '', shared: '' };

const ownFolders = '/home /data /export /var/lib/docker /var/tmp/kept';

/** The name, owner, mode and checksum of everything in the folders. */
const listing = (host: Host, folders: string) =>
  asRoot(
    host,
    `{ find ${folders} -printf '%p %U:%G %y %m %l\\n'; find ${folders} -type f -exec sha256sum {} +; } | LC_ALL=C sort`,
  );
const sharedListing = (host: Host) => listing(host, '/cluster/home');
const asCarol = (script: string) => `runuser -u carol -- bash -ec 'cd; ${script}'`;
const fillHome = (age: string) =>
  asCarol(
    `mkdir -p .git/refs; echo ${age} | tee paper.tex >.git/HEAD; head -c 1M /dev/urandom >${age}.bin; ln -s /etc/shadow link`,
  );

step('a used machine joins, on which one UID has meant several people', async () => {
  const lab = await startCluster({ ...storageMachines, hosts: 2, ownKernels: { memoryMib: 1536 } });
  [first, used] = lab.hosts as [Host, Host];
  await asRoot(first, `useradd -m -u 1001 carol; ${fillHome('new')}`);
  await asRoot(
    used,
    `useradd -m -u 1000 owner; useradd -m -u 1002 carol; ${fillHome('old')}
for file in /data/hers/results /data/others /export/eve/thesis /var/lib/docker/volumes/db/table /var/tmp/kept/draft /home/owner/gift; do
  install -D -o 1002 -g 1002 <(echo $file) $file
done; chown 1002:1002 /export`,
  );
  before.first = await listing(first, '/home');
  before.used = await listing(used, ownFolders);
  await asRoot(first, initLine);
  await joinCluster(used, first);
});

step('her account is adopted, after a dry run has listed the places', async () => {
  const adoption = 'clusterctl user add carol --also node-b:/data/hers node-b:/export/.';
  const plan = await asRoot(first, `${adoption} --dry-run`);
  for (const place of ['/home/carol', '/var/tmp', '/data/hers', '/export/.'])
    assert.match(plan, new RegExp(`node-b:${place}: \\d+ files? .* will get the new ID`));
  for (const place of ['/data', '/export/eve', '/var/lib/docker', '/home/owner'])
    assert.match(plan, new RegExp(`node-b:${place}: 1 file .* will keep the old ID`));
  assert.equal(await listing(used, ownFolders), before.used);
  await asRoot(first, `${adoption} --yes --timeout 5m`);
  assert.equal(await asRoot(used, 'id -u carol'), '1001\n');
});

step('both her former homes are copied, and the older one replaces nothing', async () => {
  assert.match(
    await asRoot(first, 'clusterctl user copy-files carol node-a 2>&1'),
    /node-a:\/home\/carol: \d+ files .* will be copied\nroom in \/cluster\/home\/carol: \d/,
  );
  await asRoot(first, 'clusterctl user copy-files carol node-b');
  assert.equal(
    await asRoot(
      used,
      asCarol('cat {.,from-node-b}/{paper.tex,.git/HEAD}; cmp {from-node-b,/home/carol}/old.bin'),
    ),
    'new\nnew\nold\nold\n',
  );
});

step('a FUSE mount on her home is named, and a new user still gets a home', async () => {
  for (const host of [first, used]) await leaveFuseMount(host, 'carol');
  await asRoot(first, 'clusterctl user add dan --timeout 5m');
  assert.equal(await asRoot(used, 'stat -c %U /cluster/home/dan'), 'dan\n');
  await untilStatus(first, /UID 1001 has mounted a file system on \/cluster\/home\/carol/);
  for (const host of [first, used]) await asRoot(host, 'umount -l /cluster/home/carol');
  before.shared = await sharedListing(first);
});

step('the machine is renamed, and takes over the shared folders with its copy', async () => {
  await asRoot(first, 'clusterctl member rename node-b gpu-1 --yes');
  await asRoot(first, 'clusterctl member drain node-a --timeout 5m');
  await untilOutput(used, 'cat /proc/drbd', /ro:Primary/);
  assert.equal(await sharedListing(used), before.shared);
  await asRoot(used, asCarol('srun --mem=10 -w gpu-1 cp new.bin result.bin'));
  await asRoot(first, 'clusterctl member resume node-a');
});

step('it leaves, but not from a session that leaving would end', async () => {
  await asRoot(first, 'clusterctl user set dan --sudo');
  const { exitCode, text } = await attempt(used, "runuser -l dan -c 'cd /; sudo clusterctl leave --yes'");
  assert.equal(exitCode, 2, text);
  assert.match(text, /leaving deletes the account dan/);
  before.shared = await sharedListing(used);
  await asRoot(used, 'clusterctl leave --yes --keep-packages');
  await waitForHealthy(first);
});

step('all files have their contents, and only those in the plan have another owner', async () => {
  assert.equal(await sharedListing(first), before.shared);
  assert.equal(await listing(first, '/home'), before.first);
  assert.equal(
    await listing(used, ownFolders),
    before.used.replace(/^(\/export|\/(?:home\/carol|data\/hers|var\/tmp)\S*) 1002:1002 /gm, '$1 1001:1001 '),
  );
});
