// Creates lab clusters with the real k3s and simulated containers (see test/harness/k3s), and inspects them with clusterctl and kubectl.
import assert from 'node:assert/strict';
import type { AgentOptions } from '../agents/agent-host.ts';
import { ServiceCluster, serviceLab } from '../agents/service-cluster.ts';
import { clusterctl } from '../cluster/agent-service.ts';
import { type ClusterOptions, startCluster } from '../cluster/start.ts';
import { untilBooted } from '../cluster/systemd-cluster.ts';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { environment } from '../lab/machine.ts';
import { waitFor } from '../wait-for.ts';
import { isBuilt, labFolder } from './build.ts';
import { k3sLauncher } from './package.ts';

/** The PATH with k3s for a host without systemd. */
export const k3sPath = `${isBuilt() ? labFolder() : ''}:${environment.PATH}`;

export interface Part {
  readonly member: string;
  readonly role: string;
  readonly state: string;
  readonly reason: string;
  readonly detail: string;
  readonly token: number;
}

/**
 * Timeout until all k3s roles are ready. Servers join one at a time. Each takes half a minute on two idle cores, and several minutes on
 * busy cores.
 */
const roleTimeoutMs = 600_000;

/** Hosts that have k3s, and a serial number that survives a new installation. */
export class K3sCluster extends ServiceCluster {
  /** By default without SLURM, which would only use CPU time. */
  constructor(settings: AgentOptions['settings'] = { 'integrations.slurm.enabled': false }) {
    super(settings);
  }

  protected override newLab(hosts: number): Promise<Lab> {
    return startCluster(k3sLab(hosts));
  }

  override async reinstall(name: string): Promise<Host> {
    const host = await super.reinstall(name);
    await equip(host);
    return host;
  }

  /** Boots a host that is off, and starts its agent. */
  async boot(name: string): Promise<void> {
    await this.lab.powerOn(name);
    await equip(this.lab.host(name));
    await this.restart(name);
  }
}

/** Hosts with systemd, the package and k3s, which form no cluster. */
export const k3sLab = (hosts: number): ClusterOptions => ({ ...serviceLab(hosts), prepare: equip });

async function equip(host: Host): Promise<void> {
  await untilBooted(host);
  host.writeFile('/usr/bin/k3s', k3sLauncher(labFolder()), { mode: 0o755 });
  const folder = '/sys/firmware/devicetree/base';
  await exec(
    host,
    `mount -t tmpfs none /sys/firmware && mkdir -p ${folder} && echo "board of ${host.name}" > ${folder}/serial-number`,
  );
}

/** Returns the Kubernetes roles that `clusterctl service show k3s` lists on `host`; empty if there are none. */
export async function partsOn(host: Host): Promise<readonly Part[]> {
  const argv = ['clusterctl', 'service', 'show', 'k3s', '-o', 'json'];
  const { exitCode, stdout, stderr } = await host.run(argv, { timeoutMs: 10_000 });
  if (exitCode === 5) return [];
  // Exit code 6 means that a role is not ready.
  assert.ok(exitCode === 0 || exitCode === 6, stderr);
  return (JSON.parse(stdout) as { readonly parts: readonly Part[] }).parts;
}

/** Waits until ClusterOS reports exactly these numbers of ready servers and agents. */
export function untilRoles(
  host: Host,
  wanted: { readonly server: number; readonly agent: number },
  timeoutMs = roleTimeoutMs,
): Promise<readonly Part[]> {
  return waitFor(
    async () => {
      const parts = await partsOn(host);
      const ready = (role: string) =>
        parts.filter(each => each.role === role && each.state === 'ready').length;
      return ready('server') === wanted.server && ready('agent') === wanted.agent && parts;
    },
    { what: `all roles to be ready (servers: ${wanted.server}, agents: ${wanted.agent})`, timeoutMs },
  );
}

export interface Node {
  readonly metadata: {
    readonly name: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
  };
  readonly spec: { readonly unschedulable?: boolean };
  readonly status: {
    readonly conditions: readonly { readonly type: string; readonly status: string }[];
    readonly nodeInfo: { readonly kubeletVersion: string };
  };
}

export async function kubectl(host: Host, args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await host.run(['k3s', 'kubectl', ...args], {
    timeoutMs: 60_000,
  });
  assert.equal(exitCode, 0, `kubectl ${args.join(' ')}: ${stderr}`);
  return stdout;
}

export async function nodesOn(host: Host): Promise<readonly Node[]> {
  const { items } = JSON.parse(await kubectl(host, ['get', 'nodes', '-o', 'json'])) as {
    readonly items: readonly Node[];
  };
  return items;
}

export const isReady = ({ status }: Node) =>
  status.conditions.some(({ type, status: is }) => type === 'Ready' && is === 'True');

export async function configure(host: Host, settings: object): Promise<void> {
  const present = JSON.parse((await clusterctl(host, ['config', 'show', '-o', 'json'])).stdout);
  host.writeFile('/etc/clusteros/wanted.yaml', JSON.stringify({ ...present, k3s: settings }));
  const { exitCode, stderr } = await clusterctl(
    host,
    ['config', 'apply', '-f', '/etc/clusteros/wanted.yaml', '--yes', '--timeout', '30s'],
    60_000,
  );
  // Exit code 6 means that not all servers are using the new settings yet.
  assert.ok(exitCode === 0 || exitCode === 6, stderr);
}

/** Lists or removes members of etcd through a server's etcd API. Resolves with the response. */
export async function askEtcd(host: Host, what: 'list' | 'remove', body: object): Promise<EtcdAnswer> {
  const tls = '/var/lib/rancher/k3s/server/tls/etcd';
  const { exitCode, stdout, stderr } = await host.run([
    'curl',
    '--silent',
    '--show-error',
    '--fail',
    '--cacert',
    `${tls}/server-ca.crt`,
    '--cert',
    `${tls}/client.crt`,
    '--key',
    `${tls}/client.key`,
    '--data',
    JSON.stringify(body),
    `https://127.0.0.1:2382/v3/cluster/member/${what}`,
  ]);
  assert.equal(exitCode, 0, stderr);
  return JSON.parse(stdout) as EtcdAnswer;
}

interface EtcdAnswer {
  readonly members: readonly { readonly ID: string; readonly name: string }[];
}

export async function etcdMembers(host: Host): Promise<readonly string[]> {
  const { members } = await askEtcd(host, 'list', { linearizable: true });
  return members.map(({ name }) => name.replace(/-[0-9a-f]{8}$/, '')).sort();
}

/** Returns the names of all members that have this role according to ClusterOS. */
export async function membersWith(role: string, observer: Host): Promise<readonly string[]> {
  return (await partsOn(observer)).filter(each => each.role === role).map(({ member }) => member);
}

/**
 * Waits until `is` returns true for the server or agent role of `member`.
 * @param what expected state for error messages, such as "to be ready"
 */
export function untilPart(
  observer: Host,
  member: string,
  is: (part: Part) => boolean,
  what: string,
): Promise<Part> {
  const own = (part: Part) => part.member === member && part.role !== 'coordinator';
  return waitFor(async () => (await partsOn(observer)).find(part => own(part) && is(part)), {
    what: `${member} ${what}`,
    timeoutMs: roleTimeoutMs,
    explain: async () => JSON.stringify((await partsOn(observer)).find(own)),
  });
}

/**
 * Waits until Kubernetes lists exactly these hosts as nodes, all of them are ready, and the members of etcd are the servers that ClusterOS
 * reports.
 */
export async function untilWhole(observer: Host, hosts: readonly Host[]): Promise<void> {
  const look = async () => {
    const parts = await partsOn(observer);
    const having = (role: string) => parts.filter(each => each.role === role).map(({ member }) => member);
    const coordinator = hosts.find(({ name }) => having('coordinator').includes(name));
    if (!coordinator) return 'no coordinator';
    const nodes = await nodesOn(coordinator);
    const ready = nodes.filter(isReady).map(({ metadata }) => metadata.name);
    const members = await etcdMembers(coordinator);
    const differences = [
      differenceOf(
        'nodes',
        nodes.map(({ metadata }) => metadata.name),
        hosts.map(({ name }) => name),
      ),
      differenceOf(
        'ready nodes',
        ready,
        hosts.map(({ name }) => name),
      ),
      differenceOf('etcd members', members, having('server')),
    ];
    return differences.filter(each => each !== '').join('; ');
  };
  let difference = '';
  await waitFor(
    async () => {
      difference = await look();
      return difference === '' || undefined;
    },
    {
      what: 'Kubernetes and etcd to have the expected nodes',
      timeoutMs: roleTimeoutMs,
      explain: () => difference,
    },
  );
}

function differenceOf(what: string, present: readonly string[], wanted: readonly string[]): string {
  const [is, shall] = [present, wanted].map(each => [...each].sort().join(', '));
  return is === shall ? '' : `${what}: found ${is}, but expected ${shall}`;
}
