// A machine's job is given up. It writes to its home, to a member's data folder and to the lab's own NFS server. Scenario S140 has the orderings.
import assert from 'node:assert/strict';
import { asUser, atHome } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { eventsOn, rolesIn } from '../../harness/cluster/replicated.ts';
import { installFixture } from '../../harness/cluster/storage-faults.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { cut, isolation } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';

const places = ['/cluster/home/ada', '/cluster-data/raid', '/cluster-data/nas'];
const longMs = 300_000;
const countWriters = 'pgrep -fc "[s]tale-writer.py [0-9]"';

/** The victim serves no files: node-a has the data folder. */
async function castIn(lab: Lab) {
  const { server, standby, client } = await rolesIn(lab);
  return { victim: client.name === 'node-a' ? standby : client, witness: server };
}

/** Resolves once the first run writes on the victim. It never ends by itself. */
async function startJob(name: string, victim: Host, witness: Host) {
  const folders = places.map(place => `${place}/${name}`).join(' ');
  for (const host of [victim, witness]) installFixture(host, 'stale-writer.py');
  const script = `python3 /opt/stale-writer.py \\\${SLURM_RESTART_COUNT:-0} ${folders}`;
  const submit = `sbatch --parsable -t 60 --mem=100 -w ${victim.name} --wrap "${script}"`;
  const id = (await atHome(witness, `mkdir ${folders}; ${submit}`)).trim();
  await untilOutput(witness, `cat ${folders.replaceAll(name, `${name}/rename`)} | wc -l`, /^3$/m, longMs);
  const untilState = (state: RegExp) =>
    untilOutput(witness, `squeue -h -t all -j ${id} -o %T`, state, longMs);
  // The times do not count: a server sets them itself when it revokes a delegation.
  const contents = () => atHome(witness, `find ${folders} -type f -printf '\\n%p ' -exec cat {} ';' | sort`);
  return {
    id,
    contents,
    untilRequeued: () => untilState(/^PENDING/),
    async finishElsewhere() {
      await asRoot(witness, `scontrol update job=${id} ReqNodeList=${witness.name} StartTime=now`);
      await untilState(/^COMPLETED/);
      const results = await contents();
      assert.equal(results.match(/ 1 +30$/gm)?.length, 12, results);
      return results;
    },
  };
}

/** Resolves when the victim has its folders again, and has written everything that it still had. */
async function untilBack(victim: Host, witness: Host): Promise<void> {
  await untilOutput(witness, `sinfo -h -p main -n ${victim.name} -o %T`, /^idle$/m, longMs);
  await waitForHealthy(witness);
  assert.equal(
    await asRoot(victim, `sync; ls ${places.join(' ')} >/dev/null; ${countWriters} || true`),
    '0\n',
  );
}

const keepJobs = (host: Host, minutes: number) =>
  asRoot(
    host,
    `clusterctl config show -o json | jq '.slurm.keepJobsMinutes = ${minutes}' >cluster.json
clusterctl config apply -f cluster.json --yes --timeout 5m`,
  );

export function fenceRows(row: Row<{ nas: Host }>): void {
  row(
    "a run that was given up changes no file, although it still reaches the lab's server",
    async ({ lab, members, inject, shows, undo }) => {
      const { victim, witness } = await castIn(lab);
      await keepJobs(witness, 1);
      undo(() => keepJobs(witness, 15));
      const untilTold = "timeout 600 sh -c 'until [ -e /tmp/go ]; do sleep 1; done'";
      const login = await victim.spawn(
        asUser(`cd; exec 3>notes; echo open; ${untilTold}; echo kept >&3; exec 3>&-; cat notes`),
      );
      await waitFor(() => login.stdout.length > 0, { what: 'the login', timeoutMs: longMs });
      const job = await startJob('late', victim, witness);

      for (const other of members.filter(each => each !== victim)) await inject(cut(victim, other));
      await shows(victim, 'held-back');
      await job.untilRequeued();
      const results = await job.finishElsewhere();
      await lab.heal();
      await untilBack(victim, witness);
      assert.equal(await job.contents(), results);
      assert.equal((await eventsOn(witness, 'member.fenced')).at(-1)?.member, victim.name);
      await asRoot(victim, 'touch /tmp/go');
      assert.equal((await login.exited).exitCode, 0, login.stderr.join('\n'));
      assert.deepEqual(login.stdout, ['open', 'kept'], 'a login keeps its folder and its open file');
    },
  );

  row(
    'a laptop gives up its job before it sleeps, also if its network has gone first',
    async ({ lab, inject, undo }) => {
      const { victim, witness } = await castIn(lab);
      await asRoot(witness, `clusterctl member tag ${victim.name} kind=laptop --timeout 5m`);
      undo(() => asRoot(witness, `clusterctl member tag ${victim.name} kind- --timeout 5m`));
      await untilOutput(victim, 'systemctl show -P Wants sleep.target', /clusteros-sleep/, longMs);
      // These kernels cannot sleep. The stand-in counts the programs that would have been frozen.
      victim.writeFile(
        '/root/suspend.conf',
        `[Service]\nExecStart=\nExecStart=sh -c '${countWriters} >/run/frozen; true'\n`,
      );
      const dropIn = '/run/systemd/system/systemd-suspend.service.d/test.conf';
      await asRoot(victim, `install -D suspend.conf ${dropIn}; systemctl daemon-reload`);
      const sleep = async () =>
        assert.equal(
          await asRoot(victim, 'rm -f /run/frozen; systemctl start suspend.target; cat /run/frozen'),
          '0\n',
        );

      const connected = await startJob('lid', victim, witness);
      await sleep();
      await connected.untilRequeued();
      await connected.finishElsewhere();

      const offline = await startJob('bag', victim, witness);
      const heal = await inject(isolation(victim));
      await sleep();
      const givenUp = await offline.contents();
      await asRoot(witness, `scontrol hold ${offline.id}`);
      await heal();
      await untilBack(victim, witness);
      await offline.untilRequeued();
      assert.equal(await offline.contents(), givenUp);
    },
  );
}
