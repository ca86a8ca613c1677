// The member's part of `clusterctl member reboot`: reboots when the leader says so, and reports when that has happened.

import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { systemctl } from '../../host/systemd.ts';
import { k3sDisruptions } from '../../integrations/k3s/leader/availability.ts';
import { oneLine } from '../../model/one-line.ts';
import { type Reboot, rebootsIn, stepOf } from '../../model/operations.ts';
import { homeDisruptions, isServed, isStandbyExcused } from '../../model/placement.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import type { Condition, ServiceReport } from '../../model/report.ts';
import { messageOf } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Controller, RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';
import { obstacleTo, rebootTimeoutMs } from './reboot.ts';

/** What a member asks once more before it stops. */
export const quorums = [
  { name: 'home', disruptions: homeDisruptions },
  { name: 'k3s', disruptions: k3sDisruptions },
];

/** The server needs only seconds to go on alone, so even a forced reboot waits for it, but no longer than this. */
const storageWaitMs = 120_000;
const storageObstacle = (view: ClusterView): string | undefined =>
  view.storage.volume?.isStandbyCurrent && isStandbyExcused(view) && isServed(view)
    ? 'the server of the shared folders still waits for the second copy'
    : undefined;

/** Disappears with the reboot. */
const pendingFile = '/run/clusteros-reboot';

export const rebootController = ({ dataDir, isOnLoopback }: Pick<Context, 'dataDir' | 'isOnLoopback'>) =>
  ({ name: 'reboot', roleGroups: [rebootGroup(dataDir, isOnLoopback)] }) satisfies Controller;

function rebootGroup(dataDir: string, isOnLoopback: boolean): RoleGroup {
  /** Contains the cluster and the ID of the last reboot that this member began. */
  const begunFile = `${dataDir}/reboot`;
  let hasTurn = false;
  /** The reboot that this process has asked systemd for. */
  let requested: string | undefined;
  /** The reboot whose turn this process has last seen, and since when. */
  let due: { readonly name: string; readonly sinceMs: number } | undefined;

  async function requestReboot(host: Host, name: string): Promise<void> {
    // Unlike "systemctl reboot", this does not go through logind, where a user's session could refuse it.
    await systemctl(host, 'start', '--no-block', '--job-mode=replace-irreversibly', 'reboot.target');
    requested = name;
  }

  async function follow(host: Host, name: string, waitedMs: number): Promise<Partial<ServiceReport>> {
    const isPending = (await textOf(host, pendingFile)) === name;
    // An agent that crashed before it could ask for the reboot asks now.
    if (isPending && requested !== name) await requestReboot(host, name);
    const conditions: Condition[] = isPending ? [] : ['rebooted'];
    if (waitedMs >= rebootTimeoutMs) conditions.push('overdue');
    return { conditions };
  }

  /** Resolves with undefined if there is nothing to report. @throws ServiceError */
  async function advance(
    host: Host,
    view: ClusterView,
    operation: Reboot,
  ): Promise<Partial<ServiceReport> | undefined> {
    const name = `${view.clusterId}/${operation.id}`;
    if (due?.name !== name) due = { name, sinceMs: view.nowMs };
    const waitedMs = view.nowMs - due.sinceMs;
    const hasBegun = (await textOf(host, begunFile)) === name;
    if (hasBegun) return await follow(host, name, waitedMs);
    const own = view.nodes.find(each => each.id === view.self.id);
    // After a restart, the saved state may still show a reboot that has been cancelled since. Nobody confirms an observer's state.
    const isConfirmed = view.isCurrent || own?.standing === 'observer';
    if (!own || !isConfirmed || operation.stop) return undefined;
    const waitsForStorage = waitedMs < storageWaitMs;
    // This agent may have been cut off since the leader decided.
    const obstacle =
      obstacleTo(view, quorums, operation, own) ?? (waitsForStorage ? storageObstacle(view) : undefined);
    if (obstacle !== undefined)
      return { state: 'starting', detail: oneLine(`not rebooting yet: ${obstacle}`) };
    if (isOnLoopback) {
      throw new Error(
        `the agent on ${view.self.name} listens only on localhost, and leaves its machine alone`,
      );
    }
    await host.writeFile(pendingFile, name, { mode: 0o600, isVolatile: true });
    await host.writeFile(begunFile, name, { mode: 0o600 });
    // The time in which the member must return begins now.
    due = { name, sinceMs: view.nowMs };
    await requestReboot(host, name);
    return {};
  }

  return {
    name: 'reboot',
    needsPassSoon: () => hasTurn,
    async pass(host, view) {
      const operation = rebootsIn(view).find(({ node }) => node === view.self.id);
      hasTurn = operation !== undefined && ['reboot', 'check'].includes(stepOf(operation));
      if (!operation || !hasTurn) return [];
      const report = { ...readyReport('reboot', 'reboot'), token: operation.id };
      try {
        const change = await advance(host, view, operation);
        return change ? [{ ...report, ...change }] : [];
      } catch (error) {
        const problem = newProblem('cannot-reboot', { cause: messageOf(error) });
        return [{ ...report, state: 'failing', step: 'reboot', problems: [problem] }];
      }
    },
  };
}
