// Goes from a fresh clone to a cluster of three clean machines with `make serve`, and later to a published release.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import { fileURLToPath } from 'node:url';
import { version } from '../../../src/api/version.ts';
import { secondsSince, untilOutput } from '../../harness/cluster/observe.ts';
import { must } from '../../harness/command.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { journey, waitForHealthy } from '../../harness/journey.ts';
import {
  assertJobOnAll,
  lineIn,
  startCleanMachines,
  succeeds,
  type,
} from '../../harness/release/clean-machines.ts';
import { missingForFleet, versionsOf } from '../../harness/release/site.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForFleet());
let world: Awaited<ReturnType<typeof startCleanMachines>>;
let server: ChildProcess | undefined;
let [clone, line, joinLine] = ['', '', ''];

async function stopServer(): Promise<void> {
  if (server?.pid === undefined || server.exitCode !== null || server.signalCode !== null) return;
  process.kill(-server.pid, 'SIGINT');
  await once(server, 'close');
}
after(async () => {
  await stopServer();
  await world?.lab.stop();
  world?.site.stop();
});

/** Resolves with the output up to the line. */
async function makeServe(prefix: readonly string[], settings: readonly string[] = []): Promise<string> {
  await stopServer();
  const [program = '', ...args] = [...prefix, 'make', 'serve', ...settings];
  const child = spawn(program, args, {
    cwd: clone,
    env: { ...process.env, ...world.site.standIns() },
    detached: true,
  });
  server = child;
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', text => {
      output += text;
    });
  await waitFor(() => lineIn(output) !== '' || child.exitCode !== null, {
    what: 'the line',
    timeoutMs: 1_400_000,
    explain: () => output,
  });
  assert.equal(child.exitCode, null, output);
  return output;
}

/** The lab cannot reach Debian, and this computer cannot reach the lab. So the first run builds here, and the second one serves there, on the first machine. */
async function buildAndServe() {
  const built = await makeServe([], [`ADDRESS=${world.a.ip}`]);
  const startMs = performance.now();
  const served = await makeServe(['ip', 'netns', 'exec', world.a.port.namespace]);
  assert.doesNotMatch(served, /Building|Created/);
  assert.equal(lineIn(served), lineIn(built));
  line = `${lineIn(served)} --no-tailscale`;
  return { built, seconds: secondsSince(startMs) };
}

step('"make serve" creates a key and builds once, and only serves the second time', async t => {
  world = await startCleanMachines({ hasRelease: false });
  clone = join(world.site.folder, 'clone');
  must('git', ['clone', '--quiet', fileURLToPath(new URL('../../..', import.meta.url)), clone]);
  const { built, seconds } = await buildAndServe();
  t.diagnostic(`second time: ${seconds} s`);
  assert.match(built, /Created the signing key/);
  assert.equal(statSync(join(clone, 'release.key')).mode & 0o777, 0o600);
  assert.equal(must('git', ['status', '--porcelain'], { cwd: clone }), '');
  for (const path of ['.built-from', '../../release.key', '%2e%2e/%2e%2e/release.key', 'apt/', '%zz']) {
    const curl = `curl -s --path-as-is -o /dev/null -w '%{http_code}' http://${world.a.ip}:7490/${path}`;
    assert.equal((await succeeds(world.a, curl)).stdout, '404', path);
  }
});

step('"make serve" builds again after Debian has fixed SLURM', async () => {
  const stamp = join(clone, 'dist/served/.built-from');
  writeFileSync(stamp, readFileSync(stamp, 'utf8').replace(/slurm-wlm [^,]+/, 'slurm-wlm 24.11.5-4'));
  const failed = await makeServe([], [`ADDRESS=${world.a.ip}`, 'SLURM_CACHE=/dev/null']);
  assert.match(failed, /serves the former release/);
  const { built } = await buildAndServe();
  assert.match(built, /Debian now has slurm-wlm .*The release has slurm-wlm 24.11.5-4,.*Building/s);
  assert.doesNotMatch(await makeServe([], [`ADDRESS=${world.a.ip}`]), /Building|Cannot ask/);
  assert.match(await makeServe(['ip', 'netns', 'exec', world.a.port.namespace]), /Cannot ask Debian/);
});

async function assertRefusesChangedScript(given: () => Promise<string>): Promise<void> {
  const file = join(clone, 'dist/served/install.sh');
  const script = readFileSync(file);
  writeFileSync(file, `touch /root/owned\n${script}`);
  const { exitCode, text } = await type(world.c, await given());
  writeFileSync(file, script);
  assert.equal(exitCode, 1, text);
  assert.match(text, /checksum did NOT match/);
  await succeeds(world.c, 'test ! -e /root/owned');
}

step('a changed install.sh is refused', () => assertRefusesChangedScript(async () => line));

step('the line creates a cluster on a machine with MySQL, which stays', async t => {
  const { a, site } = world;
  const mysql = 'mysql-server-core-8.0';
  site.publish('mysql', [{ name: mysql, fields: { Provides: 'virtual-mysql-server-core' } }]);
  await succeeds(a, `curl -fsO ${site.url}/mysql/pool/${mysql}_1_all.deb; dpkg -i ${mysql}*.deb`);
  const { text, stdout } = await succeeds(a, line);
  t.diagnostic(text.replace(/invite1_\S+/, '...'));
  joinLine = stdout;
  assert.match(text, /this machine has MySQL.*\nfix: add a machine without MySQL/);
  assert.doesNotMatch(text, /apt-get install.*mariadb/);
  assert.deepEqual(await versionsOf([a], mysql), ['1']);
  await waitForHealthy(a);
});

step('an invitation refuses a changed install.sh too', async () => {
  await assertRefusesChangedScript(async () => (await succeeds(world.a, 'clusterctl invite')).stdout);
});

step('a second machine gets the controller, and the accounting starts', async () => {
  const { a, b } = world;
  await succeeds(b, joinLine);
  await untilOutput(a, 'clusterctl service show slurm', /accounting +node-b +ready/);
  await waitForHealthy(a);
  await succeeds(a, 'srun --job-name=counted true');
  await untilOutput(a, 'sacct -X', /counted .*COMPLETED/);
});

step('after a new build with another install.sh, an invitation still works', async () => {
  const { a, c } = world;
  const former = line;
  appendFileSync(join(clone, 'deploy/release/install.sh'), '# changed\n');
  await buildAndServe();
  assert.notEqual(line, former);
  const invitation = await followDocs('Add the other machines', shellOn(a, '/root'));
  await succeeds(c, /^f=.*/m.exec(invitation)?.[0] ?? assert.fail(invitation));
  await assertJobOnAll(a);
});

step('without the server, the cluster is healthy, installs packages and prints invitations', async () => {
  const { a, c, site } = world;
  await stopServer();
  site.publish('debian', [{ name: 'lab-tool' }]);
  await succeeds(a, 'clusterctl package add lab-tool slurmdbd mariadb-server-core mariadb-client --yes');
  assert.deepEqual(await versionsOf([a, c], 'mariadb-server-core').then(all => all.map(Boolean)), [
    false,
    true,
  ]);
  assert.match((await succeeds(a, 'clusterctl upgrade --dry-run')).text, /some updates may be missing/);
  await waitForHealthy(a);
  const [sum = 'none'] = /[0-9a-f]{64}/.exec(line) ?? [];
  assert.ok((await succeeds(c, 'clusterctl invite')).stdout.includes(sum));
});

step('one command points all members to a release with another key, and they upgrade', async () => {
  const { a, b, c, site } = world;
  site.release({ VERSION: version, SLURM: '1' });
  const url = `${site.url}/release`;
  const refused = await type(a, `clusterctl upgrade source ${url} --yes`);
  assert.notEqual(refused.exitCode, 0);
  assert.match(refused.text, /cannot use the release at/);
  await succeeds(a, `curl -fsO ${url}/clusteros.gpg`);
  await followDocs('Change the release', shellOn(a, '/root'), {
    values: { RELEASE_URL: `${url} --key clusteros.gpg` },
  });
  assert.ok((await succeeds(b, 'clusterctl invite')).stdout.includes(`${url}/install.sh`));
  await succeeds(a, 'clusterctl upgrade --yes');
  for (const name of ['clusteros', 'clusteros-archive-keyring'])
    assert.deepEqual(await versionsOf([a, b, c], name), Array(3).fill(version));
  await waitForHealthy(a);
  await assertJobOnAll(a);
});
