// The complete product at two sites that are 40 ms apart, and that nobody has tagged.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { asUser, missingForSoak } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { startCluster, twoSitesLab } from '../../harness/cluster/start.ts';
import { control } from '../../harness/cluster/systemd-cluster.ts';
import { exec } from '../../harness/exec.ts';
import { journey } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';

let lab: Lab;
let a: Host;
after(() => lab?.stop());
const step = journey(missingForSoak());

/** Resolves with the letters of the job's nodes, and its messages. */
async function placeOf(options: string) {
  const job = asUser(`srun --mem=10 --immediate=60 ${options} hostname`);
  const { exitCode, stdout, stderr } = await a.run(job, { timeoutMs: 120_000 });
  assert.equal(exitCode, 0, `${options}: ${stderr}`);
  return { nodes: [...new Set(stdout.match(/(?<=node-)\w/g))].sort().join(''), stderr };
}
const oneSite = /^(ae|[bcd]+)$/;

step('the members find the two sites', async t => {
  lab = await startCluster(twoSitesLab);
  a = lab.host('node-a');
  await untilOutput(a, 'clusterctl status', /site\d has node-a and node-e/);
  const status = await control(a, 'status');
  t.diagnostic(status);
  assert.match(status, /HEALTHY.*site\d has node-a and node-e/s);
  assert.match(status, /site\d has node-b, node-c and node-d/);
});

step('a job on several nodes stays within one site', async () => {
  await control(a, 'member', 'tag', 'node-a', 'rack=1');
  await control(a, 'member', 'tag', 'node-b', 'rack=1');
  await untilOutput(a, 'sinfo -h -N -p main -o %f | grep -c rack_1', /2/);
  await untilOutput(a, 'sbatch --test-only -N5 --wrap true 2>&1', /no site is large enough/);
  for (const options of [
    '-N2',
    '-N3',
    '-n4',
    '-N2 -c2',
    '-N2 -x node-b',
    '-N2 --prefer=arch_x86_64',
    '-N2 -C arch_x86_64',
    '-N2 -C "arch_x86_64|rack_1"',
  ])
    assert.match((await placeOf(options)).nodes, oneSite, options);
});

step('it waits for a site, although idle nodes at different sites could take it', async () => {
  const sbatch = (options: string) => exec(a, `sbatch --parsable --mem=10 -D / -o /dev/null ${options}`);
  const blocker = await sbatch('--exclusive -w node-a,node-b,node-c --wrap "sleep 600"');
  await untilOutput(a, 'squeue -h -o %T', /RUNNING/);
  const waiting = (await sbatch('-N2 --wrap "sleep 600"')).trim();
  await untilOutput(a, `squeue -h -j ${waiting} -o '%T %r'`, /PENDING Resources/);
  await exec(a, `scontrol hold ${waiting}`);
  assert.equal((await placeOf('-N2 -C any_site -t 1')).nodes, 'de');
  await exec(a, `scontrol release ${waiting}; scancel ${blocker}`);
  await untilOutput(a, `squeue -h -j ${waiting} -o %T`, /RUNNING/);
  await exec(a, `scancel ${waiting}`);
});

step('a job that names its nodes, or that no site could hold, spans both', async () => {
  assert.equal((await placeOf('-w node-a,node-b')).nodes, 'ab');
  const { nodes, stderr } = await placeOf('-N5');
  assert.equal(nodes, 'abcde');
  assert.match(stderr, /no site is large enough/);
  assert.equal((await placeOf('-N3 -x node-a,node-b')).nodes, 'cde');
  await untilOutput(a, 'srun --mem=10 -N2 -C rack_1 hostname 2>&1', /no site is large enough/);
});

step('a restart of the agents changes no site', async () => {
  const sites = async () =>
    JSON.parse(await control(a, 'members', '-o', 'json'))
      .map(({ site }: { site: number }) => site)
      .join('');
  const before = await sites();
  for (const name of ['node-e', 'node-d']) {
    await exec(lab.host(name), 'systemctl restart node-agent');
    assert.equal(await sites(), before);
  }
  await control(a, 'wait', '--for', 'healthy');
});

step('the tag overrules the distance', async () => {
  await control(a, 'member', 'tag', 'node-a', 'site=lab');
  await control(a, 'member', 'tag', 'node-b', 'site=lab');
  await untilOutput(a, 'sinfo -h -N -p main -o %f | grep -c site1', /5/);
  assert.doesNotMatch(await control(a, 'status'), /site2/);
});
