// Assembles the SLURM integration from its components.

import { dirname } from 'node:path';
import type { Host } from '../../host/host.ts';
import { SerialQueue } from '../../host/serial.ts';
import { agentUnit, isRestarting } from '../../host/systemd.ts';
import { oneLine } from '../../model/one-line.ts';
import type { ServiceReport } from '../../model/report.ts';
import { messageOf } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Integration } from '../../reconcile/controller.ts';
import { fenceIn } from '../../reconcile/fencing.ts';
import { assignmentMark } from './accounting/database.ts';
import { accountsPiece, dumpAccounts, restoreAccounts } from './accounting/transfer.ts';
import { slurmCapabilities, slurmFacts } from './capabilities.ts';
import { failoverMs } from './config/node-resources.ts';
import { accountingFromStart, pendingAccounting, settingsValidator } from './config/settings-check.ts';
import { takenBy } from './controller/controller.ts';
import { recentEpilogs, registerAgain } from './controller/ended-jobs.ts';
import { LeaseLender } from './controller/handover.ts';
import { ControllerLease } from './controller/lease.ts';
import { Preemptions } from './controller/preemption.ts';
import { deleteForRegistration } from './controller/reservations.ts';
import { saveState } from './controller/saved-state.ts';
import { pauseController } from './controller/slurmctld.ts';
import { endServing } from './controller/standby.ts';
import { AccountingGroup } from './groups/accounting-group.ts';
import { ControllerGroup } from './groups/controller-group.ts';
import type { Parts, SlurmOptions } from './groups/parts.ts';
import { WorkerGroup } from './groups/worker-group.ts';
import { credentialFor, runningKeyHash } from './machine/munge.ts';
import { QueueUsers } from './machine/user-check.ts';
import { service } from './names.ts';
import { slurmContinuity, slurmDisruptions, slurmWork } from './plan/availability.ts';
import { controllerAssignment } from './plan/candidates.ts';
import { decideSlurm } from './plan/decide.ts';
import { GpuUses } from './reports/gpu-use.ts';
import { JobSamples } from './reports/job-samples.ts';
import { reportRequests } from './reports/requests.ts';
import { acceptJob, takeoverAfter } from './unsaved-jobs/former-state.ts';
import { recoveryGroup } from './unsaved-jobs/recovery-group.ts';
import { ownStarts } from './unsaved-jobs/starts.ts';
import { withdrawSlurm } from './withdraw.ts';
import { ForeignDrain, resumeInSlurm } from './worker/foreign-drain.ts';
import { outOfMemoryGroup } from './worker/job-cgroups.ts';
import { registeredNode } from './worker/registration.ts';
import { runTrial } from './worker/trial.ts';

export function slurmIntegration(options: SlurmOptions): Integration {
  const parts: Parts = {
    ...options,
    mutex: new SerialQueue(),
    accounting: new SerialQueue(),
    isEnding: false,
    fence: fenceIn(options.fencingFile),
    lease: new ControllerLease(),
    lender: new LeaseLender(),
    queueUsers: new QueueUsers(),
    foreignDrain: new ForeignDrain(),
  };
  const { lease, lender, queueUsers } = parts;
  const samples = new JobSamples();
  const gpuUses = new GpuUses(`${dirname(options.takenFile)}/gpu-use.json`);
  return {
    name: service,

    settings: settingsValidator,
    capabilities: slurmCapabilities,
    facts: slurmFacts,
    decide: view => [
      ...(options.startsAccounting ? accountingFromStart(view, options.startsFifo) : []),
      ...pendingAccounting(view),
      ...decideSlurm(view, failoverMs(view)),
    ],
    continuity: slurmContinuity,
    workLeft: slurmWork,
    disruptions: slurmDisruptions,
    exclusiveRole: {
      renew: (host, leftMs, token) => lease.renew(host, token, leftMs),
      pause: pauseController,
      stop: (host, view) => releaseController(host, view, parts),
    },
    withdraw: withdrawSlurm,
    resume: host => resumeInSlurm(host, parts.foreignDrain.node?.name ?? ''),
    requests: {
      'slurm.credential': credentialFor,
      'slurm.keyHash': runningKeyHash,
      'slurm.register': registerAgain,
      'slurm.runTrial': runTrial,
      async 'slurm.knowsNode'(host, { node }) {
        const registered = await registeredNode(host, node);
        return Boolean(registered?.member);
      },
      'slurm.deleteNode': async (host, { node }) =>
        deleteForRegistration(host, await options.view(), node).then(() => null, messageOf),
      'slurm.epilogs': recentEpilogs,
      'slurm.saveState': host => parts.accounting.run(() => saveState(host, parts.takenFile)),
      'slurm.queueUsers': async () => queueUsers.users,
      'slurm.lendLease': async (host, { token }) =>
        lender.lend(token, await takenBy(host, options.takenFile)),
      'slurm.starts': ownStarts,
      'slurm.takeover': (host, { token }) => takeoverAfter(host, parts.takenFile, token),
      'slurm.handInJob': (host, job) => acceptJob(host, parts.takenFile, job),
      'slurm.accounts': (host, { offset }) => accountsPiece(host, offset),
      'slurm.dumpAccounts': host =>
        dumpAccounts(host, parts.accounting, () => takenBy(host, parts.takenFile)),
      'slurm.restoreAccounts': (host, { from }) =>
        parts.accounting.run(() => restoreAccounts(host, from, parts.counterparts)),
      ...reportRequests(gpuUses, samples, options.view),
    },
    roleGroups: [
      new ControllerGroup(parts),
      new WorkerGroup(parts),
      outOfMemoryGroup(),
      new AccountingGroup(parts),
      recoveryGroup(parts),
      gpuUses,
      samples,
      new Preemptions(),
    ],
  };
}

/** Stops slurmctld before the agent stops, so that another member can take over at once. */
async function releaseController(
  host: Host,
  view: ClusterView,
  parts: Parts,
): Promise<ServiceReport | undefined> {
  const assignment = controllerAssignment(view);
  if (assignment?.node !== view.self.id) return undefined;
  // slurmctld keeps running, or is paused, until the next agent renews its lease.
  if (view.nodes.length === 1 || (await isRestarting(host, agentUnit))) return undefined;
  const { role, token } = assignment;
  const mark = assignmentMark(view.clusterId, token);
  const hasLease = async () => view.roleLease.leftMs() > 0;
  const lost = await endServing(host, parts, mark, hasLease);
  await parts.copies.release();
  return { service, role, token, state: 'released', step: '', detail: oneLine(lost ?? '') };
}
