// Runs a real control server, headscale, on a lab host. It admits machines with auth keys, sends them the list of peers, and relays packets
// between machines without a direct path. Tests control it with the command `headscale`, as an operator would.
import { stringify } from 'yaml';
import type { Child } from '../lab/child.ts';
import type { Host } from '../lab/host.ts';
import type { RunResult } from '../lab/machine.ts';
import { waitFor } from '../wait-for.ts';
import { controlCommandTimeoutMs, controlReadyTimeoutMs } from './limits.ts';
import { toolsFolder } from './tools.ts';

const program = `${toolsFolder}/headscale`;
const configFile = '/etc/clusteros/headscale.yaml';
const policyFile = '/etc/clusteros/headscale-policy.json';
const dataFolder = '/var/lib/clusteros/headscale';
const port = 8080;

export interface KeyWish {
  /** Without tags, the key and the nodes that sign in with it belong to a user. */
  readonly tags?: readonly string[];
  /** The ID of that user. Default: that of `lab`. */
  readonly user?: string;
  readonly isReusable?: boolean;
  readonly isEphemeral?: boolean;
  /** Lifetime in Go's duration format. */
  readonly life?: string;
}

export interface ControlNode {
  readonly id: string;
  readonly name: string;
  readonly addresses: readonly string[];
}

/** Controls a running headscale. Subclasses define which machine it runs on. */
export abstract class Headscale {
  protected child: Child | undefined;

  protected abstract run(args: readonly string[]): Promise<RunResult>;

  /** Waits until headscale responds, and creates the user for the tests. */
  protected async untilReady(): Promise<void> {
    await waitFor(async () => (await this.run(['users', 'list'])).exitCode === 0, {
      timeoutMs: controlReadyTimeoutMs,
      what: 'headscale to answer',
      explain: () => this.logTail(),
    });
    if (!(await this.ask(['users', 'list'])).includes('"lab"')) await this.ask(['users', 'create', 'lab']);
  }

  async kill(): Promise<void> {
    this.child?.kill('SIGKILL');
    await this.child?.exited;
  }

  logTail(): string {
    return this.child?.stdout.slice(-15).join('\n') ?? '';
  }

  /** Resolves with the ID of the new user, whose login is `name`. */
  async createUser(name: string): Promise<string> {
    return String(JSON.parse(await this.ask(['users', 'create', name])).id);
  }

  async createKey({ tags = [], user = '1', isReusable, isEphemeral, life = '1h' }: KeyWish): Promise<string> {
    const answer = await this.ask([
      'preauthkeys',
      'create',
      '--expiration',
      life,
      ...(tags.length > 0 ? ['--tags', tags.join(',')] : ['--user', user]),
      ...(isReusable ? ['--reusable'] : []),
      ...(isEphemeral ? ['--ephemeral'] : []),
    ]);
    const { key } = JSON.parse(answer) as { key: string };
    return key;
  }

  /** Creates a key for a user, and waits until it has expired. */
  async createExpiredKey(): Promise<string> {
    const answer = await this.ask(['preauthkeys', 'create', '--expiration', '1s', '--user', '1']);
    const { key, expiration } = JSON.parse(answer) as { key: string; expiration: { seconds: number } };
    // `seconds` is rounded down.
    await waitFor(() => Date.now() / 1000 > expiration.seconds + 1, { what: 'the key to expire' });
    return key;
  }

  async nodes(): Promise<ControlNode[]> {
    const nodes = JSON.parse(await this.ask(['nodes', 'list'])) as
      | { id: number | string; given_name: string; ip_addresses: string[] }[]
      | null;
    return (nodes ?? []).map(({ id, given_name, ip_addresses }) => ({
      id: String(id),
      name: given_name,
      addresses: ip_addresses,
    }));
  }

  /** Does what a person does who follows a machine's login link. */
  async register(id: string): Promise<void> {
    await this.ask(['auth', 'register', '--auth-id', id, '--user', 'lab']);
  }

  /** Removes a node from the tailnet. Its machine has to sign in again, and becomes a new node. */
  async removeNode(id: string): Promise<void> {
    await this.ask(['nodes', 'delete', '--identifier', id, '--force']);
  }

  /** Expires the key of a node. Its machine has to sign in again, and stays the same node. */
  async expireNode(id: string): Promise<void> {
    await this.ask(['nodes', 'expire', '--identifier', id]);
  }

  /** Lets the key of a node expire at this time. */
  async setExpiry(id: string, at: Date): Promise<void> {
    await this.ask(['nodes', 'expire', '--identifier', id, '--expiry', at.toISOString()]);
  }

  protected async ask(args: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.run(args);
    if (exitCode !== 0) throw new Error(`headscale ${args.join(' ')}: ${stdout}${stderr}\n${this.logTail()}`);
    return stdout;
  }
}

/** Runs headscale on a lab host. */
export class ControlServer extends Headscale {
  readonly host: Host;
  readonly url: string;

  constructor(host: Host) {
    super();
    this.host = host;
    this.url = `http://${host.ip}:${port}`;
  }

  /** Starts headscale, with its previous data if it has run before. */
  async start(): Promise<void> {
    const { host } = this;
    const { ip } = host;
    const settings = controlSettings({
      url: this.url,
      listens: `${ip}:${port}`,
      stun: `${ip}:3478`,
      relay: ip,
      dataFolder,
      policyFile,
      metrics: '127.0.0.1:9090',
      grpc: '127.0.0.1:50443',
      socket: '/run/headscale.sock',
    });
    host.writeFile(configFile, stringify(settings));
    host.writeFile(policyFile, JSON.stringify(controlPolicy));
    host.writeFile(`${dataFolder}/.keep`, '', { mode: 0o600 });
    this.child = await host.spawn([program, 'serve', '--config', configFile], {
      logFile: '/var/log/headscale.log',
    });
    await this.untilReady();
  }

  /** Replaces the access rules. */
  async setPolicy(rules: object): Promise<void> {
    this.host.writeFile(policyFile, JSON.stringify({ tagOwners: controlPolicy.tagOwners, ...rules }));
    await this.ask(['policy', 'check', '--file', policyFile]);
    this.child?.kill('SIGHUP');
  }

  protected override run(args: readonly string[]): Promise<RunResult> {
    return this.host.run([program, '--config', configFile, '--output', 'json', ...args], {
      timeoutMs: controlCommandTimeoutMs,
    });
  }
}

/** Addresses have the form IP:PORT. Files and folders are on the machine that runs headscale. */
export interface ControlPlaces {
  /** URL at which the machines of the tailnet reach headscale. */
  readonly url: string;
  readonly listens: string;
  readonly metrics: string;
  readonly grpc: string;
  readonly stun: string;
  /** IP address at which the machines of the tailnet reach headscale's relay. */
  readonly relay: string;
  readonly dataFolder: string;
  readonly policyFile: string;
  readonly socket: string;
}

/** Settings of headscale for an isolated tailnet, which contacts no other server. */
export function controlSettings(places: ControlPlaces) {
  const { dataFolder } = places;
  return {
    server_url: places.url,
    listen_addr: places.listens,
    metrics_listen_addr: places.metrics,
    grpc_listen_addr: places.grpc,
    noise: { private_key_path: `${dataFolder}/noise.key` },
    prefixes: { v4: '100.64.0.0/10', v6: 'fd7a:115c:a1e0::/48', allocation: 'sequential' },
    database: { type: 'sqlite', sqlite: { path: `${dataFolder}/db.sqlite` } },
    dns: { magic_dns: true, base_domain: 'lab.invalid', override_local_dns: false },
    unix_socket: places.socket,
    policy: { mode: 'file', path: places.policyFile },
    disable_check_updates: true,
    log: { level: 'info', format: 'json' },
    derp: {
      urls: [],
      auto_update_enabled: false,
      server: {
        enabled: true,
        region_id: 999,
        region_code: 'lab',
        region_name: 'lab',
        stun_listen_addr: places.stun,
        private_key_path: `${dataFolder}/derp.key`,
        ipv4: places.relay,
      },
    },
  };
}

/** Allows all connections between devices, because the tests check that the agents themselves reject devices that are not members. */
export const controlPolicy = {
  tagOwners: { 'tag:cluster': ['lab@'], 'tag:other': ['lab@'] },
  acls: [{ action: 'accept', src: ['*'], dst: ['*:*'] }],
};
