// The munge key is replaced, or two machines cannot read each other's credentials.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { runJobOn, untilNode, untilOutput } from '../../harness/cluster/observe.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import { compileShim } from '../../harness/lab/shim.ts';
import { type Fault, hurry, isolation, scripted } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import { frozenAgent } from '../../harness/slurm/slurm-faults.ts';
import { type SlurmRow, untilReported } from '../../harness/slurm/slurm-lab.ts';
import { endJob, untilEndedOnce, untilJob } from '../../harness/slurm/slurm-queue.ts';
import { finishJob, sbatch, startInteractive, startJob } from '../../harness/slurm/user-jobs.ts';
import { waitFor } from '../../harness/wait-for.ts';

const credentialOf = (host: Host) => exec(host, 'munge --no-input');
const accepts = async (host: Host, input: string) => (await host.run(['unmunge'], { input })).exitCode === 0;

const stopMunged =
  'old=$(cat /run/munge/munged.pid); kill $old; timeout 30 tail -s 0.05 --pid=$old -f /dev/null';

const wrongKey = (host: Host, other: Host): Fault => ({
  name: `a munged with another key on ${host.name}`,
  cause: () =>
    exec(
      host,
      `head -c 1024 /dev/urandom | install -o munge -m 400 /dev/stdin /run/other.key
${stopMunged}; rm -f /run/munge/munged.pid
setpriv --reuid munge --regid munge --clear-groups munged --key-file=/run/other.key --origin 127.0.0.1`,
    ),
  hasHappened: async () => !(await accepts(other, await credentialOf(host))),
});

/** Only the clock of munged matters to SLURM. The agent starts it again, with the library. */
function clockAhead(host: Host): Fault {
  const { shim, remove } = compileShim('clock-ahead');
  host.writeFile('/usr/lib/clock-ahead.so', readFileSync(shim));
  remove();
  return scripted(host, {
    cause: `echo 600 >/run/ahead
systemctl set-environment LD_PRELOAD=/usr/lib/clock-ahead.so CLOCK_AHEAD_FILE=/run/ahead; ${stopMunged}`,
    proof: `(($(munge --no-input | unmunge | sed -n 's/^ENCODE_TIME.*(\\(.*\\))/\\1/p') > $(date +%s) + 500))`,
    cure: 'rm /run/ahead; systemctl unset-environment LD_PRELOAD CLOCK_AHEAD_FILE',
  });
}

export function mungeRows(row: SlurmRow): void {
  row(
    'the munge key is replaced under running jobs, while a machine is cut off and gets no new ones',
    async ({ controller, worker, other: away, inject, shows }) => {
      const [stranded, interactive] = await Promise.all([startJob(away), startInteractive('srun', worker)]);
      const old = await credentialOf(controller);
      const heal = await inject(isolation(away));
      await shows(controller, 'jobs-stranded', { member: away.name });
      await untilNode(controller, away.name, /^draining\S* ClusterOS: /);
      const array = await sbatch(controller, '--array=1-12%2', 'sleep 0.5');
      assert.deepEqual(await askJson(controller, 'service rotate-key slurm --yes'), {
        key: 'slurm/munge.key',
        using: [controller.name, worker.name].sort(),
        awaited: [],
        away: [away.name],
      });
      assert.equal(await accepts(controller, await credentialOf(worker)), true);
      assert.equal(await accepts(worker, old), false);
      await interactive.finish();
      // If slurmctld sent a task to a machine with another key, SLURM would requeue it.
      for (let task = 1; task <= 12; task++) await untilEndedOnce(controller, `${array}_${task}`);
      await heal();
      await waitFor(async () => await accepts(away, await credentialOf(controller)), {
        what: `${away.name} to get the new key`,
        timeoutMs: 60_000,
      });
      await finishJob(away, stranded);
      await runJobOn(away);
    },
  );

  row(
    'a munged with a wrong key is replaced, and a job whose end was refused is requeued',
    async ({ controller, worker, inject }) => {
      await inject(hurry(worker));
      const job = await startJob(worker);
      const since = new Date();
      // The agent would give munged the right key at once.
      const thaw = await inject(frozenAgent(worker));
      await inject(wrongKey(worker, controller));
      endJob([worker], job);
      const done = new RegExp(`\\[${job}\\.batch\\] done with step`);
      await untilOutput(worker, 'cat /var/log/slurm/slurmd.log', done, 60_000);
      await thaw();
      await untilReported(worker, 'munge-key-stale', since);
      await untilJob(controller, job, /Restarts=1 /, 90_000);
    },
  );

  row(
    'a clock that is ten minutes ahead is reported, and the other machines run jobs',
    async ({ worker, other, inject, shows }) => {
      await inject(clockAhead(worker));
      await shows(other, 'clock-skew', { member: worker.name, args: { difference: '10 min ahead of' } });
      await runJobOn(other);
    },
  );
}
