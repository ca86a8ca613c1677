// Notebooks, the ports of jobs and the sign-in of the page, with real JupyterLab, TensorBoard and Chromium, in a cluster without Tailscale.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import type { Browser } from 'playwright-core';
import { assertUsable, missingForBrowser, openBrowser } from '../../harness/cluster/browser.ts';
import { controllerOf, labTree } from '../../harness/cluster/cluster.ts';
import { sockets } from '../../harness/cluster/documented-ports.ts';
import {
  askAs,
  asPerson,
  lureTheBrowser,
  misuseThePage,
  openNotebook,
  type Person,
  requestNotebook,
  runCell,
  type Scene,
  searchTheMachine,
  startBoth,
  until,
} from '../../harness/cluster/notebooks.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { giveUv, type People, startLab } from '../../harness/cluster/people.ts';
import { giveSize } from '../../harness/cluster/sizes.ts';
import { openedIn, sshLineIn, startTunnel, useEditor } from '../../harness/cluster/tunnels.ts';
import { wheelsOf } from '../../harness/cluster/wheels.ts';
import { must } from '../../harness/command.ts';
import { exec } from '../../harness/exec.ts';
import { firstJobs, serverHeadings } from '../../harness/first-jobs.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards } from '../../harness/gpu/stand-ins.ts';
import { followDocs, replaced, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';

const step = journey(missingForBrowser());
let people: People;
let browser: Browser;
let scene: Scene;
after(async () => {
  await browser?.close();
  await people?.lab.stop();
});

async function prepare(host: Host): Promise<void> {
  if (host.name !== 'node-a') return;
  await giveSize(host, { sockets: 1, coresPerSocket: 12, threadsPerCore: 1, memoryGib: 16 });
  await giveCards(host, [cards.t4, cards.t4]);
}

const linkIn = (text: string) => /^http:\S+$/m.exec(text)?.[0] ?? assert.fail(text);
const signInLink = async (name: string) =>
  linkIn(await people.ssh(name, people.a, 'clusterctl user sign-in'));

/** Opens a link in a browser profile of its own. */
async function visit(name: string, link: string): Promise<Person> {
  const page = await (await browser.newContext()).newPage();
  await page.goto(link);
  if (link.includes('#/sign-in')) await page.getByRole('button', { name: `Sign in as ${name}` }).click();
  return { name, page };
}

async function signIn(name: string): Promise<Person> {
  const person = await visit(name, await signInLink(name));
  await until(person.page, '#me', name);
  return person;
}

/** Runs the ssh line in `text` on her laptop, and resolves with the port there. */
const tunnel = (text: string) => startTunnel(people.outside, text);

step('a notebook is reached through SSH at first, and the tunnel ends with it', async () => {
  people = await startLab({ prepare });
  const { a, b, outside } = people;
  await giveUv(people);
  browser = await openBrowser(outside);
  const printed = await people.ssh(
    'ada',
    a,
    'mkdir first; cd first; clusterctl workspace start --jupyter -w node-b',
  );
  assert.match(printed, new RegExp(`^ssh .* ada@${b.ip} `, 'm'));
  const port = await tunnel(printed);
  assert.equal(await exec(outside, sockets('try', b.ip, String(port))), 'refused\n');
  const { page } = await visit('ada', linkIn(printed));
  const { hostname, pathname, searchParams } = new URL(linkIn(printed));
  assert.equal(hostname, '127.0.0.1');
  assert.equal(await runCell(page, '!hostname'), 'node-b');
  const [, secret = ''] = pathname.split('/');
  // Every other server on her laptop, and behind her other tunnels, would get a cookie with a wider path.
  const paths = (await page.context().cookies()).map(({ path }) => path);
  assert.deepEqual([...new Set(paths)], [`/${secret}/`]);
  // The same line again finds its port taken, as by a tunnel to another cluster.
  assert.match((await attempt(outside, sshLineIn(printed))).text, /Could not request local forwarding/);
  const shown = await asRoot(
    a,
    'id=$(squeue -h -o %i); clusterctl job show $id; clusterctl job show $id -o json',
  );
  assert.match(
    shown,
    new RegExp(`^Port ${port} on node-b .* run "clusterctl workspace start notebook --jupyter"`, 'm'),
  );
  assert.doesNotMatch(shown, new RegExp(`${secret}|${searchParams.get('token')}`));
  await assertPageHasTunnel(printed);
  await people.ssh('ada', a, 'clusterctl workspace stop');
  await untilOutput(outside, `ss -Hltn sport = :${port}`, /^$/);
  await Promise.all(browser.contexts().map(each => each.close()));
  await untilOutput(a, 'squeue -h', /^$/);
  await people.ssh('ada', a, 'rm -r .jupyter');
});

/** She opens the page through a tunnel too, so it must not give her a link across the LAN. */
async function assertPageHasTunnel(printed: string): Promise<void> {
  const { a } = people;
  await asRoot(a, 'clusterctl user access allow 127.0.0.1/32');
  await tunnel(`ssh -N -L 127.0.0.1:7480:127.0.0.1:7480 ada@${a.ip}`);
  const { page } = await visit('ada', (await signInLink('ada')).replace(`${a.ip}:745`, '127.0.0.1:7480'));
  await until(page, '.notebook code', sshLineIn(printed));
  assert.equal(
    await page.getByRole('link', { name: 'Open JupyterLab' }).getAttribute('href'),
    linkIn(printed),
  );
  await assertUsable(page);
  await asRoot(a, 'clusterctl user access disallow 127.0.0.1/32');
}

step('nobody can sign in until the administrator allows the network', async () => {
  const { a, outside } = people;
  const welcome = await asRoot(a, 'clusterctl user add --ssh-key key.pub bob');
  assert.match(welcome, /Send bob these lines:.*ssh bob@100\.64\.0\.1\n.*workspace start --jupyter/s);
  assert.match((await people.login('ada', a, 'clusterctl user sign-in')).text, /user access allow NETWORK/);
  const connect = `python3 -c 'import socket; print(socket.create_connection(("${a.ip}", 745)).recv(1))'`;
  assert.match((await attempt(outside, connect)).text, /refused/);
  await asRoot(a, 'clusterctl user access allow 10.9.9.0/24');
  await untilOutput(outside, connect, /^b''/);
  const values = { '192.168.1.0/24': `${outside.ip}/32` };
  await followDocs('Open the page without Tailscale', shellOn(a, '/root'), { values });
  await followDocs('clusterctl user access disallow NETWORK', shellOn(a, '/root'), {
    values: { NETWORK: '10.9.9.0/24' },
  });
  await followDocs('clusterctl user sign-in', script => a.run(['runuser', '-l', 'ada', '-c', script]));
  const stranger = await visit('', `http://${a.ip}:745/`);
  await until(stranger.page, '#waiting', 'clusterctl user sign-in');
  for (const name of ['me', 'jobs', 'history', 'notebooks'])
    assert.match(await askAs(stranger, name), /^401 /);
  await stranger.page.getByRole('link', { name: 'Help' }).click();
  await until(stranger.page, '#start-a-notebook', 'Start a notebook');
  await stranger.page.close();
});

step('a link works once, and only for its user', async () => {
  const link = await signInLink('ada');
  const asBob = await visit('bob', link.replace('user=ada', 'user=bob'));
  await until(asBob.page, 'main', 'this link has been used');
  const ada = await visit('ada', link);
  await until(ada.page, '#me', 'ada');
  assert.doesNotMatch(ada.page.url(), /code/);
  await until((await visit('ada', link)).page, 'main', 'this link has been used');
  // Bob's link does not put her into his account unasked.
  await ada.page.goto(await signInLink('bob'));
  await until(ada.page, 'main', 'Are you bob?');
  await ada.page.getByRole('link', { name: 'Back to the cluster' }).click();
  const session = await ada.page.evaluate('localStorage.session');
  await ada.page.getByRole('button', { name: 'Sign out' }).click();
  await until(ada.page, '#waiting', 'not signed in');
  await ada.page.evaluate(`localStorage.session = '${session}'`);
  assert.match(await askAs(ada, 'me'), /^401 /);
  await Promise.all(browser.contexts().map(each => each.close()));
});

step('two users start notebooks on one machine, and each sees only her own card', async () => {
  scene = await startBoth(people.a, await signIn('ada'), await signIn('bob'));
  await assertUsable(scene.ada.page);
});

step('bob finds no secret of hers on the machine', () => searchTheMachine(scene));
step("bob's own server gets nothing from her browser", () => lureTheBrowser(scene));
step('she follows her job live, and the page gives bob neither its output nor her account', () =>
  misuseThePage(scene),
);

/** Follows a section of her guide, and resolves with the job and with what `job show` prints once TensorBoard listens. */
async function startAsInGuide(heading: string | undefined) {
  const { script = '' } = firstJobs.find(each => each.heading === heading) ?? {};
  const [submit = '', show = ''] = script.split('\n');
  const [id = ''] = /\d+$/m.exec(await people.ssh('ada', people.b, submit)) ?? [];
  const login = `ssh ada@${people.b.ip} '${replaced(show, { ID: id })}'`;
  const text = await untilOutput(people.outside, login, /^Port \d+ .*\(tensorboard\)/m);
  return { id, text: text.slice(text.search(/^Port /m)) };
}

async function assertTensorBoardAt(link: string): Promise<void> {
  const page = await browser.newPage();
  // Its script has megabytes, which a busy computer takes long to load.
  await page.goto(link, { timeout: 180_000 });
  await until(page, 'scalar-card', 'loss');
  await page.close();
}

step('she opens TensorBoard by what "job show" prints, and bob sees no port', async t => {
  const { a, outside } = people;
  const { ada, bob } = scene;
  must('cp', ['-aT', wheelsOf(labTree(), ['tensorboard']), outside.outside('/opt/wheels')]);
  const log =
    'from tensorboard.summary import Writer; w = Writer("runs/a"); w.add_scalar("loss", 1, 0); w.close()';
  await people.ssh('ada', a, `uv run -q --with tensorboard python -c '${log}'`);
  const { id, text } = await startAsInGuide(serverHeadings[0]);
  t.diagnostic(text);
  assert.match(text, /^Port 6006 on node-. \(tensorboard\)\. It is private to ada\./);
  await tunnel(text);
  await assertTensorBoardAt(openedIn(text));
  await ada.page.goto(`http://${a.ip}:745/#/jobs/${id}`);
  await until(ada.page, '.ports code', sshLineIn(text));
  await assertUsable(ada.page);
  assert.match(await askAs(bob, 'job', { id }), /"ports":null/);
  assert.doesNotMatch(await people.ssh('bob', a, `clusterctl job show ${id}`), /6006/);
  await asRoot(a, `scancel ${id}`);
});

step('a TensorBoard in the range for sharing has a link, and says who can open it', async () => {
  const { id, text } = await startAsInGuide(serverHeadings[1]);
  assert.match(
    text,
    /^Port 24006 .* other users can connect too\.\n {2}Open http:\/\/100\.64\.0\.\d:24006\/\n(\n|$)/,
  );
  await assertTensorBoardAt(openedIn(text));
  await asRoot(people.a, `scancel ${id}`);
});

step('the lines work for every address on each machine, and a silent machine is unknown', async t => {
  const { a, b, c, outside } = people;
  await people.ssh(
    'ada',
    a,
    `cat >serve.sh <<'END'
mkdir /tmp/site; hostname >/tmp/site/index.html; port=7000
for address in 127.0.0.1 ::1 0.0.0.0 :: $(hostname); do
  port=$((port + 1)); python3 -m http.server -d /tmp/site -b $address $port &
done
wait
END`,
  );
  const id = (
    await people.ssh(
      'ada',
      a,
      "sbatch --parsable -t 20 -w node-b,node-c --mem 300 --wrap 'srun bash serve.sh'",
    )
  ).trim();
  const show = `ssh ada@${a.ip} clusterctl job show ${id}`;
  const text = await untilOutput(outside, show, /(^Port 700\d .*?){10}/ms);
  t.diagnostic(text.slice(text.search(/^Port /m)));
  // srun listens too.
  assert.doesNotMatch(text, /more port|unknown/);
  for (const block of text.split(/^(?=Port )/m).slice(1)) {
    await tunnel(block);
    const get = `python3 -c 'import urllib.request as u; print(u.urlopen("${openedIn(block)}").read().decode(), end="")'`;
    assert.equal(await asRoot(outside, get), `${/node-./.exec(block)}\n`, block);
  }
  // Stop an agent that takes no controller with it.
  const [silent, other] = (await controllerOf(people.lab)) === c ? [b, c] : [c, b];
  await asRoot(silent, 'systemctl stop node-agent');
  await untilOutput(
    outside,
    show,
    new RegExp(`^Port 7001 on ${other.name} .*^The ports on ${silent.name} are unknown`, 'ms'),
  );
  await asRoot(silent, 'systemctl start node-agent');
  await asRoot(a, `scancel ${id}`);
  await waitForHealthy(a);
});

step('an editor works, and its sshd is not among the ports', () =>
  useEditor(people.outside, people.a, 'ada', '-w node-b'),
);

step('a third notebook says why it waits, and a wrong folder is refused at once', async () => {
  const { ada } = scene;
  await requestNotebook(ada, /^1 × T4 \(you will wait\)/, 'nowhere');
  await until(ada.page, 'dialog', 'the folder /cluster/home/ada/nowhere does not exist');
  await ada.page.getByRole('button', { name: 'Close' }).click();
  await requestNotebook(ada, /^1 × T4/);
  await until(ada.page, '[data-id=notebook-2]', /waiting not enough cores, memory or GPUs/);
  const { text } = await people.login(
    'ada',
    people.a,
    'clusterctl workspace start notebook-2 --jupyter --timeout 5s',
  );
  assert.match(text, /stays in the queue.*GPU.*\nerror: job \d+ has not started yet/s);
  await ada.page.getByRole('button', { name: 'Stop notebook-2' }).click();
  await ada.page.getByRole('button', { name: 'Confirm' }).click();
  await untilOutput(people.a, 'squeue -h -t pending', /^$/);
});

step('her notebook and her session survive a closed laptop and a restart of the agent', async () => {
  const { ada, lab } = scene;
  await lab.close();
  await asRoot(people.a, 'systemctl restart node-agent');
  await untilOutput(people.a, 'ss -ltn', /:745 /);
  await ada.page.reload();
  const again = await openNotebook(ada);
  assert.equal(again.link, scene.link);
  await again.lab.locator('.jp-DirListing-item').filter({ hasText: 'Untitled.ipynb' }).waitFor();
  const kernels = new URL(scene.link.replace('/lab?', '/api/kernels?'));
  assert.equal(
    await again.lab.evaluate(`fetch('${kernels}').then(async each => (await each.json()).length)`),
    1,
  );
  await again.lab.close();
});

step('"user remove" ends the session and the notebook, also if the name is added again', async () => {
  const { a } = people;
  await asRoot(a, 'clusterctl user remove bob --yes');
  await until(scene.bob.page, '#waiting', 'not signed in');
  await untilOutput(a, 'squeue -h -o %u', /^ada\n$/);
  await asRoot(a, 'clusterctl user add bob --ssh-key key.pub --uid 20001 --yes');
  assert.match(await askAs(scene.bob, 'me'), /^401 /);
  await people.ssh('ada', a, 'clusterctl workspace stop');
  await untilOutput(a, 'pgrep -a -u ada -f python; squeue -h', /^$/);
  await Promise.all(browser.contexts().map(each => each.close()));
});

step("one command prints a link to the folder's environment, with SLURM's spellings", async () => {
  const start = 'clusterctl workspace start --jupyter --time 4:00:00 --mem 1500 -c 2 --gres=gpu:1';
  const output = await people.ssh(
    'ada',
    people.b,
    `mkdir old; cd old; uv venv -q; uv pip install -q six==1.16.0; ${start}; squeue --me -h -O 'TimeLimit: ,tres-alloc:'`,
  );
  assert.match(output, /^4:00:00 cpu=2,mem=1500M,.*gpu=1/m);
  const { page } = await visit('ada', linkIn(output));
  assert.equal(
    await runCell(page, '!python -c "import six; print(six.__version__)"; ls -A .venv/bin | grep -c jupyter'),
    '1.16.0\n0',
  );
  await page.close();
  await people.ssh('ada', people.b, 'clusterctl workspace stop');
});

step(
  'an environment with its own Jupyter needs no uv, and settings that open it to others have no effect',
  async () => {
    const { a } = people;
    await asPerson(
      a,
      'ada',
      `mkdir own .jupyter -p; cd own; uv venv -q; uv pip install -q jupyterlab
echo "c.ServerApp.token = c.PasswordIdentityProvider.token = ''; c.ServerApp.base_url = '/'" >../.jupyter/jupyter_server_config.py`,
    );
    await asRoot(a, 'mv /usr/bin/uv /root');
    const start = (folder: string) =>
      people.login('ada', a, `clusterctl workspace start --jupyter -w node-a --folder ${folder}`);
    assert.match((await start('.')).text, /has ended: found neither JupyterLab 4 nor uv: .*clusteros-uv/);
    const { page } = await visit('ada', linkIn((await start('own')).text).replace(/\?.*/, ''));
    await page.locator('#password_input').waitFor();
  },
);
