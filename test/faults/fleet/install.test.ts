// Creates a cluster without Tailscale from a release, with one line on each machine, and tries what must be refused.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import { indexRepository } from '../../../deploy/release/repository.ts';
import { createKey, Signer } from '../../../deploy/release/signer.ts';
import { secondsSince, untilOutput } from '../../harness/cluster/observe.ts';
import { must } from '../../harness/command.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import type { Host } from '../../harness/lab/host.ts';
import { assertJobOnAll, startCleanMachines, succeeds, type } from '../../harness/release/clean-machines.ts';
import { missingForFleet } from '../../harness/release/site.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForFleet());
let world: Awaited<ReturnType<typeof startCleanMachines>>;
let initLine: string;
let spentLine: string;
after(async () => {
  await world?.lab.stop();
  world?.site.stop();
});

const filesOf = (host: Host) =>
  exec(
    host,
    "find /etc /usr /root /var/lib/{apt,dpkg} /var/cache ! -type d -printf '%p %s %T@\\n' | sort | md5sum",
  );
const invite = async (options = '') => (await succeeds(world.a, `clusterctl invite ${options}`)).stdout;
const flipByte = (content: Buffer) => content.fill((content[200] ?? 0) ^ 1, 200, 201);

async function assertRefused(host: Host, line: string, ...reasons: readonly RegExp[]): Promise<void> {
  const before = await filesOf(host);
  const { exitCode, text } = await type(host, line);
  assert.notEqual(exitCode, 0, text);
  for (const reason of reasons) assert.match(text, reason);
  assert.equal(await filesOf(host), before, 'the machine was changed');
}

test('a changed package, a changed index and a wrong signing key are refused', async () => {
  world = await startCleanMachines();
  const { site, a } = world;
  initLine = `${world.initLine} --no-tailscale`;
  const refused = (reason: RegExp) => () => assertRefused(a, initLine, reason, /cannot download and verify/);
  await site.withChanged('release/apt/pool/clusteros_*', flipByte, refused(/Hash Sum mismatch/));
  await site.withChanged(
    'release/apt/dists/stable/main/binary-amd64/Packages',
    flipByte,
    refused(/Hash Sum mismatch/),
  );
  using stranger = new Signer(createKey(join(site.folder, 'other.key')));
  indexRepository(join(site.folder, 'release/apt'), stranger);
  await refused(/is not signed/)();
  indexRepository(join(site.folder, 'release/apt'), site.signer);
});

test('a download that is cut off executes nothing', async () => {
  const script = readFileSync(join(world.site.folder, 'release/install.sh'));
  world.a.writeFile('/tmp/install.sh', script);
  const sizes = `$(seq 1 41 ${script.length - 2}) $(seq ${script.length - 40} ${script.length - 2})`;
  const trace = await exec(
    world.a,
    `for size in ${sizes}; do head -c $size /tmp/install.sh | sh -xs init 2>&1 || true; done`,
  );
  assert.match(trace, /Syntax error/);
  assert.doesNotMatch(trace, /^\+/m);
});

test('an image is kept only if it matches the signed checksums', async () => {
  const { site, server } = world;
  const [cwd, name] = [join(site.folder, 'release'), 'cluster-os-0.3.0.raw.gz'];
  writeFileSync(join(cwd, name), 'image'.repeat(100));
  appendFileSync(join(cwd, 'SHA256SUMS'), must('sha256sum', [name], { cwd }));
  const line = world.initLine.replace(/init$/, 'image');
  await assertRefused(server, line, /not signed with the key/);
  site.signer.sign('--detach-sign', join(cwd, 'SHA256SUMS'), join(cwd, 'SHA256SUMS.sig'));
  await site.withChanged(`release/${name}`, flipByte, () => assertRefused(server, line, /does not match/));
  await followDocs('curl -fsSL RELEASE_URL/install.sh | sh -s image', shellOn(server, '/root'), {
    values: { RELEASE_URL: `${site.url}/release` },
  });
  assert.equal(server.readFile(`/root/${name}`).length, 500);
});

test('one line creates a cluster, and the line that it prints adds a machine', async t => {
  const { a, b, c } = world;
  const startMs = performance.now();
  const first = await succeeds(a, initLine);
  await succeeds(a, 'srun hostname');
  t.diagnostic(
    `first job ${secondsSince(first.installedAtMs)} s after the installation\n${first.text.replace(/invite1_\S+/, '...')}`,
  );
  spentLine = first.stdout;
  const [ticket = ''] = /invite1_\S+/.exec(spentLine) ?? [];
  let isExposed = false;
  const watchArguments = async () => {
    isExposed ||= (await b.run(['sh', '-c', 'cat /proc/[0-9]*/cmdline; sleep 0.5'])).stdout.includes(ticket);
  };
  const joins = await Promise.all([succeeds(b, spentLine, watchArguments), succeeds(c, await invite())]);
  await assertJobOnAll(a);
  t.diagnostic(
    `three machines after ${secondsSince(startMs)} s, ${secondsSince(Math.max(...joins.map(each => each.installedAtMs)))} s after the last installation`,
  );
  assert.equal(isExposed, false);
  await succeeds(a, 'clusterctl wait --for healthy');
});

test('running a line again changes nothing', async () => {
  const { a, b, site } = world;
  const stateOf = async (host: Host) =>
    `${await exec(host, 'pidof node-agent; cat /etc/clusteros/{node.yaml,cluster.key} /var/log/dpkg.log | md5sum')}`;
  const before = await Promise.all([a, b].map(stateOf));
  const values = { RELEASE_URL: `${site.url}/release` };
  assert.match(
    await followDocs('Without Tailscale', shellOn(a, '/root'), { values }),
    /already in the cluster/,
  );
  assert.match(
    await followDocs('Install from a published release', shellOn(a, '/root'), { values }),
    /already in the cluster/,
  );
  assert.match((await succeeds(b, spentLine)).text, /already in the cluster/);
  assert.deepEqual(await Promise.all([a, b].map(stateOf)), before);
});

test('a spent, expired or incomplete ticket gets a clear error', async () => {
  const { server } = world;
  const expiring = await invite('--ttl 1s');
  await assertRefused(server, spentLine, /another machine has already used the ticket/, /clusterctl invite/);
  await assertRefused(server, `sleep 1; ${expiring}`, /the ticket has expired/);
  await assertRefused(server, spentLine.replace(/.{5} sh \$f/, ' sh $f'), /missing or incomplete/);
});

test('all failed checks are reported at once, and leave the machine as it was', async () => {
  const { a, site, server } = world;
  await succeeds(a, 'clusterctl user add ada');
  await exec(
    server,
    'echo ada:x:900:100::/:/bin/sh >>/etc/passwd; echo ClusterName=own >/etc/slurm/slurm.conf',
  );
  must('ip', ['-n', server.port.namespace, 'address', 'add', '10.42.7.1/24', 'dev', 'eth0']);
  site.publish('old', [{ name: 'slurmd', version: '22.05.8-4' }]);
  await exec(
    server,
    `curl -so /tmp/old.deb ${site.url}/old/pool/slurmd_22.05.8-4_all.deb; dpkg -i /tmp/old.deb`,
  );
  await assertRefused(
    server,
    await invite(),
    /ada has UID 900 here, but 20000 in the cluster/,
    /SLURM is already set up/,
    /10.42.7.0\/24 overlaps 10.42.0.0\/16/,
    /SLURM 22.05, which cannot join a cluster with SLURM 24.11\nfix: use the setup command from a release/,
  );
});

test('a removed machine is told how to join again', async () => {
  const { a, c } = world;
  await succeeds(a, 'clusterctl member remove node-c --yes --force');
  await untilOutput(c, 'systemctl is-active node-agent', /failed/);
  const line = await invite();
  await assertRefused(c, line, /has removed this machine.*\n.*apt-get purge clusteros/);
  await succeeds(c, `apt-get purge --yes clusteros </dev/null; ${line}`);
  await assertJobOnAll(a);
});
