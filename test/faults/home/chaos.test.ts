// Thirty random power cuts and partitions in a row, while three members write. This process remembers what was confirmed, and nobody helps.
// SEED=N repeats the faults of an earlier run.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { asUser } from '../../harness/cluster/cluster.ts';
import { boot, rolesIn } from '../../harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Child } from '../../harness/lab/child.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { randomFrom } from '../../simulation/random.ts';

const step = journey(missingForKernel());
const seed = Number(process.env.SEED ?? Date.now() % 1_000_000);
const random = randomFrom(seed);
const pick = <T>(items: readonly T[]) => items[Math.floor(random() * items.length)] ?? assert.fail();

/** One member's program (fixtures/checkpointer.py), over all boots. */
class Writer {
  readonly host: Host;
  readonly #runs: Child[] = [];
  #reported = 0;

  constructor(host: Host) {
    this.host = host;
  }

  get lines(): readonly string[] {
    return this.#runs.flatMap(({ stdout }) => stdout);
  }

  #command = (args: string) => `python3 /opt/checkpointer.py /cluster/home/ada/${this.host.name} ${args}`;

  #numbers = (kind: string) =>
    this.lines.filter(line => line.startsWith(`${kind} `)).map(line => Number(line.split(' ')[1]));

  async start(): Promise<void> {
    const mounted = 'for _ in {1..600}; do grep -q " /cluster nfs" /proc/mounts && break; sleep 1; done';
    const first = 1_000_000 * this.#runs.length;
    this.#runs.push(await this.host.spawn(asUser(`${mounted}; exec ${this.#command(`write ${first}`)}`)));
  }

  async goesOn(): Promise<void> {
    const count = () => Math.min(this.#numbers('sqlite').length, this.#numbers('checkpoint').length);
    const before = count();
    await waitFor(() => count() > before + 2, {
      what: `the writer on ${this.host.name}`,
      timeoutMs: 600_000,
      explain: () => [...this.lines.slice(-5), ...(this.#runs.at(-1)?.stderr ?? [])].join('\n'),
    });
  }

  async assertKept(reader: Host): Promise<void> {
    const [rows, checkpoint = 0] = [this.#numbers('sqlite'), this.#numbers('checkpoint').at(-1)];
    const found = JSON.parse(await asRoot(reader, `runuser -u ada -- ${this.#command('read')}`));
    assert.deepEqual([...new Set(rows).difference(new Set(found.sqlite))], [], 'confirmed rows are lost');
    assert.ok(
      found.checkpoint >= checkpoint,
      `checkpoint ${checkpoint} was confirmed, but ${found.checkpoint} is there`,
    );
  }

  /** The longest pause, and the errors, since the last call. */
  news(): string {
    const lines = this.lines.slice(this.#reported);
    this.#reported += lines.length;
    const pauseS = Math.max(0, ...lines.map(line => Number(line.split(' ')[2]) || 0));
    return [`${this.host.name} ${pauseS} s`, ...lines.filter(line => line.startsWith('error'))].join(', ');
  }
}

let lab: Lab;
let writers: readonly Writer[];

async function cutPower(hosts: readonly Host[], forMs: number): Promise<void> {
  await Promise.all(hosts.map(({ name }) => lab.powerOff(name)));
  const returns = writers
    .filter(({ host }) => hosts.includes(host))
    .map(async writer => {
      await sleep(hosts.length > 1 ? forMs * random() : forMs);
      await boot(lab, writer.host);
      await writer.start();
    });
  await Promise.all(returns);
}

async function partition(cutting: Promise<void>, forMs: number): Promise<void> {
  await cutting;
  await sleep(forMs);
  await lab.heal();
}

step(`three members write (seed ${seed})`, async () => {
  lab = await startCluster(storageLab);
  writers = lab.hosts.map(host => new Writer(host));
  for (const writer of writers) await writer.start();
  for (const writer of writers) await writer.goesOn();
});

for (let round = 1; round <= 30; round++)
  step(`fault ${round} loses nothing`, async t => {
    const roles = await rolesIn(lab);
    const role = pick(['server', 'server', 'server', 'standby', 'client'] as const);
    const [host, other] = [roles[role], roles[role === 'server' ? 'standby' : 'server']];
    const forMs = 5000 + 65_000 * random();
    const power = [`the ${role} loses power`, () => cutPower([host], forMs)] as const;
    const isolation = [`the ${role} is cut off`, () => partition(lab.isolate(host.name), forMs)] as const;
    const [what, strike] = pick([
      power,
      power,
      power,
      isolation,
      isolation,
      ['all lose power', () => cutPower(lab.hosts, forMs)],
      [`the ${role} loses its link to ${other.name}`, () => partition(lab.cut(host.name, other.name), forMs)],
      [
        `the ${role} cannot send to ${other.name}`,
        () => partition(lab.cutOneWay(host.name, other.name), forMs),
      ],
    ] as const);
    await strike();
    await Promise.all(writers.map(each => each.goesOn()));
    for (const [at, writer] of writers.entries()) await writer.assertKept(lab.hosts[(at + 1) % 3] as Host);
    t.diagnostic(
      `${what} (${host.name}, ${Math.round(forMs / 1000)} s): ${writers.map(each => each.news()).join('; ')}`,
    );
  });

step('the cluster is healthy, and the copies are equal', async t => {
  const first = lab.host('node-a');
  for (const { host } of writers) await asRoot(host, 'pkill --uid ada --full checkpointer');
  await waitForHealthy(first);
  assert.match(await asRoot(first, 'clusterctl home verify'), /are equal/);
  const lines = writers.flatMap(each => each.lines);
  const errors = lines.filter(line => line.startsWith('error'));
  t.diagnostic(`${lines.length - errors.length} confirmed writes, and ${errors.length} errors`);
});
