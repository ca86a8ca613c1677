// Releases a Kubernetes role on this machine: stops k3s and its containers, and moves any datastore aside without deleting it.

import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { failedWith } from '../../../model/report.ts';
import { ServiceError } from '../../../model/service-error.ts';
import type { ClusterView } from '../../../model/view.ts';
import { files, folders } from '../names.ts';
import { configMark } from '../node/config-file.ts';
import { type Installation, readInstallation } from '../node/installation-record.ts';
import { forgetUnit, isRunning, stopWithContainers } from '../node/service-unit.ts';
import { releaseUserNamespaces } from '../node/user-namespaces.ts';
import { reportWith } from '../reports.ts';
import { leaveOf } from '../view.ts';
import { setAside } from './datastore.ts';

/**
 * Stops and cleans up the k3s service described by `installation`, if needed. Resolves with a report, or undefined if there is nothing to report.
 * The leader needs the report to complete the `leave` operation, even if k3s was never started for the role.
 */
export async function released(
  host: Host,
  view: ClusterView,
  installation: Installation | undefined,
): Promise<readonly ServiceReport[] | undefined> {
  const assignment =
    leaveOf(view, view.self.id) ?? (installation && { role: installation.kind, token: installation.token });
  if (!assignment) return undefined;
  try {
    if (installation) await end(host, installation, view.wallMs);
    return [reportWith(assignment, { state: 'released' })];
  } catch (error) {
    return [reportWith(assignment, { ...failedWith(error), step: 'stop' })];
  }
}

async function end(host: Host, { kind }: Installation, nowMs: number): Promise<void> {
  const isConfigured = (await textOrEmpty(host, files.config)).startsWith(configMark);
  if (!isConfigured && !(await isRunning(host, kind))) return;
  await stopWithContainers(host, kind);
  if (kind === 'server') await setAside(host, nowMs);
  // Remove the settings file last. If this pass is interrupted, the next pass resumes the cleanup only if that file still exists.
  for (const path of [files.serverToken, files.formerTokens, files.joinToken, files.config])
    await host.removeFile(path);
}

/**
 * Stops k3s and moves its data aside, after the member was removed or the Kubernetes cluster was discarded. Resolves with a description of
 * what is left on the machine, or with undefined if nothing is left.
 */
export async function withdrawK3s(host: Host, markFile: string, nowMs: number): Promise<string | undefined> {
  let installation: Installation | undefined;
  try {
    installation = await readInstallation(host, markFile);
  } catch (error) {
    // If the record is unreadable, k3s might have been set up outside ClusterOS, so leave it running.
    if (error instanceof ServiceError) return error.message;
    throw error;
  }
  if (!installation) return undefined;
  await end(host, installation, nowMs);
  await forgetUnit(host, installation.kind);
  await releaseUserNamespaces(host);
  // Move the data aside, because another cluster would reject this node's password and certificates.
  const aside = `${folders.data}.before-${nowMs}`;
  await host.rename(folders.data, aside);
  for (const path of [files.nodePassword, files.kubeconfig, markFile]) await host.removeFile(path);
  return `the k3s data is now in ${aside}`;
}
