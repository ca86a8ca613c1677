// Handles admin API requests (proto/) if the caller has the required role.

import {
  Metadata,
  type ServerWritableStream,
  type sendUnaryData,
  status,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import { waitingKey } from '../../api/admin-client.ts';
import { protocolVersion } from '../../api/proto.ts';
import type { AccessRole } from '../../model/access.ts';
import { isUnreadable } from '../../model/section.ts';
import { copyUserFiles, findAccounts } from '../handlers/adoption.ts';
import { drainMember, rebootMember, resumeMember } from '../handlers/availability.ts';
import {
  checkBackup,
  getBackupStatus,
  getPassword,
  setRepository,
  startBackup,
} from '../handlers/backups.ts';
import { createTicket, rotateClusterKey } from '../handlers/cluster-key.ts';
import { applyConfig, getConfig } from '../handlers/config.ts';
import { getRunResult, getSupportFiles, readLog, runCommand } from '../handlers/console.ts';
import { leaveCluster, renameMember } from '../handlers/departures.ts';
import { sendEvents, watch } from '../handlers/events.ts';
import { healthOf } from '../handlers/health.ts';
import { compareCopies, useCopy } from '../handlers/home-copies.ts';
import { planRepair, repairVolume } from '../handlers/home-repair.ts';
import { checkDisk, getHomeUsage, moveDisk, repairProject } from '../handlers/homes.ts';
import { invite, tailnetGrants } from '../handlers/invite.ts';
import { getJob, getJobProgress, getLoad, listJobs } from '../handlers/job-reports.ts';
import { createKubeconfig, listDatastores, listSnapshots, saveSnapshot } from '../handlers/kubernetes.ts';
import { changeVoting, showLeader, showVoting, transferLeader } from '../handlers/leader.ts';
import { acceptGpus, changeApproval, removeMember, showMember, tagMember } from '../handlers/members.ts';
import { getNotebookRoute, listNotebooks, startNotebook } from '../handlers/notebooks.ts';
import { cancelOperation } from '../handlers/operations.ts';
import { addPackages, listPackages, removePackages } from '../handlers/packages.ts';
import { checkReports } from '../handlers/reports.ts';
import {
  getRestoreStatus,
  listBackups,
  listVersions,
  restoreCluster,
  restoreFiles,
} from '../handlers/restores.ts';
import { forgetService, moveService, recoverService, rotateKey, showService } from '../handlers/services.ts';
import { cancelJob, recoveredJobs } from '../handlers/slurm-jobs.ts';
import { backup, restore } from '../handlers/state-backup.ts';
import { createTailnetKey, keepTailnetClient } from '../handlers/tailnet-keys.ts';
import { planUpgrade, startUpgrade, steerUpgrade } from '../handlers/upgrade.ts';
import { pastUse } from '../handlers/usage.ts';
import { addUser, createSignIn, listUsers, removeUser } from '../handlers/users.ts';
import { viewerForwardsMax, viewerWatchesMax } from '../limits.ts';
import { askMember, onlineMember } from '../request/ask.ts';
import { authorise, type Caller } from '../request/caller.ts';
import type { AdminContext, AdminMethod, Handler } from '../request/handler.ts';
import { Refusal, rejected } from '../request/refusal.ts';
import { membersOf, operationsOf, statusOf } from '../request/replies.ts';
import { sendAll } from '../send-all.ts';
import { ConcurrencyLimit } from './concurrency-limit.ts';

const forwards = new ConcurrencyLimit(viewerForwardsMax);
/** Open pages ask for these all the time, and must not crowd out a restore. */
const jobReports = new ConcurrencyLimit(2 * viewerForwardsMax);
const watches = new ConcurrencyLimit(viewerWatchesMax);

/**
 * The required role and the handler for each request. Viewers can only read state, start their own notebooks and cancel their own jobs. Operators can also move work
 * between machines. Only administrators can change the membership, settings or keys, or read a secret.
 */
export const requests: {
  readonly [Method in AdminMethod]: readonly [needed: AccessRole, answer: Handler<Method>];
} = {
  GetVersion: [
    'viewer',
    async ({ agent: { options } }) => ({
      version: options.version,
      node: process.version,
      protocol: protocolVersion,
    }),
  ],
  GetStatus: ['viewer', async ({ agent }) => statusOf(agent)],
  ListMembers: ['viewer', async ({ agent }) => membersOf(agent)],
  WatchMembers: ['viewer', watches.streams(({ agent }, call) => watch(agent, call, membersOf))],
  GetMember: ['viewer', showMember],
  GetLeader: ['viewer', showLeader],
  CheckReports: ['viewer', forwards.calls(checkReports)],
  GetVoting: ['viewer', showVoting],
  GetService: ['viewer', showService],
  GetHealth: ['viewer', healthOf],
  GetConfig: ['viewer', getConfig],
  ListUsers: ['viewer', listUsers],
  ListPackages: ['viewer', listPackages],
  ListRecoveredJobs: ['viewer', recoveredJobs],
  GetWorkload: ['viewer', ({ workload }) => workload()],
  GetUsage: ['viewer', forwards.calls(pastUse)],
  GetNotebookRoute: ['viewer', getNotebookRoute],
  ListJobs: ['viewer', jobReports.calls(listJobs)],
  GetLoad: ['viewer', jobReports.calls(getLoad)],
  // These handlers check who is asking.
  GetJob: ['viewer', jobReports.calls(getJob)],
  GetJobProgress: ['viewer', jobReports.calls(getJobProgress)],
  ListNotebooks: ['viewer', jobReports.calls(listNotebooks)],
  StartNotebook: ['viewer', forwards.calls(startNotebook)],
  CreateSignIn: ['viewer', forwards.calls(createSignIn)],
  ListVersions: ['viewer', forwards.calls(listVersions)],
  ListBackups: ['viewer', forwards.calls(listBackups)],
  RestoreFiles: ['viewer', forwards.calls(restoreFiles)],
  GetRestoreStatus: ['viewer', forwards.calls(getRestoreStatus)],
  RepairProject: ['viewer', forwards.calls(repairProject)],
  CreateKubeconfig: ['viewer', forwards.calls(createKubeconfig)],
  CancelJob: ['viewer', cancelJob],
  ListOperations: ['viewer', async ({ agent }) => operationsOf(agent)],
  WatchOperations: ['viewer', watches.streams(({ agent }, call) => watch(agent, call, operationsOf))],
  StreamEvents: ['viewer', watches.streams(sendEvents)],
  Diagnose: ['viewer', ({ diagnose }, call) => sendAll(call, diagnose())],
  TagMember: ['operator', tagMember],
  DrainMember: ['operator', drainMember],
  ResumeMember: ['operator', resumeMember],
  RebootMember: ['operator', rebootMember],
  TransferLeader: ['operator', transferLeader],
  MoveService: ['operator', moveService],
  CancelOperation: ['administrator', cancelOperation],
  ChangeVoting: ['administrator', changeVoting],
  RemoveMember: ['administrator', removeMember],
  LeaveCluster: ['administrator', leaveCluster],
  RenameMember: ['administrator', renameMember],
  ExportState: ['administrator', backup],
  ImportState: ['administrator', restore],
  RotateServiceKey: ['administrator', rotateKey],
  RotateClusterKey: ['administrator', rotateClusterKey],
  CreateTicket: ['administrator', createTicket],
  GetTailnetGrants: ['viewer', tailnetGrants],
  Invite: ['administrator', invite],
  ChangeApproval: ['administrator', changeApproval],
  ApplyConfig: ['administrator', applyConfig],
  AddUser: ['administrator', addUser],
  RemoveUser: ['administrator', removeUser],
  FindAccounts: ['administrator', findAccounts],
  CopyUserFiles: ['administrator', copyUserFiles],
  AddPackages: ['administrator', addPackages],
  RemovePackages: ['administrator', removePackages],
  SetRepository: ['administrator', setRepository],
  GetPassword: ['administrator', getPassword],
  StartBackup: ['administrator', startBackup],
  CheckBackup: ['administrator', checkBackup],
  GetBackupStatus: ['administrator', getBackupStatus],
  RestoreCluster: ['administrator', restoreCluster],
  CheckDisk: ['administrator', checkDisk],
  MoveDisk: ['administrator', moveDisk],
  UseCopy: ['administrator', useCopy],
  CompareCopies: ['administrator', compareCopies],
  PlanRepair: ['administrator', planRepair],
  RepairVolume: ['administrator', repairVolume],
  SaveSnapshot: ['administrator', saveSnapshot],
  ListSnapshots: ['administrator', listSnapshots],
  ListDatastores: ['administrator', listDatastores],
  AcceptGpus: ['administrator', acceptGpus],
  GetRunResult: ['administrator', getRunResult],
  ReadLog: ['administrator', readLog],
  GetSupportFiles: ['administrator', getSupportFiles],
  GetHomeUsage: ['administrator', getHomeUsage],
  TestNotification: [
    'administrator',
    async (admin, { heartbeat }) => {
      await askMember(
        admin,
        onlineMember(admin, admin.agent.options.id),
        heartbeat ? 'notify.testHeartbeat' : 'notify.test',
        null,
      );
      return {};
    },
  ],
  StartRun: ['administrator', runCommand],
  PlanUpgrade: ['administrator', planUpgrade],
  StartUpgrade: ['administrator', startUpgrade],
  SteerUpgrade: ['administrator', steerUpgrade],
  RecoverService: ['administrator', recoverService],
  ForgetService: ['administrator', forgetService],
  KeepTailnetClient: ['administrator', keepTailnetClient],
  CreateTailnetKey: ['administrator', createTailnetKey],
};

/** Handles a request if the caller has the required role. @throws Refusal */
export function answerTo(admin: AdminContext, method: AdminMethod, request: unknown): unknown {
  const [needed, answer] = requests[method];
  authorise(admin.caller, needed);
  return (answer as (...all: unknown[]) => unknown)(admin, request);
}

type AdminCall = Pick<
  ServerWritableStream<object, object>,
  'request' | 'metadata' | 'getPeer' | 'getDeadline' | 'emit' | 'cancelled' | 'sendMetadata'
>;

function deadlineOf({ agent }: AdminContext, call: AdminCall): Pick<AdminContext, 'deadline'> {
  const endMs = agent.nowMs + Number(call.getDeadline()) - agent.wallMs;
  if (!Number.isFinite(endMs)) return {};
  let hasExplained = false;
  return {
    deadline: {
      leftMs: () => (call.cancelled ? 0 : Math.max(0, endMs - agent.nowMs)),
      explain(text) {
        if (!hasExplained) call.sendMetadata(Metadata.fromHttp2Headers({ [waitingKey]: text }));
        hasExplained = true;
      },
    },
  };
}

function failureOf(error: unknown) {
  if (isUnreadable(error)) return rejected(error.reason, error.message);
  return error instanceof Refusal ? error : { code: status.INTERNAL, details: String(error) };
}

/**
 * Returns the admin API handlers for a gRPC server.
 * @param callerOf rejects with a Refusal if the caller has no access at all
 */
export function adminHandlers(
  admin: AdminContext,
  callerOf: (call: AdminCall) => Promise<Caller>,
): UntypedServiceImplementation {
  const handlerOf = (method: string) => async (call: AdminCall, answer?: sendUnaryData<unknown>) => {
    try {
      const all = { ...admin, ...deadlineOf(admin, call), caller: await callerOf(call) };
      // The caller has already disconnected, so a watch started now would never end.
      if (call.cancelled) return;
      const reply = await answerTo(all, method as AdminMethod, answer ? call.request : call);
      answer?.(null, reply);
    } catch (error) {
      const failure = failureOf(error);
      if (answer) answer(failure);
      else call.emit('error', failure);
    }
  };
  return Object.fromEntries(
    Object.keys(requests).map(method => [method, handlerOf(method)]),
  ) as unknown as UntypedServiceImplementation;
}
