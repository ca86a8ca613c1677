// Tests the metrics and the alert rules with a real Prometheus server, which scrapes a cluster with real SLURM.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { after } from 'node:test';
import { stringify } from 'yaml';
import { clusterctl, untilCluster } from '../../harness/agents/agent-host.ts';
import { missingForServices, ServiceCluster, serviceLab } from '../../harness/agents/service-cluster.ts';
import { startCluster } from '../../harness/cluster/start.ts';
import type { Host } from '../../harness/lab/host.ts';
import { isInstalled } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const missing = isInstalled('prometheus') ? undefined : 'needs prometheus (package prometheus)';
const test = testUnless(missingForServices() ?? missing, 300_000);

/** The bystander has no system of its own, so that it can run this computer's Prometheus. */
class WatchedCluster extends ServiceCluster {
  protected override newLab(hosts: number) {
    return startCluster(serviceLab(hosts, hosts - 1));
  }
}

/** All tests in this file share one cluster and run in order. */
const cluster = new WatchedCluster({ 'http.bind': '0.0.0.0:7480' });
after(() => cluster.stop());

const folder = '/var/log/prometheus';
const files = new URL('../../../deploy/grafana/', import.meta.url).pathname;
const rules = readFileSync(`${files}alerts.yaml`, 'utf8');
const metricsTimeoutMs = 60_000;

async function ask(path: string): Promise<unknown> {
  const { stdout, stderr, exitCode } = await cluster.bystander.run([
    'curl',
    '--silent',
    '--show-error',
    '--globoff',
    `http://127.0.0.1:9090/api/v1/${path}`,
  ]);
  assert.equal(exitCode, 0, stderr);
  return (JSON.parse(stdout) as { readonly data: unknown }).data;
}

/** The current values of a metric, keyed by node. */
async function byNode(metric: string): Promise<Readonly<Record<string, string>>> {
  const { result } = (await ask(`query?query=${metric}`)) as {
    readonly result: readonly {
      readonly metric: Readonly<Record<string, string>>;
      readonly value: readonly [number, string];
    }[];
  };
  return Object.fromEntries(result.map(({ metric: { node = '' }, value }) => [node, value[1]]));
}

async function firing(): Promise<readonly string[]> {
  const { alerts } = (await ask('alerts')) as {
    readonly alerts: readonly { readonly state: string; readonly labels: Readonly<Record<string, string>> }[];
  };
  return alerts
    .filter(({ state }) => state === 'firing')
    .map(({ labels: { alertname, node } }) => `${alertname} ${node ?? ''}`.trim());
}

const until = (what: string, isTrue: () => Promise<boolean>) =>
  waitFor(async () => (await isTrue()) || undefined, { what, timeoutMs: metricsTimeoutMs });

test('Prometheus scrapes all members, and promtool accepts the metrics and the rules', async () => {
  await cluster.start(3, async () => {}, 1);
  const [first] = cluster.hosts as readonly [Host];
  await untilCluster(first, 120, 'members=3', 'healthy');
  const { bystander } = cluster;
  // Alerts should fire within the test, and not after a minute.
  bystander.writeFile(`${folder}/alerts.yaml`, rules.replaceAll(/for: \d+m/g, 'for: 2s'));
  bystander.writeFile(
    `${folder}/prometheus.yml`,
    stringify({
      global: { scrape_interval: '1s', evaluation_interval: '1s' },
      rule_files: ['alerts.yaml'],
      scrape_configs: [
        { job_name: 'clusteros', static_configs: [{ targets: cluster.hosts.map(({ ip }) => `${ip}:7480`) }] },
      ],
    }),
  );
  bystander.spawn([
    'prometheus',
    `--config.file=${folder}/prometheus.yml`,
    `--storage.tsdb.path=${folder}/data`,
    '--web.listen-address=127.0.0.1:9090',
  ]);
  await until('the metrics of all machines', async () => {
    const up = await byNode('clusteros_node_up').catch(() => ({}));
    return JSON.stringify(up) === JSON.stringify({ 'node-a': '1', 'node-b': '1', 'node-c': '1' });
  });
  const metrics = await first.run(['curl', '--silent', 'http://127.0.0.1:7480/metrics']);
  const checks = [
    await bystander.run(['promtool', 'check', 'metrics'], { input: metrics.stdout }),
    await bystander.run(['promtool', 'check', 'rules', `${folder}/alerts.yaml`]),
  ];
  for (const { exitCode, stdout, stderr } of checks) assert.equal(exitCode, 0, `${stdout}${stderr}`);
});

test('every metric in the alert rules and the dashboard exists', async () => {
  const used = globSync(`${files}{alerts.yaml,dashboard.json}`)
    .flatMap(file => readFileSync(file, 'utf8').match(/(clusteros|process)_[a-z_]+/g) ?? [])
    // This cluster has no Kubernetes, and no job has run yet.
    .filter(name => !name.startsWith('clusteros_kubernetes_') && name !== 'clusteros_slurm_jobs');
  assert.ok(used.length > 10);
  // SLURM's metrics come from the controller, which may be scraped later than the leader.
  for (const name of new Set(used))
    await until(name, async () => ((await ask('label/__name__/values')) as readonly string[]).includes(name));
});

test('an alert fires when a member dies, and ends when it returns', async () => {
  // Before the first scrape, Prometheus knows no leader.
  await until('the end of the first alerts', async () => (await firing()).length === 0);
  cluster.agentOn('node-b').kill('SIGKILL');
  await until('the alert', async () => (await firing()).includes('NodeDown node-b'));
  await cluster.restart('node-b');
  await until('the end of the alerts', async () => (await firing()).length === 0);
});

test('a removed member disappears from the metrics', async () => {
  cluster.agentOn('node-c').kill('SIGKILL');
  await until('the alert', async () => (await firing()).includes('NodeDown node-c'));
  await clusterctl(cluster.lab.host('node-a'), ['member', 'remove', 'node-c', '--no-rotate', '--yes']);
  for (const metric of ['clusteros_node_up', 'clusteros_node_cores', 'clusteros_slurm_allocated_cores'])
    await until(`${metric} without node-c`, async () => !Object.hasOwn(await byNode(metric), 'node-c'));
  await until('the end of the alert', async () => !(await firing()).includes('NodeDown node-c'));
});
