// Opens the page of a cluster with 5,000 real jobs, as a user. Thirty members would overload this computer, so the last steps pick three of the
// six real ones in the agent's replies, or copy them. With SCREENSHOTS=1, it also writes the pictures for the documentation; with
// SCREENSHOTS=FOLDER, one of each view.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after } from 'node:test';
import type { Browser, Page } from 'playwright-core';
import type { Load__Output } from '../../../src/api/gen/clusteros/v1/Load.ts';
import type { Overview } from '../../../src/api/overview.ts';
import { databaseSocket } from '../../../src/integrations/slurm/accounting/database.ts';
import { assertUsable, missingForBrowser, openBrowser } from '../../harness/cluster/browser.ts';
import { controllerOf, labTree } from '../../harness/cluster/cluster.ts';
import { askAs } from '../../harness/cluster/notebooks.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { giveSize } from '../../harness/cluster/sizes.ts';
import { startCluster } from '../../harness/cluster/start.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards } from '../../harness/gpu/stand-ins.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';

const step = journey(missingForBrowser());
let [lab, a, browser, page] = [] as unknown as [Lab, Host, Browser, Page];
after(async () => {
  await browser?.close();
  await lab?.stop();
});

const as = async (user: string, script: string) =>
  (await asRoot(a, `runuser -u ${user} -- bash -e <<'END'\ncd /\n${script}\nEND`)).trim();
const until = (selector: string, hasText: string | RegExp) =>
  page
    .locator(selector)
    .filter({ hasText })
    .first()
    .waitFor({ timeout: 120_000 })
    .catch(async error => {
      throw new Error(`the page says: ${(await page.locator('main').innerText()).slice(0, 1500)}`, {
        cause: error,
      });
    });
const open = (view: string) => page.goto(`http://${a.ip}:745/#/${view}`);
let [array, failed, training] = ['', '', ''];

step('six members run a week of work, and have 5,000 jobs', async () => {
  lab = await startCluster({ hosts: 6, members: 0, tree: labTree(), accounting: true });
  a = lab.host('node-a');
  for (const [at, host] of lab.hosts.entries()) {
    if (at === 1 || at === 2) {
      await giveSize(host, { sockets: 1, coresPerSocket: 16, threadsPerCore: 1, memoryGib: 20 });
      await giveCards(host, at === 1 ? [cards.rtx3080, cards.rtx3080] : [cards.a6000, cards.a6000]);
    }
    if (at === 4) await giveCards(host, [cards.t4]);
    await asRoot(host, 'systemctl enable --now node-agent');
  }
  await asRoot(a, 'clusterctl wait --for healthy --for members=6 --timeout 8m');
  for (const user of ['ada', 'bob', 'cem']) await asRoot(a, `clusterctl user add ${user} --timeout 5m`);
  await waitForHealthy(a);
  const quiet = 'sbatch -Q -o /dev/null';
  for (const user of ['ada', 'bob', 'cem'])
    await as(
      user,
      `for n in $(seq 25); do ${quiet} -J prepare-$n -c2 --gres=gpu:$((n % 3 == 0)) --wrap true; done`,
    );
  await untilOutput(a, 'squeue -h', /^$/);
  // Spread these jobs over the last week, mostly in the daytime.
  const spread = `update lab_job_table set time_submit = @at := unix_timestamp() - (id_job % 7) * 86400 - 9000 - (crc32(id_job) % 200) * (crc32(-id_job) % 300),
time_eligible = @at, time_start = @at := @at + crc32(id_job) % 2400, time_end = least(unix_timestamp(), @at + 3000 + crc32(3 * id_job) % 20000)`;
  await asRoot(
    await controllerOf(lab),
    `runuser -u slurm -- mariadb --no-defaults --socket=${databaseSocket} slurm_acct_db -e '${spread}'`,
  );
  failed = await as(
    'ada',
    `cd; sbatch --parsable --wait -w node-a -J convert --wrap 'echo reading; ffmpeg' || true`,
  );
  const epochs =
    'for n in $(seq 3000); do echo epoch $n; timeout 0.$((n / 9 % 3 + 1)) sha1sum /dev/zero; sleep 0.7; done';
  training = await as(
    'ada',
    `cd; sbatch --parsable -J train -t 8:00:00 -w node-b --gres=gpu:1 --wrap '${epochs}'`,
  );
  for (const [user, options] of Object.entries({
    bob: '-J finetune -t 2-0 -w node-b',
    cem: '-J segment -t 90 -w node-c',
  }))
    await as(user, `${quiet} ${options} --gres=gpu:1 --wrap 'sleep 3000'`);
  // A drain waits for the jobs.
  array = await as(
    'bob',
    "sbatch --parsable -o /dev/null -J sweep -x node-b,node-c,node-e,node-f --array=1-2000%3 --wrap '[ $SLURM_ARRAY_TASK_ID -gt 12 ] && sleep 3000'",
  );
  await as('cem', `for n in $(seq 4922); do ${quiet} --begin=now+9hours -J fold-$n --wrap true; done`);
  await asRoot(a, "clusterctl member drain node-e --reason 'new fan on Tuesday'");
  await asRoot(a, `clusterctl user access allow ${a.ip}/32`);
  await lab.powerOff('node-f');
  browser = await openBrowser(a);
  page = await browser.newPage({ viewport: { width: 1200, height: 800 } });
  await page.goto(await as('ada', 'clusterctl user sign-in'));
  await page.getByRole('button', { name: 'Sign in as ada' }).click();
  await until('#me', 'ada');
});

step('the overview says what is free, as SLURM does, and plots a day and a week', async () => {
  await untilOutput(a, 'sinfo -h -n node-f -o %T', /drain|down/);
  await open('');
  await until('#health', '5 of 6 machines online');
  const [, idle] = (await asRoot(a, 'sinfo -h -o %C')).split('/');
  await until('#free', new RegExp(`GPUs1 of 5 free1 × RTX A6000, 1 not availableCores${idle} of \\d+ free`));
  await until('#own', /train.*running/);
  await until('[data-id=node-b] .gpu.own', /RTX 3080.*ada train7h \d+m left65 % busy/);
  await until('[data-id=node-e] .gpu', 'Not availablethe machine is drained');
  for (const period of ['Week', 'Day']) {
    await page.getByRole('link', { name: period }).click();
    for (const title of ['Cores in use', 'GPUs in use', 'Jobs waiting'])
      await until('figure:has(canvas)', new RegExp(`${title} (?!0 )`));
  }
});

step('all jobs can be filtered, the filter is in the URL, and an array is one row', async () => {
  await page.getByRole('link', { name: 'Jobs', exact: true }).click();
  await until('main', /5,0\d\d jobs of the last week/);
  await until(`[data-id="${array}"]`, /3 running, 1985 waiting, 12 failed/);
  await page.getByRole('link', { name: 'GPUs' }).click();
  await until('tbody', /^\d+segment.*?finetune.*?train/);
  await page.getByRole('link', { name: 'Time left' }).click();
  await until('tbody', /^\d+segment.*?train.*?finetune/);
  await page.getByRole('link', { name: 'Jobs', exact: true }).click();
  await page.getByRole('searchbox').fill('fold-4000');
  await until('main', '1 job of the last week');
  await page.getByRole('searchbox').fill('');
  await page.getByLabel('User').selectOption('ada');
  await page.getByRole('link', { name: 'failed' }).click();
  assert.match(page.url(), /#\/jobs\?user=ada&state=failed$/);
  await page.reload();
  await until('main', '1 job of the last week');
  await page.getByText('convert').click();
  await until('#why', 'exit code 127: a command was not found');
});

step('a running job has plots, and a command in its advice can be copied', async () => {
  await open(`jobs/${training}`);
  for (const caption of [/^Cores/, /^Memory.*MiB at most/, /^GPU.* 65 on average/])
    await until('figure:has(canvas)', caption);
  await until('.output', 'epoch');
  await page.getByRole('button', { name: /^Copy scontrol/ }).click();
  await open('jobs');
  await page.getByRole('searchbox').press('Control+V');
  assert.match(await page.getByRole('searchbox').inputValue(), /^scontrol update job=\d+ TimeLimit/);
});

step('machines with a problem come first, and the history has no routine', async () => {
  await open('machines');
  await until('tbody', /^node-edrained new fan on Tuesday.*?node-fdead.*?node-aalive/);
  await open('history');
  await until('#history', /node-f has failed.*drained node-e: new fan/);
  assert.doesNotMatch(
    String(await page.locator('#history').textContent()),
    /was assigned|users accounts on \S+ is ready/,
  );
});

/** @param condition in JavaScript */
async function realOverview(condition = 'true'): Promise<Overview> {
  const first = `new Promise(resolve => {
  new EventSource('/api/overview').onmessage = ({ data, target }) => {
    const overview = JSON.parse(data);
    if (${condition}) { target.close(); resolve(overview); }
  };
})`;
  await page.unrouteAll();
  await page.goto('http://127.0.0.1:7480/');
  return await page.evaluate<Overview>(first);
}

/** Makes the page show these members. */
async function show(overview: Overview, members: Overview['members']): Promise<void> {
  const body = `data: ${JSON.stringify({ ...overview, members })}\n\n`;
  await page.route('**/api/overview', route => route.fulfill({ contentType: 'text/event-stream', body }));
  await open('');
}

async function multiplyMembers(): Promise<void> {
  const real = await realOverview();
  const working = real.members.filter(({ state }) => state === 'alive');
  const copies = Array.from({ length: 24 }, (_, at) => ({
    ...(working[at % working.length] as Overview['members'][number]),
    name: `lab-${at + 1}`,
  }));
  await show(real, [...real.members, ...copies]);
  for (const isWeek of [false, true]) {
    const answer = await askAs({ name: 'ada', page }, 'load', { isWeek });
    const load: Load__Output = JSON.parse(answer.replace(/^200 /, ''));
    const scaled = (values: readonly number[]) => values.map(each => each * 3);
    const json = { ...load, cores: scaled(load.cores), gpus: scaled(load.gpus) };
    await page.route('**/api/load', route =>
      route.request().postDataJSON().isWeek === isWeek ? route.fulfill({ json }) : route.fallback(),
    );
  }
  await page.reload();
}

/** @param pictures the names for the documentation, by view, width and colour scheme */
async function checkViews(size: number, pictures: Readonly<Record<string, string>>): Promise<void> {
  const { SCREENSHOTS: wanted = '' } = process.env;
  const views = {
    '': 'canvas',
    '?period=week': 'canvas',
    jobs: 'tbody',
    [`jobs/${failed}`]: '#why',
    [`jobs/${training}`]: 'canvas',
    machines: 'tbody',
    'machines/node-c': '[aria-label=Connections] td',
    people: 'tbody',
    history: '#history li',
  };
  for (const [view, selector] of Object.entries(views)) {
    await open(view);
    await until(selector, '');
    await assertUsable(page, async (width, scheme) => {
      const name = `${view.replace(/\W/g, '-')}-${width}-${scheme}`;
      if (wanted.startsWith('/'))
        await page.screenshot({ path: `${wanted}/${size}-${name}.png`, fullPage: true });
      if (wanted && pictures[name])
        await page.screenshot({
          path: join(import.meta.dirname, `../../../docs/images/${pictures[name]}.png`),
        });
    });
  }
}

step('with thirty members, each view works at each width, in light and dark', async () => {
  await multiplyMembers();
  await checkViews(30, { 'jobs-360-dark': 'page-dark', 'jobs-1200-light': 'page-jobs' });
});

step('and so it does with three', async () => {
  await asRoot(
    a,
    'scancel --state=pending; clusterctl member resume node-e; clusterctl member remove node-f --yes',
  );
  await waitForHealthy(a);
  const real = await realOverview('overview.jobsWaiting === 0');
  await show(real, real.members.slice(0, 3));
  await checkViews(3, { '-1200-light': 'page-light' });
});
