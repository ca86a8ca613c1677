// Runs on a k3s server and handles operator requests for a kubeconfig, etcd snapshots or the state of the datastore. The operator can send
// these requests through any member.

import type { Host } from '../../host/host.ts';
import { ServiceError } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import { logEndOf } from './datastore/etcd-log.ts';
import { commandTimeoutMs, credentialLifeMaxMs, snapshotTimeoutMs } from './limits.ts';
import { folders, roles } from './names.ts';
import { urlOf } from './node/config-file.ts';
import { errorFrom } from './node/failures.ts';
import { readMark } from './node/installation-record.ts';
import { isRunning } from './node/service-unit.ts';
import { kubeconfig } from './server/admin-credential.ts';
import { holdersOf, isAway, ownRole, readyServers } from './view.ts';

/** Returns the IDs of the members that can handle `verb`, in order of preference, or undefined if the verb is unknown. */
export function calleesOf(view: ClusterView, verb: string): readonly string[] | undefined {
  if (verb === 'kubeconfig' || verb === 'snapshot-save') return readyServers(view).map(({ id }) => id);
  if (verb !== 'snapshots' && verb !== 'datastore') return undefined;
  // A server's datastore and snapshots are available even if k3s fails to start.
  const servers = holdersOf(view, roles.server).filter(({ member }) => !isAway(member));
  return servers.map(({ node }) => node);
}

/**
 * Runs a command and returns the result.
 * @throws Error with a message for the operator
 */
export async function operatorAnswer(
  host: Host,
  view: ClusterView,
  markFile: string,
  [verb, argument]: readonly [verb: string, argument: string],
): Promise<object> {
  switch (verb) {
    case 'kubeconfig': {
      const lifeMs = Number(argument);
      if (!Number.isInteger(lifeMs) || lifeMs < 1000 || lifeMs > credentialLifeMaxMs)
        throw new Error('invalid credential lifetime: must be between 1 second and 365 days');
      const access = { name: view.clusterName, server: urlOf(view.self.ip), lifeMs, nowMs: view.wallMs };
      return { kubeconfig: await kubeconfig(host, access) };
    }
    case 'snapshot-save':
      await saveSnapshot(host, argument);
      return { snapshots: await filesIn(host, folders.snapshots) };
    case 'snapshots':
      return { snapshots: await filesIn(host, folders.snapshots) };
    case 'datastore':
      return await datastoreOf(host, view, markFile);
    default:
      throw new Error(`unknown command "${verb}"`);
  }
}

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
  const { exitCode, stdout, stderr } = await host.run('find', args, { timeoutMs: commandTimeoutMs });
  if (exitCode !== 0) throw new ServiceError('unexpected', false, `cannot read ${folder}: ${stderr}`);
  const files = [...stdout.matchAll(/^(.*)\t(.*)\t(.*)$/gm)].map(([, name = '', bytes, at]) => {
    return { name, bytes: Number(bytes), atMs: Math.round(Number(at) * 1000) };
  });
  return files.sort((a, b) => b.atMs - a.atMs);
}

/** @param name snapshot name prefix, to which k3s appends the node name and a timestamp; empty for the k3s default */
async function saveSnapshot(host: Host, name: string): Promise<void> {
  if (!/^([a-z0-9]([a-z0-9-]{0,40}[a-z0-9])?)?$/.test(name))
    throw new Error('invalid snapshot name: use lowercase letters, digits and "-"');
  const args = ['etcd-snapshot', 'save', ...(name === '' ? [] : ['--name', name])];
  const { exitCode, stdout, stderr } = await host.run('k3s', args, { timeoutMs: snapshotTimeoutMs });
  if (exitCode !== 0) throw errorFrom('k3s etcd-snapshot save', `${stdout}${stderr}`);
}

/**
 * Describes the datastore on this machine, for comparison with other servers. Ignores a datastore from an earlier role assignment: the
 * cluster has since been restored or rebuilt, so the log indexes are not comparable.
 */
async function datastoreOf(host: Host, view: ClusterView, markFile: string): Promise<object> {
  const assignment = ownRole(view, roles.server);
  const isOwn = assignment !== undefined && (await readMark(host, markFile))?.token === assignment.token;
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
