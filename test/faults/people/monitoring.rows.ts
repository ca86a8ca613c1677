// The page without a sign-in, the message at login, and a real Prometheus with our alert rules.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { stringify } from 'yaml';
import { assertUsable, openBrowser, replaceOverview } from '../../harness/cluster/browser.ts';
import { controllerOf } from '../../harness/cluster/cluster.ts';
import { until } from '../../harness/cluster/notebooks.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { followDocsOn } from '../../harness/cluster/operator.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import { missingFor } from '../../harness/lab/requirements.ts';
import { isolation, stoppedAgent } from '../../harness/rows/faults.ts';
import type { Row, Run, Tools } from '../../harness/rows/shared-cluster.ts';
import { submit } from '../../harness/slurm/slurm-queue.ts';
import { waitFor } from '../../harness/wait-for.ts';

const shipped = (name: string) =>
  readFileSync(new URL(`../../../deploy/grafana/${name}`, import.meta.url), 'utf8');
const folder = '/var/log/prometheus';

/** Resolves with a function that asks it. */
async function startPrometheus(host: Host, members: readonly Host[], undo: Tools['undo']) {
  host.writeFile(`${folder}/alerts.yaml`, shipped('alerts.yaml').replaceAll(/for: \d+m/g, 'for: 2s'));
  const settings = {
    global: { scrape_interval: '2s', evaluation_interval: '1s' },
    rule_files: ['alerts.yaml'],
    scrape_configs: [
      { job_name: 'clusteros', static_configs: [{ targets: members.map(({ ip }) => `${ip}:7480`) }] },
    ],
  };
  host.writeFile(`${folder}/prometheus.yml`, stringify(settings));
  await exec(host, `rm -rf ${folder}/data; promtool check rules ${folder}/alerts.yaml`);
  for (const { ip } of members)
    await exec(host, `set -o pipefail; curl -fsS ${ip}:7480/metrics | promtool check metrics`);
  const options = [
    `--config.file=${folder}/prometheus.yml`,
    `--storage.tsdb.path=${folder}/data`,
    '--web.listen-address=127.0.0.1:9090',
  ];
  const server = await host.spawn(['prometheus', ...options]);
  undo(() => server.kill('SIGKILL'));
  return async (path: string) =>
    JSON.parse(await exec(host, `curl -fsS '127.0.0.1:9090/api/v1/${path}'`)).data;
}

/** Repeats an assertion until it holds. */
const eventually = (what: string, check: () => Promise<void>) =>
  waitFor(() => check().then(() => true), { what, timeoutMs: 90_000 });

const view = (page: Page, name: string) => page.getByRole('link', { name, exact: true }).click();

async function readJobs(page: Page, host: Host): Promise<void> {
  await view(page, 'Jobs');
  const job = await submit(host, 'sleep 300', '--mem=10', '-wnode-a,node-c');
  await until(page, `[data-id="${job}"]`, 'running');
  const waiting = await submit(host, 'true', `--dependency=afterok:${job}`);
  await until(page, `[data-id="${waiting}"]`, 'depends on another job');
  await view(page, waiting);
  await until(page, '#why', `(afterok:${job}`);
}

/** These hosts cannot mount NFS. The rows of the data folders check what the agent sends. */
async function readDataFolders(page: Page, host: Host): Promise<void> {
  const sizes = { readOnly: false, sizeBytes: 40 * 2 ** 40, freeBytes: 12 * 2 ** 40 };
  const dataFolders = [
    { ...sizes, path: '/cluster-data/images', source: 'node-a:/mnt/raid', isAvailable: true },
    { ...sizes, path: '/cluster-data/scans', source: 'nas:/scans', isAvailable: false },
  ];
  await view(page, 'Overview');
  await replaceOverview(page, host, () => ({ dataFolders }));
  await until(page, '[aria-label="Data folders"]', /images.*12\.0 TiB of 40\.0 TiB free.*scans.*no response/);
  await until(page, 'main', 'past jobs are not recorded');
  await assertUsable(page);
}

const seeJobsAndDrain: Run<object> = async ({ a, b, c, shows }) => {
  await using browser = await openBrowser(c);
  const page = await browser.newPage();
  const errors: string[] = [];
  page.on('pageerror', error => errors.push(String(error)));
  // Without accounting, the request for the plots is refused.
  page.on(
    'console',
    each => each.type() === 'error' && !each.text().includes('409') && errors.push(each.text()),
  );
  await page.goto('http://127.0.0.1:7480/');
  await until(page, '#health', '3 of 3 machines online');
  await view(page, 'Machines');
  async function seeDrain(): Promise<void> {
    await shows(a, 'member-drained', { member: b.name, args: { reason: 'new fans' } });
    await until(page, '[data-id=node-b]', 'new fans');
    await untilOutput(
      c,
      'sh /opt/clusteros/deploy/motd/50-clusteros',
      /degraded\. node-b is drained: new fans/,
    );
  }
  await followDocsOn('Drain a machine for maintenance', a, {
    before: line => (line.includes('resume') ? seeDrain() : undefined),
  });
  await page.getByRole('link', { name: 'node-a', exact: true }).focus();
  await page.keyboard.press('Enter');
  await until(page, '[aria-label=Connections] td', /^up/);
  // Everybody on the machine can open the page there.
  assert.equal(await page.getByRole('button', { name: /^(Drain|Resume)/ }).count(), 0);
  await readJobs(page, c);
  assert.deepEqual(errors, []);
  await readDataFolders(page, c);
};

const loseMachine: Run<object> = async ({ lab, a, b, c, e, members, inject, shows, t, undo }) => {
  const missing = missingFor({ prometheus: 'prometheus' });
  if (missing) return t.skip(missing);
  const [lost, watched] = (await controllerOf(lab)) === b ? [c, b] : [b, c];
  const ask = await startPrometheus(e, members, undo);
  await submit(a, 'true', '--hold');
  const used =
    `${shipped('alerts.yaml')}${shipped('dashboard.json')}`.match(
      /(clusteros_(?!kubernetes_)|process_)[a-z_]+/g,
    ) ?? [];
  assert.ok(used.length > 10);
  await eventually('each metric of the rules and the dashboard', async () =>
    assert.deepEqual(new Set(used).difference(new Set(await ask('label/__name__/values'))), new Set()),
  );
  const firing = async (): Promise<string[]> =>
    (await ask('query?query=ALERTS')).result.map(
      ({ metric }: { metric: Record<string, string> }) =>
        `${metric.alertname} ${metric.node} ${metric.alertstate}`,
    );
  const untilQuiet = () => eventually('no alert', async () => assert.deepEqual(await firing(), []));
  await untilQuiet();
  await using browser = await openBrowser(watched);
  const page = await browser.newPage();
  await page.goto('http://127.0.0.1:7480/#/machines');
  const reconnect = await inject(isolation(lost));
  await shows(a, 'member-dead', { member: lost.name });
  await eventually('the alert', async () =>
    assert.ok((await firing()).includes(`NodeDown ${lost.name} firing`)),
  );
  await until(page, 'tbody', new RegExp(`^${lost.name}dead`));
  await until(page, 'header', /Needs attention/);
  await reconnect();
  await untilQuiet();
  await inject(stoppedAgent(watched));
  await until(page, '#stale', /out of date/);
};

export function monitoringRows(row: Row): void {
  row(
    'the page and the message at login show the jobs and a drain, and the page changes nothing',
    seeJobsAndDrain,
  );
  row('Prometheus and the page report a machine that is cut off, until it returns', loseMachine);
}
