// Private ports through the real tailscaled, with the real frameworks. The third host is a laptop, and runs the control server.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { atHome, loginPackages, sharedPath } from '../../harness/cluster/cluster.ts';
import { sockets } from '../../harness/cluster/documented-ports.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { giveSize } from '../../harness/cluster/sizes.ts';
import { newMachines, startCluster } from '../../harness/cluster/start.ts';
import { wheelsOf, workflowPackages } from '../../harness/cluster/wheels.ts';
import { must } from '../../harness/command.ts';
import { exec } from '../../harness/exec.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { debianTree } from '../../harness/lab/debian-tree.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { groundWire } from '../../harness/lab/network.ts';
import type { ControlServer } from '../../harness/tailnet/control-server.ts';
import { installTailscale, startControlOn } from '../../harness/tailnet/installed.ts';
import { buildTools, missingForTailnet } from '../../harness/tailnet/tools.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForTailnet());
const packages = [...loginPackages, 'python3-torch'];
let lab: Lab;
let control: ControlServer;
let a: Host;
let b: Host;
let laptop: Host;
/** The tailnet addresses of node-a. */
let ipv4: string;
let ipv6: string;
after(() => lab?.stop());

const tryAs = async (user: string, from: Host, address: string) =>
  (
    await exec(from, ['runuser', '-u', user, '--', ...sockets('try', address, '6006', '40000', '24000')])
  ).trim();
const [all, onlyShared] = ['open open open', 'refused refused open'];
function untilItIs(expected: string, ...attempt: Parameters<typeof tryAs>) {
  let seen = '';
  const isSo = async () => {
    seen = await tryAs(...attempt);
    return seen === expected;
  };
  return waitFor(isSo, { what: expected, timeoutMs: 120_000, explain: () => seen });
}

const run = (script: string) => atHome(a, `cd examples; ${script}`);
const batch = (file: string) =>
  run(`sbatch --wait --output=log ${file} >/dev/null || { cat log; false; }; cat log`);

step('her server refuses bob, also on a member that is her own computer', async () => {
  buildTools();
  lab = await startCluster({ ...newMachines, packages, wire: groundWire, homes: 'path' });
  [a, b, laptop] = lab.hosts as [Host, Host, Host];
  control = await startControlOn(laptop);
  for (const host of lab.hosts) installTailscale(host);
  for (const host of [a, b])
    await giveSize(host, { sockets: 1, coresPerSocket: 4, threadsPerCore: 1, memoryGib: 16 });
  for (const host of lab.hosts)
    await asRoot(
      host,
      `systemctl enable --now tailscaled; tailscale up --accept-dns=false --login-server=${control.url} --auth-key=${await control.createKey({})}`,
    );
  await asRoot(a, 'clusterctl init --no-shared-homes --no-accounting --no-mpi');
  await asRoot(b, await asRoot(a, 'clusterctl invite'));
  await asRoot(
    a,
    `clusterctl home set ${sharedPath} --yes; clusterctl user add ada; clusterctl user add bob`,
  );
  await waitForHealthy(a);
  [ipv4 = '', ipv6 = ''] = (await asRoot(a, 'tailscale ip')).split('\n');
  const server = await a.spawn([
    'runuser',
    '-u',
    'ada',
    '--',
    ...sockets('listen', '6006', '40000', '24000'),
  ]);
  await waitFor(() => server.stdout.length > 0, { what: 'her server' });
  await untilItIs(all, 'ada', b, ipv4);
  await untilItIs(all, 'ada', b, ipv6);
  await untilItIs(all, 'root', b, ipv4);
  await untilItIs(onlyShared, 'bob', b, ipv4);
});

step('her laptop gets in while the access list links her login to her account', async () => {
  await untilItIs(onlyShared, 'root', laptop, ipv4);
  await asRoot(a, 'clusterctl user access grant lab viewer --account ada');
  for (const address of [ipv4, ipv6]) await untilItIs(all, 'root', laptop, address);
  // node-b has the same owner as her laptop.
  for (const address of [ipv4, ipv6]) await untilItIs(onlyShared, 'bob', b, address);
  await control.setPolicy(JSON.parse(`{${await asRoot(a, 'clusterctl invite grants')}}`));
  // That policy has closed the IPv6 addresses, so it is in force.
  await untilItIs('silent silent silent', 'root', laptop, ipv6);
  await untilItIs(all, 'root', laptop, ipv4);
  await asRoot(a, 'clusterctl user access grant lab viewer --account bob');
  await untilItIs(onlyShared, 'root', laptop, ipv4);
});

step("tailscaled does not lend bob root's rights, not even after a restart without an agent", async () => {
  const through = (port: number) =>
    asRoot(b, `runuser -u bob -- tailscale nc ${ipv4} ${port} </dev/null 2>&1 || true`);
  const assertRefused = async () => {
    await waitFor(async () => (await through(24_000)) === '', {
      what: 'tailscaled to connect',
      timeoutMs: 120_000,
    });
    assert.match(await through(6006), /connection refused/);
  };
  await assertRefused();
  await asRoot(b, 'systemctl stop node-agent; nft delete table inet clusteros_tailscaled');
  assert.equal(await through(6006), '', 'without the rule');
  await asRoot(b, 'systemctl restart tailscaled');
  await assertRefused();
  await asRoot(b, 'systemctl start node-agent');
  await waitForHealthy(b);
});

step('PyTorch and MPI run on both machines', async () => {
  await atHome(a, 'cp -r /usr/share/doc/clusteros/examples/jobs examples');
  const output = await batch('ddp.sh');
  const weights = new Map(
    [...output.matchAll(/^(node-.): weight (\S+)/gm)].map(([, name, weight]) => [name, weight]),
  );
  assert.deepEqual([weights.size, new Set(weights.values()).size], [2, 1], output);
  assert.match(await batch('mpi.sh'), /^2 ranks$/m);
  // With an interface of her choice, Open MPI uses IPv6.
  await control.setPolicy({ grants: [{ src: ['*'], dst: ['*'], ip: ['*'] }] });
  await untilItIs(all, 'ada', b, ipv6);
  assert.match(await run('OMPI_MCA_btl_tcp_if_include=tailscale0 srun -N2 ./mpi_sum'), /^2 ranks$/m);
});

step('dask and Ray run on both machines', async () => {
  for (const names of [workflowPackages, ['ray']])
    must('cp', ['-aT', wheelsOf(debianTree('trixie', packages), names), a.outside('/opt/wheels')]);
  a.writeFile('/opt/ray.sh', readFileSync(new URL('../../harness/fixtures/ray.sh', import.meta.url)));
  await run(
    'cp /opt/ray.sh .; python3 -m venv env; env/bin/pip install --no-index -f /opt/wheels dask-jobqueue ray',
  );
  // The scheduler runs on node-a, so the workers must not.
  const elsewhere = `DASK_JOBQUEUE__SLURM__JOB_EXTRA_DIRECTIVES="['--exclude=node-a']"`;
  assert.equal(await run(`. env/bin/activate; ${elsewhere} python3 dask_sum.py`), '328350\n');
  assert.match(await run('. env/bin/activate; sbatch -QW -o log ray.sh; cat log'), /^ran on node-a node-b$/m);
});

step('a machine that leaves gets its tailscaled back as it was', async () => {
  await asRoot(b, 'clusterctl leave --yes');
  await untilOutput(
    b,
    'nft list tables; systemctl cat tailscaled',
    /^(?!.*clusteros_tailscaled).*ExecStart=/s,
  );
});
