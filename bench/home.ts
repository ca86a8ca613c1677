// Compares replicated home folders on three machines with a folder on a local disk: small files, git and one large file. Needs root and
// mmdebstrap.
import { clusterctl, done, installAgents, untilHealthy } from '../test/harness/cluster/agent-service.ts';
import { untilBooted } from '../test/harness/cluster/systemd-cluster.ts';
import { debianTree } from '../test/harness/lab/debian-tree.ts';
import { Lab } from '../test/harness/lab/lab.ts';

const runs = 5;
const work = {
  'create 500 files of 1 kB': 'rm -rf files; mkdir files; sync; TIMED tar -C files -xf /opt/files.tar; sync',
  'git status of 500 files': 'TIMED git -C repository status --short',
  'write 256 MB': 'rm -f large; sync; TIMED dd if=/dev/zero of=large bs=1M count=256 conv=fsync status=none',
};

const lab = await Lab.start({ hosts: 3, tree: debianTree('trixie') });
try {
  for (const each of lab.hosts) await untilBooted(each);
  await installAgents(lab.hosts);
  for (const each of lab.hosts) await untilHealthy(each);
  const machine = lab.host('node-a');
  const run = (script: string) => done(machine, ['bash', '-ec', script], 600_000);
  for (const args of [
    ['home', 'set', 'replicated', '--yes'],
    ['user', 'add', 'ada'],
  ])
    await clusterctl(machine, args);
  await run(`mkdir /opt/files /var/tmp/ada; cd /opt/files
for n in {1..500}; do mkdir -p $((n % 50)); head -c 1000 /dev/urandom > $((n % 50))/$n; done
tar -C /opt/files -cf /opt/files.tar .; chown ada /var/tmp/ada`);
  const asAda = (folder: string, script: string) =>
    run(`cd ${folder}; runuser -u ada -- bash -ec '${script}'`);
  const table: Record<string, Record<string, string>> = {};
  const folders = { 'local disk': '/var/tmp/ada', 'home folder': '/cluster/home/ada' };
  for (const folder of Object.values(folders))
    await asAda(
      folder,
      'mkdir repository; tar -C repository -xf /opt/files.tar; cd repository; git init --quiet; git add .',
    );
  for (const [what, script] of Object.entries(work)) {
    const seconds: Record<string, number[]> = {};
    // Alternate between the folders, so that other load on the computer affects both equally.
    for (let n = 0; n < runs; n++)
      for (const [name, folder] of Object.entries(folders)) {
        const timed = script.replace('TIMED', 'TIMEFORMAT=%R; time');
        const text = await asAda(folder, `{ ${timed}; } 2>&1 | tail -n 1`);
        seconds[name] = [...(seconds[name] ?? []), Number(text)].sort((a, b) => a - b);
      }
    table[what] = Object.fromEntries(
      Object.entries(seconds).map(([name, all]) => [
        name,
        `${all[Math.floor(runs / 2)]} s (${all[0]} to ${all.at(-1)})`,
      ]),
    );
    console.log(`measured: ${what}`);
  }
  console.table(table);
} finally {
  await lab.stop();
}
