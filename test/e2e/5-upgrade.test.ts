// Upgrades three members with homes and accounting under load, from the last release to this version and then to invented ones.
// A fourth member submits the jobs, and never needs a reboot.

import assert from 'node:assert/strict';
import { globSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import { version } from '../../src/api/version.ts';
import { packageFile } from '../harness/cluster/installed-package.ts';
import { attempt, secondsSince, untilOutput, untilStatus } from '../harness/cluster/observe.ts';
import { fullLab, startCluster } from '../harness/cluster/start.ts';
import { watchStatus } from '../harness/cluster/status-watch.ts';
import { checkLoad, restartHalted, startLoad } from '../harness/cluster/steady-load.ts';
import { must } from '../harness/command.ts';
import { exec } from '../harness/exec.ts';
import { followDocs, shellOn } from '../harness/guide.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../harness/journey.ts';
import type { Host } from '../harness/lab/host.ts';
import type { Lab } from '../harness/lab/lab.ts';
import { lastRelease, packageOf } from '../harness/release/former-builds.ts';
import { nextClusterVersion, writeNextVersion } from '../harness/release/next-version.ts';
import { missingForFleet, Site, versionsOf, withPostinst } from '../harness/release/site.ts';
import { decisionsOf, startLongJob } from '../harness/release/stocked-lab.ts';

const step = journey(missingForFleet());
let lab: Lab;
let site: Site;
let login: Host;
let rebooting: readonly Host[];
after(() => site?.stop());

function publishVersion(VERSION: string, edits: Parameters<typeof writeNextVersion>[1] = []): void {
  const folder = join(site.folder, VERSION);
  mkdirSync(folder);
  writeNextVersion(folder, edits);
  must(process.execPath, [`${folder}/deploy/package/build.ts`], {
    env: { VERSION, SOURCE_DATE_EPOCH: '1700000000' },
  });
  site.publish('debian', globSync(`${folder}/dist/clusteros_*.deb`));
}

step(
  `a cluster of ${lastRelease.version} takes this version under a running job, and nothing differs`,
  async () => {
    lab = await startCluster({ ...fullLab, hosts: 4, deb: packageOf(lastRelease.commit) });
    [rebooting, login] = [lab.hosts.slice(0, 3), lab.host('node-d')];
    await joinCluster(login, lab.host('node-a'));
    site = new Site(login.ip);
    site.publish('debian', [packageFile(), { name: 'firmware' }, { name: 'library' }]);
    await site.serve(login);
    for (const host of lab.hosts) site.useAsMirror(host);
    for (const host of rebooting) await exec(host, 'apt-get update; apt-get install --yes firmware');
    await waitForHealthy(login);
    const job = await startLongJob(lab.host('node-b'));
    const before = await decisionsOf(login);
    await asRoot(login, 'clusterctl upgrade --yes');
    await waitForHealthy(login);
    assert.deepEqual(await versionsOf(lab.hosts, 'clusteros'), Array(4).fill(version));
    assert.deepEqual(await decisionsOf(login), before);
    assert.equal(await job.finish(), 'start\nend\n');
  },
);

step('a move to another Debian release is refused', async () => {
  site.publish('debian', [{ name: 'base-files', version: '14' }]);
  assert.match(
    (await attempt(login, 'clusterctl upgrade --yes')).text,
    /another release of the distribution/,
  );
  rmSync(join(site.folder, 'debian/pool/base-files_14_all.deb'));
});

step('a broken version stops at the canary, which is rolled back', async t => {
  publishVersion('8.0.0', [
    ['agent/commands/start.ts', 'const node = await openNode(config, log);', 'process.exit(1);'],
  ]);
  const agents = () =>
    Promise.all(
      rebooting.map(host => exec(host, 'systemctl show -P MainPID node-agent; cat /var/log/dpkg.log')),
    );
  const before = await agents();
  const { exitCode, text } = await attempt(lab.host('node-a'), 'clusterctl upgrade --yes');
  t.diagnostic(text);
  assert.equal(exitCode, 1);
  await untilStatus(
    login,
    /^upgrade +failed +stopped at node-d: the new agent kept exiting.*not rolled back.*clusterctl upgrade abort/ms,
  );
  assert.deepEqual(await versionsOf(lab.hosts, 'clusteros'), Array(4).fill(version));
  assert.deepEqual(await agents(), before);
  assert.match(await exec(login, 'dpkg-query --control-list clusteros'), /^postinst$/m);
  assert.match(
    await exec(login, 'clusterctl run -- tar -tf /var/backups/clusteros/slurm-before-upgrade.tar.gz || true'),
    /accounting.sql.gz/,
  );
});

step('an upgrade with reboots loses no job and no write, although the leader is killed', async t => {
  publishVersion('9.0.0');
  site.publish('debian', [withPostinst('firmware', 'touch /run/reboot-required', '2')]);
  await exec(login, 'clusterctl member drain node-c --reason fans');
  await startLoad(lab, login);
  const startMs = performance.now();
  const halts: string[] = [];
  const onHalt = async ({ name }: Host) => {
    halts.push(name);
    t.diagnostic(`${name} halted after ${secondsSince(startMs)} s`);
    if (halts.length !== 2) return;
    const [leader = ''] =
      /node-./.exec(
        await untilOutput(login, 'clusterctl cluster leader -o json', new RegExp(`"name": "(?!${name})`)),
      ) ?? [];
    await exec(lab.host(leader), 'systemctl kill --signal=KILL --kill-whom=main node-agent');
  };
  let isOver = false;
  const firmware = restartHalted(lab, rebooting, onHalt, () => isOver);
  const patiently = (script: string) => login.run(['sh', '-c', script], { timeoutMs: 1_500_000 });
  const watched = await watchStatus(login, () => followDocs('Upgrade', patiently)).finally(() => {
    isOver = true;
  });
  t.diagnostic(`${watched.summary}; alarms: ${watched.alarms.join('; ')}`);
  // The killed leader is an alarm, but the reboots are not.
  assert.doesNotMatch(watched.alarms.join('\n'), /was shut down/);
  t.diagnostic(`${watched.result}finished after ${secondsSince(startMs)} s`);
  assert.equal(await firmware, 1, 'two machines were down at once');
  assert.deepEqual(halts.toSorted(), ['node-a', 'node-b', 'node-c']);
  assert.deepEqual(await versionsOf(lab.hosts, 'clusteros'), Array(4).fill('9.0.0'));
  await untilOutput(
    login,
    'clusterctl events',
    new RegExp(`the upgrade has finished.*cluster version ${nextClusterVersion}`, 's'),
  );
  await untilStatus(login, /^machines +drained +node-c is drained: fans$/m);
  await exec(login, 'clusterctl member resume node-c');
  t.diagnostic(await checkLoad(lab, login));
});

step('a security update is shown, and the schedule installs it under a running job', async () => {
  site.publish('security', [{ name: 'library', version: '2' }], 'trixie-security');
  site.publish('debian', [{ name: 'firmware', version: '3' }]);
  await exec(
    login,
    "apt-get install --yes library; sed -i 'p; s/debian trixie/security trixie-security/' /etc/apt/sources.list; apt-get update",
  );
  await untilStatus(login, /^updates +ok +1 security update pending on node-d/m);
  await untilOutput(
    login,
    'clusterctl run -- curl -s localhost:7480/metrics',
    /node_security_updates\{node="node-d"\} 1/,
  );
  await exec(login, 'sbatch --exclusive -w node-d -o /dev/null --wrap "sleep 3d"');
  const now = (await exec(login, "date '+%a %H:%M'")).trim();
  await followDocs("clusterctl upgrade --schedule 'Sun 03:00'", shellOn(login, '/root'), {
    values: { 'Sun 03:00': now },
  });
  await untilOutput(login, 'clusterctl upgrade status', /Upgrade done: 1 of 1/);
  assert.deepEqual(await versionsOf([login], 'library'), ['2']);
  assert.deepEqual(await versionsOf(rebooting, 'firmware'), ['2', '2', '2']);
  assert.equal(await exec(login, 'squeue -h -o %T'), 'RUNNING\n');
});
