// Runs a tailnet on one machine: several lab hosts, each with its own tailscaled, and a control server on another lab host. The hosts are
// connected by a network that does not use tailnet addresses.
import { tailscaleLocalApi } from '../../../src/integrations/tailscale/local-api.ts';
import type { Status } from '../../../src/integrations/tailscale/schemas.ts';
import { serviceLab } from '../agents/service-cluster.ts';
import { startCluster } from '../cluster/start.ts';
import type { Lab } from '../lab/lab.ts';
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
   * @param installed how many of them get systemd and the package
   */
  static async start(count: number, installed = 0): Promise<TailnetLab> {
    buildTools();
    const lab = await startCluster({ ...serviceLab(count + 1, installed), wire: groundWire });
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

  async stop(): Promise<void> {
    await this.lab.stop();
  }

  /** Signs the host in with tailscale-auth and a new single-use key. Resolves with the used key. */
  async join(host: TailnetHost): Promise<string> {
    const key = await this.giveKey(host);
    const { exitCode, stdout, stderr } = await host.boot('tailscale-auth', '--timeout', '45s');
    if (exitCode !== 0)
      throw new Error(
        `${host.host.name} could not sign in: ${stdout}${stderr}\n${host.logTail()}\n${this.control.logTail()}`,
      );
    return key;
  }

  /** Creates a single-use key and writes it to the settings of the host. */
  async giveKey(host: TailnetHost): Promise<string> {
    const key = await this.control.createKey({ tags: [tag] });
    host.writeSettings({ TAILSCALE_AUTHKEY: key, TAILSCALE_LOGIN_SERVER: this.control.url });
    return key;
  }

  seenBy(host: TailnetHost): Promise<Status> {
    return tailscaleLocalApi(host.socketOutside).status();
  }
}
