// The server uses its own export while memory is short. Writing a page back then needs nfsd, DRBD and tailscaled, which all need memory.
import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { asUser, atHome } from '../../harness/cluster/cluster.ts';
import { secondsSince, untilOutput } from '../../harness/cluster/observe.ts';
import { copiesOn, newStorageMachines } from '../../harness/cluster/replicated.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import { groundWire } from '../../harness/lab/network.ts';
import { ControlServer } from '../../harness/tailnet/control-server.ts';
import { buildTools, missingForTailnet, tailscalePackage, toolsFolder } from '../../harness/tailnet/tools.ts';

/** Beside another lab, the job has taken 28 minutes. */
const timeoutMs = 3_600_000;
const step = journey(missingForKernel() ?? missingForTailnet(), timeoutMs);
const memoryMib = 1536;
let a: Host;
let b: Host;

step('two machines keep their copies over a real tailnet', async () => {
  buildTools();
  const lab = await newStorageMachines({
    hosts: 3,
    wire: groundWire,
    ownKernels: { hosts: 2, memoryMib },
  });
  [a, b] = lab.hosts as [Host, Host];
  const outside = lab.host('node-c');
  cpSync(`${toolsFolder}/headscale`, outside.outside(`${toolsFolder}/headscale`));
  const control = new ControlServer(outside);
  await control.start();
  const key = await control.createKey({ tags: ['tag:cluster'], isReusable: true });
  for (const host of [a, b]) {
    for (const { path, copy, text = '', mode = 0o644 } of tailscalePackage.entries)
      host.writeFile(path, copy ? readFileSync(copy) : text, { mode });
    // On these kernels, tailscaled moves only some hundred packets a second.
    await asRoot(host, 'echo TS_DEBUG_MTU=60000 >>/etc/default/tailscaled');
  }
  // As in the image, there is no rpcbind.
  const signIn = `systemctl mask --now rpcbind.socket rpcbind; export TAILSCALE_AUTHKEY=${key} TAILSCALE_LOGIN_SERVER=${control.url}`;
  await asRoot(a, `${signIn}; clusterctl init --no-accounting --no-mpi; clusterctl user add ada`);
  await asRoot(b, `${signIn}; ${await asRoot(a, 'clusterctl invite')}`);
  await waitForHealthy(a);
  assert.deepEqual(await copiesOn(a), ['node-a', 'node-b']);
  assert.equal(await asRoot(b, `python3 /opt/knock.py ${a.ip} 649 22`), '22\n', 'the LAN');
});

step('a job on the server writes twice its memory, while another job fills the memory', async t => {
  const forJobsMib = Number(
    await asRoot(
      a,
      "scontrol show node node-a | awk -v RS='[ \\n]' -F= '/^RealMemory/ { n += $2 } /^MemSpecLimit/ { n -= $2 } END { print n }'",
    ),
  );
  const hold = (mib: number | string) =>
    `python3 -c "import time; held = b'x' * (${mib} << 20); print('full', flush=True); time.sleep(${timeoutMs / 1000})"`;
  // Both jobs share the only processor.
  await asRoot(a, 'scontrol update PartitionName=$(sinfo -h -o %R | head -n 1) OverSubscribe=FORCE:2');
  await atHome(
    a,
    `sbatch -w node-a --mem=${forJobsMib - 100} -o filler <<'END'\n#!/bin/sh\n${hold(forJobsMib - 130)}\nEND`,
  );
  await untilOutput(a, 'cat /cluster/home/ada/filler', /full/);
  // SLURM leaves memory to the system, so that alone would never make the kernel reclaim any.
  await a.spawn([
    'bash',
    '-c',
    `exec ${hold("$(awk '/^MemAvailable/ { print int($2 / 1024) - 250 }' /proc/meminfo)")}`,
  ]);
  const startMs = performance.now();
  const write = `yes | dd of=large bs=1M count=${2 * memoryMib} iflag=fullblock conv=fsync`;
  const { exitCode, stderr } = await a.run(asUser(`cd; srun -w node-a --mem=100 sh -c '${write}'`), {
    timeoutMs,
  });
  assert.equal(exitCode, 0, stderr);
  t.diagnostic(
    `${secondsSince(startMs)} s; ${await asRoot(a, 'grep -E "^(pgscan_(direct|kswapd)|oom_kill) " /proc/vmstat | xargs; free -m')}`,
  );
  assert.equal(
    await atHome(b, 'stat -c %s large; squeue -h -t running -o %j'),
    `${2 * memoryMib * 2 ** 20}\nsbatch\n`,
  );
  // A deadlock could also end by a timeout of DRBD, which would then begin a second resync.
  assert.equal(await asRoot(b, 'dmesg | grep -c "Began resync"'), '1\n');
});
