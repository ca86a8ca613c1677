// Follows security fixes from a release, and from Debian, to a cluster that nobody looks after.
import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import { k3sPackage } from '../../../deploy/release/packages.ts';
import { releaseFiles } from '../../../src/model/install-line.ts';
import { shipped } from '../../../src/model/shipped.ts';
import { attempt, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { startWebhook } from '../../harness/cluster/webhook.ts';
import { must } from '../../harness/command.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { startCleanMachines, succeeds } from '../../harness/release/clean-machines.ts';
import { copyCheckout } from '../../harness/release/next-version.ts';
import { missingForFleet, versionsOf } from '../../harness/release/site.ts';

const step = journey(missingForFleet());
let world: Awaited<ReturnType<typeof startCleanMachines>>;
let members: readonly Host[];
let checkout = '';
after(async () => {
  await world?.lab.stop();
  world?.site.stop();
});

const securityPlan = () => asRoot(world.a, 'clusterctl upgrade --security --dry-run 2>&1');

/** Builds a release whose changelog has one more entry, and lets the members see it, as they do twice a day. */
async function release(VERSION: string, entry: string): Promise<void> {
  appendFileSync(join(checkout, 'CHANGELOG.md'), `${entry}\n`);
  world.site.release({ VERSION, SLURM: '1', SOURCE_DATE_EPOCH: '1700000000' }, false, checkout);
  for (const host of members) await asRoot(host, 'apt-get update');
}

step("the line updates a faulty munge, and replaces the distribution's SLURM", async () => {
  world = await startCleanMachines({
    suites: ['trixie', 'trixie', 'bookworm'],
    ownSlurm: true,
    packages: ['python3'],
  });
  const { a, b, c, initLine, site } = world;
  members = [a, b, c];
  checkout = join(site.folder, 'checkout');
  copyCheckout(checkout);
  await succeeds(
    a,
    `systemctl mask slurmd slurmctld; apt-get update && apt-get install --yes --no-install-recommends slurm-wlm &&
sed -i '/^Package: munge$/,/^$/s/^Version: .*/Version: 0.5.16-1/' /var/lib/dpkg/status`,
  );
  assert.deepEqual(await versionsOf([a], 'munge'), ['0.5.16-1']);
  await succeeds(a, `${initLine} --no-tailscale --yes`);
  assert.deepEqual(await versionsOf([a], 'munge'), await versionsOf([a], 'libmunge2'));
  assert.deepEqual(await versionsOf([a], 'slurmd'), ['']);
  for (const host of [b, c]) await succeeds(host, (await succeeds(a, 'clusterctl invite')).stdout);
  await waitForHealthy(a);
  assert.doesNotMatch(await asRoot(a, 'clusterctl doctor'), /security patches|CVE/);
});

step('a release without a security fix is no security update', async () => {
  await release('0.3.1', '- A new colour.');
  assert.match(await securityPlan(), /no updates to install/);
  assert.match(await asRoot(world.a, 'clusterctl upgrade --dry-run'), /^clusteros +0.3.0 +0.3.1/m);
});

step('a release with a security fix is in status, and waits while its server is off', async () => {
  const { a, site } = world;
  await release('0.3.2', '- **Security:** a fix.');
  await untilStatus(a, /^updates +ok +1 security update pending on node-a, node-b,? (and )?node-c/m);
  await site.withChanged(
    'release/apt/dists/stable/InRelease',
    () => '',
    async () => {
      const plan = await securityPlan();
      assert.match(plan, /update of clusteros is left out, because the server of the release/);
      assert.match(plan, /no updates to install/);
    },
  );
});

step('the weekly window installs it while a job runs on every member', async () => {
  const { a } = world;
  const job = (
    await asRoot(a, 'sbatch --parsable --nodes=3 --exclusive -o /dev/null --wrap "srun sleep 3d"')
  ).trim();
  await untilOutput(a, 'squeue -h -o %T', /RUNNING/);
  await asRoot(a, `clusterctl upgrade --schedule "$(date '+%a %H:%M')" --yes`);
  await untilOutput(a, 'clusterctl upgrade status', /[1-3] of 3/);
  await untilOutput(a, 'clusterctl upgrade status', /Upgrade done: 3 of 3/);
  assert.deepEqual(await versionsOf(members, 'clusteros'), Array(3).fill('0.3.2'));
  assert.match(await asRoot(a, `scontrol show job ${job}`), /JobState=RUNNING.*Restarts=0/s);
  await asRoot(a, `scancel ${job}; clusterctl upgrade --schedule off --yes`);
  await untilOutput(a, 'clusterctl status | grep -c "security update"', /^0/);
});

step(
  'a part past its end of support is in status and in a notification, and an upgrade takes one minor release',
  async () => {
    const { a, b, server, site } = world;
    a.writeFile('/root/webhook.txt', await startWebhook(server));
    await asRoot(a, 'clusterctl cluster notify set /root/webhook.txt');
    const [, next, oldest] = shipped.k3s;
    const old = oldest.version.replace(/\d+\+/, '0+');
    site.publish('old', [k3sPackage('/usr/bin/true', 'amd64', { version: old, supportEnds: '2020-02-28' })]);
    await succeeds(
      b,
      `curl -fso k3s.deb '${site.url}/old/pool/clusteros-k3s_${old}_amd64.deb' && apt-get install --yes ./k3s.deb`,
    );
    const message =
      /clusteros-k3s \S+ on node-b is past its end of support \(2020-02-28\).*git pull && make serve.*clusterctl upgrade/s;
    await untilStatus(a, message);
    assert.equal((await attempt(a, 'clusterctl status')).exitCode, 6);
    await untilOutput(server, 'cat /root/messages', message);
    assert.ok((await securityPlan()).includes(oldest.version));
    assert.ok((await asRoot(a, 'clusterctl upgrade --dry-run')).includes(next.version));
    await succeeds(b, 'dpkg --purge clusteros-k3s');
  },
);

step(
  "Debian's newer source is in status and in a notification, also from a member with another system",
  async () => {
    const { a, c, server, site } = world;
    const version = `${shipped.slurm.version}.1`;
    const sources = join(site.folder, 'sources/dists/trixie-security');
    mkdirSync(join(sources, 'main/source'), { recursive: true });
    writeFileSync(
      join(sources, 'main/source/Sources'),
      `Package: slurm-wlm\nBinary: slurm-wlm\nVersion: ${version}\n`,
    );
    writeFileSync(join(sources, 'Release'), must('apt-ftparchive', ['release', sources]));
    assert.match(c.readFile(releaseFiles.debianSources), /^deb-src .* trixie-security main$/m);
    c.writeFile(
      releaseFiles.debianSources,
      `deb-src [trusted=yes] ${site.url}/sources trixie-security main\n`,
    );
    const message = (who: string) =>
      new RegExp(
        `Debian has slurm-wlm \\S+, which is newer than the source of clusteros-slurm on ${who}.*make serve`,
        's',
      );
    await untilStatus(a, message('node-c'));
    await untilOutput(server, 'cat /root/messages', message('node-c'));

    site.publish('debian', [{ name: 'slurm-wlm', version }]);
    await securityPlan();
    await untilStatus(a, message('node-a, node-b'));
  },
);
