// Replaces Debian's SLURM with ours, and checks that it refuses what deploy/slurm/patches is about.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync } from 'node:fs';
import { controllerOf, missingForSoak, user } from '../../harness/cluster/cluster.ts';
import { installDeb } from '../../harness/cluster/installed-package.ts';
import { rebootingShell } from '../../harness/cluster/rebooting-shell.ts';
import { startCluster } from '../../harness/cluster/start.ts';
import { configureCommand } from '../../harness/configure.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs } from '../../harness/guide.ts';
import { waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { compileShim } from '../../harness/lab/shim.ts';
import { type Row, sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { ownSlurmFile, ownSlurmNeeds } from '../../harness/slurm/own-slurm.ts';
import { type Hosts, sacctmgr } from '../../harness/slurm/requests.ts';
import { patchedAccountingRows } from './patched-accounting.rows.ts';
import { patchedDaemonRows } from './patched-daemons.rows.ts';

/** The first machine begins with Debian's SLURM, and gets ours as the documentation says. */
async function start() {
  const slurm = await ownSlurmFile();
  const prepare = (host: Host) => (host.name === 'node-a' ? Promise.resolve() : installDeb(host, slurm));
  const lab = await startCluster({
    homes: 'path',
    ownDisks: true,
    diskGib: 8,
    packages: ownSlurmNeeds,
    prepare,
  });
  const [first, login, worker] = lab.hosts as [Host, Host, Host];
  const doctorBefore = await exec(first, 'clusterctl doctor');
  copyFileSync(slurm, first.outside('/root/slurm.deb'));
  const values = { atlas: first.name, 'clusteros-slurm': '--yes ./slurm.deb' };
  await followDocs('Replace the SLURM of the distribution', rebootingShell(lab, first), { values });
  await waitForHealthy(first);
  const fixture = new URL('../../harness/fixtures/slurm-request.py', import.meta.url);
  login.writeFile('/opt/slurm-request.py', readFileSync(fixture));
  const { shim, remove } = compileShim('other-sender');
  login.writeFile('/usr/lib/other-sender.so', readFileSync(shim));
  remove();
  return { lab, login, worker, doctorBefore };
}

async function turnOnAccounting(login: Host): Promise<void> {
  const extra = [
    'MCSPlugin=mcs/account',
    'MCSParameters=enforced,noselect,privatedata',
    'PrivateData=jobs',
    'Licenses=only:1',
  ];
  const settings = { accounting: { enabled: true }, extra };
  await exec(login, configureCommand('slurm', settings, '--yes --timeout 5m'), { timeoutMs: 360_000 });
  await waitForHealthy(login);
  await exec(login, `${sacctmgr} add account one,two; ${sacctmgr} add user ${user} account=one,two`);
}

const row = sharedCluster({ start, missing: missingForSoak() });

const withoutAccounting: Row<Hosts> = (title, run) =>
  row(title, async tools => run({ ...tools, controller: await controllerOf(tools.lab) }));

/** The accounting stays on, so these rows come last. */
const withAccounting: Row<Hosts> = (title, run) =>
  row(title, async tools => {
    const { lab, login } = tools;
    if ((await login.run(['sacct'])).exitCode !== 0) await turnOnAccounting(login);
    await run({ ...tools, controller: await controllerOf(lab) });
  });

row(
  "doctor says that Debian's SLURM lacks the patches, until it is replaced",
  async ({ a, doctorBefore }) => {
    assert.match(doctorBefore, /security patches/);
    assert.doesNotMatch(await exec(a, 'clusterctl doctor'), /security patches|CVE/);
    assert.equal(await exec(a, 'srun --nodes=3 hostname | sort | xargs'), 'node-a node-b node-c\n');
  },
);

patchedDaemonRows(withoutAccounting);
patchedAccountingRows(withAccounting);
