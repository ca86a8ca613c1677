// Measures what the web page costs: the CPU time and memory of an agent with five open pages, compared with the same agent without any. The
// cluster has three members with real SLURM, and a job is running. Run "npm run bench:page" as root.
import { setTimeout as sleep } from 'node:timers/promises';
import { untilCluster } from '../test/harness/agents/agent-host.ts';
import { LabCluster } from '../test/harness/agents/lab-cluster.ts';
import type { Host } from '../test/harness/lab/host.ts';
import { submit } from '../test/harness/slurm/slurm-queue.ts';

const viewers = 5;
const rounds = 5;
const roundMs = 20_000;

interface Usage {
  /** Share of one core. */
  readonly cpu: number;
  readonly residentMib: number;
}

async function metric(host: Host, name: string): Promise<number> {
  const { stdout } = await host.run(['curl', '--silent', 'http://127.0.0.1:7480/metrics']);
  return Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(stdout)?.[1]);
}

async function usageOf(host: Host): Promise<Usage> {
  const read = () => metric(host, 'process_cpu_seconds_total');
  const [before, begunMs] = [await read(), performance.now()];
  await sleep(roundMs);
  const cpu = ((await read()) - before) / ((performance.now() - begunMs) / 1000);
  return { cpu, residentMib: (await metric(host, 'process_resident_memory_bytes')) / 2 ** 20 };
}

/** Keeps a page open for slightly longer than a round. @throws Error if the agent sent too little data */
async function watch(host: Host): Promise<void> {
  const { stdout } = await host.run(
    [
      'curl',
      '--silent',
      '--no-buffer',
      '--output',
      '/dev/null',
      '--write-out',
      '%{size_download}',
      '--max-time',
      String(roundMs / 1000 + 1),
      'http://127.0.0.1:7480/api/overview',
    ],
    { timeoutMs: 2 * roundMs },
  );
  if (Number(stdout) < 10_000) throw new Error(`a page received only ${stdout} bytes`);
}

function summary(values: readonly number[], digits: number): string {
  const sorted = values.toSorted((a, b) => a - b);
  const [median = 0, least = 0, most = 0] = [sorted[sorted.length >> 1], sorted[0], sorted.at(-1)];
  return `${median.toFixed(digits)} (${least.toFixed(digits)} to ${most.toFixed(digits)})`;
}

const cluster = new LabCluster({});
try {
  await cluster.start(3);
  const [host] = cluster.hosts as readonly [Host];
  await untilCluster(host, 120, 'members=3', 'healthy');
  await submit(host, 'sleep 1000');
  const results: Record<'closed' | 'open', Usage[]> = { closed: [], open: [] };
  for (let round = 1; round <= rounds; round++) {
    console.log(`round ${round} of ${rounds}`);
    results.closed.push(await usageOf(host));
    const pages = Array.from({ length: viewers }, () => watch(host));
    results.open.push(await usageOf(host));
    await Promise.all(pages);
  }
  for (const [pages, usages] of Object.entries(results))
    console.log(
      `${pages === 'open' ? viewers : 0} pages: ${summary(
        usages.map(({ cpu }) => cpu * 100),
        2,
      )} % of a core, ${summary(
        usages.map(({ residentMib }) => residentMib),
        0,
      )} MiB`,
    );
} finally {
  await cluster.stop();
}
