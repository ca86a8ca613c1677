// ada opens the page of a busy cluster. For thirty members, the test copies the real ones in the agent's replies.
// With SCREENSHOTS=1, it also writes the pictures for the documentation; with SCREENSHOTS=FOLDER, one of each view.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { databaseSocket, schema } from '../../../src/integrations/slurm/accounting/database.ts';
import { assertUsable, replaceOverview } from '../../harness/cluster/browser.ts';
import { controllerOf } from '../../harness/cluster/cluster.ts';
import { openLaptop, until } from '../../harness/cluster/notebooks.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { allowNetwork, type Researchers, sleeper } from '../../harness/cluster/researchers.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

/** More than the 300 that the overview lists, and than the 100 on one page. */
const waitingJobs = 320;

/** Spreads some jobs over the last week, mostly in the daytime. */
async function makeHistory({ lab, complete }: Researchers): Promise<void> {
  await complete('sbatch -J prepare -o /dev/null --array=1-7 --gres=gpu:1 --wrap true');
  await untilOutput(
    await controllerOf(lab),
    'sacct -aXn --name=prepare -o state | grep -c COMPLETED',
    /^([7-9]|\d\d)/,
  );
  const spread = `update lab_job_table set time_submit = @at := unix_timestamp() - (id_job % 7) * 86400 - 9000 - (crc32(id_job) % 200) * (crc32(-id_job) % 300),
time_eligible = @at, time_start = @at := @at + 600 + crc32(id_job) % 2400, time_end = least(unix_timestamp(), @at + 3000 + crc32(3 * id_job) % 20000) where job_name = "prepare"`;
  await asRoot(
    await controllerOf(lab),
    `runuser -u slurm -- mariadb --no-defaults --socket=${databaseSocket} ${schema} -e '${spread}'`,
  );
}

async function submitJobs({ a, bob, submit }: Researchers) {
  const epochs = 'for n in $(seq 900); do echo epoch $n; timeout 0.1 sha1sum /dev/zero; sleep 0.9; done';
  const training = await submit(`sbatch -J train -t 8:00:00 --gres=gpu:a6000:1 --wrap '${epochs}'`);
  const failed = await submit("sbatch -w node-a -J convert --wrap 'echo reading; ffmpeg'");
  for (const options of ['-J finetune -t 2-0', '-J segment -t 90'])
    await submit(sleeper(`${options} --gres=gpu:t4:1`), 'bob');
  const sweep = "--array=1-2000%2 --wrap '[ $SLURM_ARRAY_TASK_ID -gt 3 ] && sleep 900'";
  const array = await submit(`sbatch -o /dev/null -J sweep -w node-b ${sweep}`, 'bob');
  await bob(`for n in $(seq ${waitingJobs}); do sbatch -Q --begin=now+9hours -J fold-$n --wrap true; done`);
  await asRoot(a, "clusterctl member drain node-c --reason 'new fan on Tuesday'");
  return { training, failed, array };
}

type Jobs = Awaited<ReturnType<typeof submitJobs>>;

const open = (page: Page, view: string) => page.goto(`${new URL(page.url()).origin}/#/${view}`);
const click = (page: Page, name: string) => page.getByRole('link', { name, exact: true }).click();

/** It says what is free, as SLURM does, and plots a day and a week. */
async function readOverview({ a }: Researchers, page: Page): Promise<void> {
  await until(page, '#health', '3 of 3 machines online');
  await untilOutput(a, 'squeue -h -t running -n sweep -o %K | sort | xargs', /^4 5\n$/);
  const [, idle] = (await asRoot(a, 'sinfo -h -o %C')).split('/');
  await until(page, '#free', new RegExp(`GPUs2 of 7 free.*1 × T4, 2 not availableCores${idle} of \\d+ free`));
  await until(page, '#own', /train.*running/);
  await until(page, '[data-id=node-a] .gpu.own', /RTX A6000.*ada train7h \d+m left7 % busy/);
  await until(page, '[data-id=node-c] .gpu', 'Not availablethe machine is drained');
  for (const period of ['Week', 'Day']) {
    await click(page, period);
    for (const title of ['Cores in use', 'GPUs in use', 'Jobs waiting'])
      await until(page, 'figure:has(canvas)', new RegExp(`${title} (?!0 )`));
  }
}

/** The filter is in the URL, and an array is one row. */
async function filterJobs(page: Page, { array }: Jobs): Promise<void> {
  await click(page, 'Jobs');
  await until(page, 'p.bar', /^[3-9]\d\d jobs of the last week/);
  await until(page, `[data-id="${array}"]`, /2 running, 1995 waiting, 3 failed/);
  await open(page, 'jobs?state=running');
  await page.getByRole('link', { name: 'Time left' }).click();
  await until(page, 'tbody', /^\d+segment.*?train.*?finetune/);
  await page.getByRole('link', { name: 'GPUs' }).click();
  await until(page, 'tbody', /^\d+segment.*?finetune.*?train/);
  await click(page, 'Jobs');
  await page.getByRole('searchbox').fill(`fold-${waitingJobs - 1}`);
  await until(page, 'p.bar', /^1 job of/);
  await page.getByRole('searchbox').fill('');
  await page.getByLabel('User').selectOption('ada');
  await click(page, 'failed');
  assert.match(page.url(), /#\/jobs\?user=ada&state=failed$/);
  await page.reload();
  await until(page, 'tbody', /^(?!.*(bob|running)).*convert/);
  await page.getByText('convert').first().click();
  await until(page, '#why', 'exit code 127');
}

async function readOtherViews(page: Page, { training }: Jobs): Promise<void> {
  await open(page, `jobs/${training}`);
  for (const caption of [/^Cores/, /^Memory.*MiB at most/, /^GPU.* 7 on average/])
    await until(page, 'figure:has(canvas)', caption);
  await until(page, '.output', 'epoch');
  await page.getByRole('button', { name: /^Copy scontrol/ }).click();
  await open(page, 'jobs');
  await page.getByRole('searchbox').press('Control+V');
  assert.match(await page.getByRole('searchbox').inputValue(), /^scontrol update job=\d+ TimeLimit/);
  await open(page, 'machines');
  await until(page, 'main', /GiB free.*RTX A6000.*°Cada \d+/);
  await until(page, 'tbody', /^node-cdrained new fan on Tuesday.*?node-aalive/);
  await open(page, 'people');
  await until(page, 'tbody', /ada\d/);
  await open(page, 'history');
  await until(page, '#history', /on node-a drained node-c: new fan/);
  assert.doesNotMatch(
    String(await page.locator('#history').textContent()),
    /was assigned|accounts on \S+ is ready/,
  );
}

/** The names of the documentation's pictures, by the number of members, view, width and colour scheme. */
const pictures: Readonly<Record<string, string>> = {
  '3--1200-light': 'page-light',
  '3-jobs-360-dark': 'page-dark',
  '3-jobs-1200-light': 'page-jobs',
};

/** @param views each with a selector that shows when it has loaded */
async function checkViews(page: Page, size: number, views: Readonly<Record<string, string>>): Promise<void> {
  const { SCREENSHOTS: wanted = '' } = process.env;
  for (const [view, selector] of Object.entries(views)) {
    await open(page, view);
    await until(page, selector, '');
    await assertUsable(page, async (width, scheme) => {
      const name = `${size}-${view.replace(/\W/g, '-')}-${width}-${scheme}`;
      if (wanted.startsWith('/')) await page.screenshot({ path: `${wanted}/${name}.png`, fullPage: true });
      if (wanted && pictures[name])
        await page.screenshot({
          path: join(import.meta.dirname, `../../../docs/images/${pictures[name]}.png`),
        });
    });
  }
}

export function pageRows(row: Row<Researchers>): void {
  row("the page shows a busy lab's jobs and cards at each width, in light and dark", async lab => {
    const { a, outside, undo } = lab;
    await allowNetwork(a, undo, `${outside.ip}/32`);
    await makeHistory(lab);
    undo(() => asRoot(a, 'clusterctl member resume node-c'));
    const jobs = await submitJobs(lab);
    await using laptop = await openLaptop(lab);
    const { page } = await laptop.signIn('ada');
    await readOverview(lab, page);
    await filterJobs(page, jobs);
    await readOtherViews(page, jobs);
    await asRoot(a, 'scancel --state=pending; clusterctl member resume node-c');
    await checkViews(page, 3, {
      [`jobs/${jobs.failed}`]: '#why',
      [`jobs/${jobs.training}`]: 'canvas',
      'machines/node-b': '[aria-label=Connections] td',
      people: 'tbody',
      history: '#history li',
      jobs: 'tbody',
      '': 'canvas',
    });
    await replaceOverview(page, a, ({ members }) => ({
      members: Array.from({ length: 10 }).flatMap((_, at) =>
        members.map(each => ({ ...each, name: `${each.name}${at}` })),
      ),
    }));
    await until(page, '#health', '30 of 30');
    await checkViews(page, 30, { '?period=week': 'canvas', machines: 'tbody' });
  });
}
