// The one release of this area. "make serve" builds it once in a copy of the checkout, and serves it to each lab.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import type { Host } from '../../harness/lab/host.ts';
import { explainFailure } from '../../harness/post-mortem.ts';
import { type CleanOptions, lineIn, startCleanMachines } from '../../harness/release/clean-machines.ts';
import { copyCheckout } from '../../harness/release/next-version.ts';
import { Site } from '../../harness/release/site.ts';
import { waitFor } from '../../harness/wait-for.ts';

export const imageName = 'cluster-os-0.3.0.raw.gz';
/** The first build of SLURM takes ten minutes. */
const buildTimeoutMs = 1_100_000;

const leftovers = new AsyncDisposableStack();
after(() => leftovers.disposeAsync());

export class Served {
  readonly url: string;
  /** Has the release in its folder `release`. Its own server and key are not used. */
  readonly files: Site;
  readonly checkout: string;
  readonly keyFile: string;
  /** The output of the first run. */
  built = '';
  readonly #env: Readonly<Record<string, string>>;
  #stop = async () => {};

  constructor(ip: string) {
    this.url = `http://${ip}:7490`;
    this.files = new Site(ip);
    this.checkout = join(this.files.folder, 'checkout');
    this.keyFile = join(this.checkout, 'release.key');
    this.#env = { ...this.files.standIns(true), ADDRESS: ip, OUT: this.path('') };
    copyCheckout(this.checkout);
    cpSync(new URL('../../../Makefile', import.meta.url), join(this.checkout, 'Makefile'));
  }

  path = (name: string) => join(this.files.folder, 'release', name);

  /** The command for the first machine. */
  get line(): string {
    return `${lineIn(this.built)} --no-tailscale`;
  }

  /** Runs "make serve" here, where Debian can be reached, until it serves or fails. Resolves with its output. */
  async run(settings: Readonly<Record<string, string>> = {}): Promise<string> {
    const { output, stop } = await this.#make([], settings);
    await stop();
    return output;
  }

  /** The lab cannot reach this computer, so the server runs in the network of a host. */
  async serveOn(host: Host): Promise<void> {
    await this.stop();
    const { output, stop } = await this.#make(['ip', 'netns', 'exec', host.port.namespace], {});
    this.#stop = stop;
    assert.match(output, /Cannot ask Debian/);
    assert.doesNotMatch(output, /Building|Created/);
    assert.equal(lineIn(output), lineIn(this.built), output);
  }

  stop = () => this.#stop();

  async #make(prefix: readonly string[], settings: Readonly<Record<string, string>>) {
    // node_modules is a link to that of the real checkout, which make must not install again.
    const [program = '', ...args] = [...prefix, 'make', '--old-file=node_modules/.installed', 'serve'];
    const env = { ...process.env, ...this.#env, ...settings };
    const child = spawn(program, args, { cwd: this.checkout, env, detached: true });
    let [output, isOver] = ['', false];
    const closed = once(child, 'close').finally(() => (isOver = true));
    for (const stream of [child.stdout, child.stderr]) stream.on('data', text => (output += text));
    const stop = async () => {
      if (!isOver && child.pid) process.kill(-child.pid, 'SIGINT');
      await closed;
    };
    leftovers.defer(stop);
    const options = { what: '"make serve"', timeoutMs: buildTimeoutMs, explain: () => output };
    await waitFor(() => isOver || lineIn(output) !== '', options);
    return { output, stop };
  }
}

async function build(ip: string): Promise<Served> {
  const served = new Served(ip);
  leftovers.defer(() => served.files.stop());
  served.built = await served.run();
  assert.notEqual(lineIn(served.built), '', served.built);
  // The server knows only the files that were there at its start.
  writeFileSync(served.path(imageName), 'image'.repeat(100));
  return served;
}

let release: Promise<Served> | undefined;

export type World = Awaited<ReturnType<typeof startCleanMachines>> & { readonly served: Served };

/** Starts clean machines that can reach the release, and lets `setUp` make a cluster of them. */
export async function startWithRelease<Own>(options: CleanOptions, setUp: (world: World) => Promise<Own>) {
  const world = await startCleanMachines({ ...options, hasRelease: false });
  leftovers.defer(() => world.site.stop());
  try {
    // No power is cut during an installation here, and dpkg would spend most of its time in fsync.
    for (const host of world.lab.hosts) host.writeFile('/etc/dpkg/dpkg.cfg.d/fast', 'force-unsafe-io\n');
    release ??= build(world.server.ip);
    const served = await release;
    await served.serveOn(world.server);
    return { ...world, served, ...(await setUp({ ...world, served })) };
  } catch (error) {
    await explainFailure();
    await world.lab.stop();
    throw error;
  }
}
