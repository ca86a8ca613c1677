// Runs a cluster of one commit, and records what it has stored in fixtures/COMMIT (README.md). Needs root, and takes a quarter of an hour.
// usage: record-lab.ts COMMIT
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempDisposableSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openAdminClient } from '../../../src/api/admin-client.ts';
import { snapshotEntries } from '../../../src/election/limits.ts';
import { atHome } from '../../harness/cluster/cluster.ts';
import { must } from '../../harness/command.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { unpack } from '../../harness/release/former-builds.ts';
import { Site } from '../../harness/release/site.ts';
import { repository, startStockedLab } from '../../harness/release/stocked-lab.ts';
import { fixtureFlags, fixtures, madeUpKey, recordedSecret, withoutMachine } from './fixture.ts';

const [commit = ''] = process.argv.slice(2);
const out = join(fixtures, commit);
/** The last build without data folders and the page's sign-in also has other names for some options. */
const isBeforeRelease = commit === '03553de0';

/** Uses each kind of command that people and controllers can cause without k3s. Ends with two machines, of which only node-a votes. */
async function useEverything(first: Host, site: Site): Promise<void> {
  site.publish('debian', [{ name: 'library', version: '2' }]);
  await asRoot(
    first,
    `clusterctl run -- true
clusterctl upgrade --yes
clusterctl member drain node-c --reason fans; clusterctl member resume node-c
clusterctl service rotate-key slurm --yes || [ $? = 6 ]; clusterctl wait --for healthy
clusterctl cluster voters --count 5; clusterctl cluster voters --count 3; clusterctl member promote node-a`,
  );
  // The job keeps the reboot from beginning.
  await atHome(
    first,
    'sbatch --mem=10 -w node-c -o /dev/null --wrap "sleep 1d"; until squeue -h -t R | grep -q .; do sleep 1; done',
  );
  await asRoot(
    first,
    `id=$(clusterctl member reboot node-c --yes --no-wait -o json | jq .operation); sleep 10
clusterctl operations cancel $id; scancel --user ada`,
  );
  await waitForHealthy(first);
  await asRoot(first, 'clusterctl member rename node-c ceres --yes');
  await waitForHealthy(first);
  await asRoot(first, 'clusterctl member remove ceres --yes --force --no-rotate');
  await waitForHealthy(first);
  if (!isBeforeRelease)
    await asRoot(
      first,
      `mkdir -p /data/sets; touch /data/sets/first; clusterctl home data add sets node-a:/data/sets --yes --timeout 3m
clusterctl user access allow 100.64.0.0/24; link=$(runuser -l ada -c 'clusterctl user sign-in')
curl --fail -s "\${link%%/#*}/api/sign-in" --json "{\\"user\\": \\"ada\\", \\"code\\": \\"\${link##*code=}\\"}"`,
    );
  await asRoot(
    first,
    `echo ${recordedSecret} >webhook; clusterctl cluster notify set webhook --format json || true
clusterctl invite approval on; clusterctl backup now`,
  );
}

/** Leaves the files in /root/out. The images of the volume are there without their content. */
const collect = `mkdir -p out/files; restic="restic --no-cache -r ${repository} -p password"
clusterctl invite | grep -o 'invite1_[A-Za-z0-9_-]*' >out/invitation.txt
tar -czf out/repository.tar.gz -C ${repository}/.. lab
$restic dump latest /cluster.json >out/cluster.json
$restic ls --json latest >out/backup.jsonl
systemctl kill --signal=STOP node-agent
rsync -aR --exclude={reserve,spare,probe,'agent.pid*',node.key,'LOG*',copies,'*.deb'} /var/lib/clusteros /etc/clusteros/*.json \\
  /var/lib/slurm/slurmctld/accounting.sql.gz /run/clusteros-home/*.json out/files
cp -a --attributes-only --no-preserve=links --parents /srv/clusteros/home-* out/files; rsync -aR /srv/clusteros/home-*/member out/files`;

/** Only a leader proposes these, and a cluster of one version without k3s never needs them. */
const rareCommands = `[
  { kind: 'raise-version', clusterVersion: 1 },
  { kind: 'approve', node: '${'f'.repeat(32)}' },
  { kind: 'assign', service: 'k3s', role: 'agent', node: agent.options.id },
  { kind: 'revoke', service: 'k3s', role: 'agent', node: agent.options.id, token: 0 },
  { kind: 'forget-service', service: 'k3s', atMs: 1 },
]`;

/** Has that commit's agent write the rest: the rare commands, a new cluster key that is made up too, and a snapshot. */
async function finishLog(work: string): Promise<void> {
  const checkout = join(work, 'checkout');
  unpack(commit, checkout, 'node_modules/.installed');
  const edit = (file: string, text: string, replacement: string) => {
    const path = join(checkout, 'src/agent', file);
    writeFileSync(path, readFileSync(path, 'utf8').replace(text, replacement));
  };
  const propose = `for (const each of ${rareCommands}) await agent.consensus.decide(each);`;
  edit(
    'commands/start.ts',
    'recordHistory(agent);',
    `$& process.once('SIGUSR2', async () => { ${propose} });`,
  );
  edit('handlers/cluster-key.ts', 'agent.secretBytes(clusterKeyBytes)', "Buffer.alloc(32, 'next')");
  // Without the table, the agent knows no address to connect to.
  renameSync(join(work, 'data/members'), join(work, 'members'));
  const [program = '', ...args] = [...withoutMachine, join(checkout, 'bin/node-agent'), 'start'];
  const agent = spawn(program, [...args, ...(await fixtureFlags(work))], {
    stdio: 'ignore',
  });
  const env = { CLUSTERCTL_ENDPOINT: `unix:${work}/agent.sock` };
  const clusterctl = (line: string) => must(join(checkout, 'bin/clusterctl'), line.split(' '), { env });
  const client = openAdminClient(env.CLUSTERCTL_ENDPOINT, 30_000);
  try {
    clusterctl('wait --for leader --timeout 1m');
    agent.kill('SIGUSR2');
    await client.rotateClusterKey({});
    for (let entry = 0; entry < snapshotEntries; entry++)
      await client.changeVoting({ count: entry % 2 === 0 ? 5 : 3 });
    clusterctl(`backup export ${out}/export.json`);
  } finally {
    client.close();
    agent.kill('SIGKILL');
    await once(agent, 'exit');
  }
  must(
    'sh',
    ['-c', 'rm -r data/members data/reserve data/node.key data/agent.pid data/log/LOG*; mv members data'],
    { cwd: work },
  );
}

test(`record ${commit}`, async t => {
  mkdirSync(out, { recursive: true });
  using work = mkdtempDisposableSync(join(tmpdir(), 'clusteros-record-'));
  const site = new Site('100.64.0.4');
  t.after(() => site.stop());
  site.publish('debian', [{ name: 'library' }]);
  const lab = await startStockedLab(commit, {
    async prepare(host) {
      if (host.name !== 'node-a') return;
      host.writeFile('/etc/clusteros/cluster.key', madeUpKey('key'), { mode: 0o600 });
      host.writeFile('/var/lib/clusteros/node.key', madeUpKey('data/node.key'), { mode: 0o600 });
    },
  });
  t.after(() => lab.stop());
  const first = lab.host('node-a');
  await site.serve(lab.host('node-d'));
  for (const host of lab.hosts) site.useAsMirror(host);
  await asRoot(first, 'apt-get update; apt-get install --yes library');
  await useEverything(first, site);
  await asRoot(first, collect);
  const files = join(work.path, 'files');
  cpSync(first.outside('/root/out'), work.path, { recursive: true });
  await lab.stop();
  for (const name of ['invitation.txt', 'repository.tar.gz', 'cluster.json', 'backup.jsonl'])
    cpSync(join(work.path, name), join(out, name), { errorOnExist: true, force: false });
  renameSync(join(files, 'var/lib/clusteros'), join(work.path, 'data'));
  await finishLog(work.path);
  renameSync(join(work.path, 'data'), join(files, 'var/lib/clusteros'));
  must('tar', ['-czf', join(out, 'files.tar.gz'), '-C', files, '.']);
});
