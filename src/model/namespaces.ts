// Which Kubernetes namespace belongs to which user or project, and with which IDs its pods use the shared folders. Pure.
import { isShared, projectsFolder, storageInUse } from './home.ts';
import { firstSharedId } from './limits.ts';
import { statusIn } from './statuses.ts';
import { hasExpired, quotaBytes, settingsIn, type UserSettings } from './users.ts';
import type { ClusterView, ViewNode } from './view.ts';

export const service = 'namespaces';

/** The address at which each member finds a working server of the Kubernetes API. It never appears on a network. */
export const apiIp = '169.254.20.43';

/** A volume claim for a home or a project. */
export interface FolderClaim {
  readonly name: string;
  readonly path: string;
}

export interface Tenant {
  readonly kind: 'user' | 'project';
  readonly name: string;
  readonly namespace: string;
  /** The UID of a user, or the GID of a project. No two of them are equal, so a project's pods use this number as their UID too. */
  readonly id: number;
  /** The groups of its pods, beginning with `id`. */
  readonly gids: readonly number[];
  /** The users who may use the namespace. */
  readonly members: readonly { readonly uid: number; readonly namespace: string }[];
  readonly claims: readonly FolderClaim[];
  /** Such a user is root anyway, so her pods may be. A project never has it. */
  readonly hasSudo: boolean;
  /** Its quota in the shared folders; 0 if it has the default. */
  readonly quotaBytes: number;
}

const label = /^[a-z]([a-z0-9-]*[a-z0-9])?$/;
/** Every pod searches the cluster's domain first. So a service `wandb` in a namespace `ai` would get everybody's requests for wandb.ai. */
const reserved = /^(default|kube-.*|clusteros.*|[a-z]{2}|app|com|dev|edu|gov|net|org|svc)$/;

/** A namespace has the name of its owner, unless that is no DNS label, is reserved, or was somebody else's before. */
function namespaceOf({ issued }: UserSettings, name: string, id: number): string {
  const isReused = Object.entries(issued).some(([other, was]) => was === name && Number(other) < id);
  if (label.test(name) && !reserved.test(name) && !isReused) return name;
  const plain = name.replace(/[^a-z0-9]+/g, '-').replace(/^(kube)?-|-$/g, '');
  return `${plain || 'user'}-${id}`;
}

const bytesOf = ({ quota }: { readonly quota?: string | undefined }) => (quota ? quotaBytes(quota) : 0);

export function tenantsIn(view: Pick<ClusterView, 'settings'>): readonly Tenant[] {
  const settings = settingsIn(view);
  const shared = (claim: FolderClaim) =>
    storageInUse(view) !== 'none' && isShared(claim.path) ? [claim] : [];
  const users = settings.users.map(each => ({
    ...each,
    namespace: namespaceOf(settings, each.name, each.uid),
  }));
  const asMember = ({ uid, namespace }: (typeof users)[number]) => ({ uid, namespace });
  const projects = settings.groups.flatMap(({ name, gid: id }): readonly Tenant[] => {
    const project = settings.projects.find(each => each.name === name);
    if (!project) return [];
    const namespace = namespaceOf(settings, name, id);
    const members = users.filter(each => project.members.includes(each.name)).map(asMember);
    const claims = shared({ name: `project-${namespace}`, path: `${projectsFolder}/${name}` });
    return [
      {
        kind: 'project',
        name,
        namespace,
        id,
        gids: [id],
        members,
        claims,
        hasSudo: false,
        quotaBytes: bytesOf(project),
      },
    ];
  });
  const people = users.map((user): Tenant => {
    const { name, namespace, uid: id, home } = user;
    const own = projects.filter(({ members }) => members.some(({ uid }) => uid === id));
    const gids = [id, ...own.map(each => each.id)];
    const claims = [...shared({ name: 'home', path: home }), ...own.flatMap(each => each.claims)];
    return {
      kind: 'user',
      name,
      namespace,
      id,
      gids,
      members: [asMember(user)],
      claims,
      hasSudo: user.groups.includes('sudo'),
      quotaBytes: bytesOf(user),
    };
  });
  // A GID that an administrator has chosen may also be the UID of a machine's own account.
  return [...people, ...projects.map(each => (each.id < firstSharedId ? { ...each, claims: [] } : each))];
}

/**
 * Leaves out the users who have expired. Kubernetes treats them like removed ones: their pods stop, and their objects and volumes stay.
 * @param spared the IDs of users who stay all the same
 */
export function currentTenantsIn(
  view: Pick<ClusterView, 'settings' | 'wallMs'>,
  spared: readonly number[] = [],
): readonly Tenant[] {
  const { users } = settingsIn(view);
  const isCurrent = (id: number) =>
    spared.includes(id) || !users.some(user => user.uid === id && hasExpired(user, view.wallMs));
  return tenantsIn(view)
    .filter(({ id }) => isCurrent(id))
    .map(tenant => ({ ...tenant, members: tenant.members.filter(({ uid }) => isCurrent(uid)) }));
}

/** The report of the member that keeps the namespaces. */
export const keeperReport = ({ reports }: ViewNode) =>
  reports.find(each => each.service === service && each.role === service);

export const keeperStatus = (node: ViewNode | undefined) =>
  statusIn(node && keeperReport(node), 'namespaces');
