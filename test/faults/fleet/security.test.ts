// Follows security fixes from a release, and from Debian, to a cluster that nobody looks after.
import assert from 'node:assert/strict';
import { appendFileSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import { ownArchitecture } from '../../../deploy/package/architectures.ts';
import { k3sPackage } from '../../../deploy/release/packages.ts';
import { releaseFiles } from '../../../src/model/install-line.ts';
import { shipped } from '../../../src/model/shipped.ts';
import { attempt, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { restartHalted } from '../../harness/cluster/steady-load.ts';
import { startWebhook } from '../../harness/cluster/webhook.ts';
import { must } from '../../harness/command.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { assertJobOnAll, startCleanMachines, succeeds } from '../../harness/release/clean-machines.ts';
import { copyCheckout } from '../../harness/release/next-version.ts';
import { missingForFleet, versionsOf } from '../../harness/release/site.ts';
import { waitFor } from '../../harness/wait-for.ts';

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
    await asRoot(a, 'sbatch --parsable --nodes=3 --exclusive -D / -o /dev/null --wrap "srun sleep 3d"')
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

/** Publishes the SLURM of the release again, with a higher version. That saves a second compilation. */
function publishFixedSlurm(): void {
  const { site } = world;
  const [released = ''] = globSync(join(site.folder, 'release/apt/pool/clusteros-slurm_*'));
  const files = join(site.folder, 'slurm');
  must('dpkg-deb', ['--raw-extract', released, files]);
  must('sed', ['-i', 's/^Version: .*/&.1/', join(files, 'DEBIAN/control')]);
  const fixed = join(site.folder, `clusteros-slurm_fixed_${ownArchitecture}.deb`);
  must('dpkg-deb', ['-Zzstd', '--build', files, fixed]);
  for (const mirror of ['debian', 'bookworm']) site.publish(mirror, [fixed]);
}

step('a fix of our SLURM is a security update, and lets a running job end first', async () => {
  const { a, lab } = world;
  const [former] = await versionsOf([a], 'clusteros-slurm');
  publishFixedSlurm();
  await asRoot(a, 'apt-get update');
  await untilStatus(a, /^updates +ok +1 security update pending on node-a/m);
  const work = 'until [ -e /root/may-end ]; do sleep 1; done; echo finished';
  await asRoot(a, `sbatch --nodelist=node-a --no-requeue --output=/root/result --wrap '${work}'`);
  await untilOutput(a, 'squeue -h -o %T', /RUNNING/);
  const halted = new Set<Host>();
  const onHalt = async (host: Host) => halted.add(host);
  let isOver = false;
  const firmware = restartHalted(lab, members, onHalt, () => isOver);
  try {
    await asRoot(a, 'clusterctl upgrade --security --yes --no-wait');
    await untilOutput(a, 'sinfo -h -n node-a -o %T', /draining/);
    assert.deepEqual(await versionsOf([a], 'clusteros-slurm'), [former]);
    await asRoot(a, 'touch may-end');
    await waitFor(() => halted.size === members.length, { what: 'all reboots', timeoutMs: 900_000 });
  } finally {
    isOver = true;
    await firmware;
  }
  await untilOutput(a, 'clusterctl upgrade status', /Upgrade done: 3 of 3/);
  assert.equal(a.readFile('/root/result'), 'finished\n');
  assert.deepEqual(await versionsOf(members, 'clusteros-slurm'), Array(3).fill(`${former}.1`));
  await assertJobOnAll(a);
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
