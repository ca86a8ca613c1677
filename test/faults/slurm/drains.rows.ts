// Machines take no jobs, because a check fails, or SLURM or a person has drained them.
import assert from 'node:assert/strict';
import { attempt, runJobOn, untilNode, untilOutput } from '../../harness/cluster/observe.ts';
import { untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted, stoppedAgent } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { SlurmRow } from '../../harness/slurm/slurm-lab.ts';
import { jobText, untilEndedOnce, untilJob } from '../../harness/slurm/slurm-queue.ts';
import { finishJob, sbatch, startJob } from '../../harness/slurm/user-jobs.ts';
import { waitFor } from '../../harness/wait-for.ts';

const drainedInSlurm = (host: Host, reason: string) =>
  scripted(host, {
    cause: `scontrol update nodename=${host.name} state=drain reason='${reason}'`,
    proof: `sinfo -h -n ${host.name} -o %E | grep -q '${reason}'`,
  });

const resume = (on: Host, { name }: Host) => exec(on, `clusterctl member resume ${name}`);

const multiprocessing = `import multiprocessing, os, time
def take(lock): lock.acquire()
if __name__ == "__main__":
    context = multiprocessing.get_context("spawn")
    lock = context.Lock()
    open("/var/tmp/waiting", "w").close()
    while not os.path.exists("/var/tmp/logged-out"): time.sleep(0.2)
    child = context.Process(target=take, args=(lock,))
    child.start()
    child.join()
    print("exit code", child.exitcode)
`;

export function drainRows(row: SlurmRow): void {
  row(
    "a node that SLURM has drained returns once its checks pass, and a person's drain stays",
    async ({ controller, worker, other, inject, undo, shows }) => {
      const spool = '/var/spool/slurmd';
      undo(() => resume(controller, other));
      await inject(drainedInSlurm(other, 'noisy fan'));
      const makeRoom = await inject(
        scripted(worker, {
          cause: `mount -t tmpfs -o size=1m full ${spool}; ! cat /dev/zero >${spool}/filler`,
          proof: `[ $(stat -fc %a ${spool}) = 0 ]`,
          cure: `umount ${spool}`,
        }),
      );
      await inject(drainedInSlurm(worker, 'SlurmdSpoolDir is full'));
      await shows(controller, 'system-disk-full', { member: worker.name, args: { folder: spool } });
      await shows(controller, 'member-unfit', { member: worker.name, args: { reason: /SlurmdSpoolDir/ } });
      await makeRoom();
      await untilNode(controller, worker.name, /^idle/);
      await runJobOn(worker);
      await shows(controller, 'member-drained-in-slurm', {
        member: other.name,
        args: { reason: /noisy fan/ },
      });
    },
  );

  row(
    "a lab's own check drains its member without ending a job, until an operator overrules it",
    async ({ controller, worker, undo, shows }) => {
      const job = await startJob(worker);
      worker.writeFile('/root/scratch', '#!/bin/sh\necho no data; exit 1\n');
      undo(() => exec(worker, 'rm -f /etc/clusteros/checks.d/scratch'));
      await followDocs('Add a health check', shellOn(worker, '/root'));
      await shows(controller, 'script-failed', { member: worker.name, args: { how: 'failed: no data' } });
      await untilNode(controller, worker.name, /^draining .*checks.d\/scratch/);
      await resume(controller, worker);
      await runJobOn(worker);
      await shows(controller, 'script-failed', { member: worker.name });
      await finishJob(worker, job);
    },
  );

  row(
    'a member is not drained while its agent is stopped, or while slurmctld does not respond',
    async ({ controller, worker, inject, undo }) => {
      const job = await startJob(worker);
      const drain = (flags = '') => attempt(controller, `clusterctl member drain ${worker.name} ${flags}`);
      undo(() => resume(controller, worker));
      const startAgent = await inject(stoppedAgent(worker));
      const stopped = await drain('--deadline 3s');
      assert.equal(stopped.exitCode, 7, stopped.text);
      assert.match(stopped.text, /may still have work/);
      const reopen = await inject(
        scripted(worker, {
          cause:
            "nft 'table inet test { chain out { type filter hook output priority -10; tcp dport 6817 drop; }; }'",
          proof: `! timeout 1 bash -c ': </dev/tcp/${controller.ip}/6817'`,
          cure: 'nft delete table inet test',
        }),
      );
      await startAgent();
      const blind = await drain('--deadline 15s');
      assert.equal(blind.exitCode, 7, blind.text);
      await reopen();
      await finishJob(worker, job);
      assert.equal((await drain('--deadline 90s')).exitCode, 0);
    },
  );

  row(
    "a drain's deadline requeues the last task of an array, but not those that have ended",
    async ({ controller, worker, undo }) => {
      const array = await sbatch(
        controller,
        `-a 1-2 -w ${worker.name}`,
        '[ $SLURM_ARRAY_TASK_ID = 1 ] || sleep 600',
      );
      await untilEndedOnce(controller, `${array}_1`);
      await untilJob(controller, `${array}_2`, /JobState=RUNNING /);
      undo(() => resume(controller, worker));
      await exec(controller, `clusterctl member drain ${worker.name} --deadline 1s --requeue --no-wait`);
      await untilJob(controller, `${array}_2`, /JobState=PENDING .*Restarts=1 /);
      assert.match(await jobText(controller, `${array}_1`), /JobState=COMPLETED .*Restarts=0 /);
    },
  );

  row(
    'a drained member may be suspended, and a reboot waits until the cluster can spare its machine',
    async ({ lab, controller, worker, other, undo, shows }) => {
      const locks = 'systemd-inhibit --list --no-pager';
      assert.match(await exec(worker, locks), /ClusterOS .*sleep.* block/);
      undo(() => resume(other, worker));
      assert.deepEqual((await askJson(other, `member drain ${worker.name}`)).disruptions, []);
      await untilOutput(worker, locks, /No inhibitors/, 90_000);
      assert.match(await exec(other, `clusterctl member drain ${controller.name} --dry-run`), /quorum/);

      const waits = { args: { progress: new RegExp(`\\(wait\\).*${worker.name} is drained`) } };
      await exec(other, `clusterctl member reboot ${controller.name} --yes --no-wait`);
      await shows(other, 'operation-running', waits);
      assert.match(await resume(other, controller), /not be rebooted/);

      await resume(other, worker);
      await untilOutput(worker, locks, /ClusterOS/, 90_000);
      const rebooted = followDocs('Reboot a machine', shellOn(other, '/root'), {
        values: { atlas: controller.name },
      });
      await Promise.race([
        rebooted,
        waitFor(() => !controller.isOn, { what: 'the shutdown', timeoutMs: 180_000 }),
      ]);
      assert.equal(controller.isOn, false);
      await shows(other, 'member-rebooting', { member: controller.name });
      await runJobOn(worker);
      await lab.powerOff(controller.name);
      await lab.powerOn(controller.name);
      await untilBooted(controller);
      await rebooted;
    },
  );

  row("a Python multiprocessing job survives its user's logout", async ({ a }) => {
    a.writeFile('/opt/job.py', multiprocessing);
    const submit = `sbatch --mem=100 -w ${a.name} -o /var/tmp/result --wrap 'python3 /opt/job.py'`;
    const login = `${submit}; until [ -e /var/tmp/waiting ]; do sleep 0.2; done; loginctl list-users`;
    const ssh = 'ssh -i /root/key -o StrictHostKeyChecking=no ada@localhost';
    assert.match(await exec(a, `systemctl start ssh; ${ssh} "${login}"`), /20000 ada/);
    await untilOutput(a, 'loginctl list-users', /No users/, 60_000);
    await exec(a, 'touch /var/tmp/logged-out');
    assert.match(await untilOutput(a, 'cat /var/tmp/result', /exit code/, 60_000), /^exit code 0$/m);
  });
}
