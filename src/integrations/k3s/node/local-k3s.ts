// Code shared by the server and agent roles: inspects k3s on this machine, starts and stops it, and asks the coordinator to admit the node.

import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { Waiting } from '../../../reconcile/reconciler.ts';
import { askForAdmission } from '../api/member-requests.ts';
import { files, folders } from '../names.ts';
import { nodeOf } from '../view.ts';
import type { Place } from './config-file.ts';
import {
  foreignK3s,
  type Installation,
  isForeign,
  readInstallation,
  type Traces,
  tracesOf,
} from './installation-record.ts';
import type { PodShare } from './pod-share.ts';
import type { Restarts } from './restarts.ts';
import { isRunning, type Kind, missingK3s } from './service-unit.ts';

export interface Means {
  readonly counterparts: Counterparts;
  /** File that stores this machine's installation record. Its folder must exist. */
  readonly markFile: string;
  readonly restarts: Restarts;
  readonly podShare: PodShare;
}

/** The state of k3s on this machine. */
export interface OwnK3s extends Place {
  readonly installation: Installation | undefined;
  readonly traces: Traces;
  readonly running: boolean;
  /** The settings file that ClusterOS has written; empty if it does not exist. */
  readonly config: string;
}

/** @throws ServiceError when this machine cannot run k3s for the cluster */
export async function inspect(
  host: Host,
  view: ClusterView,
  { markFile, podShare }: Means,
  kind: Kind,
): Promise<OwnK3s> {
  if ((await host.which('k3s')) === undefined) throw missingK3s();
  const installation = await readInstallation(host, markFile);
  const traces = await tracesOf(host);
  if (isForeign(traces, installation, view)) throw foreignK3s();
  const running = await isRunning(host, kind);
  const config = await textOrEmpty(host, files.config);
  return {
    ...placeOf(host, view),
    share: await podShare.claim(host, view),
    installation,
    traces,
    running,
    config,
  };
}

/** @throws ServiceError if no interface has this member's address */
export function placeOf(host: Host, view: ClusterView): Place {
  const member = nodeOf(view, view.self.id);
  const device = host.interfaceWith(view.self.ip);
  if (member && device !== undefined) return { member, device };
  throw new ServiceError(newProblem('address-missing', { ip: view.self.ip }), { hasWaited: true });
}

/**
 * Asks the coordinator to admit this node. Resolves with the join token for an agent, or with an empty string for a server.
 * @throws Waiting if the node cannot be admitted yet
 * @throws ServiceError when the coordinator refuses the node
 */
export async function letIn(view: ClusterView, counterparts: Counterparts, role: Kind): Promise<string> {
  const answer = await askForAdmission(view, counterparts, role);
  if (!answer) throw new Waiting('admission', 'waiting for the coordinator to respond');
  if (answer.kind === 'wait') throw new Waiting('admission', answer.detail);
  if (answer.kind === 'refused') throw new ServiceError(answer.problem, { hasWaited: true });
  return answer.token;
}

/**
 * Deletes the kubelet certificate, in case the cluster has removed this node. Otherwise, k3s would try the old certificate first. It would
 * then fall back to the token, but fail because the second request has no body ("ContentLength=189 with Body length 0", k3s v1.35.1,
 * pkg/agent/config, getNodeNamedCrt). k3s must not be running.
 */
export async function forgetKubelet(host: Host): Promise<void> {
  await host.removeFile(files.kubeletCertificate);
}

export async function writeSecret(host: Host, path: string, text: string): Promise<void> {
  await host.ensureFolder(folders.etc, { mode: 0o755 });
  await host.writeFile(path, `${text}\n`, { mode: 0o600 });
}

export async function writeConfig(host: Host, text: string): Promise<void> {
  await host.ensureFolder(folders.etc, { mode: 0o755 });
  await host.ensureFolder(folders.drop, { mode: 0o755 });
  // It has no secret, and kubectl warns every user who cannot read it.
  await host.writeFile(files.config, text, { mode: 0o644 });
}
