// Notebooks and the sign-in of the page, with real JupyterLab and Chromium, in a cluster without Tailscale.
import assert from 'node:assert/strict';
import { assertUsable } from '../../harness/cluster/browser.ts';
import { sockets } from '../../harness/cluster/documented-ports.ts';
import {
  askAs,
  type Laptop,
  linkIn,
  lureTheBrowser,
  misuseThePage,
  openLaptop,
  openNotebook,
  requestNotebook,
  runCell,
  type Scene,
  searchTheMachine,
  startBoth,
  until,
} from '../../harness/cluster/notebooks.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { allowNetwork, type Researchers } from '../../harness/cluster/researchers.ts';
import { sshLineIn, startTunnel } from '../../harness/cluster/tunnels.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot } from '../../harness/journey.ts';
import { scripted } from '../../harness/rows/faults.ts';
import type { Row, Run } from '../../harness/rows/shared-cluster.ts';

/** JupyterLab would open her last notebook again, and not its launcher. */
const forgetJupyter = (lab: Researchers) => asRoot(lab.a, 'rm -rf ~{ada,bob}/.jupyter ~ada/Untitled*.ipynb');

const throughTunnel: Run<Researchers> = async lab => {
  const { a, b, outside, ada, undo } = lab;
  undo(() => forgetJupyter(lab));
  const printed = await ada(
    `mkdir -p old; cd old; uv venv -q --clear; uv pip install -q six==1.16.0
clusterctl workspace start --jupyter --time 4:00:00 --mem 1500 -c 2 --gres=gpu:1`,
    b,
  );
  const job = await ada("squeue --me -h -O 'JobID: ,TimeLimit: ,tres-alloc:'");
  assert.match(job, /^\d+ 4:00:00 cpu=2,mem=1500M,.*gpu=1/);
  assert.ok(sshLineIn(printed).includes(` ada@${a.ip} `), printed);
  const port = await startTunnel(outside, printed);
  assert.equal(await exec(outside, sockets('try', a.ip, port)), 'refused\n');
  await using laptop = await openLaptop(lab);
  const { page } = await laptop.visit('ada', linkIn(printed));
  const { hostname, pathname, searchParams } = new URL(linkIn(printed));
  assert.equal(hostname, '127.0.0.1');
  const cell =
    '!(hostname; python -c "import six; print(six.__version__)"; ls .venv/bin | grep -c jupyter) | xargs';
  assert.equal(await runCell(page, cell), 'node-a 1.16.0 0');
  const [, secret = ''] = pathname.split('/');
  // Every other server on her laptop, and behind her other tunnels, would get a cookie with a wider path.
  const paths = (await page.context().cookies()).map(({ path }) => path);
  assert.deepEqual([...new Set(paths)], [`/${secret}/`]);
  // The same line again finds its port taken, as by a tunnel to another cluster.
  assert.match((await attempt(outside, sshLineIn(printed))).text, /Could not request local forwarding/);
  const ports = new RegExp(`"port":${port},[^}]*"notebook":"notebook"`);
  const shown = JSON.stringify(await lab.untilJob(job.replace(/ .*/s, ''), { ports }, 'root'));
  assert.doesNotMatch(shown, new RegExp(`${secret}|${searchParams.get('token')}`));
  // She opens the page through a tunnel too, so it must not give her a link across the LAN.
  await allowNetwork(a, undo, '127.0.0.1/32');
  await startTunnel(outside, `ssh -N -L 127.0.0.1:7480:127.0.0.1:7480 ada@${a.ip}`);
  const own = await laptop.visit(
    'ada',
    (await laptop.signInLink('ada')).replace(`${a.ip}:745`, '127.0.0.1:7480'),
  );
  await until(own.page, '.notebook code', sshLineIn(printed));
  assert.equal(
    await own.page.getByRole('link', { name: 'Open JupyterLab' }).getAttribute('href'),
    linkIn(printed),
  );
  await assertUsable(own.page);
  await ada('clusterctl workspace stop');
  await untilOutput(outside, `ss -Hltn sport = :${port}`, /^$/);
};

const signIn: Run<Researchers> = async lab => {
  const { a, outside, undo } = lab;
  await lab.assertRefused('clusterctl user sign-in', /user access allow/);
  const connect = `python3 -c 'import socket; print(socket.create_connection(("${a.ip}", 745)).recv(1))'`;
  await untilOutput(outside, connect, /refused/);
  await asRoot(a, 'clusterctl user access allow 10.9.9.0/24');
  await untilOutput(outside, connect, /^b''/);
  const root = shellOn(a, '/root');
  await followDocs('Open the page without Tailscale', root, {
    values: { '192.168.1.0/24': `${outside.ip}/32` },
  });
  undo(() => asRoot(a, `clusterctl user access disallow ${outside.ip}/32`));
  await followDocs('clusterctl user access disallow NETWORK', root, { values: { NETWORK: '10.9.9.0/24' } });
  await followDocs('clusterctl user sign-in', script => a.run(['runuser', '-l', 'ada', '-c', script]));
  await using laptop = await openLaptop(lab);
  const stranger = await laptop.visit('', `http://${a.ip}:745/`);
  await until(stranger.page, '#waiting', 'clusterctl user sign-in');
  for (const name of ['me', 'jobs', 'history', 'notebooks'])
    assert.match(await askAs(stranger, name), /^401 /);
  await stranger.page.getByRole('link', { name: 'Help' }).click();
  await until(stranger.page, '#start-a-notebook', 'Start a notebook');
  await useLinkOnce(laptop);
};

async function useLinkOnce({ visit, signInLink }: Laptop): Promise<void> {
  const link = await signInLink('ada');
  await until(
    (await visit('bob', link.replace('user=ada', 'user=bob'))).page,
    'main',
    'this link has been used',
  );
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
}

async function waitWithThird({ a, assertRefused }: Researchers, { ada }: Scene): Promise<void> {
  await requestNotebook(ada, /^1 × T4 \(you will wait\)/, 'nowhere');
  await until(ada.page, 'dialog', '/cluster/home/ada/nowhere does not exist');
  await ada.page.getByRole('button', { name: 'Close' }).click();
  await requestNotebook(ada, /^1 × T4/);
  await until(ada.page, '[data-id=notebook-2]', /waiting not enough/);
  await assertRefused(
    'clusterctl workspace start notebook-2 --jupyter --timeout 5s',
    /GPU.*has not started/s,
  );
  await ada.page.getByRole('button', { name: 'Stop notebook-2' }).click();
  await ada.page.getByRole('button', { name: 'Confirm' }).click();
  await untilOutput(a, 'squeue -h -t pending', /^$/);
}

/** Her notebook and her session survive a closed laptop and a restart of the agent. */
async function comeBack({ member, ada, lab, link }: Scene): Promise<void> {
  await lab.close();
  await asRoot(member, 'systemctl restart node-agent');
  await untilOutput(member, 'ss -ltn', /:745 /);
  await ada.page.reload();
  const again = await openNotebook(ada);
  assert.equal(again.link, link);
  await again.lab.locator('.jp-DirListing-item').filter({ hasText: 'Untitled.ipynb' }).waitFor();
  const kernels = link.replace('/lab?', '/api/kernels?');
  assert.equal(
    await again.lab.evaluate(`fetch('${kernels}').then(async each => (await each.json()).length)`),
    1,
  );
  await again.lab.close();
}

/** That ends his session and his notebook, also if the name is added again. */
async function removeBob({ member, bob }: Scene): Promise<void> {
  const uid = (await asRoot(member, 'id -u bob')).trim();
  await asRoot(member, 'clusterctl user remove bob --yes');
  try {
    await until(bob.page, '#waiting', 'not signed in');
    await untilOutput(member, 'squeue -h -o %u', /^ada\n$/);
  } finally {
    await asRoot(member, `clusterctl user add bob --ssh-key key.pub --uid ${uid} --yes`);
  }
  assert.match(await askAs(bob, 'me'), /^401 /);
}

export function notebookRows(row: Row<Researchers>): void {
  row(
    "a notebook has the folder's environment, and is reached through a tunnel that ends with it",
    throughTunnel,
  );

  row('nobody can sign in until her network is allowed, and then a link works once', signIn);

  row('two users have notebooks on one machine, and bob gets nothing of hers', async lab => {
    const { a, outside, undo } = lab;
    undo(() => forgetJupyter(lab));
    await allowNetwork(a, undo, `${outside.ip}/32`);
    await using laptop = await openLaptop(lab);
    const scene = await startBoth(a, await laptop.signIn('ada'), await laptop.signIn('bob'));
    await assertUsable(scene.ada.page);
    await searchTheMachine(scene);
    await lureTheBrowser(scene);
    await misuseThePage(scene);
    await waitWithThird(lab, scene);
    await comeBack(scene);
    await removeBob(scene);
    await lab.ada('clusterctl workspace stop');
    await untilOutput(a, 'pgrep -a -u ada -f python; squeue -h', /^$/);
  });

  row(
    'an environment with its own Jupyter needs no uv, and her settings cannot open it to others',
    async lab => {
      const { a, outside, ada, inject, undo } = lab;
      undo(() => forgetJupyter(lab));
      await allowNetwork(a, undo, `${outside.ip}/32`);
      await ada(`mkdir -p own .jupyter; cd own; uv venv -q --clear; uv pip install -q jupyterlab
echo "c.ServerApp.token = c.PasswordIdentityProvider.token = ''; c.ServerApp.base_url = '/'" >../.jupyter/jupyter_server_config.py`);
      await inject(
        scripted(a, {
          cause: 'mv /usr/bin/uv /root',
          proof: '! command -v uv',
          cure: 'mv /root/uv /usr/bin',
        }),
      );
      const start = 'clusterctl workspace start --jupyter -w node-a --folder';
      await lab.assertRefused(`${start} .`, /clusteros-uv/);
      const link = linkIn(await ada(`${start} own`)).replace(/\?.*/, '');
      assert.match(await asRoot(outside, `curl -fsSL ${link}`), /password_input/);
    },
  );
}
