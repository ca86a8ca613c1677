// Runs a recovery on the chosen server: checks that recovery is possible, stops k3s, waits until all other servers have stopped, and resets
// the datastore. Old datastores are never deleted.

import type { Host } from '../../../host/host.ts';
import { succeeds } from '../../../host/run-checked.ts';
import { settingsIn } from '../../../model/k3s.ts';
import type { OperationOf } from '../../../model/operations.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { ServiceError } from '../../../model/service-error.ts';
import type { ClusterView } from '../../../model/view.ts';
import { Waiting } from '../../../reconcile/reconciler.ts';
import { resetDatastore } from '../datastore/datastore.ts';
import { stillServing } from '../leader/recovery.ts';
import { copyTimeoutMs } from '../limits.ts';
import { files, folders } from '../names.ts';
import { serverConfig } from '../node/config-file.ts';
import {
  foreignK3s,
  type Installation,
  isForeign,
  isOf,
  tracesOf,
  writeInstallation,
} from '../node/installation-record.ts';
import { type Means, placeOf, writeSecret } from '../node/local-k3s.ts';
import { isRunning, stopK3s } from '../node/service-unit.ts';
import { formerTokens, secretIn, sha256, tokenFrom, writeServerFiles } from './server-files.ts';

/** @throws ServiceError when this server lacks the datastore or the snapshot, or when the snapshot belongs to another Kubernetes cluster */
async function assertRecoverable(
  host: Host,
  view: ClusterView,
  installation: Installation | undefined,
  snapshot: string,
): Promise<void> {
  const traces = await tracesOf(host);
  const failure = (problem: Problem) => new ServiceError(problem, { isPermanent: true, hasWaited: true });
  if (snapshot === '') {
    if (traces.isMember && isOf(view, installation)) return;
    throw failure(newProblem('no-datastore'));
  }
  if (isForeign(traces, installation, view)) throw foreignK3s();
  if (!(await host.listFolder(folders.snapshots)).includes(snapshot))
    throw failure(newProblem('no-snapshot', { snapshot }));
  if ((await secretOfSnapshot(host, view, snapshot)) === undefined)
    throw failure(newProblem('snapshot-of-other-cluster', { snapshot }));
}

/**
 * Runs one recovery step. After a crash, the recovery resumes where it left off. A failed reset is retried with backoff,
 * because each attempt reads the whole datastore.
 * @returns the report while waiting for the leader; undefined once the datastore has been reset
 * @throws Waiting until all other servers have stopped
 * @throws ServiceError
 */
export async function recover(
  host: Host,
  view: ClusterView,
  { markFile, restarts }: Means,
  installation: Installation | undefined,
  { id, token, steps, spec: { snapshot } }: OperationOf<'recover'>,
): Promise<Partial<ServiceReport> | undefined> {
  if (steps[0]?.state !== 'done') {
    await assertRecoverable(host, view, installation, snapshot);
    const detail = 'cannot recover the cluster until the leader has stopped the other servers';
    return { state: 'starting', step: 'check', detail, status: { canRecover: id } };
  }
  if (await isRunning(host, 'server')) await stopK3s(host, 'server');
  if (steps[1]?.state !== 'done') {
    const names = stillServing(view, view.self.id).map(({ name }) => name);
    const whom = names.length === 0 ? 'the leader' : names.join(', ');
    throw new Waiting('fence', `waiting for ${whom}: all other servers must stop first`);
  }
  await restarts.attempt({ key: `recovery ${id}`, nowMs: view.nowMs }, async () => {
    if (snapshot !== '') await prepareServer(host, view, snapshot);
    await resetDatastore(host, `recovery-${id}`, snapshot);
    const { clusterId } = view;
    await writeInstallation(host, markFile, {
      clusterId,
      kind: 'server',
      token,
      startedWith: '',
      recovered: id,
    });
  });
  return undefined;
}

/** Writes the settings and tokens that a k3s server needs, because a machine with a new disk does not have them. */
async function prepareServer(host: Host, view: ClusterView, snapshot: string): Promise<void> {
  const present = tokenFrom(view) ?? '';
  // The snapshot might be encrypted with an old token. If so, the coordinator switches to the current token after startup.
  const secret = await secretOfSnapshot(host, view, snapshot);
  if (secret === undefined)
    throw new ServiceError(newProblem('no-snapshot', { snapshot }), { hasWaited: true });
  const token = `${present.slice(0, present.lastIndexOf(':') + 1)}${secret}`;
  await writeServerFiles(host, token, serverConfig(placeOf(host, view), settingsIn(view), 'cluster-init'));
  // A restore requires k3s's own token file, even if the configuration specifies a different token file (k3s, pkg/cli/server).
  await writeSecret(host, files.keptToken, token);
}

/**
 * Finds the token secret that decrypts a snapshot: either the current secret or one that this machine used before. Resolves with
 * undefined if none of them matches. k3s stores token-encrypted data under a key that contains the token's hash (k3s,
 * pkg/cluster, storageKey).
 */
async function secretOfSnapshot(
  host: Host,
  view: ClusterView,
  snapshot: string,
): Promise<string | undefined> {
  for (const secret of [secretIn(tokenFrom(view) ?? ''), ...(await formerTokens(host))]) {
    const key = `/bootstrap/${sha256(secret).slice(0, 12)}`;
    const search = ['--quiet', '--text', '--fixed-strings', key, `${folders.snapshots}/${snapshot}`];
    if (await succeeds(host, 'grep', search, { timeoutMs: copyTimeoutMs })) return secret;
  }
  return undefined;
}
