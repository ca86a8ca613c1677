// A fourth machine joins with something unusual, and leaves again when the row ends.
import assert from 'node:assert/strict';
import { asUser } from '../../harness/cluster/cluster.ts';
import { installDeb } from '../../harness/cluster/installed-package.ts';
import { attempt, runJobOn, untilOutput } from '../../harness/cluster/observe.ts';
import { untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { scripted, stoppedAgent } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { SlurmRow } from '../../harness/slurm/slurm-lab.ts';
import { jobText, untilJob } from '../../harness/slurm/slurm-queue.ts';
import { sbatch, startJob } from '../../harness/slurm/user-jobs.ts';
import { waitFor } from '../../harness/wait-for.ts';

const untilFour = (on: Host) => exec(on, 'clusterctl wait --for members=4 --for healthy --timeout 100s');
const remove = (on: Host, { name }: Host) =>
  exec(on, `! clusterctl member show ${name} || clusterctl member remove ${name} --force --yes --no-rotate`);
const entryOf = async (on: Host, { name }: Host) =>
  (await askJson(on, 'members')).find((each: { name: string }) => each.name === name);

/** Gives the machine a new system with the cluster's key, and its first address. Its agent does not run. */
async function reinstall(lab: Lab, spare: Host, member: Host): Promise<void> {
  await lab.powerOff(spare.name);
  await spare.erase();
  await lab.renumber(spare.name, 4);
  await lab.powerOn(spare.name);
  await untilBooted(spare);
  await installDeb(spare);
  const { config, clusterKey } = spare.paths;
  spare.writeFile(config, member.readFile(config).replace(member.ip, spare.ip));
  spare.writeFile(clusterKey, member.readFile(clusterKey), { mode: 0o600 });
}

/** A machine that was removed cannot join again as it is. */
async function makeNew(lab: Lab, spare: Host, member: Host): Promise<void> {
  const wasMember = (await attempt(spare, `test -e ${spare.paths.dataDir}/node.key`)).exitCode === 0;
  if (wasMember) await reinstall(lab, spare, member);
}

const ownFiles = 'cat /etc/slurm/slurm.conf /etc/munge/munge.key; stat -c "%U %a" /etc/munge/munge.key';

export function newcomerRows(row: SlurmRow): void {
  row(
    'a machine gets jobs once it has SLURM with the right UID, and its own setup back when it is removed',
    async ({ lab, a, spare, inject, undo, shows }) => {
      await makeNew(lab, spare, a);
      undo(() => remove(a, spare));
      spare.writeFile('/etc/slurm/slurm.conf', 'ClusterName=handmade\n');
      await exec(spare, 'echo the key of a cluster that was made by hand >/etc/munge/munge.key');
      const ownSetup = await exec(spare, ownFiles);
      const install = await inject(
        scripted(spare, {
          cause: 'systemctl stop munge slurmd slurmctld; mv /usr/sbin/{munged,slurmctld,slurmd} /root',
          proof: '! command -v slurmd',
          cure: 'mv /root/{munged,slurmctld,slurmd} /usr/sbin',
        }),
      );
      await exec(spare, 'systemctl start node-agent');
      await untilFour(a);
      assert.match(await exec(a, 'clusterctl members'), /^node-d .*slurm:absent/m);

      await install();
      await exec(spare, 'usermod --uid 990 slurm; systemctl restart node-agent');
      const { args } = await shows(a, 'uid-mismatch', { member: spare.name, args: { own: '990' } });
      assert.equal((await attempt(spare, 'pidof slurmd')).exitCode, 1);
      await exec(spare, `usermod --uid ${args.wanted} slurm; systemctl restart node-agent`);
      await untilFour(a);
      const job = await startJob(spare);
      const refused = await attempt(a, `clusterctl service move slurm --to ${spare.name}`);
      assert.match(refused.text, /current copy/);
      assert.notEqual(refused.exitCode, 0);

      await attempt(a, `scontrol update jobid=${job} reqnodelist=`);
      // After a reconfiguration, Debian 13's slurmd has another process name.
      await exec(spare, 'kill -HUP $(cat /run/slurmd.pid)');
      await remove(a, spare);
      await untilOutput(spare, 'systemctl show -P ExecMainStatus node-agent', /^4$/m, 90_000);
      assert.equal((await attempt(spare, 'ps -C slurmd,slurmd-wlm,slurmstepd,slurmctld,munged')).exitCode, 1);
      assert.equal(await exec(spare, ownFiles), ownSetup);
      await untilOutput(a, `scontrol show node ${spare.name}`, /not found/, 60_000);
      assert.match(await jobText(a, job), / (JobState=PENDING|Restarts=1) /);
    },
  );

  row(
    'a machine stays one node in SLURM with a new disk, and with a new address',
    async ({ lab, a, spare, inject, undo, shows }) => {
      await makeNew(lab, spare, a);
      undo(() => remove(a, spare));
      await exec(spare, 'systemctl start node-agent');
      await untilFour(a);
      const former = await entryOf(a, spare);
      // A host has no serial number, so it is recognised by its address.
      await reinstall(lab, spare, a);
      await exec(spare, 'systemctl start node-agent');
      const id = await waitFor(
        async () => {
          const { id } = await entryOf(a, spare);
          return id !== former.id && id;
        },
        { what: 'a new member with the same name', timeoutMs: 60_000 },
      );
      await untilFour(a);
      await runJobOn(spare);

      await inject({ ...stoppedAgent(spare), cure: () => {} });
      await shows(a, 'member-left', { member: spare.name });
      await exec(spare, 'sed -i /^bind/s/.4:/.44:/ /etc/clusteros/node.yaml; sync --file-system /');
      await lab.powerOff(spare.name);
      await lab.renumber(spare.name, 44);
      await lab.powerOn(spare.name);
      await untilBooted(spare);
      await exec(spare, 'systemctl start node-agent');
      await untilOutput(a, `scontrol show node ${spare.name}`, /NodeAddr=100.64.0.44 /, 90_000);
      await untilFour(a);
      await runJobOn(spare);
      assert.equal((await entryOf(a, spare)).id, id);
    },
  );

  row(
    'a machine 40 ms away is a site of its own, and a job spans both only if it must or asks to',
    async ({ lab, a, spare, undo }) => {
      await makeNew(lab, spare, a);
      undo(() => remove(a, spare));
      // It stays far away, which matters to no other row.
      await lab.separate([spare], 40);
      await exec(spare, 'systemctl start node-agent');
      await untilFour(a);
      const sites = (await askJson(a, 'members')).map(
        ({ name, site }: Record<string, unknown>) => `${name} ${site}`,
      );
      assert.deepEqual(sites.sort(), ['node-a 1', 'node-b 1', 'node-c 1', 'node-d 2']);
      undo(() => exec(a, 'clusterctl member tag node-a far-'));
      await exec(a, 'clusterctl member tag node-a far=x; clusterctl member tag node-d far=x');
      await untilOutput(a, 'sinfo -h -N -p main -o %f | grep -c far_x', /^2/, 60_000);
      const spans = /no site is large enough/;
      await untilOutput(a, 'sbatch --test-only -D / -N2 -C far_x --wrap true', spans, 60_000);
      const srun = (options: string) =>
        attempt(a, `cd /; srun --mem=10 --immediate=60 ${options} hostname 2>&1 | sort`);
      assert.match((await srun('-N4')).text, /node-a\nnode-b\nnode-c\nnode-d\n.*no site is large enough/);
      assert.match((await srun('-w node-a,node-d')).text, /^node-a\nnode-d\n/);

      // Now only node-c and node-d are idle.
      const blocker = await sbatch(a, '--exclusive -w node-a,node-b', 'sleep 600');
      await untilJob(a, blocker, /JobState=RUNNING/);
      const arch = 'arch_$(uname -m)';
      const waiting: string[] = [];
      for (const options of ['-N2', '-n4', '-N2 -x node-b', `-N2 --prefer=${arch}`, `-N2 -C "${arch}|far_x"`])
        waiting.push(await sbatch(a, `-t 1 ${options}`));
      // The scheduler has tried the older jobs before this one.
      await untilJob(
        a,
        await sbatch(a, '-t 1 -N2 -C any_site'),
        /JobState=COMPLETED .* NodeList=node-\[?c.*d/,
      );
      for (const job of waiting) assert.match(await jobText(a, job), /JobState=PENDING/);
      await exec(a, asUser(`scancel ${blocker}`));
      for (const job of waiting)
        await untilJob(a, job, /JobState=COMPLETED .* NodeList=(node-|[abc,[\]-])+ /);
    },
  );
}
