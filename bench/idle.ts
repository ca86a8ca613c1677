// Measures what an idle member costs, with replicated homes and accounting: the agent with its children, and beside it the daemons that it
// manages. Needs root and mmdebstrap. CLUSTEROS_TEST_PACKAGE=FILE measures another package.
import { setTimeout as sleep } from 'node:timers/promises';
import { controllerOf, shell, startCluster } from '../test/harness/cluster/cluster.ts';
import type { Host } from '../test/harness/lab/host.ts';

const runs = 5;
const runS = 60;
/** The agent polls less once nothing has changed for two minutes. */
const settleS = 150;

const counters = `cpu() { awk '/usage_usec/ { print $2 }' /sys/fs/cgroup/$1/cpu.stat; }
echo $(cpu clusteros.slice/node-agent.service) $(cpu .) $(cat /proc/sys/kernel/ns_last_pid) $(du -sb /var/log | cut -f1)`;
const read = async (host: Host) => (await shell(host, counters)).split(' ').map(Number);

const columns: Readonly<Record<string, (used: readonly number[]) => number>> = {
  'agent, % of a core': ([agent = 0]) => agent / runS / 1e4,
  'all else, % of a core': ([agent = 0, all = 0]) => (all - agent) / runS / 1e4,
  'process IDs a minute': ([, , pids = 0]) => (pids * 60) / runS,
  'logs, MB a day': ([, , , bytes = 0]) => (bytes * 86_400) / runS / 1e6,
};

const lab = await startCluster();
try {
  const controller = await controllerOf(lab);
  // Only the soak needs the library that slows down disks.
  for (const host of lab.hosts) await shell(host, 'rm /etc/ld.so.preload');
  for (let leftS = settleS; leftS > 0; leftS -= 10) {
    console.log(`letting the cluster settle for ${leftS} s`);
    await sleep(10_000);
  }
  const samples = [await Promise.all(lab.hosts.map(read))];
  for (let run = 1; run <= runs; run++) {
    console.log(`measuring minute ${run} of ${runs}`);
    await sleep(runS * 1000);
    samples.push(await Promise.all(lab.hosts.map(read)));
  }
  const rows = lab.hosts.map((host, at) => {
    const used = samples
      .slice(1)
      .map((sample, run) => sample[at]?.map((value, n) => value - (samples[run]?.[at]?.[n] ?? 0)) ?? []);
    const cells = Object.entries(columns).map(([title, figure]) => {
      const all = used
        .map(figure)
        .sort((a, b) => a - b)
        .map(each => each.toFixed(1));
      return [title, `${all[Math.floor(runs / 2)]} (${all[0]} to ${all.at(-1)})`];
    });
    return [host === controller ? `${host.name} (controller)` : host.name, Object.fromEntries(cells)];
  });
  console.table(Object.fromEntries(rows));
} finally {
  await lab.stop();
}
