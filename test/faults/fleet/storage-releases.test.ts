// One of three storage members moves from Debian 12 to 13, and so from GlusterFS 10 to 11.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { debianTree } from '../../harness/lab/debian-tree.ts';
import { startCleanMachines, succeeds } from '../../harness/release/clean-machines.ts';
import { missingForFleet, upgradePackages } from '../../harness/release/site.ts';

const step = journey(missingForFleet());
let world: Awaited<ReturnType<typeof startCleanMachines>>;
after(async () => {
  await world?.lab.stop();
  world?.site.stop();
});

const thesis = '/cluster/home/ada/thesis.tex';
const copy = '/srv/clusteros/home/home/ada/thesis.tex';
const asAda = (script: string) => asRoot(world.a, `cd /; runuser -u ada -- sh -ec '${script}' </dev/null`);

step('three members with Debian 12 each have a copy', async () => {
  world = await startCleanMachines({ suites: ['bookworm', 'bookworm', 'bookworm'], ownSlurm: true });
  const { a, b, c, initLine } = world;
  const first = await succeeds(a, `${initLine} --no-tailscale --no-mpi --no-accounting`);
  const { stdout: line } = await succeeds(a, 'clusterctl invite');
  await Promise.all([succeeds(b, first.stdout), succeeds(c, line)]);
  await asRoot(a, 'clusterctl user add ada');
  await asAda(`echo before >${thesis}`);
  for (const host of [a, b, c]) await untilOutput(host, `cat ${copy}`, /before/);
  await waitForHealthy(a);
});

step('the files stay usable while one member has the next release, and status says what to do', async () => {
  const { a, c, lab, site } = world;
  site.publish('next', upgradePackages(debianTree('trixie'), c));
  await asRoot(
    c,
    `clusterctl member drain node-c; sed -i s/bookworm/next/g /etc/apt/sources.list; apt-get update
    DEBIAN_FRONTEND=noninteractive apt-get full-upgrade --yes --no-install-recommends; sync`,
  );
  await lab.powerOff(c.name);
  await lab.powerOn(c.name);
  await untilOutput(a, 'clusterctl status || true', /has GlusterFS 11.*clusterctl home relocate/);
  await asAda(`echo meanwhile >>${thesis}`);
  await asRoot(a, 'clusterctl member resume node-c');
  assert.equal(await asAda(`srun --mem=10 -w node-c cat ${thesis}`), 'before\nmeanwhile\n');
});

step('the advice works', async () => {
  const { a, c } = world;
  await asRoot(a, 'clusterctl home relocate --yes');
  await waitForHealthy(a);
  assert.equal(await asRoot(c, `cat ${copy}`), 'before\nmeanwhile\n');
  assert.equal(await asAda(`srun --mem=10 --nodes 3 tail -n 1 ${thesis}`), 'meanwhile\n'.repeat(3));
});
