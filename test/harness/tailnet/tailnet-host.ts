// A lab host with a real tailscaled, which has a kernel interface, keeps its state on the host's disk, and uses the same socket path as the
// Debian package. tailscaled cannot change the resolv.conf of the test machine.
import { exec } from '../exec.ts';
import type { Child } from '../lab/child.ts';
import type { Host } from '../lab/host.ts';
import type { RunResult } from '../lab/machine.ts';
import { waitFor } from '../wait-for.ts';
import { joinTimeoutMs, logoutAttemptsMax } from './limits.ts';
import { toolsFolder } from './tools.ts';

export const socket = '/run/tailscale/tailscaled.sock';
const stateFile = '/var/lib/clusteros/tailscale/tailscaled.state';
const settingsFile = '/etc/clusteros/tailscale.env';

export class TailnetHost {
  readonly host: Host;
  #child: Child | undefined;

  constructor(host: Host) {
    this.host = host;
  }

  /** Path at which the test process can access the socket. */
  get socketOutside(): string {
    return this.host.outside(socket);
  }

  /** Starts tailscaled, with its previous state if it has run before, and waits for its socket. */
  async start(): Promise<void> {
    const { host } = this;
    host.writeFile('/run/resolv.conf', '');
    host.writeFile('/run/tailscale/.keep', '');
    host.writeFile('/var/lib/clusteros/tailscale/.keep', '', { mode: 0o600 });
    const mounted = await host.run(['findmnt', '/etc/resolv.conf']);
    if (mounted.exitCode !== 0) await host.run(['mount', '--bind', '/run/resolv.conf', '/etc/resolv.conf']);
    // Without a default route, tailscaled closes its connections whenever its own interface changes (net/tsdial, changeAffectsConn), and
    // so can lose the answer to a single-use key. This route leads nowhere.
    await exec(host, ['ip', 'route', 'replace', 'throw', 'default']);
    const argv = [
      `${toolsFolder}/tailscaled`,
      `--state=${stateFile}`,
      `--socket=${socket}`,
      '--port=41641',
      '--no-logs-no-support',
    ];
    this.#child = await host.spawn(argv, {
      logFile: '/var/log/tailscaled.log',
      // In these tests, headscale's relay uses plain HTTP.
      env: { TS_DEBUG_USE_DERP_HTTP: '1' },
    });
    await waitFor(async () => (await host.run(['test', '-S', socket])).exitCode === 0, {
      what: `tailscaled's socket on ${host.name}`,
      explain: () => this.logTail(),
    });
  }

  /** Kills tailscaled, which simulates a crash. */
  async kill(): Promise<void> {
    this.#child?.kill('SIGKILL');
    await this.#child?.exited;
  }

  /** Makes the host a machine that has never been on a tailnet or in a cluster. */
  async forget(): Promise<void> {
    await this.kill();
    await exec(this.host, 'find /var/lib/clusteros /etc/clusteros /run/tailscale -mindepth 1 -delete');
    await this.start();
  }

  logTail(): string {
    return this.#child?.stdout.slice(-25).join('\n') ?? '';
  }

  writeSettings(settings: Readonly<Record<string, string>>): void {
    const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`);
    this.host.writeFile(settingsFile, lines.join(''), { mode: 0o600 });
  }

  /** Runs `tailscale`, which was compiled from the same version as tailscaled. */
  async tailscale(...args: readonly string[]): Promise<RunResult> {
    return await this.host.run([`${toolsFolder}/tailscale`, `--socket=${socket}`, ...args], {
      timeoutMs: joinTimeoutMs,
    });
  }

  /**
   * Logs the node out, and retries until it succeeds. Right after a login, tailscaled 1.102 may try to use a connection that it has just
   * closed ("use of closed network connection"). In that case, every logout fails until tailscaled is restarted.
   */
  async logout(): Promise<void> {
    let attempts = 0;
    await waitFor(
      async () => {
        if ((await this.tailscale('logout')).exitCode === 0) return true;
        attempts += 1;
        if (attempts % logoutAttemptsMax === 0) {
          await this.kill();
          await this.start();
        }
        return false;
      },
      {
        timeoutMs: joinTimeoutMs,
        what: `${this.host.name} to log out`,
        explain: () => this.logTail(),
      },
    );
  }

  /** Runs a program of the boot chain, such as tailscale-auth. */
  async boot(program: string, ...args: readonly string[]): Promise<RunResult> {
    const tool = program === 'tailscale-auth' ? ['--tailscale', `${toolsFolder}/tailscale`] : [];
    return await this.host.run([program, ...tool, ...args], { timeoutMs: joinTimeoutMs * 2 });
  }
}
