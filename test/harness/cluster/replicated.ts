// Machines with kernels of their own, which store the shared folders themselves.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { asRoot, joinCluster, newMachines, waitForHealthy } from '../journey.ts';
import type { Child } from '../lab/child.ts';
import type { Host } from '../lab/host.ts';
import type { Lab, LabOptions } from '../lab/lab.ts';
import { waitFor } from '../wait-for.ts';
import { asUser, atHome, shell, user } from './cluster.ts';
import { untilBooted } from './systemd-cluster.ts';

export const initLine = 'clusterctl init --no-tailscale --no-accounting --no-mpi';

/** Boots machines that have the package, and the test programs in /opt. */
export async function newStorageMachines(options: LabOptions): Promise<Lab> {
  const lab = await newMachines({ ownKernels: {}, ...options });
  for (const host of lab.hosts) {
    for (const name of ['knock.py', 'racing-writer.py', 'synced-writer.py'])
      host.writeFile(`/opt/${name}`, readFileSync(new URL(`../fixtures/${name}`, import.meta.url)));
    // A real machine has had its packages for longer than a few seconds.
    await shell(host, 'sync --file-system /');
  }
  return lab;
}

/** Makes a cluster with a user. The first machine serves, and the second has the other copy. */
export async function formCluster([first, ...others]: readonly Host[]): Promise<void> {
  assert.ok(first);
  await asRoot(first, `${initLine}; clusterctl user add ${user}`);
  for (const host of others) await joinCluster(host, first);
  await waitForHealthy(first);
}

/** The names of the server and of the standby, as `asked` knows them. */
export async function copiesOn(asked: Host): Promise<readonly string[]> {
  const { parts } = JSON.parse(await shell(asked, 'clusterctl service show home -o json')) as {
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

/** Returns the path of a new, empty block device. */
export const newDisk = async (host: Host, size: string) =>
  (
    await shell(host, `truncate --size=${size} /second.img; losetup --direct-io=on --find --show /second.img`)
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
