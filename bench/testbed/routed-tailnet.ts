// Carries the traffic between guests over a real tailnet. tailscaled runs on each guest's router, as a subnet router, and so on this
// computer's kernel. Inside a guest, it takes milliseconds for each packet, which would measure only User-Mode Linux.
import { type ChildProcess, spawn } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '../../test/harness/command.ts';
import type { Host } from '../../test/harness/lab/host.ts';
import { groundWire } from '../../test/harness/lab/network.ts';
import { ControlServer, controlPolicy } from '../../test/harness/tailnet/control-server.ts';
import { buildTools, toolsFolder } from '../../test/harness/tailnet/tools.ts';
import { waitFor } from '../../test/harness/wait-for.ts';

const subnet = `${groundWire.subnet}.0/${groundWire.prefixBits}`;
const routerIp = ({ port }: Host) => `${groundWire.subnet}.${100 + port.number}`;
const onRouter = ({ port }: Host, command: string) =>
  must('ip', ['netns', 'exec', port.namespace, ...command.split(' ')], { timeoutMs: 120_000 });
/** These rules come before tailscaled's own. */
const bypass = 'priority 100 iif lab lookup main';
const plainNfs = ['sport', 'dport'].map(end => `priority 90 ipproto tcp ${end} 2049 lookup main`);

export class RoutedTailnet implements Disposable {
  readonly #guests: readonly Host[];
  readonly #folder = mkdtempSync(join(tmpdir(), 'clusteros-bench-'));
  readonly #daemons: ChildProcess[] = [];
  #isUsed = false;

  /** @param guests of a lab on {@link groundWire} */
  constructor(guests: readonly Host[]) {
    this.#guests = guests;
  }

  /** The guests go on using the bare link. @param outside a host without a kernel of its own, for the control server */
  async start(outside: Host): Promise<void> {
    buildTools();
    cpSync(`${toolsFolder}/headscale`, outside.outside(`${toolsFolder}/headscale`));
    const control = new ControlServer(outside);
    await control.start();
    await control.setPolicy({ ...controlPolicy, autoApprovers: { routes: { [subnet]: ['tag:cluster'] } } });
    const key = await control.createKey({ tags: ['tag:cluster'], isReusable: true });
    for (const guest of this.#guests) await this.#startRouter(guest, control.url, key);
    for (const guest of this.#guests) {
      const routes = () => onRouter(guest, 'ip route show table 52');
      const others = this.#guests.filter(each => each !== guest);
      await waitFor(() => others.every(({ ip }) => routes().includes(`${ip} `)), {
        what: 'the routes',
        explain: routes,
        timeoutMs: 120_000,
      });
      // Fails unless the path is direct.
      for (const { ip } of others) this.#tailscale(guest, `ping --c=30 ${ip}`);
    }
  }

  /** Chooses the way of all traffic between the guests, except that of plain NFS. */
  use(isUsed: boolean): void {
    if (isUsed === this.#isUsed) return;
    this.#isUsed = isUsed;
    for (const guest of this.#guests) onRouter(guest, `ip rule ${isUsed ? 'delete' : 'add'} ${bypass}`);
  }

  /** The bytes that this guest has sent through tailscaled. */
  sentBytes = (guest: Host): number =>
    Number(onRouter(guest, 'cat /sys/class/net/tailscale0/statistics/tx_bytes'));

  [Symbol.dispose](): void {
    for (const daemon of this.#daemons) daemon.kill('SIGKILL');
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 });
  }

  async #startRouter(guest: Host, url: string, key: string): Promise<void> {
    onRouter(guest, `ip address add ${routerIp(guest)}/${groundWire.prefixBits} dev eth0 noprefixroute`);
    onRouter(guest, `ip route replace ${subnet} dev eth0 src ${routerIp(guest)}`);
    for (const link of ['all', 'default', 'eth0'])
      onRouter(guest, `sysctl net.ipv4.conf.${link}.rp_filter=0`);
    for (const rule of [bypass, ...plainNfs]) onRouter(guest, `ip rule add ${rule}`);
    const state = join(this.#folder, guest.name);
    const daemon = [
      `${toolsFolder}/tailscaled`,
      `--statedir=${state}`,
      `--socket=${state}.sock`,
      '--no-logs-no-support',
    ];
    // It must not find this computer's resolver.
    const confined = [
      'sh',
      '-c',
      'mount -t tmpfs none /etc && mount -t tmpfs none /run && exec "$@"',
      'sh',
      ...daemon,
    ];
    this.#daemons.push(
      spawn('ip', ['netns', 'exec', guest.port.namespace, 'setpriv', '--pdeathsig=KILL', ...confined], {
        stdio: 'ignore',
      }),
    );
    await waitFor(() => existsSync(`${state}.sock`), { what: 'tailscaled' });
    const login = `--login-server=${url} --auth-key=${key} --hostname=${guest.name} --accept-dns=false`;
    const routing = `--advertise-routes=${guest.ip}/32 --accept-routes --snat-subnet-routes=false`;
    this.#tailscale(guest, `up ${login} ${routing} --netfilter-mode=off`);
  }

  #tailscale(guest: Host, args: string): void {
    onRouter(guest, `${toolsFolder}/tailscale --socket=${join(this.#folder, guest.name)}.sock ${args}`);
  }
}
