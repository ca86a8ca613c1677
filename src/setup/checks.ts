// Decides whether a machine can create or join a cluster. Reports all problems at once, each with its fix. Pure.
import type { ClusterFacts } from '../agent/identity/invitation.ts';
import type { Problem } from '../boot/exit.ts';
import { clockEarliestMs } from '../host/limits.ts';
import { accepts } from '../integrations/slurm/plan/versions.ts';
import { type Account, idText, planRenumbering } from '../model/accounts.ts';
import { defaultSettings, overlaps } from '../model/k3s.ts';
import { releases, type System } from '../model/releases.ts';
import { clusterVersionMax } from '../model/state/cluster-state.ts';
import { type Grant, overlapFix, overlapText, subordinateOverlaps } from '../model/subordinate-ids.ts';
import { spanText } from '../model/text.ts';

export interface Machine {
  readonly system: System;
  readonly hasSystemd: boolean;
  /** The SLURM release that the machine has or will get; empty if there is none. */
  readonly slurm: string;
  /** Whether SLURM, k3s or the storage that the cluster needs was set up without ClusterOS. */
  readonly hasOwnSlurm: boolean;
  readonly hasOwnK3s: boolean;
  /** Its people, and the accounts that share a name or an ID with an account of the cluster. */
  readonly accounts: readonly Account[];
  /** The subordinate IDs of its people. */
  readonly grants: readonly Grant[];
  /** The IPv4 ranges to which the machine has a route. */
  readonly networks: readonly string[];
  readonly wallMs: number;
  readonly freeBytes: number;
}

/** A warning does not stop the setup. */
export type Finding = Problem & { readonly isWarning?: boolean };

/** The packages take 600 MB, and the rest is for logs and state. */
const freeBytesMin = 2 * 2 ** 30;
/** munge rejects a message from a clock that is five minutes off (munge(1), --ttl). */
const clockOffsetMsMax = 120_000;
/** Dynamic nodes came with this release. */
const oldestSlurm = '22.05';
const slurmFix =
  'use the setup command from a release of ClusterOS, which installs the package clusteros-slurm';
export const clockFix = 'run "timedatectl set-ntp true", or set the time with "date -s"';

/**
 * @param cluster undefined for a new cluster
 * @param isFresh whether a member has just sent the facts. Those in an invitation only show that the clock is not behind
 */
export function findingsOf(machine: Machine, cluster?: ClusterFacts, isFresh = false): readonly Finding[] {
  const { system, slurm, hasSystemd, hasOwnSlurm, hasOwnK3s, wallMs, freeBytes } = machine;
  const offsetMs = wallMs - (cluster?.atMs ?? wallMs);
  const found: (Finding | false)[] = [
    system.name !== system.release?.name && {
      why: `ClusterOS ${system.release ? 'is not tested on' : 'does not support'} ${system.name}`,
      fix: `use ${releases.map(({ name }) => name).join(', ')}, or the ClusterOS image`,
      isWarning: system.release !== undefined,
    },
    slurm !== '' && slurm < oldestSlurm && { why: `SLURM ${slurm} is too old`, fix: slurmFix },
    !hasSystemd && {
      why: 'this machine does not run systemd',
      fix: 'use a real or virtual machine instead of a container',
    },
    hasOwnSlurm && {
      why: 'SLURM is already set up on this machine',
      fix: 'let its jobs finish, run "systemctl disable --now slurmd slurmctld", and move /etc/slurm/slurm.conf aside',
    },
    hasOwnK3s && {
      why: 'k3s is already set up on this machine',
      fix: 'run "k3s-uninstall.sh", or stop k3s and move /var/lib/rancher/k3s aside',
    },
    !cluster &&
      wallMs < clockEarliestMs && { why: `the clock shows ${new Date(wallMs).toISOString()}`, fix: clockFix },
    (isFresh ? Math.abs(offsetMs) : -offsetMs) > clockOffsetMsMax && {
      why: `the clock is ${spanText(Math.abs(offsetMs))} ${offsetMs < 0 ? 'behind' : 'ahead of'} the cluster's`,
      fix: clockFix,
    },
    freeBytes < freeBytesMin && {
      why: `only ${Math.floor(freeBytes / 2 ** 20)} MiB of disk space are free`,
      fix: `free at least ${freeBytesMin / 2 ** 30} GiB in /usr and /var`,
    },
  ];
  return [
    ...found.filter(each => each !== false),
    ...overlapsOf(machine, cluster),
    ...(cluster ? conflictsOf(machine, cluster) : []),
  ];
}

function overlapsOf({ networks }: Machine, cluster: ClusterFacts | undefined): readonly Finding[] {
  const { ranges = [defaultSettings.clusterCidr, defaultSettings.serviceCidr], hasKubernetes = false } =
    cluster ?? {};
  return ranges.flatMap(range =>
    networks
      .filter(network => overlaps(network, range))
      .map(network => ({
        why: `this machine's network ${network} overlaps ${range}, the range for Kubernetes pods or services`,
        fix: hasKubernetes
          ? 'move the machine to another network'
          : 'before "clusterctl k3s enable", change clusterCidr and serviceCidr with "clusterctl config edit"',
        isWarning: !hasKubernetes,
      })),
  );
}

function conflictsOf(machine: Machine, cluster: ClusterFacts): readonly Finding[] {
  const { slurm } = machine;
  const found: Finding[] = [];
  if (cluster.version > clusterVersionMax)
    found.push({
      why: 'this version of ClusterOS is too old for the cluster',
      fix: 'run "apt-get update" and "apt-get install clusteros"',
    });
  if (slurm !== '' && cluster.slurm !== '' && !accepts(cluster.slurm, slurm))
    found.push({
      why: `this machine has SLURM ${slurm}, which cannot join a cluster with SLURM ${cluster.slurm}`,
      fix:
        slurm < cluster.slurm ? slurmFix : 'use the same release of the distribution as the other machines',
    });
  for (const account of renumberingFor(machine, cluster).fixed) {
    const { name, id, isLocal, database } = account;
    const [, wanted] = cluster.users.find(([its]) => its === name) ?? [];
    const [other] = [...cluster.users, ...(cluster.reserved ?? [])].find(([, uid]) => uid === id) ?? [];
    const command = database === 'passwd' ? 'usermod --uid' : 'groupmod --gid';
    found.push({
      why: wanted
        ? `${name} has ${idText(account)} ${id} here, but ${wanted} in the cluster`
        : `${idText(account)} ${id} belongs to ${name} here, but to ${other} in the cluster`,
      fix: isLocal
        ? `run "${command} ${wanted ?? 'FREE_ID'} ${name}"`
        : 'change it in the directory service, or in the cluster',
    });
  }
  for (const each of subordinateOverlaps(machine.grants, [...cluster.users, ...(cluster.reserved ?? [])]))
    found.push({ why: overlapText(each), fix: overlapFix(each) });
  return found;
}

/** Plans the changes after which the cluster's users have their IDs on this machine. */
export function renumberingFor({ accounts }: Pick<Machine, 'accounts'>, cluster: ClusterFacts | undefined) {
  // Only the user slurm matters, and not its group.
  const relevant = accounts.filter(({ database, name }) => database === 'passwd' || name !== 'slurm');
  const [users = [], reserved] = [cluster?.users, cluster?.reserved].map(all =>
    all?.map(([name, uid]) => ({ name, uid })),
  );
  return planRenumbering(relevant, users, reserved);
}
