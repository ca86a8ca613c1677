// Tracks and removes everything that a benchmark creates on this machine: processes, network namespaces and a temporary folder. If the
// benchmark itself dies, the kernel kills its processes (PR_SET_PDEATHSIG).
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Child } from '../../test/harness/lab/child.ts';
import { environment } from '../../test/harness/lab/machine.ts';
import { deleteNamespace, namespaceNames, runOutside } from '../../test/harness/lab/network.ts';
import { identityOf, isRunning, untilGone } from '../../test/harness/lab/processes.ts';

const madeByBench = /^cbench-(\d+)-/;
let count = 0;

export class Resources {
  readonly folder: string;
  readonly #prefix: string;
  readonly #children = new Set<Child>();
  readonly #namespaces = new Set<string>();
  #removal: Promise<void> | undefined;

  constructor() {
    count += 1;
    this.#prefix = `cbench-${process.pid}-${count}`;
    this.folder = mkdtempSync(join(tmpdir(), `${this.#prefix}-`));
  }

  /** Creates a network namespace with a working loopback interface. @returns the name of the namespace */
  async namespace(suffix: string): Promise<string> {
    this.#refuseWhenRemoved();
    const name = `${this.#prefix}-${suffix}`;
    this.#namespaces.add(name);
    await runOutside('ip', ['netns', 'add', name]);
    await runOutside('ip', ['-n', name, 'link', 'set', 'lo', 'up']);
    return name;
  }

  /** Starts a command in a network namespace. `pid` of the result is the process ID of the command itself, not of a wrapper. */
  async spawn(
    namespace: string,
    argv: readonly string[],
    env: Readonly<Record<string, string>> = {},
  ): Promise<Child> {
    this.#refuseWhenRemoved();
    const enter = ['ip', 'netns', 'exec', namespace, 'setpriv', '--pdeathsig', 'KILL', '--'];
    // An agent that could see this computer's systemd would take over the computer.
    const alone = ['unshare', '--pid', '--mount-proc', '--kill-child=KILL'];
    const child = await Child.launch([...enter, ...alone, ...argv], {
      wrapped: true,
      env: { ...environment, HOME: this.folder, ...env },
    });
    this.#children.add(child);
    child.exited.then(
      () => this.#children.delete(child),
      () => this.#children.delete(child),
    );
    return child;
  }

  /** Kills all processes, and removes all namespaces and the folder. Later calls wait for the first call. */
  remove(): Promise<void> {
    this.#removal ??= this.#remove();
    return this.#removal;
  }

  async #remove(): Promise<void> {
    const children = [...this.#children];
    for (const child of children) child.kill('SIGKILL');
    await untilGone(children.flatMap(child => child.process ?? []));
    const there = new Set(await namespaceNames());
    for (const name of this.#namespaces) if (there.has(name)) await deleteNamespace(name);
    rmSync(this.folder, { recursive: true, force: true });
  }

  #refuseWhenRemoved(): void {
    if (this.#removal !== undefined) throw new Error('the benchmark is shutting down');
  }
}

/** Removes the namespaces and folders of earlier benchmarks that were killed. */
export async function removeOrphanedResources(): Promise<void> {
  const isOrphan = (name: string) => {
    const pid = Number(madeByBench.exec(name)?.[1]);
    if (!Number.isInteger(pid)) return false;
    const identity = identityOf(pid);
    return identity === undefined || !isRunning(identity);
  };
  for (const name of (await namespaceNames()).filter(isOrphan)) await deleteNamespace(name);
  for (const name of readdirSync(tmpdir()).filter(isOrphan))
    rmSync(join(tmpdir(), name), { recursive: true, force: true });
}
