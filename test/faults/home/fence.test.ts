// A machine is cut off until its job is given up. The job writes to its home, to a member's data folder and to a lab's own NFS server.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { asUser, atHome } from '../../harness/cluster/cluster.ts';
import { secondsSince, untilOutput } from '../../harness/cluster/observe.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForKernel(), 1_500_000);
const places = ['/cluster/home/ada', '/cluster-data/raid', '/cluster-data/nas'];
const longMs = 400_000;
let lab: Lab;
let a: Host;
let b: Host;
let victim: Host;
let nas: Host;

const foldersOf = (name: string) => places.map(place => `${place}/${name}`);
const stateOf = (id: string) => `squeue -h -t all -j ${id} -o '%T %N'`;
/** As a machine that was never cut off sees them. The times do not count: a server sets them itself when it revokes a delegation. */
const contents = (name: string) =>
  atHome(b, `find ${foldersOf(name).join(' ')} -type f -printf '\\n%p ' -exec cat {} ';' | sort`);

/** Resolves with the ID once the first run writes on the victim. */
async function startJob(name: string): Promise<string> {
  const folders = foldersOf(name).join(' ');
  await untilOutput(a, `sinfo -h -p main -n ${victim.name} -o %T`, /^idle$/m, longMs);
  const script = `python3 /opt/stale-writer.py \\\${SLURM_RESTART_COUNT:-0} ${folders}`;
  const options = `--parsable -t 60 --mem=100 -w ${victim.name}`;
  const id = (await atHome(a, `mkdir ${folders}; sbatch ${options} --wrap "${script}"`)).trim();
  await untilOutput(b, `cat ${folders.replaceAll(name, `${name}/rename`)} | wc -l`, /^3$/m, longMs);
  return id;
}

const untilRequeued = (id: string) => untilOutput(a, stateOf(id), /^PENDING/, longMs);

async function finishOn(host: Host, id: string, name: string): Promise<void> {
  await asRoot(a, `scontrol update job=${id} ReqNodeList=${host.name} StartTime=now`);
  await untilOutput(a, stateOf(id), new RegExp(`^COMPLETED ${host.name}`), longMs);
  assert.equal((await contents(name)).match(/ 1 +30$/gm)?.length, 12);
}

/** Resolves when the victim has its folders again, and has written everything that it still had. */
async function heal(): Promise<void> {
  await lab.heal();
  await untilOutput(a, `sinfo -h -p main -n ${victim.name} -o %T`, /^idle$/m, longMs);
  await waitForHealthy(a);
  await asRoot(victim, `sync; ls ${places.join(' ')}`);
  assert.equal(await asRoot(victim, 'pgrep -fc "[s]tale-writer.py [0-9]" || true'), '0\n');
}

step('a lab has three kinds of file server', async () => {
  lab = await startCluster({ ...storageLab, hosts: 4 });
  [a, b, victim, nas] = lab.hosts as [Host, Host, Host, Host];
  const writer = readFileSync(new URL('../../harness/fixtures/stale-writer.py', import.meta.url));
  for (const host of [b, victim]) host.writeFile('/opt/stale-writer.py', writer);
  nas.writeFile('/etc/exports', '/export *(rw,no_subtree_check)\n');
  await asRoot(nas, 'install -d -m 777 /export; touch /export/README; systemctl restart nfs-server');
  await asRoot(
    a,
    `install -d -o ada /srv/raid; touch /srv/raid/README
clusterctl home data add raid ${a.name}:/srv/raid --yes --timeout 5m
clusterctl home data add nas ${nas.ip}:/export --yes --timeout 5m
clusterctl config show -o json | jq '.slurm.keepJobsMinutes = 1' >cluster.json
clusterctl config apply -f cluster.json --yes --timeout 5m`,
  );
  await waitForHealthy(a);
});

step('a run changes no file after its job has completed elsewhere', async t => {
  const untilTold = 'until [ -e /tmp/go ]; do sleep 1; done';
  const login = await victim.spawn(
    asUser(`cd; exec 3>notes; echo open; ${untilTold}; echo kept >&3; exec 3>&-; cat notes`),
  );
  await waitFor(() => login.stdout.length > 0, { what: 'the login', timeoutMs: longMs });
  const id = await startJob('late');
  await lab.isolate(victim.name);
  const startMs = performance.now();
  await untilRequeued(id);
  t.diagnostic(`the job was requeued after ${secondsSince(startMs)} s`);
  await finishOn(b, id, 'late');
  const results = await contents('late');
  // By then, the servers have given up the machine's lease, and TCP its connections.
  await setTimeout(120_000);
  const healMs = performance.now();
  await heal();
  t.diagnostic(
    `healed after ${Math.round((healMs - startMs) / 1000)} s, and healthy ${secondsSince(healMs)} s later`,
  );
  assert.equal(await contents('late'), results);
  assert.match(await asRoot(a, 'clusterctl events'), /member\.fenced.*node-c/);
  await asRoot(victim, 'touch /tmp/go');
  assert.equal((await login.exited).exitCode, 0, login.stderr.join('\n'));
  assert.deepEqual(login.stdout, ['open', 'kept'], 'a login keeps its folder and its open file');
});

step(
  'the same if it still reaches the NFS server of the lab, and returns at the moment of the requeue',
  async () => {
    const id = await startJob('soon');
    for (const each of [a, b]) await lab.cut(victim.name, each.name);
    await untilRequeued(id);
    const givenUp = await contents('soon');
    await asRoot(a, `scontrol hold ${id}`);
    await heal();
    assert.equal(await contents('soon'), givenUp);
    await asRoot(a, `scontrol release ${id}`);
    await finishOn(victim, id, 'soon');
  },
);

step('a laptop gives up its job before it sleeps, also if its network has gone first', async () => {
  const suspend = '/run/systemd/system/systemd-suspend.service.d';
  await asRoot(
    a,
    `clusterctl config show -o json | jq '.slurm.keepJobsMinutes = 60' >cluster.json
clusterctl config apply -f cluster.json --yes --timeout 5m
clusterctl member tag ${victim.name} kind=laptop --timeout 5m`,
  );
  await untilOutput(victim, 'systemctl show -P Wants sleep.target', /clusteros-sleep/, longMs);
  // These kernels cannot sleep. The stand-in counts the programs that would have been frozen.
  const standIn = `ExecStart=sh -c 'pgrep -fc "[s]tale-writer.py [0-9]" >/run/frozen; true'`;
  victim.writeFile('/root/suspend.conf', `[Service]\nExecStart=\n${standIn}\n`);
  await asRoot(victim, `install -D suspend.conf ${suspend}/test.conf; systemctl daemon-reload`);
  const sleep = async () => {
    await asRoot(victim, 'rm -f /run/frozen; systemctl start suspend.target');
    assert.equal(await asRoot(victim, 'cat /run/frozen'), '0\n');
  };

  const connected = await startJob('lid');
  await sleep();
  await untilRequeued(connected);
  await finishOn(b, connected, 'lid');

  const offline = await startJob('bag');
  await lab.isolate(victim.name);
  await sleep();
  const givenUp = await contents('bag');
  await asRoot(a, `scontrol hold ${offline}`);
  await heal();
  await untilRequeued(offline);
  assert.equal(await contents('bag'), givenUp);
});
