// Starts the real k3s on a lab host without a ClusterOS agent.
import { stringify } from 'yaml';
import { files } from '../../../src/integrations/k3s/names.ts';
import type { Child } from '../lab/child.ts';
import type { Host } from '../lab/host.ts';
import { waitFor } from '../wait-for.ts';
import { k3sPath } from './k3s-cluster.ts';

const log = '/var/log/k3s.log';
const tokenFile = '/etc/rancher/k3s/token';
const startTimeoutMs = 300_000;
const envOf = ({ hasSystemd }: Host) => (hasSystemd ? {} : { PATH: k3sPath });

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
  return host.spawn(['bash', '-c', `exec k3s ${kind} > ${log} 2>&1`], { env: envOf(host) });
}

/** Waits until `server` reports exactly `count` ready nodes. */
export function untilNodes(server: Host, count: number): Promise<true> {
  return waitFor(
    async () => {
      const argv = ['k3s', 'kubectl', 'get', 'nodes', '--no-headers'];
      const { stdout } = await server.run(argv, { env: envOf(server), timeoutMs: 60_000 });
      return (stdout.match(/ Ready /g)?.length ?? 0) === count || undefined;
    },
    { what: `${count} machines to be ready`, timeoutMs: startTimeoutMs },
  );
}

/** Returns the token that other nodes need to join. It contains a hash of the CA certificate that the first server created. */
export const joinToken = (server: Host) => server.readFile('/var/lib/rancher/k3s/server/token').trim();

/** Returns the log of k3s since its last start. */
export const logOf = (host: Host) => host.readFile(log);

/** Kills k3s and waits until its processes have ended. On a busy machine, they keep using the ports and the datastore for a while. */
export async function killK3s(host: Host): Promise<void> {
  await host.run(['pkill', '-KILL', '^k3s-']);
  await waitFor(async () => (await host.run(['pgrep', '^k3s-'])).exitCode !== 0 || undefined, {
    what: `k3s to exit on ${host.name}`,
  });
}

export async function removeK3s(host: Host): Promise<void> {
  await killK3s(host);
  const { exitCode, stderr } = await host.run(['bash', '-c', 'rm -rf /var/lib/rancher/k3s /etc/rancher/*']);
  if (exitCode !== 0) throw new Error(`could not delete the k3s data on ${host.name}: ${stderr}`);
}
