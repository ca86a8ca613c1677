// A member's report on one of its roles. It is gossiped in the member's record, and the leader decides by it.
import { z } from 'zod';
import { reportListMax, textLengthMax } from './limits.ts';

/** Text that is safe to show in a terminal or a log. */
export const safeText = z
  .string()
  .max(textLengthMax)
  .refine(value => !/\p{Cc}/u.test(value));
const count = z.int().min(0);
const list = <Item extends z.ZodType>(item: Item) => z.array(item).max(reportListMax).readonly();

const reportStates = ['starting', 'ready', 'draining', 'drained', 'failing', 'released', 'absent'] as const;

/** Something that is true of a role at the moment, like a condition in Kubernetes. */
const conditions = [
  /** A role that is not running has left no work behind. */
  'idle',
  /** SLURM offers something that jobs must no longer get. It can change that only on an idle node. */
  'must-shrink',
  /** The member's pods may use its GPUs. */
  'gpus-for-pods',
  /** Somebody sits at the machine. */
  'occupied',
  /** The member has booted since its reboot began. */
  'rebooted',
  /** The member has had all the time that it gets for a reboot, or for the checks after an upgrade. */
  'overdue',
  /** An upgrade has nothing to install. */
  'current',
  /** The member needs a reboot, now or for its new packages. */
  'reboots',
  // The results of the steps of an upgrade.
  'downloaded',
  'installed',
  'passed',
  'confirmed',
  'failed',
  'rolled-back',
] as const;
export type Condition = (typeof conditions)[number];

/** An SSH host key, as in known_hosts (sshd(8)). */
export const hostKey = z.string().regex(/^ssh-ed25519 [A-Za-z0-9+/]{68}$/);

/** A package of ours, and the last day of its support. */
const supportEnd = z.object({ name: safeText, version: safeText, day: safeText });
export type SupportEnd = z.infer<typeof supportEnd>;
/** A source package of Debian, and the package of ours that was built from an older version of it. */
const newerSource = z.object({ name: safeText, version: safeText, ours: safeText });
export type NewerSource = z.infer<typeof newerSource>;

/** What a role has observed. Each role fills in only its own fields. */
const status = z
  .object({
    /** The version of the settings that the role has given up on. Nobody needs to wait for it. */
    rejectedVersion: count,
    /** The health checks that fail, and their effect. */
    failedChecks: list(z.object({ name: safeText, effect: safeText })),
    /** The reason with which somebody other than ClusterOS has drained the node in SLURM. */
    foreignDrain: safeText,
    /** The addresses of the member outside the cluster's network, or those of the pods that may reach the kubelets. */
    addresses: list(safeText),
    hostKey,
    /** The ID of a member at the same site; absent if the member has the tag, or is the first one there. */
    near: safeText,
    /** Why the member can have no copy of the shared folders. The text continues its name. */
    obstacle: safeText,
    /** The disk on which it would keep a copy, as in the log, and the size that the copy can reach there. */
    disk: safeText,
    capacityGib: count,
    isSolidState: z.boolean(),
    /** The space that it has reserved for its copy. */
    sizeGib: count,
    /** The IDs of its copies that have no problem, and of the one that it serves. */
    workingCopies: list(count),
    servedCopy: count,
    /** The ID of its standby copy, if the kernel shows that this has every write that the server's has. */
    provenCopy: count,
    /** How far the server has compared the copies, and how much of them differs. */
    comparedPercent: count,
    differingKib: count,
    /** The size to which the server wants the volume to grow. */
    wantedGib: count,
    /** The version of the users' settings whose quotas the server of the shared folders has set. */
    quotaVersion: count,
    /** The version of the users' settings whose users SLURM's accounting knows. It refuses the jobs of all others. */
    accountingVersion: count,
    /** The version of the users' settings that the namespaces, or the users' kubeconfigs, follow. */
    kubernetesVersion: count,
    /** Changes with the users' tokens for Kubernetes, and reveals nothing about them. */
    credentialsId: safeText,
    /** People from a directory service who have no shared home yet. */
    homesWanted: list(z.object({ name: safeText, uid: count })),
    /** The storage that the member has at /cluster. */
    storage: safeText,
    /** The version of the settings for which the member could switch to the next storage, or has switched. */
    readyVersion: count,
    /** The version of the settings for which the member has moved the files of the old storage. */
    movedVersion: count,
    /** How often in a row the member has failed to move files. */
    failedMoves: count,
    updates: z.object({
      securityUpdates: count,
      needsReboot: z.boolean(),
      updatesUnknown: z.boolean(),
      supportEnds: list(supportEnd).optional(),
      newerSources: list(newerSource).optional(),
    }),
    /** Hash of the certificate authority on a k3s server. */
    caHash: safeText,
    /** ID of the server token that encrypts the server's datastore. */
    serverTokenId: safeText,
    /** ID of a recovery that this server can carry out. Only then does the leader revoke the roles of the other servers. */
    canRecover: count,
    /** ID of the recovery that this server has completed. */
    recovered: count,
    /** The fencing tokens of servers that have never joined, and have been unreachable for a long time. */
    lostServers: list(count),
    /** How far each node is that leaves Kubernetes, by the fencing token of its role. `waitsFor` is for the operator. */
    leaves: list(z.object({ token: count, isDrained: z.boolean(), isGone: z.boolean(), waitsFor: safeText })),
  })
  .partial();
export type RoleStatus = Readonly<z.infer<typeof status>>;

export interface ServiceReport {
  readonly service: string;
  readonly role: string;
  /** Fencing token (log index) of the role assignment being reported on. */
  readonly token: number;
  /**
   * `draining`: the node accepts no new work, and some work is still running. `drained`: no work is left. `released`: this node has
   * stopped all work for the role, because the assignment with this `token` moved the role away, or because its agent stops. `absent`: the
   * software for the role is not installed, which is not an error. An absent role has no assignment, so its `token` is 0.
   */
  readonly state: (typeof reportStates)[number];
  /** The step that is running or has failed; empty when the role is ready. */
  readonly step: string;
  /**
   * Reason code, such as `slurmctld-missing`; empty if there is no problem. A ready role can also have a reason code, which then indicates
   * a non-fatal problem.
   */
  readonly reason: string;
  /** One-line description of the problem and how to fix it; may be empty. */
  readonly detail: string;
  /** Public ID of the service key in use. The ID reveals nothing about the key. */
  readonly keyId?: string;
  /** Version of the settings in use (`ClusterView.settings`); 0 for the defaults. */
  readonly settingsVersion?: number;
  readonly conditions?: readonly Condition[];
  readonly status?: RoleStatus;
  /** The drain of this node that was in force when the node made the observation; absent if there was none. */
  readonly drainId?: number;
}

export const reportShape = z.object({
  service: safeText,
  role: safeText,
  token: count,
  // A newer agent may report other states. `starting` is the safe reading: nobody relies on such a role, and nobody moves it.
  state: safeText.transform(state => reportStates.find(known => known === state) ?? 'starting'),
  step: safeText,
  reason: safeText,
  detail: safeText,
  keyId: safeText.exactOptional(),
  settingsVersion: count.exactOptional(),
  conditions: list(safeText)
    .transform(names => names.flatMap(name => conditions.find(known => known === name) ?? []))
    .exactOptional(),
  status: status.exactOptional(),
  drainId: count.exactOptional(),
}) satisfies z.ZodType<ServiceReport>;

export const hasCondition = (report: ServiceReport | undefined, condition: Condition): boolean =>
  report?.conditions?.includes(condition) === true;

export const withConditions = (report: ServiceReport, ...added: readonly Condition[]): ServiceReport => ({
  ...report,
  conditions: [...(report.conditions ?? []), ...added],
});
