// The cluster of cluster.test.ts. node-a and node-b belong to ada, and node-c has the tag. node-d is her laptop, and node-e is bob's.
import { openBrowser } from '../../harness/cluster/browser.ts';
import { loginPackages, sharedPath } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { shortenWaits } from '../../harness/cluster/short-waits.ts';
import { giveSize } from '../../harness/cluster/sizes.ts';
import { newMachines, startCluster } from '../../harness/cluster/start.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards } from '../../harness/gpu/stand-ins.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, joinCluster, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { groundWire } from '../../harness/lab/network.ts';
import type { Tools } from '../../harness/rows/shared-cluster.ts';
import type { ControlServer } from '../../harness/tailnet/control-server.ts';
import { installTailscale, startControlOn } from '../../harness/tailnet/installed.ts';
import { tag } from '../../harness/tailnet/tailnet-lab.ts';
import { buildTools } from '../../harness/tailnet/tools.ts';

export interface Tailnet {
  readonly control: ControlServer;
  /** Has her SSH key. */
  readonly laptop: Host;
  readonly bobsLaptop: Host;
  /** What `init` and `user add ada` have printed. */
  readonly said: { readonly init: string; readonly welcome: string };
}

export const packages = [...loginPackages, 'python3-torch'];

export const ipOf = async (host: Host, version: 4 | 6 = 4) =>
  (await asRoot(host, `tailscale ip -${version}`)).trim();

export async function expireKeyIn(days: number, host: Host, control: ControlServer): Promise<void> {
  const { ID } = JSON.parse(await asRoot(host, 'tailscale status --json --peers=false')).Self;
  const at = new Date(Date.now() + days * 86_400_000);
  await control.setExpiry(ID, at);
  const day = at.toISOString().slice(0, 10);
  await untilOutput(host, 'tailscale status --json --peers=false', new RegExp(`"KeyExpiry": "${day}`));
}

export async function grantAsPrinted(member: Host, control: ControlServer, ...more: readonly object[]) {
  const { grants } = JSON.parse(`{${await asRoot(member, 'clusterctl invite grants')}}`);
  await control.setPolicy({ grants: [...grants, ...more] });
}

/** Gives ada's login another role or account until the row ends. */
export async function grantAda(member: Host, undo: Tools['undo'], what: string): Promise<void> {
  undo(() => asRoot(member, 'clusterctl user access grant ada viewer --account ada'));
  await asRoot(member, `clusterctl user access grant ada ${what}`);
}

export async function pageOn(laptop: Host, undo: Tools['undo']) {
  const browser = await openBrowser(laptop);
  undo(() => browser.close());
  return await (await browser.newContext()).newPage();
}

export async function startTailnetCluster() {
  buildTools();
  const lab = await startCluster({ ...newMachines, hosts: 5, packages, wire: groundWire });
  const [a, b, c, laptop, bobsLaptop] = lab.hosts as [Host, Host, Host, Host, Host];
  const control = await startControlOn(bobsLaptop);
  for (const host of lab.hosts) installTailscale(host);
  for (const host of [a, b, c]) await shortenWaits(host);
  // A size would not outlast the reboot of node-b.
  await giveSize(a, { sockets: 1, coresPerSocket: 12, threadsPerCore: 1, memoryGib: 16 });
  await giveSize(c, { sockets: 1, coresPerSocket: 4, threadsPerCore: 1, memoryGib: 16 });
  await giveCards(a, [cards.t4, cards.t4]);
  for (const [name, devices] of Object.entries({ ada: [a, b, laptop], bob: [bobsLaptop] })) {
    const key = await control.createKey({ user: await control.createUser(name), isReusable: true });
    const up = `tailscale up --accept-dns=false --login-server=${control.url} --auth-key=${key}`;
    await Promise.all(devices.map(host => asRoot(host, `systemctl enable --now tailscaled; ${up}`)));
  }

  await expireKeyIn(180, a, control);
  const init = await asRoot(a, 'clusterctl init --no-shared-homes --no-accounting --no-mpi 2>&1 >/dev/null');
  await joinCluster(b, a);
  await followDocs('clusterctl invite grants', shellOn(a, '/root'));
  await grantAsPrinted(a, control);
  const key = await control.createKey({ tags: [tag] });
  await asRoot(c, `export TAILSCALE_AUTHKEY=${key}; ${await asRoot(a, 'clusterctl invite')}`);

  laptop.writeFile('/root/.ssh/config', 'StrictHostKeyChecking accept-new\nBatchMode yes\nLogLevel ERROR\n');
  await asRoot(laptop, "ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519");
  a.writeFile('/root/ada.pub', laptop.readFile('/root/.ssh/id_ed25519.pub'));
  await asRoot(a, `clusterctl home set ${sharedPath} --yes`);
  const welcome = await asRoot(a, 'clusterctl user add ada --ssh-key ada.pub --tailscale-login ada');
  await asRoot(a, 'clusterctl user add bob --tailscale-login bob');
  await grantAsPrinted(a, control);
  await waitForHealthy(a);
  return { lab, members: [a, b, c], control, laptop, bobsLaptop, said: { init, welcome } };
}
