// Two users on one machine start notebooks from the page in Chromium, and one attacks the other. The steps are the same with Tailscale and
// without.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { asRoot } from '../journey.ts';
import type { Host } from '../lab/host.ts';
import { openBrowser } from './browser.ts';
import { untilOutput } from './observe.ts';
import type { People } from './people.ts';

/** uv unpacks JupyterLab on a busy computer. */
const notebookMs = 300_000;

export interface Person {
  readonly name: string;
  /** Has the cluster's page open, as this person. */
  readonly page: Page;
}

export const asPerson = (host: Host, name: string, script: string) =>
  asRoot(host, `runuser -l ${name} -c 'bash -e' <<'END'\n${script}\nEND`);

export const until = (page: Page, selector: string, hasText: string | RegExp, timeout = 90_000) =>
  page.locator(selector).filter({ hasText }).first().waitFor({ timeout });

export const linkIn = (text: string) => /^http:\S+$/m.exec(text)?.[0] ?? assert.fail(text);

/** Starts a browser on the users' laptop. */
export async function openLaptop({ a, outside, ssh }: People) {
  const browser = await openBrowser(outside);
  const signInLink = async (name: string) => linkIn(await ssh(name, a, 'clusterctl user sign-in'));
  /** Opens a link in a browser profile of its own. */
  async function visit(name: string, link: string): Promise<Person> {
    const page = await (await browser.newContext()).newPage();
    // The script of TensorBoard has megabytes, which a busy computer takes long to load.
    await page.goto(link, { timeout: 180_000 });
    if (link.includes('#/sign-in')) await page.getByRole('button', { name: `Sign in as ${name}` }).click();
    return { name, page };
  }
  async function signIn(name: string): Promise<Person> {
    const person = await visit(name, await signInLink(name));
    await until(person.page, '#me', name);
    return person;
  }
  return { signInLink, visit, signIn, [Symbol.asyncDispose]: () => browser.close() };
}

export type Laptop = Awaited<ReturnType<typeof openLaptop>>;

/** Fills in the dialog, and presses Start. */
export async function requestNotebook({ page }: Person, gpus: string | RegExp, folder = ''): Promise<void> {
  await page.getByRole('link', { name: 'Overview' }).click();
  await page.getByRole('button', { name: 'Start a notebook' }).click();
  const dialog = page.getByRole('dialog', { name: 'Start a notebook' });
  const label = await dialog.locator('[name=gpus] option').filter({ hasText: gpus }).first().textContent();
  await dialog.locator('[name=gpus]').selectOption({ label: label ?? '' });
  await dialog.locator('[name=minutes]').selectOption({ label: '2 hours' });
  await dialog.locator('[name=folder]').fill(folder);
  await dialog.getByRole('button', { name: 'Start' }).click();
}

/** Clicks on the link once it is there. Resolves with the new tab, and with the link. */
export async function openNotebook({ page }: Person): Promise<{ lab: Page; link: string }> {
  await until(page, '.notebook', /Open JupyterLab|failed/, notebookMs);
  assert.doesNotMatch(String(await page.locator('.notebook').first().textContent()), /failed/);
  const button = page.getByRole('link', { name: 'Open JupyterLab' });
  const link = String(await button.getAttribute('href'));
  const [lab] = await Promise.all([page.context().waitForEvent('page'), button.click()]);
  return { lab, link };
}

/** Creates a notebook in JupyterLab, and resolves with the output of one cell. */
export async function runCell(lab: Page, code: string): Promise<string> {
  lab.setDefaultTimeout(notebookMs / 2);
  await lab.locator('.jp-LauncherCard[data-category="Notebook"]').first().click();
  await lab.getByText(/Python 3 \(ipykernel\) \| Idle/).waitFor();
  await lab.locator('.jp-Cell .cm-content').first().fill(code);
  await lab.keyboard.press('Shift+Enter');
  await lab.locator('.jp-InputPrompt').filter({ hasText: '[1]' }).waitFor();
  return String(
    await lab.locator('.jp-OutputArea-output').filter({ hasText: /\S/ }).first().textContent(),
  ).trim();
}

/** Sends a request from the person's page, with her session if she has one. Resolves with the status and the text. */
export const askAs = ({ page }: Person, name: string, body: object = {}) =>
  page.evaluate<string>(`fetch('/api/${name}', {
  method: 'POST',
  headers: { 'Content-Type': 'application/json', Authorization: 'Bearer ' + localStorage.session },
  body: ${JSON.stringify(JSON.stringify(body))},
}).then(async response => response.status + ' ' + await response.text())`);

export interface Scene {
  /** Runs both notebooks, and serves the page. */
  readonly member: Host;
  readonly ada: Person;
  readonly bob: Person;
  /** Ada's JupyterLab. */
  readonly lab: Page;
  readonly link: string;
}

/** Each gets a card of the member, which must have two of one type and nothing else to do. */
export async function startBoth(member: Host, ada: Person, bob: Person): Promise<Scene> {
  const code =
    "import os, getpass; print(getpass.getuser(), os.environ['CUDA_VISIBLE_DEVICES'], os.getcwd())";
  await asPerson(member, 'bob', "mkdir -p 'my work'");
  await requestNotebook(ada, /^1 × T4 \(free now\)/);
  const { lab, link } = await openNotebook(ada);
  await requestNotebook(bob, /^1 × T4/, '~/my work');
  assert.match(await runCell(lab, code), /^ada 0 \S+\/ada$/);
  assert.match(await runCell((await openNotebook(bob)).lab, code), /^bob 1 \S+\/bob\/my work$/);
  await until(bob.page, '.gpu.own', /bob.*busy/);
  await until(bob.page, '.gpu.taken:not(.own)', /ada.*1h \d+m left/);
  return { member, ada, bob, lab, link };
}

const secretsOf = async ({ ada, link }: Scene): Promise<readonly string[]> => {
  const { pathname, searchParams } = new URL(link);
  const cookies = (await ada.page.context().cookies()).filter(({ path }) => pathname.startsWith(path));
  assert.ok(cookies.length > 0);
  const session = await ada.page.evaluate<string | undefined>('localStorage.session');
  const all = [
    pathname.split('/')[1],
    searchParams.get('token'),
    session,
    ...cookies.map(({ value }) => value),
  ];
  return all.filter(each => typeof each === 'string');
};

async function assertNoSecretIn(scene: Scene, text: string): Promise<void> {
  for (const secret of await secretsOf(scene)) assert.ok(!text.includes(secret), `${secret} is in:\n${text}`);
}

const jobOf = async ({ member }: Scene) =>
  (await asRoot(member, 'squeue -h -u ada -n notebook:notebook -o %i')).trim();

/** A script for her JupyterLab. It asks her kernel to start its debugger, and then who it is. Resolves with the types of the replies. */
function askForDebugger(link: string): string {
  const api = link.replace(/lab\?.*/, 'api/kernels');
  return `fetch('${api}').then(each => each.json()).then(([kernel]) => new Promise(resolve => {
  const socket = new WebSocket('${api.replace('http', 'ws')}/' + kernel.id + '/channels');
  const send = (msg_type, content) => socket.send(JSON.stringify({
    channel: 'control', header: { msg_id: msg_type, msg_type, session: 's', version: '5.3' }, parent_header: {}, metadata: {}, content,
  }));
  const types = [];
  socket.onmessage = ({ data }) => types.push(JSON.parse(data).msg_type) && types.includes('kernel_info_reply') && resolve(types.join());
  socket.onopen = () => {
    send('debug_request', { type: 'request', seq: 1, command: 'initialize', arguments: { adapterID: 'python' } });
    send('kernel_info_request', {});
  };
}))`;
}

/** Bob looks everywhere in his login. */
export async function searchTheMachine(scene: Scene): Promise<void> {
  const { member, link } = scene;
  const { origin } = new URL(link);
  const job = await jobOf(scene);
  const get =
    'import sys, urllib.request as u, urllib.error as e\ntry: r = u.urlopen(sys.argv[1])\nexcept e.HTTPError as x: r = x\nprint(r.status, r.headers, r.read())';
  const seen = await asPerson(
    member,
    'bob',
    `exec 2>&1; set +e
squeue -o %all; squeue --json; scontrol show job -dd; scontrol write batch_script ${job} -; sacct -B -j ${job}; sacct -aP -o all
ps axeww; cat /proc/*/cmdline; clusterctl job show ${job} -o json; clusterctl top -o json
for path in / /lab /login /api /static/favicon.ico //x /..; do python3 -c '${get}' ${origin}$path; done
grep -rIsh 'token\\|secret_path' /tmp /var/spool /scratch /run/clusteros ~ada; true`,
  );
  // On a machine with a desktop, he would also see her processes.
  const processes = await asRoot(member, 'ps axww');
  assert.match(processes, /launcher\.py/);
  await assertNoSecretIn(scene, processes);
  assert.match(seen, /^404 /m);
  await assertNoSecretIn(scene, seen);
  // Not even root's logs have them.
  const logs =
    'journalctl --no-pager; cat /var/log/slurm/*; grep -ah . /var/lib/clusteros/*.json; clusterctl events';
  await assertNoSecretIn(scene, await asRoot(member, logs));
  // The debugger would open a port on which anybody can run code as her.
  assert.equal(await scene.lab.locator('.jp-DebuggerBugButton').count(), 0);
  assert.match(
    await scene.lab.evaluate<string>(askForDebugger(link)),
    /^(?!.*debug_reply).*kernel_info_reply/,
  );
  // The output of a kernel is open to whoever can connect to it. ipykernel's pipe for child processes only takes input.
  const ports = await asRoot(
    member,
    'ss -Hltnp | grep -F "pid=$(pgrep -u ada -f ipykernel_launcher)," || true',
  );
  assert.ok(ports.trim().split('\n').length <= 1, ports);
}

/** Bob gets ada to open his own server, on another port of the same machine. */
export async function lureTheBrowser(scene: Scene): Promise<void> {
  const { member, ada, lab, link } = scene;
  const { hostname, origin } = new URL(link);
  const port = 25_000 - 1 - Number(origin.endsWith(':24999'));
  member.writeFile('/opt/snoop.py', readFileSync(new URL('../fixtures/snoop.py', import.meta.url)));
  await asRoot(member, `systemd-run --uid=bob python3 /opt/snoop.py ${port} /var/tmp/snooped`);
  await untilOutput(member, 'ss -ltn', new RegExp(`:${port} `));
  const trap = `http://${hostname}:${port}/`;
  // She follows a link in her notebook.
  const [visit] = await Promise.all([
    lab.context().waitForEvent('page'),
    lab.evaluate(`void open('${trap}')`),
  ]);
  await visit.waitForFunction("document.title === 'done'");
  // His page has her address and her browser, and tries to use the cluster's page and her Jupyter with them.
  const page = new URL(ada.page.url()).origin;
  const outcomes = await visit.evaluate<readonly string[]>(`Promise.all([
  fetch('${page}/api/notebooks', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{}' }),
  fetch('${page}/api/start-notebook', { method: 'POST', mode: 'no-cors', body: '{"minutes": 5}' }),
  fetch('${origin}/api/contents', { credentials: 'include' }),
].map(asked => asked.then(response => response.text(), () => '')))`);
  assert.deepEqual(outcomes, ['', '', '']);
  assert.equal(await asRoot(member, 'squeue -h -u ada -o %j'), 'notebook:notebook\n');
  const snooped = await asRoot(member, 'cat /var/tmp/snooped');
  assert.match(snooped, /^\/report /m);
  await assertNoSecretIn(scene, snooped);
  await visit.close();
}

/** Bob uses his own access to the page. */
export async function misuseThePage(scene: Scene): Promise<void> {
  const { member, ada, bob } = scene;
  const notebook = await jobOf(scene);
  const count = 'for n in $(seq 600); do echo result-$n; timeout 1 sha1sum /dev/zero; done';
  const id = (
    await asPerson(member, 'ada', `sbatch --parsable -t 20 -J count --mem 50 --wrap '${count}'`)
  ).trim();
  await ada.page.goto(`${new URL(ada.page.url()).origin}/#/jobs/${id}`);
  await until(ada.page, '.output', 'result-1');
  await until(ada.page, 'figure:has(canvas)', /Cores [\d.]+ on average/);
  // On a busy computer, the job gets too little of a core for the caption's one decimal.
  const { samples } = JSON.parse((await askAs(ada, 'job-progress', { id })).slice(4));
  assert.ok(
    samples.some(({ cores }: { cores: number }) => cores > 0 && cores < 1.5),
    JSON.stringify(samples),
  );
  const next = Number(/(\d+)$/.exec(String(await ada.page.locator('.output').textContent()))?.[1]) + 2;
  await until(ada.page, '.output', `result-${next}`);
  // A name can imitate a line of squeue, with her job's ID in it.
  const forged = `$'x\\nnotebook:y\\x1f${notebook}\\x1fRUNNING\\x1f${member.name}\\x1f1\\x1f1\\x1f2\\x1fNone\\x1f/\\x1f24000\\n'`;
  await asPerson(member, 'bob', `sbatch -Q -H -t 5 -J ${forged} --wrap true`);
  const answers = [
    await askAs(bob, 'job', { id }),
    await askAs(bob, 'job-progress', { id }),
    await askAs(bob, 'job', { id: notebook }),
    await askAs(bob, 'notebooks', { user: 'ada', account: 'ada' }),
    await askAs(bob, 'jobs'),
    await askAs(bob, 'history'),
  ].join('\n');
  assert.match(answers, /only ada and administrators may read it/);
  assert.doesNotMatch(answers, /result-\d/);
  await assertNoSecretIn(scene, answers);
  assert.match(await askAs(bob, 'cancel', { id: notebook }), /^409 .*belongs to ada/);
  assert.match(await askAs(bob, 'start-notebook', { minutes: 5, gpus: '1 --uid=ada' }), /^400 /);
  const started = await askAs(bob, 'start-notebook', { minutes: 5, gpus: '1', user: 'ada', account: 'ada' });
  const { job } = JSON.parse(started.slice(4));
  assert.equal(await asRoot(member, `squeue -h -j ${job} -o %u`), 'bob\n');
  await asRoot(member, `scancel ${job} ${id}; scancel --user=bob --state=pending`);
}
