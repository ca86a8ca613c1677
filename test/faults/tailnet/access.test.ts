// Tests access to a cluster from a person's own computer on a real tailnet, with clusterctl and the web page.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { clusterctlText, startAgents, untilCluster } from '../../harness/agents/agent-host.ts';
import { missingForServices } from '../../harness/agents/service-cluster.ts';
import { missingForBrowser, openBrowser } from '../../harness/cluster/browser.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { submit } from '../../harness/slurm/slurm-queue.ts';
import { buildTimeoutMs } from '../../harness/tailnet/limits.ts';
import type { TailnetHost } from '../../harness/tailnet/tailnet-host.ts';
import { TailnetLab, tag } from '../../harness/tailnet/tailnet-lab.ts';
import { missingForTailnet, toolsFolder } from '../../harness/tailnet/tools.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const missing = missingForTailnet() ?? missingForServices();
const test = testUnless(missing, 120_000);
let tailnet: TailnetLab | undefined;
after(() => tailnet?.stop());

/** The user who submits the jobs of the tests (test/harness/slurm/slurm-queue.ts). */
const jobUser = 'games';
/** Login name that headscale reports for the owner of the laptop. */
const login = 'lab';
let memberIp = '';

function world() {
  assert.ok(tailnet, 'the tailnet was not started');
  const [a, b, laptop] = tailnet.hosts as [TailnetHost, TailnetHost, TailnetHost];
  return { tailnet, members: [a, b], laptop };
}

const shellOf = ({ host }: TailnetHost) => shellOn(host, '/root', toolsFolder);

/** Signs a machine in as the documentation describes, but with the lab's control server. */
async function signIn(machine: TailnetHost): Promise<void> {
  const { control } = world().tailnet;
  const shell = shellOf(machine);
  machine.host.writeFile('/run/auth-key', await control.createKey({ tags: [tag] }), { mode: 0o600 });
  await shell('umask 077; echo TAILSCALE_AUTHKEY=$(cat /run/auth-key) > /etc/clusteros/tailscale.env');
  await shell(`echo TAILSCALE_LOGIN_SERVER=${control.url} >> /etc/clusteros/tailscale.env`);
  await followDocs('tailscale-auth --dry-run', shell);
  await followDocs('tailscale-auth', shell);
  assert.match(await followDocs('wait-for-tailscale --timeout 2m', shell), /^100\.64\./m);
}

/** Runs clusterctl on the laptop, as its owner. */
function fromLaptop(...args: readonly string[]) {
  const env = { XDG_CONFIG_HOME: '/var/log/config', USER: 'ada' };
  return world().laptop.host.run(['clusterctl', ...args], { env, timeoutMs: 40_000 });
}

async function pageStatus(): Promise<string> {
  const argv = ['curl', '--silent', '--output', '/dev/null', '--write-out', '%{http_code}'];
  return (await world().laptop.host.run([...argv, `http://${memberIp}:745/`])).stdout.trim();
}

/** Runs clusterctl as root on a member. */
const onMember = (...args: readonly string[]) =>
  clusterctlText((world().members[0] as TailnetHost).host, args);

testUnless(missing, buildTimeoutMs)('without settings, nobody can connect over the tailnet', async () => {
  tailnet = await TailnetLab.start(3, 3);
  const { members, laptop } = world();
  for (const host of members) await signIn(host);
  laptop.writeSettings({
    TAILSCALE_AUTHKEY: await tailnet.control.createKey({}),
    TAILSCALE_LOGIN_SERVER: tailnet.control.url,
    TAILSCALE_TAGS: '',
  });
  const { exitCode, stderr } = await laptop.boot('tailscale-auth');
  assert.equal(exitCode, 0, stderr);
  await startAgents(
    members.map(({ host }) => host),
    {
      settings: {
        bind: undefined,
        peers: undefined,
        'integrations.tailscale.enabled': 'auto',
      },
    },
  );
  const [first] = members as [TailnetHost];
  await untilCluster(first.host, 100, 'members=2', 'healthy');
  memberIp = await waitFor(async () => (await world().tailnet.seenBy(first)).Self?.TailscaleIPs[0], {
    what: 'the address of a member',
  });
  const refused = await fromLaptop('cluster', 'add', 'lab', memberIp);
  assert.equal(refused.exitCode, 3, refused.stderr);
  assert.match(
    refused.stderr,
    /cannot reach any machine of the cluster \(100\.64\.\d+\.\d+: .*run "clusterctl user access grant"/,
  );
  assert.equal(await pageStatus(), '000');
});

test('a person without a role sees nothing', async () => {
  await onMember('user', 'access', 'grant', 'tag:other', 'viewer');
  await waitFor(async () => (await pageStatus()) === '403', { what: 'the page to refuse the laptop' });
  const refused = await fromLaptop('cluster', 'add', 'lab', memberIp);
  assert.equal(refused.exitCode, 4, refused.stderr);
  assert.match(
    refused.stderr,
    /lab does not have access to this cluster: .*"clusterctl user access grant lab viewer"/,
  );
});

test('a viewer can look, but not drain a member', async () => {
  await onMember('user', 'access', 'grant', login, 'viewer');
  const added = await fromLaptop('cluster', 'add', 'lab', memberIp);
  assert.equal(added.exitCode, 0, added.stderr);
  assert.match((await fromLaptop('members', '-o', 'name')).stdout, /^node-a\nnode-b\n$/);
  assert.equal((await fromLaptop('status')).exitCode, 0);
  assert.equal(await pageStatus(), '200');
  const refused = await fromLaptop('member', 'drain', 'node-b', '--reason', 'test');
  assert.equal(refused.exitCode, 4, refused.stderr);
  assert.match(refused.stderr, /lab has the viewer role, but this action requires the operator role/);
  assert.doesNotMatch(await onMember('members', '-o', 'wide'), /drained/);
});

testUnless(missing ?? missingForBrowser(), 120_000)(
  'a viewer can cancel their own job on the web page, but no other job',
  async () => {
    const [first] = world().members as [TailnetHost];
    await onMember('user', 'access', 'grant', login, 'viewer', '--account', jobUser);
    const own = await submit(first.host, 'sleep 300', '--mem=10');
    const other = await first.host.run([
      'sbatch',
      '--parsable',
      '--mem=10',
      '--output=/dev/null',
      '--wrap=sleep 300',
    ]);
    const foreign = other.stdout.trim();
    const browser = await openBrowser(world().laptop.host);
    try {
      const page = await browser.newPage();
      await page.goto(`http://${memberIp}:745/#/jobs/${foreign}`);
      await page.locator('#why').waitFor();
      assert.equal(await page.getByRole('button', { name: /^Cancel/ }).count(), 0);
      const refused = await page.evaluate(async id => {
        const headers = { 'Content-Type': 'application/json' };
        const body = JSON.stringify({ id });
        const response = await fetch('/api/cancel', { method: 'POST', headers, body });
        return response.text();
      }, foreign);
      assert.match(refused, /belongs to root, not to /);
      await page.goto(`http://${memberIp}:745/#/jobs/${own}`);
      await page.getByRole('button', { name: `Cancel job ${own}` }).click();
      await page.getByRole('button', { name: 'Confirm' }).click();
      await page
        .locator('#why')
        .getByText(/was cancelled by (?!root)/)
        .waitFor();
    } finally {
      await browser.close();
    }
    assert.match(
      (await first.host.run(['squeue', '--noheader', '--format=%i'])).stdout,
      new RegExp(`^${foreign}\\n$`),
    );
    await first.host.run(['scancel', foreign]);
  },
);

test('an operator can drain a member, and is named in the history on every member', async () => {
  await onMember('user', 'access', 'grant', login, 'operator');
  const drained = await fromLaptop('member', 'drain', 'node-b', '--reason', 'new disk');
  assert.equal(drained.exitCode, 0, drained.stderr);
  for (const { host } of world().members)
    await waitFor(
      async () =>
        /^.*operator\.drain +node-b +lab drained node-b: new disk$/m.test(
          await clusterctlText(host, ['events', '--since', '2d']),
        ),
      { what: `the history on ${host.name}` },
    );
  const refused = await fromLaptop('member', 'remove', 'node-b', '--yes');
  assert.equal(refused.exitCode, 4, refused.stderr);
});

testUnless(missing ?? missingForBrowser(), 120_000)(
  'an operator can resume and drain a member on the web page',
  async () => {
    const browser = await openBrowser(world().laptop.host);
    try {
      const page = await browser.newPage();
      const open = (view: string) => page.goto(`http://${memberIp}:745/#/${view}`);
      await open('machines/node-b');
      await page.getByRole('button', { name: 'Resume' }).click();
      await page.getByRole('button', { name: 'Confirm' }).click();
      await page.locator('[data-id=node-b]').getByText('alive').waitFor();
      await page.getByRole('button', { name: 'Drain node-b' }).click();
      await page.getByLabel('Reason').fill('a new fan');
      await page.getByRole('button', { name: 'Confirm' }).click();
      await open('history');
      for (const deed of ['resumed node-b', 'drained node-b: a new fan'])
        await page.locator('#history').getByText(`${login} ${deed}`).waitFor();
    } finally {
      await browser.close();
    }
  },
);

test('the documented commands work on the laptop', async () => {
  const shell = shellOf(world().laptop);
  assert.match(await followDocs('tailscale status', shell), /node-a/);
  await followDocs('clusterctl cluster add lab atlas', shell, { values: { atlas: memberIp } });
  await followDocs('clusterctl cluster use NAME', shell, { values: { NAME: 'lab' } });
  assert.equal((await shell('clusterctl members -o name')).stdout, 'node-a\nnode-b\n');
});

test('clusterctl uses another member when the first one is off', async () => {
  const [first] = world().members as [TailnetHost];
  await first.kill();
  const { exitCode, stdout, stderr } = await fromLaptop('members', '-o', 'name');
  assert.equal(exitCode, 0, stderr);
  assert.match(stdout, /node-b/);
});

test('a member can sign in again', async () => {
  const { tailnet, members } = world();
  const [, second] = members as [TailnetHost, TailnetHost];
  await tailnet.giveKey(second);
  await followDocs('tailscale-auth --renew', shellOf(second));
  assert.equal((await tailnet.seenBy(second)).BackendState, 'Running');
});
