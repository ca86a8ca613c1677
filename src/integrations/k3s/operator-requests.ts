// Runs on a k3s server and handles operator requests for a kubeconfig, etcd snapshots or the state of the datastore. The operator can send
// these requests through any member.

import { stringify } from 'yaml';
import type { Host } from '../../host/host.ts';
import { runChecked } from '../../host/run-checked.ts';
import { kubeconfigOf } from '../../model/kubeconfig.ts';
import { currentTenantsIn } from '../../model/namespaces.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import type { AnswerTo } from '../../model/requests.ts';
import { unexpected } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RequestHandlers } from '../../reconcile/counterparts.ts';
import type { Objects } from './api/objects.ts';
import { logEndOf } from './datastore/etcd-log.ts';
import { commandTimeoutMs, credentialLifeMaxMs, credentialLifeMinMs, snapshotTimeoutMs } from './limits.ts';
import { folders, roles } from './names.ts';
import { urlOf } from './node/config-file.ts';
import { errorFrom } from './node/failures.ts';
import { readInstallation } from './node/installation-record.ts';
import { isRunning } from './node/service-unit.ts';
import { newCredential } from './tenants/credentials.ts';
import { holdersOf, ownRole } from './view.ts';

export const operatorRequests = (markFile: string, objects: Objects, currentView: () => ClusterView) =>
  ({
    async 'k3s.kubeconfig'(host, { lifeMs, uid }) {
      if (!Number.isInteger(lifeMs) || lifeMs < credentialLifeMinMs || lifeMs > credentialLifeMaxMs)
        throw new Error('invalid credential lifetime: must be between 10 minutes and 365 days');
      const view = currentView();
      const user = currentTenantsIn(view).find(({ kind, id }) => kind === 'user' && id === uid);
      if (uid !== 0 && !user) throw new Error('only the users of the cluster have a namespace');
      const others = holdersOf(view, roles.server).filter(({ node }) => node !== view.self.id);
      const servers = [view.self, ...others.map(({ member }) => member)].map(({ name, ip }) => ({
        name: `${view.clusterName}-${name}`,
        url: urlOf(ip),
      }));
      return stringify(
        kubeconfigOf(view.clusterName, await newCredential(host, objects, user, lifeMs), servers),
      );
    },
    async 'k3s.saveSnapshot'(host, { name }) {
      await saveSnapshot(host, name);
      return await filesIn(host, folders.snapshots);
    },
    'k3s.snapshots': host => filesIn(host, folders.snapshots),
    'k3s.datastore': async host => datastoreOf(host, currentView(), markFile),
  }) satisfies RequestHandlers;

interface File {
  readonly name: string;
  readonly bytes: number;
  /** Modification time. */
  readonly atMs: number;
}

/** The files in a folder, newest first; empty when the folder does not exist. */
async function filesIn(host: Host, folder: string): Promise<readonly File[]> {
  if ((await host.listFolder(folder)).length === 0) return [];
  const args = [folder, '-maxdepth', '1', '-type', 'f', '-printf', '%f\\t%s\\t%T@\\n'];
  const stdout = await runChecked(host, 'find', args, {
    timeoutMs: commandTimeoutMs,
    explain: ({ stderr }) => unexpected(`cannot read ${folder}: ${stderr}`),
  });
  const files = [...stdout.matchAll(/^(.*)\t(.*)\t(.*)$/gm)].map(([, name = '', bytes, at]) => {
    return { name, bytes: Number(bytes), atMs: Math.round(Number(at) * 1000) };
  });
  return files.sort((a, b) => b.atMs - a.atMs);
}

/** @param name snapshot name prefix, to which k3s appends the node name and a timestamp; empty for the k3s default */
async function saveSnapshot(host: Host, name: string): Promise<void> {
  if (!/^([a-z0-9]([a-z0-9-]{0,40}[a-z0-9])?)?$/.test(name))
    throw new Error(problemText('snapshot-name-invalid'));
  const args = ['etcd-snapshot', 'save', ...(name === '' ? [] : ['--name', name])];
  await runChecked(host, 'k3s', args, {
    timeoutMs: snapshotTimeoutMs,
    explain: ({ stdout, stderr }) => errorFrom('k3s etcd-snapshot save', `${stdout}${stderr}`),
  });
}

/**
 * Describes the datastore on this machine, for comparison with other servers. Ignores a datastore from an earlier role assignment: the
 * cluster has since been restored or rebuilt, so the log indexes are not comparable.
 */
async function datastoreOf(
  host: Host,
  view: ClusterView,
  markFile: string,
): Promise<AnswerTo<'k3s.datastore'>> {
  const assignment = ownRole(view, roles.server);
  const isOwn =
    assignment !== undefined && (await readInstallation(host, markFile))?.token === assignment.token;
  const end = isOwn ? await logEndOf(host) : undefined;
  const [newest] = await filesIn(host, `${folders.members}/wal`);
  return {
    isMember: end !== undefined,
    running: await isRunning(host, 'server'),
    // Datastores are compared by term, then by index.
    term: end?.term ?? 0,
    index: end?.index ?? 0,
    changedAtMs: newest?.atMs ?? 0,
  };
}
