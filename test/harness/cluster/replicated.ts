// Machines with kernels of their own, which store the shared folders themselves.
import assert from 'node:assert/strict';
import { exec } from '../exec.ts';
import { asRoot, waitForHealthy } from '../journey.ts';
import type { Child } from '../lab/child.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { groundWire } from '../lab/network.ts';
import { askJson } from '../rows/problems.ts';
import { installTailscale, startControlOn } from '../tailnet/installed.ts';
import { buildTools } from '../tailnet/tools.ts';
import { waitFor } from '../wait-for.ts';
import { asUser, atHome, user } from './cluster.ts';
import { untilOutput } from './observe.ts';
import { startCluster, storageMachines } from './start.ts';
import { untilBooted } from './systemd-cluster.ts';

/** Like `storageLab`, over a real tailnet. The lab has one more host, with the control server. */
export async function newTailnetCluster(
  count: number,
  beforeInit?: (host: Host) => Promise<unknown>,
): Promise<Lab> {
  buildTools();
  const lab = await startCluster({
    ...storageMachines,
    hosts: count + 1,
    wire: groundWire,
    ownKernels: { hosts: count, memoryMib: 1536 },
  });
  const [members, outside] = [lab.hosts.slice(0, count), lab.hosts[count] as Host];
  const control = await startControlOn(outside);
  const key = await control.createKey({ tags: ['tag:cluster'], isReusable: true });
  for (const host of members) {
    installTailscale(host);
    // On these kernels, tailscaled moves only some hundred packets a second.
    await asRoot(host, 'echo TS_DEBUG_MTU=60000 >>/etc/default/tailscaled');
    await beforeInit?.(host);
  }
  // As in the image, there is no rpcbind.
  const signIn = `systemctl mask --now rpcbind.socket rpcbind; export TAILSCALE_AUTHKEY=${key} TAILSCALE_LOGIN_SERVER=${control.url}`;
  const [first, ...others] = members as [Host, ...Host[]];
  await asRoot(first, `${signIn}; clusterctl init --no-accounting --no-mpi; clusterctl user add ${user}`);
  for (const host of others) await asRoot(host, `${signIn}; ${await asRoot(first, 'clusterctl invite')}`);
  await waitForHealthy(first);
  return lab;
}

/** Which two of these hosts have the copies now, according to their kernels. */
export function pairIn(hosts: readonly Host[]): Promise<Record<'server' | 'standby', Host>> {
  const look = async () => {
    const states = await Promise.all(hosts.map(host => exec(host, 'cat /proc/drbd')));
    const [server, standby] = [/ro:Primary/, /ro:Secondary/].map(role =>
      hosts.find((_, at) => role.test(states[at] ?? '')),
    );
    return server && standby && { server, standby };
  };
  return waitFor(look, { what: 'a server and a standby', timeoutMs: 300_000 });
}

export type Roles = Record<'server' | 'standby' | 'client', Host>;

/** What the kernels of three members do now. */
export async function rolesIn({ hosts }: Pick<Lab, 'hosts'>): Promise<Roles> {
  const { server, standby } = await pairIn(hosts);
  const client = hosts.find(each => each !== server && each !== standby) ?? assert.fail('no third host');
  return { server, standby, client };
}

/** Waits until /proc/drbd matches. */
export const untilDrbd = (host: Host, state: RegExp) => untilOutput(host, 'cat /proc/drbd', state, 300_000);

/** How many resyncs the kernel has begun since it booted. */
export const resyncsOn = async (host: Host) => (await exec(host, 'dmesg')).split('Began resync').length - 1;

/** The events of this name in the cluster's history. */
export async function eventsOn(host: Host, name: string) {
  const events: Record<'event' | 'member' | 'message', string>[] = await askJson(host, 'events');
  return events.filter(({ event }) => event === name);
}

/**
 * Fills the disk, so that the volume gets only 1 GiB: each full resync and each comparison reads all of it. The system keeps 4 GiB, the agent
 * takes 0.5 GiB, and /scratch a third of the rest.
 */
export const leaveLittleRoom = (host: Host) =>
  exec(
    host,
    'fallocate -l $(($(df --output=avail -BM / | tr -dc 0-9) - 4096 - 2450))M /filler; sync /filler',
  );

/** The names of the server and of the standby, as `asked` knows them. */
export async function copiesOn(asked: Host): Promise<readonly string[]> {
  const { parts } = JSON.parse(await exec(asked, 'clusterctl service show home -o json')) as {
    parts: readonly Record<'member' | 'role' | 'state', string>[];
  };
  const ready = parts.filter(({ state }) => state === 'ready');
  return ['file-server', 'copy'].flatMap(role =>
    ready.filter(each => each.role === role).map(({ member }) => member),
  );
}

export async function boot(lab: Lab, ...hosts: readonly Host[]): Promise<void> {
  for (const { name } of hosts) await lab.powerOn(name);
  await Promise.all(hosts.map(each => untilBooted(each)));
}

/** A plain poweroff. Resolves when the machine is off. */
export async function shutDown(lab: Lab, host: Host): Promise<void> {
  await host.run(['systemctl', 'poweroff', '--no-block']);
  await waitFor(() => !host.isOn, { what: `the shutdown of ${host.name}`, timeoutMs: 600_000 });
  await lab.powerOff(host.name);
}

/** The size of the file system on the server, in GiB. */
export const volumeGib = async (server: Host) =>
  Number(await exec(server, 'df --output=size -BG /run/clusteros-home/volume | tail -n 1 | tr -dc 0-9'));

/** Returns the path of a new, empty block device. */
export const newDisk = async (host: Host, size: string) =>
  (
    await exec(host, `truncate --size=${size} /second.img; losetup --direct-io=on --find --show /second.img`)
  ).trim();

/** A user's program that holds a lock, and syncs one record after another (fixtures/synced-writer.py). */
export class SyncedWriter {
  readonly #child: Child;
  readonly #folder: string;

  private constructor(child: Child, folder: string) {
    this.#child = child;
    this.#folder = folder;
  }

  /** @param launcher such as `srun` */
  static async start(host: Host, folder: string, launcher = ''): Promise<SyncedWriter> {
    const child = await host.spawn(asUser(`cd; exec ${launcher} python3 /opt/synced-writer.py ${folder}`));
    const writer = new SyncedWriter(child, folder);
    await writer.goesOn();
    return writer;
  }

  get confirmed(): number {
    return this.#child.stdout.length;
  }

  /** Waits for ten more records. */
  async goesOn(): Promise<void> {
    const [child, before] = [this.#child, this.confirmed];
    await waitFor(() => this.confirmed > before + 10 || !child.isRunning, {
      what: 'more records',
      timeoutMs: 300_000,
    });
    assert.ok(child.isRunning, child.stderr.join('\n'));
  }

  /** Resolves with what the program has said at its end. */
  async failure(): Promise<string> {
    await waitFor(() => !this.#child.isRunning, { what: 'the writer to fail', timeoutMs: 300_000 });
    return this.#child.stderr.join('\n');
  }

  /** Checks that `reader` sees every confirmed record. */
  async assertKept(reader: Host): Promise<void> {
    const count = this.confirmed;
    const expected = Array.from({ length: count }, (_, at) => `${at}\n`).join('');
    assert.equal(
      await atHome(reader, `cd ${this.#folder}; head -n ${count} log; cat {0..${count - 1}}`),
      expected.repeat(2),
    );
  }

  /** Checks that the program has kept its lock, has seen no error and has lost nothing. Resolves with a description of its pauses. */
  async finish(reader: Host): Promise<string> {
    await this.goesOn();
    const probe = `cd ${this.#folder}; flock --nonblock 3 3>>log || echo locked; touch stop`;
    assert.equal(await atHome(reader, probe), 'locked\n');
    assert.equal((await this.#child.exited).exitCode, 0, this.#child.stderr.join('\n'));
    await this.assertKept(reader);
    return `${this.confirmed} records; pauses in seconds: ${this.#child.stdout.filter(each => Number(each) >= 3).join(', ') || 'none'}`;
  }
}
