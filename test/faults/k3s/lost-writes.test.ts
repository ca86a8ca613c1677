// `clusterctl k3s recover` uses the newest remaining datastore. If three servers are killed during writes and one of them is lost, the
// newest datastore of the other two must contain every write that etcd had acknowledged. TRIALS sets the number of trials (default: 3).
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { LogEnd } from '../../../src/integrations/k3s/datastore/etcd-log.ts';
import { missingForServices } from '../../harness/agents/service-cluster.ts';
import { startCluster } from '../../harness/cluster/start.ts';
import { exec } from '../../harness/exec.ts';
import { joinToken, killK3s, startByHand, untilNodes } from '../../harness/k3s/k3s-by-hand.ts';
import { k3sLab } from '../../harness/k3s/k3s-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { missingForK3s } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const trials = Number(process.env.TRIALS ?? 3);
const test = testUnless(missingForServices() ?? missingForK3s(), 600_000 + trials * 300_000);
const program = fileURLToPath(new URL('../../harness/fixtures/etcd-writer.ts', import.meta.url));
const database = '/var/lib/rancher/k3s/server/db';
const secret = 'secret-of-the-lab';
let lab: Lab | undefined;
after(() => lab?.stop());

async function run(host: Host, argv: readonly string[]): Promise<string> {
  return (await exec(host, argv, { timeoutMs: 240_000 })).trim();
}

/**
 * Writes numbers to etcd through the first host, and then kills all three servers at slightly different times. Resolves with the last
 * number that etcd has acknowledged.
 */
async function writeAndDie(hosts: readonly Host[], key: string): Promise<number> {
  const writer = await (hosts[0] as Host).spawn([process.execPath, program, 'write', key]);
  await waitFor(() => writer.stdout.length > 50 || undefined, { what: 'fifty writes', timeoutMs: 60_000 });
  const order = hosts.toSorted(() => Math.random() - 0.5);
  for (const host of order) {
    await host.run(['pkill', '-KILL', '^k3s-']);
    await new Promise(resolve => setTimeout(resolve, Math.random() * 50));
  }
  await writer.exited;
  await Promise.all(hosts.map(killK3s));
  return Number(writer.stdout.at(-1));
}

/** Resets this host's datastore, reads the last number from it, and undoes the reset. */
async function keptBy(host: Host, key: string): Promise<number> {
  const label = `trial-${key}`;
  await run(host, [process.execPath, program, 'reset', label]);
  const found = await run(host, [
    'bash',
    '-c',
    `grep -aoE '<${key} [0-9]+>' ${database}/etcd/member/snap/db | tr -dc '0-9\\n ' | awk '{print $NF}' | sort -n | tail -1`,
  ]);
  await run(host, ['bash', '-c', `rm -rf ${database} && mv ${database}.before-${label} ${database}`]);
  return Number(found);
}

const isNewer = (a: LogEnd, b: LogEnd) => a.term > b.term || (a.term === b.term && a.index > b.index);

test(`in ${trials} trials, the newest remaining datastore contains every acknowledged write`, async t => {
  lab = await startCluster(k3sLab(3));
  const [first, ...others] = lab.hosts as [Host, Host, Host];
  await startByHand(first, 'server', { token: secret });
  await untilNodes(first, 1);
  const joins = { token: joinToken(first), joins: first };
  for (const [i, host] of others.entries()) {
    await startByHand(host, 'server', joins);
    await untilNodes(first, i + 2);
  }
  for (let trial = 1; trial <= trials;) {
    const key = `k${trial}`;
    const acknowledged = await writeAndDie(lab.hosts, key);
    const ends = new Map<Host, LogEnd>();
    for (const host of lab.hosts)
      ends.set(host, JSON.parse(await run(host, [process.execPath, program, 'end'])));
    const kept = new Map<Host, number>();
    // For each server, check what would remain if this server were lost.
    for (const lost of lab.hosts) {
      const [one, other] = lab.hosts.filter(host => host !== lost) as [Host, Host];
      const newest = isNewer(ends.get(one) as LogEnd, ends.get(other) as LogEnd) ? one : other;
      if (!kept.has(newest)) kept.set(newest, await keptBy(newest, key));
      t.diagnostic(
        `trial ${trial}, without ${lost.name}: last write on ${newest.name}: ${kept.get(newest)}, last acknowledged write: ${acknowledged}`,
      );
      assert.ok(
        (kept.get(newest) ?? 0) >= acknowledged,
        `${newest.name} only has ${kept.get(newest)} of ${acknowledged} acknowledged writes`,
      );
      trial += 1;
    }
    if (trial > trials) return;
    await startByHand(first, 'server', { token: secret });
    for (const host of others) await startByHand(host, 'server', joins);
    await untilNodes(first, 3);
  }
});
