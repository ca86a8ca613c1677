// Hosts with systemd and the built package, for tests that start, stop and restart the agents themselves.
import { labTree } from '../cluster/cluster.ts';
import type { ClusterOptions } from '../cluster/start.ts';
import { missingForSystemd } from '../lab/requirements.ts';
import { missingForPackage } from '../package/requirements.ts';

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
