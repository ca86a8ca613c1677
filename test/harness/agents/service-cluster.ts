// Hosts with systemd and the built package, for tests that start, stop and restart the agents themselves.
import { labTree } from '../cluster/cluster.ts';
import { installDeb } from '../cluster/installed-package.ts';
import { untilBooted } from '../cluster/systemd-cluster.ts';
import type { Host } from '../lab/host.ts';
import { Lab, type LabOptions } from '../lab/lab.ts';
import { missingForSystemd } from '../lab/requirements.ts';
import { missingForPackage } from '../package/requirements.ts';
import { LabCluster } from './lab-cluster.ts';

/** Returns the reason to skip tests with such hosts; undefined if this computer can run them. */
export const missingForServices = () => missingForSystemd() ?? missingForPackage();

async function install(host: Host): Promise<void> {
  await untilBooted(host);
  await installDeb(host);
}

/** Only the first `installed` hosts get systemd and the package. */
export async function startServiceLab(options: LabOptions, installed = options.hosts): Promise<Lab> {
  const tree = Array.from({ length: installed }, labTree);
  const lab = await Lab.start({ ...options, tree, seesTools: true });
  try {
    await Promise.all(lab.hosts.slice(0, installed).map(install));
    return lab;
  } catch (error) {
    await lab.stop();
    throw error;
  }
}

export class ServiceCluster extends LabCluster {
  protected override newLab(hosts: number): Promise<Lab> {
    return startServiceLab({ hosts });
  }

  /** Cuts the power of a host, unless it is off, and boots a fresh system with the package. No agent is started. */
  async reinstall(name: string): Promise<Host> {
    const host = this.lab.host(name);
    if (host.isOn) await this.lab.powerOff(name);
    await host.erase();
    await this.lab.powerOn(name);
    await install(host);
    return host;
  }
}
