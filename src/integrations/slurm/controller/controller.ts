// The controller role: runs slurmctld on the single machine that holds the role, using the previous controller's state. Starts slurmctld
// only when the previous slurmctld is certain to have exited, and only while this node's role lease is valid.
import { basename } from 'node:path';
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import type { SerialQueue } from '../../../host/serial.ts';
import { waitUntil } from '../../../host/wait-until.ts';
import { hasJoined, reportOf } from '../../../model/joins.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import { plainSettings, settingsIn } from '../../../model/slurm.ts';
import type { Assignment } from '../../../model/state/cluster-state.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import type { Copies } from '../../../reconcile/copies.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { beginsInMs } from '../../../reconcile/exclusive-role.ts';
import { roleLeaseMarginMs, roleLeaseMs } from '../../../reconcile/limits.ts';
import { Waiting } from '../../../reconcile/reconciler.ts';
import { action, failure, type Step, waiting } from '../../../reconcile/step.ts';
import { canKeepAccounts } from '../accounting/accounting.ts';
import { squeue } from '../commands.ts';
import { faultIn } from '../config/conf-check.ts';
import { jobDefaultsIn } from '../config/job-defaults.ts';
import { confines, hasNamespaces, operatorLines } from '../config/node-conf.ts';
import { failoverMs } from '../config/node-resources.ts';
import { slurmConfText } from '../config/slurm-conf.ts';
import { killDaemon, pidOf, slurmctld, startLimitOf } from '../daemons/daemons.ts';
import { missingProgram } from '../errors.ts';
import {
  exclusiveRolePollMs,
  silentCopyTimeoutMs,
  takeOverTimeoutMs,
  workerKeyPollMs,
  workerKeyTimeoutMs,
} from '../limits.ts';
import { hasKey, missingMungeStep, noKeyText, restartMunged, runsWithKey } from '../machine/munge.ts';
import { files, folders, mungeKey, service } from '../names.ts';
import { controllerCandidates, ownNode } from '../plan/candidates.ts';
import { isCurrentRelease, versionComment } from '../plan/versions.ts';
import { markFormer, noteTakeover } from '../unsaved-jobs/former-state.ts';
import { withoutStartLines } from '../unsaved-jobs/guarded-start.ts';
import type { LeaseLender } from './handover.ts';
import type { HangWatch } from './hangs.ts';
import type { ControllerLease } from './lease.ts';
import {
  askQueue,
  awaitController,
  type ConfRefusal,
  diskProblem,
  startWithFallback,
  stopController,
} from './slurmctld.ts';

export interface ControllerParts {
  readonly copies: Copies;
  readonly counterparts: Counterparts;
  readonly wallMs: () => number;
  /** File that records which role assignment the state folder belongs to. Its folder must exist. */
  readonly takenFile: string;
  /** Prevents two roles from reconfiguring the munged daemon at the same time. */
  readonly mutex: SerialQueue;
  readonly refusal: ConfRefusal;
  /** The lease that the agent must renew to keep slurmctld running. */
  readonly lease: ControllerLease;
  readonly lender: LeaseLender;
  readonly hangs: HangWatch;
  /** Since when the lease has been expired although a majority is reachable, on the clock of `RoleLeaseView.knownForMs`. */
  readonly unconfirmed: { sinceMs: number | undefined };
}

/** The next step needed to run slurmctld on this node with the current settings; undefined if none is needed. */
export async function missingControllerStep(
  host: Host,
  view: ClusterView,
  assignment: Assignment,
  parts: ControllerParts,
): Promise<Step | undefined> {
  const { mutex, refusal, takenFile } = parts;
  const paused = await pausedStep(host, view, assignment, parts);
  if (paused) return paused;
  const key = view.secret(mungeKey.name);
  if (!key) return waiting('munge', noKeyText);
  const ownsState = (await takenBy(host, takenFile)) >= assignment.token;
  const { wanted, plain } = await confsFor(host, view, ownsState);
  const start = (conf: string, fallback: string, saved = false) =>
    startWithFallback(host, {
      ...parts,
      beginsInMs: () => beginsInMs(view, assignment),
      renewLease: () => renewLease(host, view, assignment, parts),
      conf,
      fallback,
      saved,
    });
  const claimState = () => host.writeFile(takenFile, `${assignment.token}\n`, { mode: 0o600 });
  const usable = refusal.text === wanted ? plain : wanted;
  const pid = await pidOf(host, slurmctld);
  if (pid !== undefined && !(await hasKey(host, key)))
    return action('munge', 'restart slurmctld with the new munge key', async () => {
      // slurmctld must not run while the machines switch to the new munge key. If it sent a job to a machine with a different key, SLURM
      // would delay the job for three minutes.
      const saved = await mutex.run(async () => {
        const hasSaved = await stopController(host);
        await restartMunged(host, key);
        return hasSaved;
      });
      await awaitKeyOnWorkers(host, view, key, parts.counterparts);
      await start(usable, plain, saved);
    });
  const first =
    (await missingMungeStep(host, key, mutex)) ?? (await missingStateStep(host, view, assignment, parts));
  if (first) return first;
  if (pid === undefined) {
    const step = action('slurmctld', 'start slurmctld', async () => {
      await start(usable, plain);
      await claimState();
    });
    return { ...step, limit: startLimitOf(slurmctld, `${assignment.token} ${usable}`) };
  }
  // The step above is interrupted if slurmctld is slow to start or the agent crashes. Complete that step here, or accounting will never
  // start.
  if (!ownsState) return action('slurmctld', 'record that slurmctld is using the state folder', claimState);
  const answer = await askQueue(host);
  const hang = parts.hangs.stepFor(host, { pid, answer, nowMs: view.nowMs });
  if (hang) return hang;
  if (answer !== 'answered')
    return action('answering', 'wait for slurmctld to respond', async () => {
      const hasAnswered = await awaitController(host);
      // Retries would each wait for their timeout, and the watch for a hang needs short passes.
      if (!hasAnswered && answer === 'silent')
        throw new Waiting('answering', 'waiting for slurmctld to respond');
      await squeue(host);
    });
  const present = withoutStartLines(await textOrEmpty(host, files.controllerConf));
  if (present !== wanted && refusal.text !== wanted)
    return action('slurmctld', 'restart slurmctld with new settings', async () => {
      const why = await faultIn(host, wanted);
      if (why === undefined) await start(wanted, present, await stopController(host));
      else Object.assign(refusal, { text: wanted, why });
    });
  // slurmctld is using the current settings, so clear the record of any rejected configuration.
  if (present === wanted) Object.assign(refusal, { text: '', why: '' });
  // Report a full disk only after slurmctld has started. If no other node can take over, running with a full disk is better than not
  // running at all.
  const full = await diskProblem(host);
  return full && failure('answering', 'the disk containing the state folder is full', full);
}

/** The desired slurmctld configuration, with and without the operator's extra lines. */
async function confsFor(
  host: Host,
  view: ClusterView,
  ownsState: boolean,
): Promise<{ readonly wanted: string; readonly plain: string }> {
  const settings = settingsIn(view);
  const hostName = (await textOrEmpty(host, '/proc/sys/kernel/hostname')).trim();
  const version = versionComment(ownNode(view));
  const keepsAccounts = settings.accounting.enabled && (await canKeepAccounts(host, ownsState));
  const common = {
    clusterName: view.clusterName,
    controllers: [{ hostName, ip: view.self.ip }],
    jobDefaults: jobDefaultsIn(view),
    hasPmix: isCurrentRelease(ownNode(view)),
    contains: view.nodes.some(node => hasNamespaces(view, node)),
    // slurmctld does not need these, but programs read them with "scontrol show config".
    confines: confines(view),
    hasNamespaces: hasNamespaces(view),
    hasGpus: await hasHadGpus(host, view),
    ...(keepsAccounts ? { accountingHost: '127.0.0.1' } : {}),
  };
  return {
    wanted: slurmConfText({ ...common, settings, local: `${await operatorLines(host)}${version}` }),
    plain: slurmConfText({ ...common, settings: plainSettings(settings), local: version }),
  };
}

/** A partition that goes takes its jobs with it, so `gpu` must outlast the only card. Standbys copy the mark with the queue. */
async function hasHadGpus(host: Host, { nodes }: ClusterView): Promise<boolean> {
  const state = await host.listFolder(folders.state);
  if (state.includes(basename(files.gpuMark))) return true;
  const hasGpus = nodes.some(({ facts }) => (facts.gpuCount ?? 0) > 0);
  if (hasGpus && state.length > 0) await host.writeFile(files.gpuMark, '', { mode: 0o600, owner: 'slurm' });
  return hasGpus;
}

/** Waits up to `workerKeyTimeoutMs` for munged on all reachable workers to switch to `key`. */
async function awaitKeyOnWorkers(
  host: Host,
  { nodes, self }: ClusterView,
  key: Uint8Array,
  counterparts: Counterparts,
): Promise<void> {
  let workers = nodes.filter(
    ({ id, state, reports }) =>
      id !== self.id &&
      state !== 'dead' &&
      state !== 'left' &&
      reports.some(each => each.service === service && each.role === 'worker' && hasJoined(each)),
  );
  await waitUntil(host, { timeoutMs: workerKeyTimeoutMs, pollMs: workerKeyPollMs }, async () => {
    const changed = await Promise.all(workers.map(worker => runsWithKey(worker, key, counterparts)));
    workers = workers.filter((_, at) => changed[at] === false);
    return workers.length === 0;
  });
}

function renewLease(
  host: Host,
  { roleLease }: ClusterView,
  { token }: Assignment,
  { lease }: ControllerParts,
): Promise<void> {
  return lease.renew(host, token, () => (roleLease.stands(token) ? roleLease.leftMs() : 0));
}

/** While the role lease is expired, keeps a paused slurmctld and returns a step that says why nothing else happens. */
async function pausedStep(
  host: Host,
  view: ClusterView,
  assignment: Assignment,
  parts: ControllerParts,
): Promise<Step | undefined> {
  const { roleLease, nodes } = view;
  const { unconfirmed } = parts;
  const voters = nodes.filter(({ standing }) => standing === 'voter');
  const reachesMajority = 2 * voters.filter(({ state }) => state === 'alive').length > voters.length;
  const isExpired = beginsInMs(view, assignment) === Number.POSITIVE_INFINITY;
  const nowMs = roleLease.knownForMs(assignment.token);
  unconfirmed.sinceMs = isExpired && reachesMajority ? (unconfirmed.sinceMs ?? nowMs) : undefined;
  if (!isExpired) return undefined;
  const why = 'waiting for contact with a majority of the voters';
  if ((await pidOf(host, slurmctld)) === undefined) return waiting('slurmctld', why);
  if (roleLease.stands(assignment.token)) await renewLease(host, view, assignment, parts);
  if (nowMs - (unconfirmed.sinceMs ?? nowMs) < failoverMs(view))
    return waiting('answering', `slurmctld is paused: ${why}`);
  // The other members see this node as alive, so the role moves only if this node asks for it.
  return failure('answering', why, new ServiceError(newProblem('unconfirmed'), { hasWaited: true }));
}

/** The next step needed before slurmctld can start with the previous controller's state; undefined if none is needed. */
async function missingStateStep(
  host: Host,
  view: ClusterView,
  assignment: Assignment,
  { copies, takenFile, lender }: ControllerParts,
): Promise<Step | undefined> {
  const { former, token } = assignment;
  const { roleLease } = view;
  if ((await host.which('slurmctld')) === undefined)
    return failure('slurmctld', 'slurmctld is not installed', missingProgram('slurmctld', 'slurmctld'));
  const taken = await takenBy(host, takenFile);
  if (former && taken < token) lender.open(view, assignment);
  const times = { timeoutMs: roleLeaseMs + roleLeaseMarginMs, pollMs: exclusiveRolePollMs };
  if (beginsInMs(view, assignment) > 0)
    return action('slurmctld', 'wait until no other slurmctld can be running', () =>
      waitUntil(host, times, () => beginsInMs(view, assignment) === 0),
    );
  if (!former || taken >= token) return undefined;
  const previous = view.nodes.find(({ id }) => id === former.node);
  const hasStopped =
    roleLease.hasReleased(assignment) ||
    !previous ||
    reportOf(view.nodes, { ...assignment, ...former })?.state === 'released' ||
    Math.max(previous.awayMs, roleLease.knownForMs(token)) >= failoverMs(view);
  if (!hasStopped || !lender.close())
    return waiting(
      'slurmctld',
      `waiting for ${previous?.name ?? 'the previous controller'}, which has the latest queue`,
    );
  return action('slurmctld', "take over the previous controller's state", async () => {
    const pid = await pidOf(host, slurmctld);
    if (pid !== undefined) await killDaemon(host, slurmctld, pid);
    const from = await takeOver(view, assignment, previous, copies);
    await markFormer(host, takenFile, taken);
    if (from !== undefined) {
      await copies.materialise(folders.state, 'slurm');
      await noteTakeover(host, from, token);
    }
    await host.writeFile(takenFile, `${token}\n`, { mode: 0o600 });
  });
}

/**
 * Fetches the newest copy held by any member.
 * @param previous the previous controller; undefined if it was removed. It has the latest state, so it is queried even if it is no longer a
 * candidate
 * @returns the token of the assignment that the copy comes from; undefined if there is no copy
 * @throws ServiceError when no node has a copy of the queue, or a newer copy cannot be fetched
 */
async function takeOver(
  view: ClusterView,
  assignment: Assignment,
  previous: ViewNode | undefined,
  copies: Copies,
): Promise<number | undefined> {
  await copies.recover(folders.state);
  const peers = new Set([...controllerCandidates(view), ...(previous ? [previous] : [])]);
  const present = [...peers].filter(
    ({ id, state }) => id !== view.self.id && (state === 'alive' || state === 'degraded'),
  );
  // Nobody has a newer state than a controller that has released it, so do not wait for a standby on a slow link.
  if (previous && present.includes(previous) && view.roleLease.hasReleased(assignment)) {
    const last = await copies.newestFrom([previous], takeOverTimeoutMs);
    const isFinal =
      last.missed.length + last.silent.length === 0 && last.copy?.token === assignment.former?.token;
    if (isFinal) return last.copy?.token;
  }
  const { copy, missed, silent } = await copies.newestFrom(present, takeOverTimeoutMs);
  const mayHaveNewer = silent.length > 0 && view.roleLease.knownForMs(assignment.token) < silentCopyTimeoutMs;
  if (missed.length > 0 || mayHaveNewer)
    throw new ServiceError(newProblem('newer-copy'), { hasWaited: true });
  if (!copy && previous) throw new ServiceError(newProblem('no-copy'), { hasWaited: true });
  return copy?.token;
}

/** Token of the role assignment that this machine's state folder belongs to; 0 if there is none. */
export async function takenBy(host: Host, takenFile: string): Promise<number> {
  return Number(await textOrEmpty(host, takenFile));
}
