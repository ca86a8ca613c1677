// Divides a machine between the system, people, pods and jobs. Pure.

import { z } from 'zod';
import type { Capability } from './facts.ts';
import { settingsIn as k3sSettingsIn } from './k3s.ts';
import { ruleFor } from './shares.ts';
import { hasOwner } from './tags.ts';
import { countText } from './text.ts';
import type { ClusterView, ViewNode } from './view.ts';

export interface Share {
  /** Logical processors, as `nproc` counts them. */
  readonly cores: number;
  readonly memoryMib: number;
  /** A machine's GPUs all belong to one share. */
  readonly gpus: boolean;
}

export type Shares = Readonly<Record<'system' | 'logins' | 'desktop' | 'pods' | 'jobs', Share>>;

export const noShare: Share = { cores: 0, memoryMib: 0, gpus: false };

/** For the kernel, the agent and its daemons: this much or a twentieth. deploy/systemd/clusteros.slice protects the same amount. */
const systemMibMin = 512;
/** For k3s itself, which runs outside the pods' share. */
const k3sMib = 768;
/** CoreDNS, the metrics server and the storage provisioners request less than half of this. */
const podMibDefault = 1024;

/**
 * Returns shares that add up to the whole machine; undefined if the machine does not report its memory. The shares are taken in order, and
 * the last scheduler gets the rest. It keeps at least one core and an eighth of the memory, or 1 GiB if that is less. The system and logins
 * have CPU weights instead of cores.
 */
export function sharesOf(view: Pick<ClusterView, 'settings'>, node: ViewNode): Shares | undefined {
  const cores = node.facts.cores || 1;
  const mib = node.facts.memoryMib ?? 0;
  if (mib === 0) return undefined;
  const can = (capability: Capability) => node.capabilities.includes(capability);
  const rule = ruleFor(view, node);
  const runsPods = can('k3s-node') && k3sSettingsIn(view).roles[node.name] !== 'none';
  const runsJobs = !runsPods || can('slurm-worker');
  // SLURM can only leave out whole physical cores.
  const threads = Math.min(cores, node.facts.threadsPerCore || 1);
  const left = { cores, memoryMib: mib };
  const take = (wantedCores: number, wantedMib: number): Share => {
    const share = {
      cores: threads * Math.min(Math.ceil(wantedCores / threads), Math.floor(left.cores / threads) - 1),
      memoryMib: Math.ceil(Math.min(wantedMib, left.memoryMib - Math.min(1024, Math.ceil(mib / 8)))),
      gpus: false,
    };
    left.cores -= share.cores;
    left.memoryMib -= share.memoryMib;
    return share;
  };
  const system = take(0, Math.min(Math.max(systemMibMin, mib / 20) + (runsPods ? k3sMib : 0), mib / 2));
  const logins = can('logins')
    ? take(0, rule.loginMemoryMib ?? Math.min(Math.max(1024, mib / 10), 8192, mib / 8))
    : noShare;
  const desktop = hasOwner(node)
    ? take(
        rule.desktopCores ?? cores / 4,
        rule.desktopMemoryMib ?? Math.min(Math.max(4096, mib / 4), mib / 2),
      )
    : noShare;
  const pods =
    runsPods && runsJobs
      ? take(rule.podCores ?? 1, rule.podMemoryMib ?? Math.min(podMibDefault, mib / 8))
      : noShare;
  const { gpus = runsJobs ? 'jobs' : 'pods' } = rule;
  return {
    system,
    logins,
    desktop,
    pods: { ...(runsJobs ? pods : left), gpus: runsPods && gpus === 'pods' },
    jobs: runsJobs ? { ...left, gpus: gpus === 'jobs' } : noShare,
  };
}

export const fitsIn = (part: Share, whole: Share): boolean =>
  part.cores <= whole.cores && part.memoryMib <= whole.memoryMib && (whole.gpus || !part.gpus);

export const unionOf = (a: Share, b: Share): Share => ({
  cores: Math.max(a.cores, b.cores),
  memoryMib: Math.max(a.memoryMib, b.memoryMib),
  gpus: a.gpus || b.gpus,
});

/** Describes each share that is not empty, such as `pods: 2 cores, 1024 MiB`. */
export function sharesText(view: Pick<ClusterView, 'settings'>, node: ViewNode): string[] {
  const gpuCount = node.facts.gpuCount ?? 0;
  return Object.entries(sharesOf(view, node) ?? {})
    .filter(([, { memoryMib }]) => memoryMib > 0)
    .map(([name, { cores, memoryMib, gpus }]) => {
      const parts = [
        cores > 0 && countText(cores, 'core'),
        `${memoryMib} MiB`,
        gpus && gpuCount > 0 && 'the GPUs',
      ];
      return `${name}: ${parts.filter(Boolean).join(', ')}`;
    });
}

export const shareShape = z.object({
  cores: z.number().min(0),
  memoryMib: z.number().min(0),
  gpus: z.boolean(),
});
