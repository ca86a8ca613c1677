// Starts the real k3s on a lab host without a ClusterOS agent.
import { stringify } from 'yaml';
import { files } from '../../../src/integrations/k3s/names.ts';
import { exec } from '../exec.ts';
import type { Child } from '../lab/child.ts';
import type { Host } from '../lab/host.ts';
import { waitFor } from '../wait-for.ts';
import { isReady, nodesOn } from './inspect.ts';
import { recorded } from './recorded.ts';

const log = '/var/log/k3s.log';
const tokenFile = '/etc/rancher/k3s/token';
const startTimeoutMs = 300_000;
const started = new WeakMap<Host, Child>();

/** The token of a first server. */
export const secret = 'secret-of-the-lab';

export interface ByHand {
  readonly token: string;
  /** The server to join; absent for the first server. */
  readonly joins?: Pick<Host, 'ip'>;
  /** Additional k3s settings, such as `{ 'node-name': 'other' }`. */
  readonly settings?: Readonly<Record<string, unknown>>;
}

/** Writes the settings and starts `k3s server` or `k3s agent`, without waiting until it is ready. */
export async function startByHand(
  host: Host,
  kind: 'server' | 'agent',
  { token, joins, settings }: ByHand,
): Promise<Child> {
  const server = { 'advertise-address': host.ip, disable: ['traefik', 'servicelb'] };
  const values = {
    ...(joins ? { server: `https://${joins.ip}:6443` } : { 'cluster-init': true }),
    'token-file': tokenFile,
    'node-name': host.name,
    'node-ip': host.ip,
    'flannel-iface': 'eth0',
    ...(kind === 'server' ? server : {}),
    ...settings,
  };
  host.writeFile(tokenFile, token, { mode: 0o600 });
  host.writeFile(files.config, stringify(values), { mode: 0o600 });
  // Otherwise, a test could still read the lines of the last start.
  host.writeFile(log, '');
  const child = await host.spawn(['bash', '-c', `exec k3s ${kind} > ${log} 2>&1`]);
  started.set(host, child);
  return child;
}

/** The k3s that was last started on the host. */
export const k3sOn = (host: Host) => started.get(host);

/** Waits until `server` reports exactly `count` ready nodes. */
export const untilNodes = (server: Host, count: number) =>
  waitFor(async () => (await nodesOn(server)).filter(isReady).length === count, {
    what: `${count} machines to be ready`,
    timeoutMs: startTimeoutMs,
  });

/** Returns the token that other nodes need to join. It contains a hash of the CA certificate that the first server created. */
export const joinToken = (server: Host) => server.readFile('/var/lib/rancher/k3s/server/token').trim();

/** Returns the log of k3s since its last start. */
export const logOf = (host: Host) => host.readFile(log);

/** Replaces the parts of a log line that are different in every run. */
const withoutValues = (line: string) =>
  line
    .replace(/^time="[^"]*"|^E\d{4} \S+ +\d+/, '')
    .replace(/[0-9a-f]{64}/g, 'HASH')
    .replace(/\d+\.\d+\.\d+\.\d+(:\d+)?/g, 'ADDRESS')
    .replace(/ContentLength=\d+/, 'ContentLength=N')
    .replace(/node-[a-z]/g, 'NODE');

/** Waits until k3s has logged one of these recorded lines. */
export async function untilSaid(host: Host, ...names: (keyof typeof recorded)[]): Promise<void> {
  const wanted = names.map(name => withoutValues(recorded[name]));
  const lines = () =>
    logOf(host)
      .split('\n')
      .filter(line => !line.startsWith('{'));
  await waitFor(() => lines().some(line => wanted.includes(withoutValues(line))), {
    what: `the real k3s to log ${wanted.join(' or ')}`,
    timeoutMs: 90_000,
    explain: () => lines().slice(-8).join('\n'),
  });
}

/** Kills k3s and waits until it has ended. On a busy machine, it keeps using the ports and the datastore for a while. */
export async function killK3s(host: Host): Promise<void> {
  const child = started.get(host);
  child?.kill('SIGKILL');
  await child?.exited;
}

export async function removeK3s(host: Host): Promise<void> {
  await killK3s(host);
  await exec(host, 'rm -rf /var/lib/rancher/k3s /etc/rancher/*');
}
