// Runs a tailnet on one machine: several lab hosts, each with its own tailscaled, and a control server on another lab host. The hosts are
// connected by a network that does not use tailnet addresses.
import { tailscaleLocalApi } from '../../../src/integrations/tailscale/local-api.ts';
import type { Status } from '../../../src/integrations/tailscale/schemas.ts';
import { Lab } from '../lab/lab.ts';
import { groundWire } from '../lab/network.ts';
import { ControlServer } from './control-server.ts';
import { TailnetHost } from './tailnet-host.ts';
import { buildTools } from './tools.ts';

export const tag = 'tag:cluster';

export class TailnetLab {
  readonly lab: Lab;
  readonly control: ControlServer;
  /** All hosts except the last host of the lab, which runs the control server. */
  readonly hosts: readonly TailnetHost[];

  private constructor(lab: Lab, control: ControlServer, hosts: readonly TailnetHost[]) {
    this.lab = lab;
    this.control = control;
    this.hosts = hosts;
  }

  /**
   * Compiles missing programs, and then starts all hosts, without signing them in.
   * @param count number of hosts on the tailnet
   */
  static async start(count: number): Promise<TailnetLab> {
    buildTools();
    const lab = await Lab.start({ hosts: count + 1, wire: groundWire });
    try {
      const hosts = lab.hosts.map(host => new TailnetHost(host));
      const control = new ControlServer((hosts.pop() as TailnetHost).host);
      await Promise.all([control.start(), ...hosts.map(host => host.start())]);
      return new TailnetLab(lab, control, hosts);
    } catch (error) {
      await lab.stop();
      throw error;
    }
  }

  /** Signs the host in with tailscale-auth and a new single-use key. Resolves with the used key. */
  async join(host: TailnetHost): Promise<string> {
    const key = await this.giveKey(host);
    await this.signIn(host);
    return key;
  }

  /** Runs tailscale-auth with the settings that the host has. Resolves with its output. */
  async signIn(host: TailnetHost): Promise<string> {
    const { exitCode, stdout, stderr } = await host.boot('tailscale-auth', '--timeout', '45s');
    if (exitCode !== 0)
      throw new Error(
        `${host.host.name} could not sign in: ${stdout}${stderr}\n${host.logTail()}\n${this.control.logTail()}`,
      );
    return `${stdout}${stderr}`;
  }

  /** Creates a single-use key and writes it to the settings of the host. */
  async giveKey(host: TailnetHost): Promise<string> {
    const key = await this.control.createKey({ tags: [tag] });
    host.writeSettings({ TAILSCALE_AUTHKEY: key, TAILSCALE_LOGIN_SERVER: this.control.url });
    return key;
  }

  /** Writes the settings of a device that belongs to a person, and has no tag. @param key default: a new one */
  async giveOwner(host: TailnetHost, key?: string): Promise<void> {
    host.writeSettings({
      TAILSCALE_AUTHKEY: key ?? (await this.control.createKey({})),
      TAILSCALE_LOGIN_SERVER: this.control.url,
      TAILSCALE_TAGS: '',
    });
  }

  seenBy(host: TailnetHost): Promise<Status> {
    return tailscaleLocalApi(host.socketOutside).status();
  }
}
