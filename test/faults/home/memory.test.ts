// The server uses its own export while memory is short. Writing a page back then needs nfsd, DRBD and tailscaled, which all need memory.
import assert from 'node:assert/strict';
import { asUser, atHome } from '../../harness/cluster/cluster.ts';
import { secondsSince, untilOutput } from '../../harness/cluster/observe.ts';
import { copiesOn, newTailnetCluster } from '../../harness/cluster/replicated.ts';
import { asRoot, journey } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import { missingForTailnet } from '../../harness/tailnet/tools.ts';

/** Beside another lab, the job has taken 28 minutes. */
const timeoutMs = 3_600_000;
const step = journey(missingForKernel() ?? missingForTailnet(), timeoutMs);
const memoryMib = 1536;
let a: Host;
let b: Host;

step('two machines keep their copies over a real tailnet', async () => {
  [a, b] = (await newTailnetCluster(2)).hosts as [Host, Host];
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
  await asRoot(a, 'scontrol update PartitionName=main OverSubscribe=FORCE:2');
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
