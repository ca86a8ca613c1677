// Runs the real SLURM on lab hosts without an agent. If this test passes, a failure in a test of the SLURM integration is probably not
// caused by the lab.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after } from 'node:test';
import type { Host } from '../../harness/lab/host.ts';
import { Lab } from '../../harness/lab/lab.ts';
import { must } from '../../harness/lab/machine.ts';
import { missingForSlurm } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForSlurm(), 120_000);
let lab: Lab | undefined;
after(() => lab?.stop());

const slurmConf = (controller: Host) => `ClusterName=lab
SlurmctldHost=${controller.name}(${controller.ip})
SlurmctldParameters=enable_configless
AuthType=auth/munge
CredType=cred/munge
SlurmUser=slurm
StateSaveLocation=/var/lib/slurm/slurmctld
SlurmdSpoolDir=/var/spool/slurmd
SlurmctldPidFile=/run/slurmctld.pid
SlurmdPidFile=/run/slurmd.pid
SlurmctldLogFile=/var/log/slurm/slurmctld.log
SlurmdLogFile=/var/log/slurm/slurmd.log
MpiDefault=none
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
JobAcctGatherType=jobacct_gather/none
AccountingStorageType=accounting_storage/none
SelectType=select/cons_tres
SelectTypeParameters=CR_Core_Memory
ReturnToService=2
MaxNodeCount=64
TreeWidth=65533
PartitionName=main Nodes=ALL Default=YES MaxTime=INFINITE State=UP
`;

async function startMunge(host: Host, key: Uint8Array): Promise<void> {
  const [uid = 0, gid = 0] = (await must(host, ['stat', '--format=%u %g', '/var/lib/munge']))
    .split(' ')
    .map(Number);
  host.writeFile('/etc/munge/munge.key', key, { mode: 0o400, owner: { uid, gid } });
  await must(host, ['install', '-d', '-o', 'munge', '-g', 'munge', '-m', '0755', '/run/munge']);
  const asMunge = ['setpriv', '--reuid', 'munge', '--regid', 'munge', '--clear-groups'];
  await must(host, [...asMunge, 'munged', '--origin', '127.0.0.1']);
}

test('a job can run on three hosts at the same time if they are dynamic SLURM nodes', async () => {
  lab = await Lab.start({ hosts: 3 });
  const controller = lab.host('node-a');
  const key = randomBytes(1024);
  await Promise.all(lab.hosts.map(host => startMunge(host, key)));
  controller.writeFile('/etc/slurm/slurm.conf', slurmConf(controller));
  await must(controller, ['slurmctld']);
  await waitFor(async () => (await controller.run(['timeout', '3', 'squeue', '-h'])).exitCode === 0, {
    what: 'slurmctld to respond',
  });
  for (const host of lab.hosts) await must(host, ['slurmd', '-Z', '--conf-server', `${controller.ip}:6817`]);
  await waitFor(async () => (await must(controller, ['sinfo', '-h', '-o', '%D %t'])).trim() === '3 idle', {
    what: 'three idle nodes',
  });
  const output = await must(lab.host('node-c'), ['srun', '-N3', '-l', 'hostname']);
  const names = output
    .trim()
    .split('\n')
    .map(line => line.replace(/^\d+: /, ''));
  assert.deepEqual(
    names.sort(),
    lab.hosts.map(host => host.name),
  );
});
