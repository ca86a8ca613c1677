// Decides whether a machine can create or join a cluster. Reports all problems at once, each with its fix. Pure.
import type { ClusterFacts } from '../agent/identity/invitation.ts';
import { spanText } from '../api/text.ts';
import type { Problem } from '../boot/exit.ts';
import { clockEarliestMs } from '../host/limits.ts';
import { accepts } from '../integrations/slurm/plan/versions.ts';
import { defaultSettings, overlaps } from '../model/k3s.ts';
import { clusterVersionMax } from '../model/state/cluster-state.ts';

export interface Machine {
  /** ID and VERSION_ID of os-release(5), such as `debian 13`. */
  readonly system: string;
  readonly hasSystemd: boolean;
  /** The SLURM release that is installed, or that apt would install; empty if there is none. */
  readonly slurm: string;
  /** Whether SLURM or k3s was set up without ClusterOS. */
  readonly hasOwnSlurm: boolean;
  readonly hasOwnK3s: boolean;
  /** The local accounts that share a name or a UID with an account of the cluster. */
  readonly accounts: readonly (readonly [name: string, uid: number])[];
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
const debianWith: Readonly<Record<string, string>> = { '22.05': 'Debian 12', '24.11': 'Debian 13' };
export const clockFix = 'run "timedatectl set-ntp true", or set the time with "date -s"';

/**
 * @param cluster undefined for a new cluster
 * @param isFresh whether a member has just sent the facts. Those in an invitation only show that the clock is not behind
 */
export function findingsOf(machine: Machine, cluster?: ClusterFacts, isFresh = false): readonly Finding[] {
  const { system, hasSystemd, hasOwnSlurm, hasOwnK3s, wallMs, freeBytes } = machine;
  const isUbuntu = /^ubuntu (2[4-9]|[3-9]\d)/.test(system);
  const offsetMs = wallMs - (cluster?.atMs ?? wallMs);
  const found: (Finding | false)[] = [
    !/^debian 1[23]$/.test(system) && {
      why: `ClusterOS ${isUbuntu ? 'is not tested on' : 'does not support'} ${system}`,
      fix: 'use Debian 13, or the ClusterOS image',
      isWarning: isUbuntu,
    },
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

function conflictsOf({ slurm, accounts }: Machine, cluster: ClusterFacts): readonly Finding[] {
  const found: Finding[] = [];
  if (cluster.version > clusterVersionMax)
    found.push({
      why: 'this version of ClusterOS is too old for the cluster',
      fix: 'run "apt-get update" and "apt-get install clusteros"',
    });
  if (slurm !== '' && cluster.slurm !== '' && !accepts(cluster.slurm, slurm))
    found.push({
      why: `this machine has SLURM ${slurm}, which cannot join a cluster with SLURM ${cluster.slurm}`,
      fix: `install ${debianWith[cluster.slurm] ?? "the cluster's distribution"} on this machine`,
    });
  for (const [name, uid] of cluster.users)
    for (const [localName, localUid] of accounts) {
      if (localName === name && localUid !== uid)
        found.push({
          why: `the user ${name} has UID ${localUid} here, but UID ${uid} in the cluster`,
          fix: `run "usermod --uid ${uid} ${name}" and "groupmod --gid ${uid} ${name}"`,
        });
      if (localName !== name && localUid === uid)
        found.push({
          why: `UID ${uid} belongs to ${localName} here, but to ${name} in the cluster`,
          fix: `give ${localName} a free UID with "usermod --uid" and "groupmod --gid"`,
        });
    }
  return found;
}
