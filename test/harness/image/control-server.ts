// Runs a real Tailscale control server (headscale) on this computer's loopback interface. A virtual machine reaches it through eth2.
import { writeFileSync } from 'node:fs';
import { stringify } from 'yaml';
import { controlAddress } from '../disk/disk-machine.ts';
import { freePort } from '../free-port.ts';
import { Child } from '../lab/child.ts';
import { environment, type RunResult, resultOf } from '../lab/machine.ts';
import { isInstalled } from '../lab/requirements.ts';
import { controlPolicy, controlSettings, Headscale } from '../tailnet/control-server.ts';
import { missingForTailnet, toolsFolder } from '../tailnet/tools.ts';
import { dieWithUs } from './build.ts';
import { watchedFolder } from './janitor.ts';
import { missingForImage } from './requirements.ts';

/** Returns the reason to skip tests with a tailnet; undefined if virtual machines on this computer can join one. */
export function missingForTailnetImage(): string | undefined {
  const missing = missingForImage() ?? missingForTailnet();
  if (missing !== undefined) return missing;
  return isInstalled('socat') ? undefined : 'needs socat (package socat)';
}

export class ControlServer extends Headscale {
  /** URL at which the virtual machine reaches the server. */
  readonly url = `http://${controlAddress}`;
  readonly port: number;
  readonly #folder = watchedFolder('clusteros-control-');

  private constructor(port: number) {
    super();
    this.port = port;
  }

  static async start(): Promise<ControlServer> {
    const server = new ControlServer(await freePort());
    try {
      await server.#start();
    } catch (error) {
      await server.stop();
      throw error;
    }
    return server;
  }

  async stop(): Promise<void> {
    await this.kill();
    this.#folder.remove();
  }

  async #start(): Promise<void> {
    const folder = this.#folder.path;
    const loopback = async () => `127.0.0.1:${await freePort()}`;
    const settings = controlSettings({
      url: this.url,
      listens: `127.0.0.1:${this.port}`,
      relay: controlAddress.split(':')[0] ?? '',
      metrics: await loopback(),
      grpc: await loopback(),
      stun: await loopback(),
      dataFolder: folder,
      policyFile: `${folder}/policy.json`,
      socket: `${folder}/socket`,
    });
    writeFileSync(`${folder}/config.yaml`, stringify(settings));
    writeFileSync(`${folder}/policy.json`, JSON.stringify(controlPolicy));
    this.child = await Child.launch([...dieWithUs, ...this.#command, 'serve'], { env: environment });
    await this.untilReady();
  }

  get #command(): readonly string[] {
    return [`${toolsFolder}/headscale`, '--config', `${this.#folder.path}/config.yaml`, '--output', 'json'];
  }

  protected override async run(args: readonly string[]): Promise<RunResult> {
    const child = await Child.launch([...dieWithUs, ...this.#command, ...args], { env: environment });
    return await resultOf(child, `headscale ${args.join(' ')}`);
  }
}
