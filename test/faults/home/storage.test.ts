// Machines with a past join a cluster with shared folders, and the users' files follow a change of the storage.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { asUser, atHome, missingForSoak } from '../../harness/cluster/cluster.ts';
import { attempt, runJobOn, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { fillHome, homeListing, leaveFuseMount, makeLongPath } from '../../harness/cluster/people.ts';
import { bareLab, startCluster } from '../../harness/cluster/start.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForSoak(), 900_000);
let lab: Lab;
let a: Host;
let b: Host;
let c: Host;
let d: Host;
after(() => lab?.stop());

async function runningMove(): Promise<number> {
  const all: { id: number; kind: string; outcome: string }[] = JSON.parse(
    await exec(a, 'clusterctl operations -o json'),
  );
  return (
    all.find(({ kind, outcome }) => kind === 'move-storage' && outcome === 'running')?.id ??
    assert.fail('no move')
  );
}

test('a folder that is not shared, or that users can change, is refused', async () => {
  lab = await startCluster({ ...bareLab, hosts: 4 });
  [a, b, c, d] = lab.hosts as [Host, Host, Host, Host];
  const set = async (storage: string) => (await attempt(a, `clusterctl home set ${storage} --yes`)).text;
  assert.match(await set('/srv'), /on node-[bc], \/srv is not the folder that the other machines have/);
  assert.match(await set('/tmp'), /users can change \/tmp/);
  assert.match(await set('/missing'), /\/missing does not exist/);
  assert.match(await set('replicated'), /no machine can store .*node-a has no kernel of its own/);
  await asRoot(a, 'clusterctl home set /lustre/lab --dry-run');
  assert.equal(await exec(a, 'find /srv /lustre/lab -mindepth 1'), '');
});

test('local files move into the shared folders once the jobs have ended, and no version is lost', async () => {
  await asRoot(a, 'clusterctl user add ada --group vision; clusterctl user add bob');
  await atHome(a, `${fillHome}; echo older >both`);
  await atHome(b, 'echo newer >both; truncate -s 10M sparse');
  const job = 'until [ -e /var/tmp/go ]; do sleep 1; done; echo late >~/result';
  await atHome(c, `sbatch --mem=10 -w node-c -D / -o /dev/null --wrap '${job}'`);
  await untilOutput(c, 'squeue -h -o %T', /RUNNING/);
  const moved = asRoot(a, 'clusterctl home set /lustre/lab --yes --timeout 8m');
  await untilOutput(a, 'clusterctl status', /step 2 of 5 \(drain\): node-c: SLURM/);
  await untilOutput(a, 'sinfo -hN -p main -o %T | grep -c drain', /^3$/m);
  await atHome(a, "sbatch --mem=10 -o /dev/null --wrap 'cat thesis.tex >queued'");
  await exec(c, 'touch /var/tmp/go');
  await moved;
  await waitForHealthy(a);
  await untilOutput(a, 'squeue -h; echo end', /^end/);
  const texts = await atHome(
    c,
    'cat both both.conflict-1 result queued; tail -n 1 .bashrc; du -k sparse | grep -Ec "^[0-9]{1,2}\\s"; ls -d *conflict* .*conflict* 2>/dev/null || true',
  );
  assert.equal(texts, 'newer\nolder\nlate\nthesis\n# mine\n1\nboth.conflict-1\n');
  assert.match(
    await asRoot(a, 'clusterctl events'),
    /node-b has moved files .* originals are in \/cluster.old/,
  );
});

test("a machine's own /cluster is not hidden", async () => {
  // The owner has only sudo and a key in /home. Two other accounts have each other's UIDs in the cluster.
  await exec(
    d,
    `useradd -m -G sudo owner; ssh-keygen -q -t ed25519 -N '' -f /root/key; install -D -o owner /root/key.pub ~owner/.ssh/authorized_keys
useradd -m -u 20002 ada; useradd -m -u 20000 bob; echo local >~ada/file; mkdir -p /cluster/data; echo theirs >/cluster/data/file`,
  );
  const join = async () => await attempt(d, `timeout 40 env ${await asRoot(a, 'clusterctl invite')}`);
  assert.match((await join()).text, /change the UID of ada from 20002.*confirmation required/s);
  await exec(d, 'userdel ada; userdel bob');
  await join();
  await untilStatus(a, /^home +failing +node-d: \/cluster\/data is not from this cluster/m);
  assert.equal(await exec(d, 'cat /cluster/data/file'), 'theirs\n');
});

test("its owner keeps his login, and its accounts move nobody's files", async () => {
  const before = await homeListing(a);
  // The accounts come back, as after a restore of /etc.
  await untilOutput(d, 'id -u ada bob', /^20000\n20002$/m);
  await exec(
    d,
    `systemctl stop node-agent; sed -i 's/^ada:x:20000/ada:x:20002/; s/^bob:x:20002/bob:x:20000/' /etc/passwd
mv /cluster/data /srv; systemctl start node-agent`,
  );
  await untilOutput(d, 'mountpoint /cluster', /is a mountpoint/);
  await untilStatus(a, /^users +failing +node-d: user ada already exists with UID 20002/m);
  assert.equal(
    await exec(d, 'ssh -i /root/key -o StrictHostKeyChecking=no owner@localhost pwd; cat /home/ada/file'),
    '/home/owner\nlocal\n',
  );
  assert.equal(await homeListing(a), before);
  assert.equal(await exec(a, 'stat -c %U /cluster/home/*; ls -A /home'), 'ada\nbob\n');
  await asRoot(a, 'clusterctl member remove node-d --force --yes');
  await waitForHealthy(a);
});

test('a member whose file system is not mounted does not use the folder below it', async () => {
  await exec(
    c,
    'systemctl stop node-agent cluster.mount; mount -t tmpfs -o mode=755 none /lustre/lab; systemctl start node-agent',
  );
  await untilStatus(
    a,
    /^home +failing +node-c: \/lustre\/lab is not the folder that the other machines have/m,
  );
  assert.notEqual((await attempt(c, 'systemctl start cluster.mount')).exitCode, 0);
  await exec(c, 'umount /lustre/lab');
  await waitForHealthy(a);
});

test('a lab that shares /home itself keeps its homes there', async () => {
  await followDocs('clusterctl user add cem --home /home/cem', shellOn(a, '/root'));
  assert.equal(await exec(b, 'runuser -l cem -c pwd'), '/home/cem\n');
});

test('a server that cannot be mounted stops no job, and the operator can turn back', async () => {
  const command = await a.spawn(['clusterctl', 'home', 'set', '100.64.0.99:/export', '--yes']);
  await waitFor(() => command.stderr.some(line => /\(prepare\): node-.: mount\.nfs/.test(line)), {
    what: 'the command to say why it waits',
    timeoutMs: 240_000,
  });
  command.kill('SIGINT');
  await runJobOn(b);
  await asRoot(a, `clusterctl operations cancel ${await runningMove()}`);
  await waitForHealthy(a);
  await followDocs('clusterctl home set /lustre/lab', shellOn(a, '/root'));
  await waitForHealthy(a);
});

test('the files move out of the shared storage and back, and wait for a user who is still logged in', async () => {
  const before = await homeListing(a);
  const login = await b.spawn(asUser('cd; exec sleep 600'));
  const moved = asRoot(a, 'clusterctl home set none --yes --timeout 8m');
  await untilOutput(a, 'clusterctl status', /node-b: process \d+ of ada is using \/cluster/);
  await exec(b, 'pkill --uid ada sleep');
  await moved;
  login.kill('SIGKILL');
  const listings = await Promise.all(
    [a, b, c].map(host =>
      untilOutput(host, 'ls -d /cluster/home/ada', /^\/cluster/).then(() => homeListing(host)),
    ),
  );
  assert.equal(listings.filter(each => each === before).length, 1);
  await asRoot(a, 'clusterctl home set /lustre/lab --yes --timeout 8m');
  assert.equal(await homeListing(c), before);
  await waitForHealthy(a);
  await runJobOn(c);
});

test('a move that waits for a job excludes a removal, and can be cancelled', async () => {
  await atHome(c, 'sbatch --mem=10 -w node-c -D / -o /dev/null --wrap "sleep 600"');
  await untilOutput(c, 'squeue -h -o %T', /RUNNING/);
  const moved = attempt(a, 'clusterctl home set none --yes');
  await untilOutput(a, 'clusterctl status', /\(drain\): node-c: SLURM/);
  assert.match((await attempt(b, 'clusterctl leave --yes')).text, /\(move-storage\) holds/);
  await followDocs('Cancel an operation', shellOn(b, '/root'), {
    values: { ID: String(await runningMove()) },
  });
  const { exitCode, text } = await moved;
  assert.equal(exitCode, 1, text);
  assert.match(text, /has cancelled it/);
  await waitForHealthy(a);
  assert.equal(
    await exec(c, 'squeue -h -o %T; scancel --user ada; findmnt -no target /cluster'),
    'RUNNING\n/cluster\n',
  );
});

test("one user's long path and FUSE mount do not stop a move, and the path is named before and after it", async () => {
  await atHome(a, makeLongPath);
  for (const host of [a, b, c]) await leaveFuseMount(host, 'bob');
  assert.match(
    await asRoot(a, 'clusterctl home set none --dry-run'),
    /will move\n\/cluster\/home\/ada: \d+ files .* their paths are too long\nroom in the disk of node-/,
  );
  await asRoot(a, 'clusterctl home set none --yes --timeout 8m');
  await waitForHealthy(a);
  assert.match(await asRoot(a, 'clusterctl events'), /home\/ada.*File name too long/);
  const kept = await Promise.all(
    [a, b, c].map(host => attempt(host, 'cat /cluster/home/ada/thesis.tex; ls /cluster/home/bob/.bashrc')),
  );
  assert.ok(
    kept.some(({ text }) => text.startsWith('thesis\n/cluster')),
    JSON.stringify(kept),
  );
  await runJobOn(c);
});
