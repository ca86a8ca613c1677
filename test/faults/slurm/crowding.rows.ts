// One user takes all that she can get of what she shares with the cluster, or a disk is full or hangs.
import assert from 'node:assert/strict';
import { asUser, controllerStarts } from '../../harness/cluster/cluster.ts';
import { attempt, runJobOn, untilNode, untilOutput } from '../../harness/cluster/observe.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted, stoppedAgent } from '../../harness/rows/faults.ts';
import { agentPid, fillDisk } from '../../harness/slurm/slurm-faults.ts';
import type { SlurmRow } from '../../harness/slurm/slurm-lab.ts';

const asEve = (script: string) => `runuser -u eve -- bash -c 'cd; ${script.replaceAll("'", "'\\''")}'`;

/** She stays, so only the first row that needs her pays for it. */
async function addEve(on: Host): Promise<void> {
  await exec(on, 'id eve || clusterctl user add eve');
  await waitForHealthy(on);
}

/** No program reads the requests of this file system. */
const deadScratch = `exec 3<>/dev/fuse
mount -i -t fuse -o fd=3,rootmode=40755,user_id=0,group_id=0,allow_other dead /scratch
exec sleep 600`;

export function crowdingRows(row: SlurmRow): void {
  row(
    'a user who fills the scratch space or the system disk is named, and the jobs of others run',
    async ({ controller, worker, members, inject, shows }) => {
      await addEve(worker);
      const agents = () => Promise.all(members.map(host => exec(host, `echo ${agentPid}`)));
      const before = await agents();
      // A job of an earlier row may have lost power, and left its /tmp behind.
      await exec(worker, 'touch /run/row-began');
      const freeScratch = await inject(
        scripted(worker, {
          cause: asEve(
            `srun --mem=10 -w ${worker.name} bash -c 'cd /scratch/eve; for size in 256M 16M; do while fallocate -l $size filler$((++n)); do :; done; done' 2>errors`,
          ),
          proof: 'grep -q "Disk quota exceeded" /cluster/home/eve/errors',
          cure: 'rm /scratch/eve/filler*; sync -f /scratch',
        }),
      );
      await exec(worker, 'sync -f /scratch');
      const write = `srun --mem=10 -w ${worker.name} sh -c 'head -c 50M /dev/zero >/tmp/f && stat -fc %T /tmp'`;
      assert.equal(await exec(worker, asUser(write)), 'btrfs\n');
      await untilOutput(controller, 'ls /var/lib/clusteros/spare/space', /^\S+$/m);
      const freeDisk = await inject(
        scripted(controller, {
          cause: asEve(fillDisk('/var/tmp')),
          // The agent then frees its spare room.
          proof: '(($(du -cm /var/tmp/filler* | tail -n 1 | cut -f 1) > 4000))',
          cure: 'rm /var/tmp/filler*',
        }),
      );
      await shows(worker, 'logins-upkeep', { member: worker.name, args: { cause: /^eve has filled/ } });
      await shows(worker, 'space-low', {
        member: controller.name,
        args: { user: /eve has .* GiB in \/var\/tmp/ },
      });
      await runJobOn(controller);
      assert.deepEqual(await agents(), before);
      await freeDisk();
      await freeScratch();
      assert.equal(await exec(worker, 'find /scratch/*/.tmpdirs -mindepth 1 -newer /run/row-began'), '');

      await followDocs('Change the scratch space', shellOn(worker, '/root'), { values: { '500G': '1500M' } });
      assert.match(await exec(worker, 'df -m --output=size /scratch'), /\b1500\n/);
      await untilOutput(worker, `sinfo -h -n ${worker.name} -o %d`, /^9\d\d$/m, 90_000);
    },
  );

  row(
    'a full /run and a /scratch that hangs drain their machines, and stop neither slurmctld nor a login',
    async ({ lab, controller, worker, other, inject, shows }) => {
      const starts = await controllerStarts(lab);
      worker.writeFile('/run/dead-scratch', deadScratch);
      await inject(
        scripted(worker, {
          cause: 'systemd-run --unit=dead-scratch bash /run/dead-scratch',
          proof: 'grep -q "^dead /scratch " /proc/mounts',
          cure: 'umount --lazy --no-canonicalize /scratch; systemctl stop dead-scratch',
        }),
      );
      await inject(
        scripted(controller, {
          cause: 'mount -o remount,size=64M /run; ! cat /dev/zero >/run/filler',
          proof: '[ $(stat -fc %a /run) = 0 ]',
          cure: 'rm /run/filler; mount -o remount,size=50% /run',
        }),
      );
      await shows(other, 'run-full', { member: controller.name, args: { content: '/run/filler' } });
      await untilNode(other, worker.name, /^drain.*health check: scratch/);
      await exec(worker, asUser('bash -lc true && clusterctl top -o json >/dev/null'));
      assert.doesNotMatch(await exec(worker, `ps -L -o wchan:20= -p ${agentPid}`), /fuse|request_wait/);
      await runJobOn(other);
      assert.equal(await controllerStarts(lab), starts);
    },
  );

  row(
    'a user cannot fill the queue, with jobs, scripts or arguments',
    async ({ controller, worker, undo, inject, shows }) => {
      await addEve(worker);
      undo(() => exec(worker, 'scancel --user=eve'));
      const errorsOf = async (script: string) => (await attempt(worker, asEve(script))).text;
      const submit = 'sbatch -QH --mem=10 -o /dev/null';
      assert.match(
        await errorsOf(`for n in 1 2; do ${submit} --array=1-+20000 --wrap true; done`),
        /QOSMaxSubmitJobPerUserLimit/,
      );
      assert.equal(await exec(worker, 'squeue -hru eve | wc -l'), '20000\n');
      const tooMuch = /over 256 MiB/;
      const megabyte = `echo '#!/bin/sh' >small; word=$(printf %0100000d 0); set -- "$word"{0..9}`;
      assert.match(await errorsOf(`${megabyte}; ${submit} --array=1-1000 small "$@"`), tooMuch);
      const manyWords = 'set -- ""; for _ in {1..16}; do set -- "$@" "$@"; done';
      assert.match(await errorsOf(`${manyWords}; ${submit} --array=1-100 small "$@"`), tooMuch);
      const big = `{ echo '#!/bin/sh'; head -c 4000000 /dev/zero | tr '\\0' '#'; } >big`;
      await exec(worker, asEve(`${big}; for n in {1..60}; do ${submit} big || exit; done`));
      assert.match(
        await errorsOf(`${megabyte}; for n in {1..60}; do ${submit} small "$@" || break; done`),
        tooMuch,
      );
      await runJobOn(worker);

      const huge = '/var/lib/slurm/slurmctld/huge';
      await inject(
        scripted(controller, {
          cause: `truncate -s 2G ${huge}`,
          proof: `test -s ${huge}`,
          cure: `rm ${huge}`,
        }),
      );
      await shows(worker, 'slurm-upkeep', { member: controller.name, args: { cause: /^huge is too large/ } });
    },
  );

  row(
    'on a disk of the lab, only the folders that ClusterOS has created are cleaned',
    async ({ worker, inject, shows }) => {
      await addEve(worker);
      await inject(
        scripted(worker, {
          cause: `mount -t tmpfs -o mode=1777 lab /scratch
runuser -u ada -- sh -c 'mkdir /scratch/ada; touch /scratch/ada/thesis'
${asEve("cd /scratch; mkdir .cleaned .jobs; touch .cleaned/{ada,eve} .{cleaned,jobs}/$'x\\n4294967296 41c0 data'")}`,
          proof: 'test -e /scratch/ada/thesis',
          cure: 'umount /scratch',
        }),
      );
      await shows(worker, 'logins-upkeep', { member: worker.name, args: { cause: /^users can change/ } });
      const status = '/run/clusteros-tasks/clean-scratch/status.json';
      await exec(worker, 'chown -R root /scratch/.{cleaned,jobs}; chmod 755 /scratch');
      await untilOutput(worker, 'stat -c %U /scratch/eve', /^eve/, 90_000);
      await waitForHealthy(worker);
      // The agent cleans when it starts.
      await exec(worker, `rm -f ${status}; systemctl restart node-agent`);
      const { result } = JSON.parse(await untilOutput(worker, `cat ${status}`, /"done"/, 90_000));
      assert.deepEqual(result.cleaned, ['/scratch/eve']);
    },
  );

  row(
    'an agent whose disk stays full waits, says why, and continues by itself',
    async ({ controller, worker, inject }) => {
      await inject(stoppedAgent(worker));
      const makeRoom = await inject(
        scripted(worker, {
          cause: `rm -r /var/lib/clusteros/{spare,reserve}; ${fillDisk('/var/tmp')}`,
          proof: '! fallocate -l 1M /var/tmp/filler',
          cure: 'rm /var/tmp/filler*',
        }),
      );
      await exec(worker, 'systemctl start --no-block node-agent');
      await untilOutput(worker, 'clusterctl status', /data folder \S+ is full/, 60_000);
      const pid = await exec(worker, `echo ${agentPid}`);
      await makeRoom();
      await waitForHealthy(controller);
      assert.equal(await exec(worker, `echo ${agentPid}`), pid);
    },
  );
}
