// Tests the web page with a real browser, on a cluster with real SLURM.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { after } from 'node:test';
import type { Browser, Page } from 'playwright-core';
import type { Overview } from '../../../src/api/overview.ts';
import { clusterctlProgram, untilCluster } from '../../harness/agents/agent-host.ts';
import { LabCluster } from '../../harness/agents/lab-cluster.ts';
import { missingForBrowser, openBrowser } from '../../harness/cluster/browser.ts';
import type { Host } from '../../harness/lab/host.ts';
import { missingForSlurm } from '../../harness/lab/requirements.ts';
import { submit } from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForSlurm() ?? missingForBrowser(), 300_000);
/** All tests in this file share one cluster and one page, and run in order. */
const cluster = new LabCluster({});
let browser: Browser | undefined;
let page: Page;
after(async () => {
  await browser?.close();
  await cluster.stop();
});

const pageAddress = 'http://127.0.0.1:7480/';
const appearMs = 30_000;
const host = (name: string): Host => cluster.lab.host(name);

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
  for (const name of ['node-a', 'node-b', 'node-c']) await until(`[data-member=${name}]`, 'alive');
  const job = await submit(host('node-c'), 'sleep 300', '--job-name=train', '-N2', '-wnode-b,node-c');
  await until(`[data-job="${job}"]`, 'running');
  const waiting = await submit(host('node-c'), 'true', '--job-name=next', `--dependency=afterok:${job}`);
  await until(`[data-job="${waiting}"]`, 'waiting for another job');
  assert.deepEqual(errors, []);
});

test('a drained member and the name of the operator appear in the history', async () => {
  const reason = 'new memory on Tuesday';
  const drained = await host('node-c').run([
    clusterctlProgram,
    'member',
    'drain',
    'node-a',
    '--reason',
    reason,
  ]);
  assert.equal(drained.exitCode, 0, drained.stderr);
  await until('[data-member=node-a]', reason);
  await until('#activity', /on node-c drained node-a: new memory on Tuesday/);
});

test('the message at login contains the health', async () => {
  const script = new URL('../../../deploy/motd/50-clusteros', import.meta.url).pathname;
  const env = { PATH: `${dirname(clusterctlProgram)}:${process.env.PATH}` };
  let stdout = '';
  // The script waits only two seconds, which is not always enough on a busy computer. For a moment, the summary can also be about the
  // leader.
  const hasHealth = async () => {
    ({ stdout } = await host('node-c').run(['sh', script], { env }));
    return /^Cluster lab: degraded\. node-a is drained: new memory on Tuesday\n/.test(stdout);
  };
  await waitFor(hasHealth, {
    timeoutMs: appearMs,
    what: 'the message to show the drain',
    explain: () => stdout,
  });
});

test('the page works at each width, in light and dark, and has no accessibility faults', async () => {
  const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
  for (const width of [360, 1024, 1920])
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.setViewportSize({ width, height: 900 });
      await page.emulateMedia({ colorScheme });
      const overflow = await page.evaluate(
        'document.documentElement.scrollWidth - document.documentElement.clientWidth',
      );
      assert.equal(overflow, 0, `the page is wider than ${width} pixels`);
      // The page's own policy forbids scripts from elsewhere, so the browser evaluates the checker directly.
      await page.evaluate(axe);
      const { violations } = (await page.evaluate('axe.run()')) as {
        readonly violations: readonly {
          readonly id: string;
          readonly impact: string;
          readonly nodes: unknown;
        }[];
      };
      assert.deepEqual(violations, [], `${width} ${colorScheme}`);
    }
});

test('with 30 nodes and 1,000 jobs, the page is three screens long, and shows a failed node first', async t => {
  const submitted = await host('node-c').run(
    ['sh', '-ec', 'for n in $(seq 1000); do sbatch -Q --hold -J sweep-$n --wrap true; done'],
    { timeoutMs: 240_000 },
  );
  assert.equal(submitted.exitCode, 0, submitted.stderr);
  await until('#jobs', '1001 waiting');
  const real = await page.evaluate<Overview>(
    "new Promise(resolve => { new EventSource('/api/overview').onmessage = ({ data, target }) => { target.close(); resolve(JSON.parse(data)); }; })",
  );
  const members = Array.from({ length: 30 }, (_, at) => ({
    ...real.members[1],
    name: `node-${at}`,
    state: at === 20 ? 'dead' : 'alive',
  }));
  const large = await (browser as Browser).newPage({ viewport: { width: 1280, height: 1080 } });
  t.after(() => large.close());
  await large.route('**/api/overview', route =>
    route.fulfill({
      contentType: 'text/event-stream',
      body: `data: ${JSON.stringify({ ...real, members })}\n\n`,
    }),
  );
  await large.goto(pageAddress);
  assert.match((await large.locator('#nodes tbody tr').first().textContent()) ?? '', /^node-20dead/);
  assert.ok((await large.evaluate<number>('document.documentElement.scrollHeight')) < 3 * 1080);
});

test('the details of a member can be opened and closed with the keyboard', async () => {
  await page.getByRole('button', { name: 'node-c', exact: true }).focus();
  await page.keyboard.press('Enter');
  await until('dialog', /Connections/);
  await until('dialog td', /^up/);
  // Everybody on the machine can open the page there, so it is read-only.
  assert.equal(await page.getByRole('button', { name: /Drain|Cancel/ }).count(), 0);
  await page.keyboard.press('Escape');
  assert.equal(await page.locator('dialog[open]').count(), 0);
});

test('the page reports a failed member, and old data when its own agent stops', async () => {
  cluster.agentOn('node-a').kill('SIGKILL');
  await until('[data-member=node-a]', 'dead');
  await until('#health', /Needs attention/);
  cluster.agentOn('node-b').kill('SIGKILL');
  await until('#stale', /This page is out of date/);
});
