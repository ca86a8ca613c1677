// Makes one cluster of Debian 12, Debian 13 and the stand-in for Ubuntu 26.04, with one line on each, and takes it apart again.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import { attempt, secondsSince, untilOutput } from '../../harness/cluster/observe.ts';
import { rebootingShell } from '../../harness/cluster/rebooting-shell.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { debianTree } from '../../harness/lab/debian-tree.ts';
import type { Host } from '../../harness/lab/host.ts';
import { shareFolders, startCleanMachines, succeeds } from '../../harness/release/clean-machines.ts';
import { missingForFleet, upgradePackages } from '../../harness/release/site.ts';

const step = journey(missingForFleet());
let world: Awaited<ReturnType<typeof startCleanMachines>>;
let members: readonly Host[];
after(async () => {
  await world?.lab.stop();
  world?.site.stop();
});

/** Runs a script in a login of ada, who comes from the first machine. */
const ssh = (host: Host, script: string) =>
  asRoot(
    world.b,
    `ssh -i key -o StrictHostKeyChecking=no -o LogLevel=ERROR ada@${host.ip} 'bash -e' <<'END'\n${script}\nEND`,
  );

step('one line on each machine, and one user add, give a lab', async t => {
  world = await startCleanMachines({ suites: ['bookworm', 'trixie', 'forky'], ownSlurm: true });
  const { a, b, c, initLine } = world;
  members = [a, b, c];
  const startMs = performance.now();
  const first = await succeeds(a, `${initLine} --no-tailscale`);
  t.diagnostic(`first machine after ${secondsSince(startMs)} s\n${first.text.replace(/invite1_\S+/, '...')}`);
  assert.match(first.text, /has run its first job.*still needs:.*a backup/s);
  await shareFolders(a);
  const { stdout: line } = await succeeds(a, 'clusterctl invite');
  const joins = await Promise.all([succeeds(b, first.stdout), succeeds(c, line)]);
  t.diagnostic(`three machines after ${secondsSince(startMs)} s\n${joins[1].text}`);
  await asRoot(b, "ssh-keygen -q -t ed25519 -N '' -f key; clusterctl user add ada --ssh-key key.pub");
  const id = (await ssh(b, 'sbatch --wait --parsable --mem=10 -w node-c --wrap "id -un; hostname"')).trim();
  assert.equal(await ssh(b, `cat slurm-${id}.out`), 'ada\nnode-c\n');
  t.diagnostic(`the user's first job after ${secondsSince(startMs)} s`);
  await untilOutput(b, `runuser -u ada -- sacct -XnP -j ${id} -o user,state`, /^ada\|COMPLETED$/m);
  await waitForHealthy(a);
});

step('all run our SLURM, each has a feature for its release, and only one database runs', async () => {
  const { a, site } = world;
  const features = await asRoot(a, "sinfo -hN -p main -o '%N %f %v' | sed -E 's/ .*(os_[^, ]*).* / \\1 /'");
  assert.match(
    features,
    /^node-a os_debian_12 24\.11\S+\nnode-b os_debian_13 24\.11\S+\nnode-c os_ubuntu_26.04 24\.11\S+\n$/,
  );
  const servers = await Promise.all(members.map(host => asRoot(host, 'pgrep -cx mariadbd || true')));
  assert.deepEqual(servers.map(Number).sort(), [0, 0, 1]);
  assert.match(await asRoot(a, 'scontrol show config'), /PriorityType += priority\/multifactor/);
  const joins = await asRoot(
    a,
    'sacct -XnP --name clusteros-join --state CD -S now-1hour -E now -o nodelist',
  );
  assert.deepEqual([...new Set(joins.trim().split('\n'))].sort(), ['node-a', 'node-b', 'node-c']);
  const [source = ''] = readdirSync(join(site.folder, 'release/source'));
  assert.match(
    readdirSync(join(site.folder, 'release/source', source)).join(),
    /io-length\.patch.*apply-patches\.sh.*build\.sh.*pmix_.*slurm-wlm_.*orig/,
  );
});

step('two MPI ranks run on each release', async () => {
  const source = readFileSync(new URL('../../harness/fixtures/ring.c', import.meta.url), 'utf8');
  for (const host of members) {
    host.writeFile('/tmp/ring.c', source);
    const job = `srun --mpi=pmix --ntasks 2 --overcommit --mem=200 --time=2 -w ${host.name} ./ring-${host.name}`;
    assert.equal(
      await ssh(host, `mpicc -o ring-${host.name} /tmp/ring.c; ${job} </dev/null`),
      `${host.name}\n`.repeat(2),
    );
  }
});

step('the controller moves to each release with its queue and its history', async () => {
  const { a, b, c } = world;
  const held = (await ssh(a, 'sbatch --hold --parsable --mem=10 --wrap true')).trim();
  for (const host of [b, c, a]) {
    await waitForHealthy(a);
    await asRoot(a, `clusterctl service move slurm --to ${host.name} --timeout 2m`);
    await untilOutput(host, 'pgrep -cx slurmctld; squeue -h -o %i', new RegExp(`^1\\n${held}\\n$`));
    await untilOutput(host, 'sacct -XnP -u ada -S now-1hour -o state,nodelist', /^COMPLETED\|node-c$/m);
  }
  await waitForHealthy(a);
});

step('a backup works on Debian 12, whose own restic is too old', async () => {
  await asRoot(world.a, 'clusterctl backup set /srv/backups --yes; clusterctl backup now');
});

step('a member is renamed with its tags, after its job has ended', async () => {
  const { a, c } = world;
  await asRoot(a, 'clusterctl member tag node-c site=north');
  await ssh(
    a,
    'sbatch --mem=10 -w node-c -o kept --wrap "sleep 15; echo done"; until [ -e kept ]; do sleep 1; done',
  );
  await followDocs('Rename a machine', shellOn(a, '/root'), { values: { atlas: 'node-c' } });
  assert.equal(await ssh(a, 'cat kept'), 'done\n');
  await followDocs('systemctl restart node-agent', shellOn(c, '/root'));
  await waitForHealthy(a);
  assert.equal(await ssh(a, 'srun --mem=10 -C site_north printenv SLURMD_NODENAME </dev/null'), 'gpu-1\n');
  assert.equal(await asRoot(a, 'sinfo -hN -p main -o %N'), 'gpu-1\nnode-a\nnode-b\n');
});

step('each release reads a file, and Debian 12 restores it', async () => {
  const { a } = world;
  await ssh(a, 'echo thesis >thesis.tex');
  assert.equal(await ssh(a, 'srun --mem=10 --nodes 3 cat thesis.tex </dev/null'), 'thesis\n'.repeat(3));
  await asRoot(a, 'clusterctl backup now');
  await ssh(a, 'rm thesis.tex; clusterctl backup restore $PWD/thesis.tex --yes; test -s thesis.tex');
});

step('Debian 12 moves to 13 while it is drained', async t => {
  const { a, b, lab, site } = world;
  site.publish('next', upgradePackages(debianTree('trixie'), a));
  const startMs = performance.now();
  await followDocs('Move to the next release', rebootingShell(lab, a), {
    // The site's folder stands for the suite.
    values: { atlas: a.name, trixie: 'next', 'full-upgrade': 'full-upgrade --yes --no-install-recommends' },
  });
  await untilOutput(b, 'sinfo -h -n node-a -o %f', /os_debian_13/);
  await untilOutput(a, 'cat /cluster/home/ada/thesis.tex', /thesis/);
  await waitForHealthy(b);
  t.diagnostic(`moved after ${secondsSince(startMs)} s`);
  assert.equal(
    await ssh(b, 'srun --mem=10 -C os_debian_13 -N2 cat thesis.tex </dev/null'),
    'thesis\nthesis\n',
  );
});

step('a machine leaves, and the cluster goes on', async t => {
  const { b, c } = world;
  const output = await followDocs('Leave the cluster', shellOn(c, '/root'));
  t.diagnostic(output.split('\n').slice(-8).join('\n'));
  assert.equal((await attempt(c, "pgrep 'slurm|munged|node-agent' || id ada")).exitCode, 1);
  assert.equal(await ssh(b, 'srun --mem=10 --nodes 2 cat thesis.tex </dev/null'), 'thesis\nthesis\n');
});
