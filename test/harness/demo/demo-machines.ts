// Provides the machines for the demo: three hosts of a lab, or three loopback addresses if this machine does not support a lab.
import { Lab } from '../lab/lab.ts';
import { type LocalMachines, startLocalMachines } from '../lab/local-machine.ts';
import type { Machine } from '../lab/machine.ts';
import { isRoot, missingForLab, missingNamespaces } from '../lab/requirements.ts';

export interface DemoMachines {
  readonly machines: readonly Machine[];
  /** The lab; undefined if the machines are loopback addresses, which cannot run SLURM. */
  readonly lab: Lab | undefined;
  stop(): Promise<void>;
}

/** Returns the reason why the demo cannot use lab hosts; undefined if it can use them. Does not check for missing packages. */
export function whyNoHosts(environment: Readonly<Record<string, string | undefined>>): string | undefined {
  if (environment.DEMO_AS === 'unprivileged' || !isRoot()) return 'only root can create simulated machines';
  const missing = missingNamespaces();
  return missing && `this machine does not allow new namespaces (${missing})`;
}

/** Boots the lab hosts. @throws Error if this computer does not meet the requirements */
export async function openLab(hosts: number, mayBeKept: boolean): Promise<DemoMachines> {
  const missing = missingForLab();
  if (missing !== undefined) throw new Error(missing);
  const lab = await Lab.start({ hosts, mayBeKept });
  return { lab, machines: lab.hosts, stop: () => lab.stop() };
}

export function openLoopback(count: number): DemoMachines {
  const local: LocalMachines = startLocalMachines(count);
  return { lab: undefined, machines: local.machines, stop: () => local.stop() };
}
