// What the roles of each service have observed, besides their state. The leader and the other members decide by it.
import { z } from 'zod';
import { count, list, problemShape, safeText } from './report-fields.ts';

/** An SSH host key, as in known_hosts (sshd(8)). */
export const hostKey = z.string().regex(/^ssh-ed25519 [A-Za-z0-9+/]{68}$/);

/** A package of ours, and the last day of its support. */
const supportEnd = z.object({ name: safeText, version: safeText, day: safeText });
export type SupportEnd = z.infer<typeof supportEnd>;
/** A source package of Debian, and the package of ours that was built from an older version of it. */
const newerSource = z.object({ name: safeText, version: safeText, ours: safeText });
export type NewerSource = z.infer<typeof newerSource>;

/** By the name of the service. The shared folders have two kinds of role: `mount` on every member, and `copy` where they can be stored. */
const shapes = {
  slurm: z.object({
    /** The reason with which somebody other than ClusterOS has drained the node in SLURM. */
    foreignDrain: safeText,
    /** The version of the users' settings whose users SLURM's accounting knows. It refuses the jobs of all others. */
    accountingVersion: count,
    /** The names of the silent members that must be fenced, so that their jobs can be requeued. */
    lostWorkers: list(safeText),
    /** The names of the absent members that have no job. */
    idleWorkers: list(safeText),
  }),
  k3s: z.object({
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
    /** The names of the absent members whose pods with volumes Kubernetes has given up. */
    strandedOn: list(safeText),
    /** How far each node is that leaves Kubernetes, by the fencing token of its role. `waitsFor` is for the operator. */
    leaves: list(z.object({ token: count, isDrained: z.boolean(), isGone: z.boolean(), waitsFor: safeText })),
  }),
  namespaces: z.object({
    /** The version of the users' settings that the namespaces, or the users' kubeconfigs, follow. */
    kubernetesVersion: count,
    /** Changes with the users' tokens for Kubernetes, and reveals nothing about them. */
    credentialsId: safeText,
    /** The addresses of the pods that may reach the kubelets. */
    addresses: list(safeText),
  }),
  mount: z.object({
    /** The storage that the member has at /cluster. */
    storage: safeText,
    /** The version of the settings for which the member could switch to the next storage, or has switched. */
    readyVersion: count,
    /** The version of the settings for which the member has moved the files of the old storage. */
    movedVersion: count,
    /** How often in a row the member has failed to move files. */
    failedMoves: count,
    /** The version of the users' settings whose quotas the server of the shared folders has set. */
    quotaVersion: count,
    /** People from a directory service who have no shared home yet. */
    homesWanted: list(z.object({ name: safeText, uid: count })),
  }),
  copy: z.object({
    /** Why the member can have no copy of the shared folders. The text continues its name. */
    obstacle: problemShape,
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
    /** A copy that stays until somebody deletes it, and takes room meanwhile. */
    keptFolder: safeText,
    /** How far the server has come with a resync. */
    syncedPercent: count,
    /** How much of the copies differs. */
    differingKib: count,
    /** Blocks with two versions, of which nobody has chosen one: whose is in use, whose is not, and whether the server has saved both. */
    versions: z.object({ kib: count, served: safeText, other: safeText, isComplete: z.boolean() }),
    /** How much of the volume is in use, roughly, and the size to which the server wants it to grow. */
    usedGib: count,
    wantedGib: count,
  }),
  data: z.object({
    /** The ports of the data folders that the member serves. */
    servedPorts: list(count),
  }),
  health: z.object({
    /** The health checks that fail, and their effect. */
    failedChecks: list(z.object({ name: safeText, effect: safeText })),
  }),
  firewall: z.object({
    /** The addresses of the member outside the cluster's network. */
    addresses: list(safeText),
    /** The token of the newest fence that its rules have. */
    newestFence: count,
  }),
  users: z.object({
    hostKey,
  }),
  sites: z.object({
    /** The ID of a member at the same site; absent if the member has the tag, or is the first one there. */
    near: safeText,
  }),
  upgrade: z.object({
    updates: z.object({
      securityUpdates: count,
      needsReboot: z.boolean(),
      updatesUnknown: z.boolean(),
      supportEnds: list(supportEnd).optional(),
      newerSources: list(newerSource).optional(),
    }),
  }),
};

export type StatusKind = keyof typeof shapes;
/** A role fills in a field once it knows it. */
export type StatusOfKind<Kind extends StatusKind> = {
  readonly [Field in keyof z.infer<(typeof shapes)[Kind]>]?:
    | z.infer<(typeof shapes)[Kind]>[Field]
    | undefined;
};
export type RoleStatus = { [Kind in StatusKind]: StatusOfKind<Kind> }[StatusKind];
export type CopyStatus = StatusOfKind<'copy'>;

interface Role {
  readonly service: string;
  readonly role: string;
}

const partialShapes = new Map<string, z.ZodType<RoleStatus>>(
  Object.entries(shapes).map(([kind, shape]) => [kind, (shape as z.ZodObject).partial()]),
);

function kindOf({ service, role }: Role): string {
  if (service !== 'home') return service;
  return role === 'mount' ? 'mount' : 'copy';
}

/** Undefined if this version knows no status for the role. */
export const statusShapeOf = (role: Role) => partialShapes.get(kindOf(role));

/** The status in a report; empty if there is none, or if the report is of another kind of role. */
export function statusIn<Kind extends StatusKind>(
  report: (Role & { readonly status?: RoleStatus }) | undefined,
  kind: Kind,
): StatusOfKind<Kind> {
  const isOfKind = report !== undefined && kindOf(report) === kind;
  return ((isOfKind && report.status) || {}) as StatusOfKind<Kind>;
}
