// Notebooks from the page over a real tailnet, whose policy has only the grants that ClusterOS prints. Tailscale identifies the two people.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import type { Browser } from 'playwright-core';
import { startAgents, untilCluster } from '../../harness/agents/agent-host.ts';
import { missingForBrowser, openBrowser } from '../../harness/cluster/browser.ts';
import {
  askAs,
  asPerson,
  lureTheBrowser,
  misuseThePage,
  type Person,
  type Scene,
  searchTheMachine,
  startBoth,
  until,
} from '../../harness/cluster/notebooks.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { installUv } from '../../harness/cluster/people.ts';
import { giveSize } from '../../harness/cluster/sizes.ts';
import { openedIn, startTunnel, useEditor } from '../../harness/cluster/tunnels.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards } from '../../harness/gpu/stand-ins.ts';
import { asRoot, journey } from '../../harness/journey.ts';
import type { TailnetHost } from '../../harness/tailnet/tailnet-host.ts';
import { TailnetLab } from '../../harness/tailnet/tailnet-lab.ts';
import { missingForTailnet } from '../../harness/tailnet/tools.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForTailnet() ?? missingForBrowser());
let tailnet: TailnetLab;
let scene: Scene;
const browsers: Browser[] = [];
after(async () => {
  for (const browser of browsers) await browser.close();
  await tailnet?.stop();
});

/** Adds a user, and follows the lines that she is sent on her own laptop. */
async function welcome(name: string, laptop: TailnetHost): Promise<Person> {
  const { control, hosts } = tailnet;
  const { host: member } = hosts[0] as TailnetHost;
  const key = await control.createKey({ user: await control.createUser(name) });
  laptop.writeSettings({ TAILSCALE_AUTHKEY: key, TAILSCALE_LOGIN_SERVER: control.url, TAILSCALE_TAGS: '' });
  assert.equal((await laptop.boot('tailscale-auth')).exitCode, 0);
  const lines = await asRoot(member, `clusterctl user add ${name} --tailscale-login ${name}`);
  const [, address = ''] = /Web page: +(\S+)/.exec(lines) ?? assert.fail(lines);
  assert.equal(await asPerson(member, name, 'clusterctl user sign-in'), `${address}/\n`);
  const browser = await openBrowser(laptop.host);
  browsers.push(browser);
  const page = await (await browser.newContext()).newPage();
  await waitFor(() => page.goto(address).then(Boolean, () => false), { what: `the page for ${name}` });
  await until(page, '#me', name);
  return { name, page };
}

step('two users start notebooks on one machine, and each sees only her own card', async () => {
  tailnet = await TailnetLab.start(3, 3);
  const [first, second, third] = tailnet.hosts as [TailnetHost, TailnetHost, TailnetHost];
  const member = first.host;
  await giveSize(member, { sockets: 1, coresPerSocket: 12, threadsPerCore: 1, memoryGib: 16 });
  await giveCards(member, [cards.t4, cards.t4]);
  await installUv([member], member, '127.0.0.1');
  await tailnet.join(first);
  await startAgents([member], {
    settings: { bind: undefined, peers: undefined, 'integrations.tailscale.enabled': 'auto' },
  });
  await untilCluster(member, 200, 'healthy');
  await tailnet.control.setPolicy(JSON.parse(`{${await asRoot(member, 'clusterctl invite grants')}}`));
  scene = await startBoth(member, await welcome('ada', second), await welcome('bob', third));
});

step('bob finds no secret of hers on the machine', () => searchTheMachine(scene));
step("bob's own server gets nothing from her browser", () => lureTheBrowser(scene));
step('she follows her job live, and the page gives bob neither its output nor her account', () =>
  misuseThePage(scene),
);

step('her own device opens a private port by its link, and a port on localhost through SSH', async t => {
  const { member, ada } = scene;
  const { host: laptop } = tailnet.hosts[1] as TailnetHost;
  member.writeFile(
    '/root/ada.pub',
    await asRoot(
      laptop,
      "mkdir -p .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cat .ssh/id_ed25519.pub",
    ),
  );
  laptop.writeFile('/root/.ssh/config', 'StrictHostKeyChecking accept-new\nBatchMode yes\nLogLevel ERROR\n');
  await asRoot(member, 'clusterctl user key ada ada.pub');
  // The grants now name her login.
  await tailnet.control.setPolicy(JSON.parse(`{${await asRoot(member, 'clusterctl invite grants')}}`));
  const serve = 'python3 -m http.server 7001 & python3 -m http.server -b 127.0.0.1 7002';
  const submit = `mkdir site; cd site; echo results >index.html; sbatch --parsable -t 20 --mem 100 --wrap '${serve}'`;
  const id = (await asPerson(member, 'ada', submit)).trim();
  const show = `ssh ada@${new URL(scene.link).hostname} clusterctl job show ${id}`;
  const text = await untilOutput(laptop, show, /^Port 7001 .*^Port 7002 /ms);
  t.diagnostic(text);
  const [, open = '', local = ''] = text.split(/^(?=Port )/m);
  assert.match(open, /^ {2}Open http:\/\/100\.[\d.]+:7001\/$/m);
  await startTunnel(laptop, local);
  const tab = await ada.page.context().newPage();
  for (const block of [open, local]) {
    await tab.goto(openedIn(block));
    await until(tab, 'body', 'results');
  }
  await tab.close();
  await ada.page.goto(`${new URL(ada.page.url()).origin}/#/jobs/${id}`);
  await until(ada.page, '.ports a', openedIn(open));
  await asRoot(member, `scancel ${id}`);
});

step('an editor works, and its sshd is not among the ports', () =>
  useEditor((tailnet.hosts[1] as TailnetHost).host, { ip: new URL(scene.link).hostname }, 'ada'),
);

step(
  'a name, which a hostile network could point anywhere, leads to the address and has no account',
  async () => {
    const { host: laptop } = tailnet.hosts[1] as TailnetHost;
    const { origin } = new URL(scene.ada.page.url());
    const ask = (path: string, more = '') =>
      asRoot(laptop, `curl -si -H 'Host: evil:745' ${more} ${origin}${path}`);
    assert.match(await ask('/'), new RegExp(`^HTTP/1.1 302 .*Location: ${origin}/\r`, 's'));
    assert.match(
      await ask('/api/notebooks', "-H 'Content-Type: application/json' -d '{}'"),
      /^HTTP\/1.1 403 /,
    );
  },
);

step('an entry that names root starts nothing, and "user remove" ends the access', async () => {
  const { member, ada, bob } = scene;
  await asRoot(member, 'clusterctl user access grant ada viewer --account root');
  assert.match(
    await askAs(ada, 'start-notebook', { minutes: 5 }),
    /^403 .*not linked to a user of the cluster/,
  );
  assert.match(await asRoot(member, 'clusterctl user remove bob --yes'), /bob no longer has access/);
  await until(bob.page, '#waiting', 'bob does not have access');
});
