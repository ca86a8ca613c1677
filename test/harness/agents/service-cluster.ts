// Hosts with systemd and the built package, for tests that start, stop and restart the agents themselves.
import { labTree } from '../cluster/cluster.ts';
import { installDeb } from '../cluster/installed-package.ts';
import { type ClusterOptions, startCluster } from '../cluster/start.ts';
import { untilBooted } from '../cluster/systemd-cluster.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { missingForSystemd } from '../lab/requirements.ts';
import { missingForPackage } from '../package/requirements.ts';
import { LabCluster } from './lab-cluster.ts';

/** Returns the reason to skip tests with such hosts; undefined if this computer can run them. */
export const missingForServices = () => missingForSystemd() ?? missingForPackage();

/** Hosts that see the checkout, and form no cluster. Only the first `installed` get systemd and the package. */
export const serviceLab = (hosts: number, installed = hosts): ClusterOptions => ({
  hosts,
  members: 0,
  tree: Array.from({ length: installed }, labTree),
  seesTools: true,
  usesCommands: true,
});

export class ServiceCluster extends LabCluster {
  protected override newLab(hosts: number): Promise<Lab> {
    return startCluster(serviceLab(hosts));
  }

  /** Cuts the power of a host, unless it is off, and boots a fresh system with the package. No agent is started. */
  async reinstall(name: string): Promise<Host> {
    const host = this.lab.host(name);
    if (host.isOn) await this.lab.powerOff(name);
    await host.erase();
    await this.lab.powerOn(name);
    await untilBooted(host);
    await installDeb(host);
    return host;
  }
}
