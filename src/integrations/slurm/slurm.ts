// Assembles the SLURM integration from its components.

import { dirname } from 'node:path';
import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { SerialQueue } from '../../host/serial.ts';
import { agentUnit, isRestarting } from '../../host/systemd.ts';

import { rebootsIn } from '../../model/operations.ts';
import type { ServiceReport } from '../../model/report.ts';
import { withConditions } from '../../model/report.ts';
import { messageOf, oneLine, serviceErrorFrom } from '../../model/service-error.ts';
import type { Assignment } from '../../model/state/cluster-state.ts';
import { someOf } from '../../model/text.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Integration, RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { fenceIn } from '../../reconcile/fencing.ts';
import { Ledger } from '../../reconcile/ledger.ts';
import { maintain, reconcile } from '../../reconcile/reconciler.ts';
import { StartLimit } from '../../reconcile/start-limit.ts';
import type { MaintenanceStep, Step } from '../../reconcile/step.ts';
import { gpusOf } from '../gpu/inventory.ts';
import {
  endAccounting,
  endRecording,
  missingAccountingStep,
  regularDumps,
  regularPurges,
  writeLastAccounts,
} from './accounting/accounting.ts';
import { regularCatchUps } from './accounting/catch-up.ts';
import { assignmentMark, mariadbd } from './accounting/database.ts';
import { hasLimits, newcomersOn, regularAssociations } from './accounting/fair-share.ts';
import { Registration, sendsRecords } from './accounting/registration.ts';
import { accountsPiece, restoreAccounts } from './accounting/transfer.ts';
import { slurmCapabilities, slurmFacts } from './capabilities.ts';
import { confines, keepNodeConf } from './config/node-conf.ts';
import { failoverMs, settingsIn, unreadableSettings } from './config/node-resources.ts';
import { accountingFromStart, pendingAccounting, settingsValidator } from './config/settings-check.ts';
import { missingControllerStep, takenBy } from './controller/controller.ts';
import { recentEpilogs, registerAgain } from './controller/ended-jobs.ts';
import { LeaseLender } from './controller/handover.ts';
import { ControllerLease } from './controller/lease.ts';
import { controllerMaintenance } from './controller/maintenance.ts';
import { jobsOn } from './controller/node-states.ts';
import { saveState } from './controller/saved-state.ts';
import { type ConfRefusal, pauseController } from './controller/slurmctld.ts';
import { endServing, standBy } from './controller/standby.ts';
import { isReplaced, munged, pidOf, pidsOf, slurmctld, slurmd, slurmdbd } from './daemons/daemons.ts';
import { protectFolders } from './daemons/folders.ts';
import { accountsWriteMs, jobsShownMax } from './limits.ts';
import { credentialFor, runningKeyHash } from './machine/munge.ts';
import { mungeCheck } from './machine/munge-check.ts';
import { QueueUsers, userWatch } from './machine/user-check.ts';
import { folders, mungeKey, partsOf, service } from './names.ts';
import { slurmDisruptions, slurmWork } from './plan/availability.ts';
import { controllerAssignment, isServing, ownNode } from './plan/candidates.ts';
import { decideSlurm } from './plan/decide.ts';
import { GpuUses } from './reports/gpu-use.ts';
import { reportRequests } from './reports/requests.ts';
import { acceptJob, takeoverAfter } from './unsaved-jobs/former-state.ts';
import { recoveryGroup } from './unsaved-jobs/recovery-group.ts';
import { launchesBefore } from './unsaved-jobs/repeated-jobs.ts';
import { withdrawSlurm } from './withdraw.ts';
import { ForeignDrain, resumeInSlurm } from './worker/foreign-drain.ts';
import { outOfMemoryGroup } from './worker/job-cgroups.ts';
import { LostEndings } from './worker/lost-endings.ts';
import { requeueAfterLostLocks } from './worker/lost-locks.ts';
import { hasNoJobSteps } from './worker/reboot.ts';
import { registeredNode } from './worker/registration.ts';
import { StuckSteps } from './worker/stuck-steps.ts';
import { runTrial, Trial } from './worker/trial.ts';
import { missingWorkerStep } from './worker/worker.ts';

export interface SlurmOptions
  extends Pick<Context, 'retry' | 'copies' | 'counterparts' | 'record' | 'wallMs'> {
  /** File with the fencing tokens that this node has accepted. Its folder must exist. */
  readonly fencingFile: string;
  /** File that records which role assignment the state folder belongs to. Its folder must exist. */
  readonly takenFile: string;
  /** Without it, old accounting records are never deleted. */
  readonly trustedMs?: Context['trustedMs'];
  /** Whether a new cluster records jobs for sacct(1) by default. */
  readonly startsAccounting?: boolean;
  /** Whether it then does without fair share. */
  readonly startsFifo?: boolean;
  /** File that records that a job has run on this node. Without it, a worker is ready as soon as it is registered. */
  readonly trialFile?: string;
}

/** State shared by the role groups. */
interface Parts extends SlurmOptions {
  /** Prevents two roles from starting or stopping munged at the same time. */
  readonly mutex: SerialQueue;
  /** Runs tasks on the accounting database one at a time. */
  readonly accounting: SerialQueue;
  isEnding: boolean;
  /** False until this process has corrected the folders, which the packages give to the account slurm. */
  hasProtectedFolders: boolean;
  readonly lease: ControllerLease;
  readonly lender: LeaseLender;
  readonly queueUsers: QueueUsers;
  readonly foreignDrain: ForeignDrain;
  readonly passOf: ReturnType<typeof passesWith>;
}

export function slurmIntegration(options: SlurmOptions): Integration {
  const parts: Parts = {
    ...options,
    mutex: new SerialQueue(),
    accounting: new SerialQueue(),
    isEnding: false,
    hasProtectedFolders: false,
    lease: new ControllerLease(),
    lender: new LeaseLender(),
    queueUsers: new QueueUsers(),
    foreignDrain: new ForeignDrain(),
    passOf: passesWith(options),
  };
  const { lease, lender, queueUsers } = parts;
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
    workLeft: slurmWork,
    disruptions: slurmDisruptions,
    exclusiveRole: {
      renew: (host, leftMs, token) => lease.renew(host, token, leftMs),
      pause: pauseController,
      async stop(host, view) {
        const assignment = controllerAssignment(view);
        if (assignment?.node !== view.self.id) return undefined;
        // slurmctld keeps running, or is paused, until the next agent renews its lease.
        if (view.nodes.length === 1 || (await isRestarting(host, agentUnit))) return undefined;
        const { role, token } = assignment;
        const mark = assignmentMark(view.clusterId, token);
        const lost = await endServing(host, parts, mark, async () => view.roleLease.leftMs() > 0);
        await parts.copies.release();
        return { service, role, token, state: 'released', step: '', reason: '', detail: oneLine(lost) };
      },
    },
    withdraw: withdrawSlurm,
    resume: host => resumeInSlurm(host, parts.foreignDrain.node?.name ?? ''),
    requests: {
      'slurm.credential': credentialFor,
      'slurm.keyHash': runningKeyHash,
      'slurm.register': registerAgain,
      'slurm.runTrial': runTrial,
      'slurm.knowsNode': async (host, { node }) => Boolean((await registeredNode(host, node))?.member),
      'slurm.epilogs': recentEpilogs,
      'slurm.saveState': host => parts.accounting.run(() => saveState(host, parts.takenFile)),
      'slurm.queueUsers': async () => queueUsers.users,
      'slurm.lendLease': async (host, { token }) =>
        lender.lend(token, await takenBy(host, options.takenFile)),
      'slurm.launches': launchesBefore,
      'slurm.takeover': (host, { token }) => takeoverAfter(host, parts.takenFile, token),
      'slurm.handInJob': (host, job) => acceptJob(host, parts.takenFile, job),
      'slurm.accounts': (host, { offset }) =>
        accountsPiece(host, offset, parts.accounting, () => takenBy(host, parts.takenFile)),
      'slurm.restoreAccounts': (host, { from }) =>
        parts.accounting.run(() => restoreAccounts(host, from, parts.counterparts)),
      ...reportRequests(gpuUses, options.wallMs),
    },
    roleGroups: [
      controllerGroup(parts),
      workerGroup(parts),
      outOfMemoryGroup(),
      accountingGroup(parts),
      recoveryGroup(parts),
      gpuUses,
    ],
  };
}

/** Returns the next step needed to set up a role on this machine, or undefined if no steps remain. */
type MissingStep = (host: Host, view: ClusterView, assignment: Assignment) => Promise<Step | undefined>;

/**
 * Returns a factory that creates the reconcile pass for a role. Each pass remembers the previous report, so that it can detect persistent
 * problems.
 */
function passesWith({ fencingFile, retry }: SlurmOptions) {
  const fence = fenceIn(fencingFile);
  return (role: string, missingStep: MissingStep) => {
    let before: ServiceReport | undefined;
    const limit = new StartLimit();
    return async (assignment: Assignment, ...[host, view, onReport]: Parameters<RoleGroup['pass']>) => {
      const next = async () => {
        const step = await missingStep(host, view, assignment);
        if (!step) limit.succeeded(view.nowMs);
        return step && limit.apply(step, view.nowMs, before);
      };
      before = await reconcile(next, {
        host,
        assignment,
        parts: partsOf(role),
        fence,
        retry,
        before,
        onReport,
      });
      return before;
    };
  };
}

function controllerGroup(parts: Parts): RoleGroup {
  const { copies, passOf } = parts;
  const refusal: ConfRefusal = { text: '', why: '' };
  const unconfirmed = { sinceMs: undefined };
  const maintenance = controllerMaintenance(parts);
  const pass = passOf('controller', (host, view, assignment) =>
    missingControllerStep(host, view, assignment, { ...parts, refusal, unconfirmed }),
  );
  let awaitsAccounting = false;
  let holds = false;
  return {
    name: 'controller',
    follows: ({ role }) => holds || role !== 'worker',
    isRestless: () => awaitsAccounting,
    watch: host => pidsOf(host, [munged, slurmctld]),
    async pass(host, view, onReport) {
      awaitsAccounting = false;
      const assignment = controllerAssignment(view);
      if (!assignment) return [];
      holds = assignment.node === view.self.id;
      // Write slurm.conf before any step that might block, because SLURM's commands contact the first controller in the file.
      const failed = await writeSlurmConf(host, parts, view, {
        ...assignment,
        role: holds ? 'controller' : 'standby',
      });
      if (failed) return [failed];
      if (!holds) return standBy(host, parts, view, assignment);
      const report = await pass(assignment, host, view, onReport);
      if (report.state !== 'ready') return [report];
      await copies.hold(assignment.token, folders.state);
      awaitsAccounting = settingsIn(view).accounting.enabled && !(await sendsRecords(host));
      const ready = withKey(view, withSettings(view, refusal, report));
      const ignoresLimits = !settingsIn(view).accounting.enabled && hasLimits(view) && ready.detail === '';
      const warning = {
        reason: 'limits-off',
        detail: 'the limits of users have no effect: see "Turn on accounting" in slurm.md',
      };
      const isHeld = () => view.roleLease.stands(assignment.token);
      return [
        await maintain(maintenance, host, view, ignoresLimits ? { ...ready, ...warning } : ready, isHeld),
      ];
    },
  };
}

function workerGroup(parts: Parts): RoleGroup {
  const { mutex, counterparts, passOf, foreignDrain } = parts;
  const ledger = new Ledger(dirname(parts.takenFile), 'jobs');
  let pending = 'none';
  const pass = passOf('worker', (host, view) =>
    missingWorkerStep(host, view, { ...parts, ledger }, (node, change) => {
      pending = change;
      foreignDrain.node = node;
    }),
  );
  const mungeCause = mungeCheck(counterparts, mutex);
  const checkUsers = { problem: 'cannot check the user IDs', run: userWatch(counterparts) };
  const listJobs = { problem: 'cannot list the running jobs', warns: true, run: jobsLeft } as const;
  const stuck = new StuckSteps();
  const trial = parts.trialFile === undefined ? undefined : new Trial(parts.trialFile, counterparts);
  const endStuck: MaintenanceStep = {
    problem: 'the node gets no jobs',
    warns: true,
    run: (host, view) => stuck.end(host, foreignDrain.node, view.nowMs),
  };
  const requeueVictims: MaintenanceStep = {
    problem: 'cannot requeue the jobs that have lost their locks',
    run: (host, view) => requeueAfterLostLocks(host, view.self.name),
  };
  const lostEndings = new LostEndings();
  const requeueEnded: MaintenanceStep = {
    problem: 'cannot requeue the jobs whose end SLURM has missed',
    run: (host, view) => lostEndings.requeue(host, view.self.name, view.nowMs),
  };
  const keepDrain: MaintenanceStep = {
    problem: 'cannot resume the node in SLURM',
    warns: true,
    run: (host, view) => foreignDrain.keep(host, view),
  };
  const reportsOf: RoleGroup['pass'] = async (host, view, onReport) => {
    const assignment = view.assignments.find(
      each => each.service === service && each.role === 'worker' && each.node === view.self.id,
    );
    if (!assignment) return absence(host, view);
    const report = await pass(assignment, host, view, onReport);
    const cause = await mungeCause(host, view, report);
    const drains = ownNode(view)?.drain !== undefined;
    if (report.state !== 'ready') {
      const idle = drains && (await cannotHaveJobs(host, view, report)) && { conditions: ['idle'] as const };
      return [{ ...report, ...cause, ...idle, detail: oneLine(cause.detail ?? report.detail) }];
    }
    const ready = await maintain(
      [endStuck, requeueVictims, requeueEnded, keepDrain],
      host,
      view,
      withKey(view, report),
    );
    // Until slurmctld has drained the node, an empty list of jobs says nothing.
    if (drains && foreignDrain.holds())
      return [await maintain([listJobs], host, view, { ...ready, state: 'draining', reason: '' })];
    const tried =
      trial && !drains && ready.reason === ''
        ? await trial.after(host, view, ready, foreignDrain.node)
        : ready;
    if (tried !== ready || ready.reason !== '') return [withConfinement(view, tried)];
    return [withConfinement(view, await maintain([checkUsers], host, view, ready))];
  };
  return {
    name: 'worker',
    watch: async host =>
      `${await pidsOf(host, [munged, slurmd])} ${await isReplaced(host, slurmd)} ${gpusOf(host).latest.map(({ file, problem, outsider }) => [file, problem, Boolean(outsider)])}`,
    pass: async (...given) => (await reportsOf(...given)).map(report => withResize(report, pending)),
  };
}

/** Adds to a worker's report that its resources change when it is idle. */
function withResize(report: ServiceReport, change: string): ServiceReport {
  if (change === 'shrinks') return withConditions(report, 'must-shrink');
  const isNews = change === 'grows' && report.state === 'ready' && report.reason === '';
  return isNews
    ? { ...report, detail: 'jobs get the new resources once the node is idle: to hurry that, drain it' }
    : report;
}

function accountingGroup(parts: Parts): RoleGroup {
  const { takenFile, accounting: mutex, passOf } = parts;
  const role = 'accounting';
  const registration = new Registration();
  const pass = passOf(role, async (host, view, assignment) =>
    missingAccountingStep(host, view, assignment, {
      stateToken: await takenBy(host, takenFile),
      mutex,
      registration,
    }),
  );
  const dump = regularDumps(mutex);
  const dumpStep: MaintenanceStep = {
    problem: 'a failover would lose accounting data',
    warns: true,
    run: (host, view, { token }) => dump(host, view, token),
  };
  const fairShare = {
    problem: 'new users cannot submit jobs, and limits are not up to date',
    warns: true,
    run: regularAssociations(),
  } as const;
  const catchUp = { problem: 'sacct may lack the last jobs', warns: true, run: regularCatchUps() } as const;
  const purge = { problem: 'old records were not deleted', run: regularPurges(parts.trustedMs) };
  let isReady = false;
  return {
    name: role,
    async watch(host) {
      const people = isReady && `${await textOf(host, '/etc/passwd')} ${await newcomersOn(host)}`;
      return `${await pidsOf(host, [slurmdbd, mariadbd])} ${people}`;
    },
    restMs: () => accountsWriteMs,
    async pass(host, view, onReport) {
      const controller = controllerAssignment(view);
      const holds = controller?.node === view.self.id;
      // If this agent cannot read the settings, it cannot tell whether accounting is enabled, so leave accounting unchanged.
      if (holds && unreadableSettings(view) !== '') return [];
      // Leave the shutdown to `endServing`, which stops the daemons in the right order and dumps the accounting data before it stops the
      // database.
      if ((!holds && (await pidOf(host, slurmctld)) !== undefined) || parts.isEnding) return [];
      if (!holds || !settingsIn(view).accounting.enabled) {
        // During a takeover, the state folder may be newer than `takenFile` says.
        const mark = assignmentMark(
          view.clusterId,
          holds ? controller.token : await takenBy(host, takenFile),
        );
        const lost = await withoutAccounting(host, mutex, mark).catch(messageOf);
        if (lost === '') return [];
        const problem = { step: 'slurmdbd', reason: 'unexpected', detail: oneLine(lost) };
        return [{ service, role, token: controller?.token ?? 0, state: 'failing', ...problem }];
      }
      const report = await pass({ ...controller, role }, host, view, onReport);
      isReady = report.state === 'ready';
      return [isReady ? await maintain([fairShare, catchUp, dumpStep, purge], host, view, report) : report];
    },
  };
}

/**
 * Stops slurmdbd and its database, because accounting is disabled or this node is not the controller.
 * @param mark identifies the role assignment that the state folder belongs to
 * @returns why accounting data may be lost; empty if the data is complete
 */
async function withoutAccounting(host: Host, mutex: SerialQueue, mark: string): Promise<string> {
  await endRecording(host);
  const lost = await writeLastAccounts(host, mutex, mark);
  await mutex.run(() => endAccounting(host));
  return lost;
}

/** Writes slurm.conf on this node. Resolves with a failure report if the write fails. */
async function writeSlurmConf(
  host: Host,
  parts: Parts,
  view: ClusterView,
  { role, token }: Assignment,
): Promise<ServiceReport | undefined> {
  const { capabilities = [] } = ownNode(view) ?? {};
  if (!capabilities.includes('slurm-controller') && !capabilities.includes('slurm-worker')) return undefined;
  try {
    await keepNodeConf(host, view, isServing(view));
    if (!parts.hasProtectedFolders) await protectFolders(host);
    if (!parts.hasProtectedFolders) await parts.lease.prepare(host);
    parts.hasProtectedFolders = true;
    return undefined;
  } catch (error) {
    const { reason, message: detail } = serviceErrorFrom(error);
    return { service, role, token, state: 'failing', step: 'slurmctld', reason, detail };
  }
}

/** Reports which packages to install if the cluster uses SLURM but this member cannot run it. The report is not an error. */
async function absence(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
  const own = ownNode(view);
  if (!own || !controllerAssignment(view) || own.capabilities.includes('slurm-worker')) return [];
  const missing: string[] = [];
  if ((await host.which('slurmd')) === undefined) missing.push('slurm-wlm');
  if ((await host.which('munged')) === undefined) missing.push('munge');
  const restart = 'run "systemctl restart node-agent"';
  const detail =
    missing.length === 0
      ? `SLURM was installed after the agent started: ${restart}`
      : `install ${missing.join(' and ')}, then ${restart}`;
  return [{ service, role: 'worker', token: 0, state: 'absent', step: '', reason: '', detail }];
}

/** Adds to the report either the settings version that slurmctld is using, or the reason why slurmctld rejected the latest settings. */
function withSettings(view: ClusterView, { text, why }: ConfRefusal, report: ServiceReport): ServiceReport {
  const version = view.settings[service]?.version ?? 0;
  if (text === '') return { ...report, settingsVersion: version };
  const detail = `slurmctld rejected the latest settings (${why}): correct them with "clusterctl config edit"`;
  return { ...report, detail, status: { ...report.status, rejectedVersion: version } };
}

/** Adds the munge key's ID to a ready role's report. Uses the key that was current when the pass began. */
function withKey({ secretId }: ClusterView, report: ServiceReport): ServiceReport {
  return { ...report, keyId: secretId(mungeKey.name) };
}

/** Adds a note to a ready worker's report if the worker cannot enforce job memory limits. */
function withConfinement(view: ClusterView, report: ServiceReport): ServiceReport {
  if (report.state !== 'ready' || report.detail !== '' || confines(view)) return report;
  const detail =
    'jobs can use more memory than they requested: this machine lacks the controllers of cgroup v2';
  return { ...report, detail };
}

/** Lets a broken node be drained, although it cannot ask slurmctld for its jobs. */
async function cannotHaveJobs(
  host: Host,
  view: ClusterView,
  { state, step }: ServiceReport,
): Promise<boolean> {
  // A job can hold a working node without running a step there, which only a forced reboot may ignore.
  const isOverruled = rebootsIn(view).some(each => each.node === view.self.id && each.spec.force);
  const isBroken = state === 'failing' && (step === 'munge' || isOverruled);
  if (!isBroken && (await pidOf(host, slurmd)) !== undefined) return false;
  return await hasNoJobSteps(host);
}

/** Describes the jobs still running on a draining worker. */
async function jobsLeft(host: Host, { self }: ClusterView): Promise<Partial<ServiceReport>> {
  const jobs = await jobsOn(host, self.name);
  if (jobs.length === 0) return { state: 'drained' };
  const names = jobs.map(({ id, user }) => `${id} (${user})`);
  const list = someOf(names, { shownMax: jobsShownMax });
  return { detail: jobs.length === 1 ? `job ${list} is still running` : `jobs ${list} are still running` };
}
