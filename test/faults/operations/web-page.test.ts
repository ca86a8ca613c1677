// Tests the web page with a real browser, on a cluster with real SLURM.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import type { Browser, Page } from 'playwright-core';
import type { Overview } from '../../../src/api/overview.ts';
import { untilCluster } from '../../harness/agents/agent-host.ts';
import { missingForServices, ServiceCluster } from '../../harness/agents/service-cluster.ts';
import { assertUsable, missingForBrowser, openBrowser } from '../../harness/cluster/browser.ts';
import type { Host } from '../../harness/lab/host.ts';
import { submit } from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForServices() ?? missingForBrowser(), 300_000);
/** All tests in this file share one cluster and one page, and run in order. */
const cluster = new ServiceCluster();
let browser: Browser | undefined;
let page: Page;
after(async () => {
  await browser?.close();
  await cluster.stop();
});

const pageAddress = 'http://127.0.0.1:7480/';
const appearMs = 30_000;
const host = (name: string): Host => cluster.lab.host(name);
const view = (name: string) => page.getByRole('link', { name, exact: true }).click();

/** Waits until the part of the page with this selector contains the text. */
async function until(selector: string, text: string | RegExp): Promise<void> {
  await page.locator(selector).filter({ hasText: text }).first().waitFor({ timeout: appearMs });
}

test('the page of any member shows the health, the nodes and the jobs', async () => {
  await cluster.start(3);
  await untilCluster(host('node-a'), 120, 'members=3', 'healthy');
  browser = await openBrowser(host('node-b'));
  page = await browser.newPage();
  const errors: string[] = [];
  page.on('pageerror', error => errors.push(String(error)));
  page.on('console', message => message.type() === 'error' && errors.push(message.text()));
  await page.goto(pageAddress);
  await until('#health', 'No problems found.');
  await view('Machines');
  for (const name of ['node-a', 'node-b', 'node-c']) await until(`[data-id=${name}]`, 'alive');
  await view('Jobs');
  const job = await submit(host('node-c'), 'sleep 300', '--job-name=train', '-N2', '-wnode-b,node-c');
  await until(`[data-id="${job}"]`, 'running');
  const waiting = await submit(host('node-c'), 'true', '--job-name=next', `--dependency=afterok:${job}`);
  await until(`[data-id="${waiting}"]`, 'depends on another job');
  await view(waiting);
  await until('#why', `(afterok:${job}`);
  // This cluster has no accounting, so the request for the plots is refused.
  assert.deepEqual(
    errors.filter(each => !each.includes('409')),
    [],
  );
});

test('a drained member and the name of the operator appear in the history', async () => {
  const reason = 'new memory on Tuesday';
  const drained = await host('node-c').run(['clusterctl', 'member', 'drain', 'node-a', '--reason', reason]);
  assert.equal(drained.exitCode, 0, drained.stderr);
  await view('Machines');
  await until('[data-id=node-a]', reason);
  await view('History');
  await until('#history', /on node-c drained node-a: new memory on Tuesday/);
});

test('the message at login contains the health', async () => {
  const script = new URL('../../../deploy/motd/50-clusteros', import.meta.url).pathname;
  let stdout = '';
  // The script waits only two seconds, which is not always enough on a busy computer. For a moment, the summary can also be about the
  // leader.
  const hasHealth = async () => {
    ({ stdout } = await host('node-c').run(['sh', script]));
    return /^Cluster lab: degraded\. node-a is drained: new memory on Tuesday\n/.test(stdout);
  };
  await waitFor(hasHealth, {
    timeoutMs: appearMs,
    what: 'the message to show the drain',
    explain: () => stdout,
  });
});

test('without accounting, the overview says why it has no plots', async () => {
  await view('Overview');
  await until('main', 'past jobs are not recorded');
  await assertUsable(page);
});

test('the overview shows the room in the data folders', async () => {
  const real = await page.evaluate<Overview>(`new Promise(resolve => {
  new EventSource('/api/overview').onmessage = ({ data, target }) => { target.close(); resolve(JSON.parse(data)); };
})`);
  // These hosts cannot mount NFS. faults/home/data.test.ts checks what the agent sends.
  const folder = { readOnly: false, sizeBytes: 40 * 2 ** 40, freeBytes: 12 * 2 ** 40 };
  const dataFolders = [
    { ...folder, path: '/cluster-data/images', source: 'node-a:/mnt/raid', isAvailable: true },
    { ...folder, path: '/cluster-data/scans', source: 'nas:/scans', isAvailable: false },
  ];
  const body = `data: ${JSON.stringify({ ...real, dataFolders })}\n\n`;
  await page.route('**/api/overview', route => route.fulfill({ contentType: 'text/event-stream', body }));
  await page.reload();
  await until('[aria-label="Data folders"]', /images.*12\.0 TiB of 40\.0 TiB free.*scans.*no response/);
  await assertUsable(page);
  await page.unrouteAll();
  await page.reload();
});

test('the details of a member can be opened with the keyboard', async () => {
  await view('Machines');
  await page.getByRole('link', { name: 'node-c', exact: true }).focus();
  await page.keyboard.press('Enter');
  await until('[aria-label=Connections] td', /^up/);
  // Everybody on the machine can open the page there, so it is read-only.
  assert.equal(await page.getByRole('button', { name: /^(Drain|Resume)/ }).count(), 0);
  await page.goBack();
});

test('the page reports a failed member, and old data when its own agent stops', async () => {
  cluster.agentOn('node-a').kill('SIGKILL');
  await until('[data-id=node-a]', 'dead');
  await until('header', /Needs attention/);
  cluster.agentOn('node-b').kill('SIGKILL');
  await until('#stale', /This page is out of date/);
});
