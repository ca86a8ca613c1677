// The controller moves, or must not move. A host outside the cluster sees that two never serve at once.
import assert from 'node:assert/strict';
import { attempt, runJobOn, untilOutput } from '../../harness/cluster/observe.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import { isolation, killed, scripted, stoppedAgent } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import { watchControllers } from '../../harness/slurm/port-watch.ts';
import { controllerSeenBy } from '../../harness/slurm/slurm-controller.ts';
import {
  agentPid,
  frozenAgent,
  setLease,
  signalAgent,
  slurmSettings,
} from '../../harness/slurm/slurm-faults.ts';
import { type SlurmRow, untilReported } from '../../harness/slurm/slurm-lab.ts';
import { queueKept, untilEndedOnce } from '../../harness/slurm/slurm-queue.ts';
import { finishJob, sbatch, startJob, untilRecorded } from '../../harness/slurm/user-jobs.ts';

const controllerState = 'echo "[$(ps -C slurmctld -o state=)]"';
const untilPaused = (host: Host) => untilOutput(host, controllerState, /^\[T\]/, 30_000);
const untilEnded = (host: Host) => untilOutput(host, controllerState, /^\[\]/, 30_000);

const takePort = `import socket, time
for _ in range(60000):
    try:
        server = socket.create_server(("0.0.0.0", 6817))
        break
    except OSError:
        open("/run/trying", "w").close()
        time.sleep(0.005)
time.sleep(600)`;

export function failoverRows(row: SlurmRow): void {
  row(
    'an operator moves the controller, with its unsaved jobs and its accounting',
    async ({ controller, worker, other, members, spare, undo }) => {
      const watch = await watchControllers(spare, members);
      undo(watch.end);
      const running = await startJob(other);
      const ended = await sbatch(worker, '--wait');
      // slurmctld must save this job when it is stopped.
      const held = await sbatch(worker, '--hold');
      const { parts } = await askJson(other, `service move slurm --to ${worker.name}`);
      assert.equal(parts.find((each: { holds: boolean }) => each.holds)?.member, worker.name);
      assert.equal((await attempt(controller, 'pidof slurmctld')).exitCode, 1);
      await exec(other, `scontrol release ${held}`);
      await untilEndedOnce(other, held);
      for (const host of members) await untilRecorded(host, ended);
      await untilRecorded(other, running, 'RUNNING');
      await finishJob(other, running);
      await watch.assertTurns(controller, worker);
      assert.equal((await attempt(other, `clusterctl service move slurm --to ${worker.name}`)).exitCode, 2);

      for (const host of [controller, other])
        await untilOutput(host, 'pidof mariadbd || echo none', /^none/, 30_000);
      assert.doesNotMatch(await exec(worker, 'pidof mariadbd; ss -Hltn'), /:3306\b/);
      assert.doesNotMatch(worker.readFile('/etc/slurm/slurmdbd.conf'), /StoragePass/);
    },
  );

  row(
    'slurmctld outlives an agent that restarts, is killed or hangs, and moves when it is stopped',
    async ({ lab, controller, worker, other, members, spare, inject, undo }) => {
      // The watchdog needs 20 s to replace an agent.
      await inject(slurmSettings(worker, { failoverSeconds: 90 }));
      const watch = await watchControllers(spare, members);
      undo(watch.end);
      const running = await startJob(controller);
      const pid = await exec(controller, 'pidof slurmctld');
      for (const harm of ['systemctl restart node-agent', signalAgent('KILL'), signalAgent('STOP')]) {
        const agent = (await exec(controller, `echo ${agentPid}`)).trim();
        const harmed = inject(scripted(controller, { cause: harm, proof: `[ ${agentPid} != ${agent} ]` }));
        const [job] = await Promise.all([sbatch(worker, `-w ${worker.name}`), harmed]);
        await untilEndedOnce(worker, job);
        await untilOutput(controller, 'clusterctl wait --for healthy && echo healthy', /^healthy$/m);
        assert.equal(await exec(controller, 'pidof slurmctld'), pid, harm);
      }
      await inject(stoppedAgent(controller));
      // This is sooner than failoverSeconds.
      const next = lab.host(await controllerSeenBy(other, { except: controller.name }));
      await runJobOn(worker);
      await finishJob(controller, running);
      await watch.assertTurns(controller, next);
    },
  );

  row(
    'without its agent, slurmctld is paused and then ended, and another machine takes over',
    async ({ lab, controller, worker, members, spare, inject, undo, shows }) => {
      const watch = await watchControllers(spare, members);
      undo(watch.end);
      const thaw = await inject(frozenAgent(controller));
      await untilPaused(controller);
      await shows(worker, 'member-dead', { member: controller.name });
      const next = lab.host(await controllerSeenBy(worker, { except: controller.name }));
      // The supervisor ends it 45 s after its lease, so that job steps try the next controller.
      await exec(controller, setLease(1));
      await untilEnded(controller);
      await thaw();
      await runJobOn(controller);
      await watch.assertTurns(controller, next);
    },
  );

  row(
    "a controller that is cut off is paused, and does not undo its successor's work",
    async ({ lab, controller, worker, members, spare, inject, undo, shows }) => {
      const watch = await watchControllers(spare, members);
      undo(watch.end);
      const held = await sbatch(worker, `--hold -w ${worker.name}`);
      await queueKept(controller, held, 2);
      const heal = await inject(isolation(controller));
      await untilPaused(controller);
      await shows(controller, 'quorum-lost');
      const next = lab.host(await controllerSeenBy(worker, { except: controller.name }));
      await untilOutput(worker, `timeout 10 scontrol release ${held} && echo released`, /^released/m, 60_000);
      await untilEndedOnce(worker, held);
      await heal();
      await untilEnded(controller);
      await untilEndedOnce(controller, held);
      await watch.assertTurns(controller, next);
    },
  );

  row(
    "another machine takes over when a program has slurmctld's port",
    async ({ controller, worker, inject }) => {
      const since = new Date();
      const held = await sbatch(worker, `--hold -w ${worker.name}`);
      await queueKept(controller, held, 2);
      controller.writeFile('/run/take-port.py', takePort);
      await inject(
        scripted(controller, {
          cause: 'systemd-run --unit=thief python3 /run/take-port.py',
          proof: 'test -e /run/trying',
          cure: 'systemctl stop thief; rm /run/trying',
        }),
      );
      await inject(killed(controller, '--exact slurmctld'));
      await untilReported(controller, 'port-in-use', since);
      await controllerSeenBy(worker, { except: controller.name });
      await untilOutput(worker, `timeout 10 scontrol release ${held} && echo released`, /^released/m, 60_000);
      await untilEndedOnce(worker, held);
    },
  );

  row(
    'a slurmctld that is stopped continues, and one that hangs is reported',
    async ({ controller, worker, inject, shows }) => {
      const running = await startJob(worker);
      const pid = (await exec(controller, 'pidof slurmctld')).trim();
      await exec(controller, `kill -STOP ${pid}; timeout 30 squeue`);
      const release = await inject(
        scripted(controller, {
          cause: `systemd-run --unit=hang python3 /opt/clusteros/test/harness/fixtures/hang.py ${pid}`,
          proof: `ps -o state= -p ${pid} | grep -q t`,
          cure: 'systemctl stop hang',
        }),
      );
      await shows(worker, 'slurmctld-hung', { member: controller.name });
      await release();
      await finishJob(worker, running);
      // No other job runs for long enough to be measured.
      await untilOutput(worker, `sacct -nP -j ${running}.batch -o MaxRSS`, /^[1-9][\d.]*[KM]$/m, 60_000);
    },
  );
}
