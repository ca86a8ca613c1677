// A workstation with Intel's fast and efficient cores. The kernel's files and slurmd's topology are stand-ins.
import assert from 'node:assert/strict';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { newMachines, startCluster } from '../../harness/cluster/start.ts';
import { hybridSysfs, hybridXml } from '../../harness/hybrid-processor.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';

journey()('ClusterOS and SLURM count the same cores, and jobs get the fast ones', async () => {
  const host = (await startCluster({ ...newMachines, hosts: 1 })).host('node-a');
  for (const [path, text] of Object.entries(hybridSysfs)) host.writeFile(`/opt/cpu/${path}`, text);
  host.writeFile('/opt/cpuinfo', Array.from({ length: 20 }, (_, at) => `processor\t: ${at}\n\n`).join(''));
  host.writeFile('/opt/topology.xml', hybridXml);
  await asRoot(
    host,
    `mount --bind /opt/cpu /sys/devices/system/cpu; mount --bind /opt/cpuinfo /proc/cpuinfo
systemctl set-environment HWLOC_XMLFILE=/opt/topology.xml`,
  );
  assert.match(
    await asRoot(host, 'HWLOC_XMLFILE=/opt/topology.xml slurmd -C'),
    /CPUs=12 /,
    'slurmd does not see the kinds',
  );
  await asRoot(host, 'clusterctl init --no-tailscale --no-shared-homes --no-accounting --no-mpi');
  assert.match(await asRoot(host, 'clusterctl member show node-a'), /jobs: 14 cores/);
  assert.match(await asRoot(host, 'scontrol show node node-a'), /CPUEfctv=14 CPUTot=14 /);
  await asRoot(host, 'clusterctl member tag node-a kind=workstation');
  await untilOutput(host, 'scontrol show node node-a', /CPUEfctv=10 .*CPUSpecList=10-13\b/s);
  await waitForHealthy(host);
  assert.match(await asRoot(host, 'clusterctl member show node-a'), /jobs: 10 cores/);
  assert.match(
    await asRoot(host, "srun -c10 --mem=100 sh -c 'scontrol -d show job $SLURM_JOB_ID'"),
    /CPU_IDs=0-9 /,
  );
});
