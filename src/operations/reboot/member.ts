// The member's part of `clusterctl member reboot`: reboots when the leader says so, and reports when that has happened.

import { textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { systemctl } from '../../host/systemd.ts';
import { k3sDisruptions } from '../../integrations/k3s/leader/availability.ts';
import { rebootsIn, stepOf } from '../../model/operations.ts';
import { homeDisruptions, isServed, isStandbyExcused } from '../../model/placement.ts';
import type { Condition } from '../../model/report.ts';
import { oneLine, ServiceError, serviceErrorFrom } from '../../model/service-error.ts';
import { ageMsOf } from '../../model/time.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Controller, RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { obstacleTo, rebootTimeoutMs } from './reboot.ts';

/** What a member asks once more before it stops. */
export const quorums = [
  { name: 'home', disruptions: homeDisruptions },
  { name: 'k3s', disruptions: k3sDisruptions },
];

/** The server needs only seconds to go on alone, so even a forced reboot waits for it, but no longer than this. */
const storageWaitMs = 120_000;
const storageObstacle = (view: ClusterView) =>
  view.storage.volume?.isStandbyCurrent && isStandbyExcused(view) && isServed(view)
    ? 'the server of the shared folders still waits for the second copy'
    : '';

const ready = {
  service: 'reboot',
  role: 'reboot',
  state: 'ready',
  step: '',
  reason: '',
  detail: '',
} as const;
/** Disappears with the reboot. */
const pendingFile = '/run/clusteros-reboot';

export const rebootController = ({ dataDir, isOnLoopback }: Pick<Context, 'dataDir' | 'isOnLoopback'>) =>
  ({ name: 'reboot', roleGroups: [rebootGroup(dataDir, isOnLoopback)] }) satisfies Controller;

function rebootGroup(dataDir: string, isOnLoopback: boolean): RoleGroup {
  /** Contains the cluster and the ID of the last reboot that this member began, and the wall-clock time at which it did. */
  const begunFile = `${dataDir}/reboot`;
  let isWaiting = false;
  let asked = '';
  let due = { name: '', atMs: 0 };
  const reboot = async (host: Host, name: string) => {
    // Unlike "systemctl reboot", this does not go through logind, where a user's session could refuse it.
    await systemctl(host, 'start', '--no-block', '--job-mode=replace-irreversibly', 'reboot.target');
    asked = name;
  };
  return {
    name: 'reboot',
    isRestless: () => isWaiting,
    async pass(host, view) {
      const operation = rebootsIn(view).find(({ node }) => node === view.self.id);
      isWaiting = operation !== undefined && ['reboot', 'check'].includes(stepOf(operation));
      if (!operation || !isWaiting) return [];
      const { id } = operation;
      const name = `${view.clusterId}/${id}`;
      const report = { ...ready, token: id };
      try {
        const [begun, atMs] = (await textOrEmpty(host, begunFile)).split(' ');
        if (begun === name) {
          const isPending = (await textOf(host, pendingFile)) === name;
          // An agent that crashed before it could ask for the reboot asks now.
          if (isPending && asked !== name) await reboot(host, name);
          const isOverdue = ageMsOf(view, Number(atMs)) >= rebootTimeoutMs;
          const conditions: Condition[] = isPending ? [] : ['rebooted'];
          return [{ ...report, conditions: isOverdue ? [...conditions, 'overdue'] : conditions }];
        }
        // After a restart, the saved state may still show a reboot that has been cancelled since. Nobody confirms an observer's state.
        const own = view.nodes.find(each => each.id === view.self.id);
        if (!own || (!view.isCurrent && own.standing !== 'observer')) return [];
        if (due.name !== name) due = { name, atMs: view.nowMs };
        // This agent may have been cut off since the leader decided.
        const obstacle =
          obstacleTo(view, quorums, operation, own) ||
          (view.nowMs - due.atMs < storageWaitMs ? storageObstacle(view) : '');
        if (obstacle !== '')
          return [{ ...report, state: 'starting', detail: oneLine(`not rebooting yet: ${obstacle}`) }];
        if (isOnLoopback)
          throw new ServiceError(
            'cannot-reboot',
            `the agent on ${view.self.name} listens only on localhost, and leaves its machine alone`,
            { isPermanent: true },
          );
        await host.writeFile(pendingFile, name, { mode: 0o600, isVolatile: true });
        await host.writeFile(begunFile, `${name} ${Math.round(view.wallMs)}`, { mode: 0o600 });
        await reboot(host, name);
        return [report];
      } catch (error) {
        const { reason, message } = serviceErrorFrom(error);
        const detail = oneLine(`cannot reboot: ${message}`);
        return [{ ...report, state: 'failing', step: 'reboot', reason, detail }];
      }
    },
  };
}
