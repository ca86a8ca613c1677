// A member's part in an upgrade: does what its step says, and reports the result. All progress is in files, because the agent is replaced and
// the machine reboots on the way.

import { logEnd, textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { isBusy, startTask, systemctl } from '../../host/systemd.ts';
import {
  aptError,
  aptTimeoutS,
  aptUnit,
  ask,
  type Change,
  change,
  proxyProperties,
  simulate,
} from '../../integrations/apt/apt.ts';
import { partOf } from '../../integrations/apt/guarded.ts';
import { deleteDownloads, removeOldKernels } from '../../integrations/apt/tidy.ts';
import { gpusOf } from '../../integrations/gpu/inventory.ts';
import { folders as k3sFolders } from '../../integrations/k3s/names.ts';
import { isHere } from '../../model/drains.ts';
import { oneLine } from '../../model/one-line.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import type { Condition, ServiceReport } from '../../model/report.ts';
import { messageOf } from '../../model/service-error.ts';
import type { Upgrade, UpgradeProgress } from '../../model/state/upgrade.ts';
import { countText } from '../../model/text.ts';
import { longWaitMs } from '../../model/time-scale.ts';
import { service, upgradeLog, upgradeRoles } from '../../model/upgrade.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';
import { quorums } from '../reboot/member.ts';
import { download, dueOn, nameIn } from './download.ts';
import { changesK3sMinor, needsDrain, passingDisruptions } from './plan.ts';
import {
  contactFile,
  failedKernelPrefix,
  installScript,
  k3sWayBackFile,
  kernelPin,
  tryKernelScript,
  watchdogScript,
  watchdogUnit,
  watchdogUnitText,
} from './scripts.ts';
import { canBootOnce, kernelsOf, needsReboot } from './survey.ts';

/** How long a new agent must have run before it counts as working. */
const settleMs = longWaitMs(15_000);
/** Time that a member has to pass its checks. Only time in contact with the cluster counts. */
const checkTimeoutMs = 300_000;
const unitFile = `/etc/systemd/system/${watchdogUnit}`;

/** The steps in which the member can be rolled back. */
const upgradingSteps = ['install', 'reboot', 'check', 'confirm', 'rollback'];

type Result = readonly [conditions: readonly Condition[], detail?: string];

const failed = (error: unknown): Result => [['failed'], messageOf(error)];

function reportOf({ token }: UpgradeProgress, [conditions, detail = '']: Result): ServiceReport {
  return { ...readyReport(service, upgradeRoles.step), token, detail: oneLine(detail), conditions };
}

function hasContact({ isCurrent, nodes, self }: ClusterView): boolean {
  if (isCurrent) return true;
  // Nobody confirms an observer's view.
  const isObserver = nodes.some(each => each.id === self.id && each.standing === 'observer');
  return isObserver && nodes.some(each => each.standing === 'voter' && isHere(each));
}

export class MemberSteps implements RoleGroup {
  readonly name = upgradeRoles.step;
  readonly #folder: string;
  readonly #parts: Pick<Context, 'dataDir' | 'retry' | 'nowMs'>;
  readonly #startedAtMs: number;
  #download: { readonly token: number; readonly result: Result } | undefined;
  #isUpgrading = false;
  #checkingSinceMs: number | undefined;

  constructor(parts: Pick<Context, 'dataDir' | 'retry' | 'nowMs'>) {
    this.#parts = parts;
    this.#folder = `${parts.dataDir}/upgrade`;
    this.#startedAtMs = parts.nowMs();
  }

  needsPassSoon(): boolean {
    return this.#isUpgrading;
  }

  async pass(
    host: Host,
    view: ClusterView,
    onReport: (report: ServiceReport) => void,
  ): Promise<readonly ServiceReport[]> {
    const { upgrade, self } = view;
    const own = upgrade?.members[self.id];
    const isInContact = hasContact(view);
    this.#isUpgrading = upgradingSteps.includes(own?.step ?? 'done');
    if (!isInContact || own?.step !== 'check') this.#checkingSinceMs = undefined;
    const mayContinue = await this.#followTurn(host, view);
    if (!mayContinue) return [];
    await this.#deleteUnneededFiles(host, view);
    if (!upgrade || !own) return [];
    if (own.step === 'download' && upgrade.state !== 'aborted') {
      if (this.#download?.token !== own.token) {
        onReport(reportOf(own, [[], 'downloading']));
        this.#download = { token: own.token, result: await this.#fetch(host, view, upgrade).catch(failed) };
      }
      return [reportOf(own, this.#download.result)];
    }
    if (own.step === 'rollback') return [reportOf(own, await this.#rollBack(host, own))];
    if (!this.#isUpgrading || !isInContact) return [];
    return [reportOf(own, await this.#advance(host, view, upgrade, own).catch(failed))];
  }

  /** Feeds the watchdog of a turn that this machine has begun, and ends that turn when it is over. Resolves with false if the pass must wait. */
  async #followTurn(host: Host, view: ClusterView): Promise<boolean> {
    const { upgrade, self } = view;
    const own = upgrade?.members[self.id];
    const begunToken = Number(await this.#read(host, 'token'));
    if (!begunToken) return true;
    if (hasContact(view) && own?.step !== 'rollback')
      await host.writeFile(contactFile, '', { mode: 0o600, isVolatile: true });
    // After a restart, the saved cluster state can be older than the turn.
    const knownToken = own?.token ?? upgrade?.id;
    if (knownToken !== undefined && knownToken < begunToken) return false;
    const isSameTurn = this.#isUpgrading && own?.token === begunToken;
    return isSameTurn || (await this.end(host));
  }

  async #deleteUnneededFiles(host: Host, { upgrade, self }: ClusterView): Promise<void> {
    const { step = 'done' } = upgrade?.members[self.id] ?? {};
    const mayGetTurn = !['download', 'done', 'failed'].includes(step) && upgrade?.state !== 'aborted';
    if (this.#isUpgrading || mayGetTurn) return;
    const files = await host.listFolder(this.#folder);
    if (files.length > 0) await ask(host, 'rm', '-rf', '--', this.#folder);
  }

  /** Stops the watchdog, and keeps a new kernel that has passed. Resolves with false while a rollback is running. */
  async end(host: Host): Promise<boolean> {
    if ((await this.#read(host, 'token')) === undefined) return true;
    const hasFailed = (await this.#read(host, 'failure')) !== undefined;
    if (hasFailed && (await isBusy(host, watchdogUnit))) return false;
    if ((await textOf(host, unitFile)) !== undefined) await systemctl(host, 'disable', '--now', watchdogUnit);
    await host.removeFile(unitFile);
    if (!hasFailed && (await this.#read(host, 'kernel')) === (await kernelsOf(host)).running) {
      await host.removeFile(kernelPin);
      await change(host, ['update-grub']);
    }
    // The previous packages stay, because the member may have a second turn.
    const kept = ['*.deb', 'token', k3sWayBackFile].flatMap(name => ['!', '-name', name]);
    await ask(host, 'find', this.#folder, '-type', 'f', ...kept, '-delete');
    await host.removeFile(`${this.#folder}/token`);
    return true;
  }

  async #read(host: Host, name: string): Promise<string | undefined> {
    return (await textOf(host, `${this.#folder}/${name}`))?.trim();
  }

  #write(host: Host, name: string, text: string): Promise<void> {
    return host.writeFile(`${this.#folder}/${name}`, text, { mode: 0o600 });
  }

  async #fetch(host: Host, view: ClusterView, upgrade: Upgrade): Promise<Result> {
    const isRetry = upgrade.members[view.self.id]?.token !== upgrade.id;
    if (isRetry && (await hasFailedKernel(host)))
      await ask(host, 'sed', '-i', `/^${failedKernelPrefix}/d`, kernelPin);
    const { targets, changes, note } = await download(host, view.self.name, upgrade, this.#parts.retry);
    // What needs no drain comes first, in a turn of its own, so that it does not wait for a long job.
    const live = await withoutDrain(host, targets);
    const reboots = live.changes.length === 0 && (changes.length > 0 || (await needsReboot(host)));
    // A member that has failed before must pass the checks, even if its packages stayed installed.
    const isCurrent = changes.length === 0 && !isRetry;
    const conditions: Condition[] = ['downloaded'];
    if (reboots) conditions.push('reboots');
    if (isCurrent) return [[...conditions, 'current'], note];
    return [conditions, `downloaded ${countText(changes.length, 'package')}`];
  }

  async #advance(host: Host, view: ClusterView, upgrade: Upgrade, own: UpgradeProgress): Promise<Result> {
    const failure = await this.#read(host, 'failure');
    if (failure !== undefined) return [['failed'], failure];
    if (own.step === 'reboot') return [[], 'rebooting'];
    if (own.step === 'check') {
      this.#checkingSinceMs ??= view.nowMs;
      const [conditions, detail = ''] = await this.#check(host, view);
      const isOverdue = view.nowMs - this.#checkingSinceMs >= checkTimeoutMs;
      return [isOverdue ? [...conditions, 'overdue'] : conditions, detail];
    }
    if (own.step === 'confirm') return this.#confirm(host, view, upgrade);
    if (await isBusy(host, aptUnit)) return [[], 'installing'];
    const result = await this.#read(host, 'result');
    if (result === undefined) return this.#install(host, view, upgrade, own);
    if (result !== '0') throw aptError(await logEnd(host, upgradeLog));
    if (own.reboots) await this.#tryNewestKernel(host);
    return [['installed']];
  }

  /** Lets the next boot try the newest kernel once, if the installation has pinned the old one. */
  async #tryNewestKernel(host: Host): Promise<void> {
    const isPinned = (await textOf(host, kernelPin)) !== undefined;
    const isChosen = (await this.#read(host, 'kernel')) !== undefined;
    if (!isPinned || isChosen) return;
    const { running, newest } = await kernelsOf(host);
    if (newest === running && (await hasFailedKernel(host))) return;
    await change(host, ['bash', '-c', tryKernelScript(newest)]);
    await this.#write(host, 'kernel', newest);
  }

  async #confirm(host: Host, view: ClusterView, upgrade: Upgrade): Promise<Result> {
    const { targets, note } = await dueOn(host, view.self.name, upgrade);
    const hasMore = (await needsReboot(host)) || targets.length > 0;
    if (!(await this.end(host))) return [[]];
    if (hasMore) return [['confirmed', 'reboots']];
    // The member has passed, so a failure here is no reason to roll it back.
    try {
      await deleteDownloads(host);
      const { running } = await kernelsOf(host);
      await removeOldKernels(host, running);
    } catch (error) {
      return [['confirmed'], note || `cannot delete old kernels and downloads: ${messageOf(error)}`];
    }
    return [['confirmed'], note];
  }

  /** Starts the watchdog and then the installation. After a power cut, this runs once more. */
  async #install(
    host: Host,
    view: ClusterView,
    upgrade: Upgrade,
    { token, reboots }: UpgradeProgress,
  ): Promise<Result> {
    const attempts = Number((await this.#read(host, 'attempts')) ?? 0);
    if (attempts >= 3) throw new Error('the installation was interrupted three times');
    // This member may have been off since the leader decided.
    const own = view.nodes.find(({ id }) => id === view.self.id);
    const [disruption] = attempts === 0 && own ? passingDisruptions(view, quorums, own) : [];
    if (disruption) return [['downloaded'], `not installing yet: ${disruption.text}`];
    // The first download may have been days ago.
    const due = await download(host, view.self.name, upgrade, this.#parts.retry);
    const { targets, changes } = reboots ? due : await withoutDrain(host, due.targets);
    const { running, newest } = await kernelsOf(host);

    const hasNewKernel = running !== newest || changes.some(({ name }) => name.startsWith('linux-image'));
    const pinsKernel = reboots && hasNewKernel && (await canBootOnce(host));
    const ours = changes
      .filter(({ name, from }) => from !== '' && ['ClusterOS', 'Tailscale'].includes(partOf(name) ?? ''))
      .map(({ name }) => name);
    await host.ensureFolder(this.#folder, { mode: 0o700 });
    const wayBack = await k3sWayBack(host, changes);
    if (wayBack) await this.#write(host, k3sWayBackFile, wayBack);
    await this.#write(host, 'install', installScript({ targets, ours, pinsKernel }));
    if (attempts === 0) {
      await host.rename(upgradeLog, `${upgradeLog}.1`);
      await host.writeFile(upgradeLog, '', { mode: 0o600 });
      await this.#write(host, 'watchdog', watchdogScript(running));
      await this.#write(host, 'gpus', String(await workingGpus(host, view)));
      await this.#write(host, 'token', String(token));
      await host.writeFile(unitFile, watchdogUnitText(`${this.#folder}/watchdog`), { mode: 0o644 });
    }
    await systemctl(host, 'enable', '--now', watchdogUnit);
    await this.#write(host, 'attempts', String(attempts + 1));
    // The package list may have taken the unit meanwhile.
    if (!(await isBusy(host, aptUnit)))
      await startTask(host, ['bash', `${this.#folder}/install`], {
        unit: aptUnit,
        properties: [`RuntimeMaxSec=${aptTimeoutS}`, ...(await proxyProperties(host))],
      });
    return [[], 'installing'];
  }

  async #check(host: Host, view: ClusterView): Promise<Result> {
    const kernel = await this.#read(host, 'kernel');
    const { running } = await kernelsOf(host);
    if (kernel !== undefined && kernel !== running)
      return [['failed'], `the kernel ${kernel} did not boot, so the machine came back with ${running}`];
    if (this.#parts.nowMs() - this.#startedAtMs < settleMs) return [[], 'watching the new agent'];
    const gpus = await workingGpus(host, view);
    const formerGpus = Number(await this.#read(host, 'gpus'));
    if (gpus < formerGpus)
      return [[], problemText('gpus-lost-in-upgrade', { count: gpus, former: formerGpus })];
    const problem = await jobProblem(host, view);
    if (problem !== undefined) return [[], `the test job failed: ${problem}`];
    return [['passed']];
  }

  async #rollBack(host: Host, { detail }: UpgradeProgress): Promise<Result> {
    if ((await this.#read(host, 'attempts')) === undefined)
      return [['rolled-back'], 'Nothing was rolled back'];
    const result = await this.#read(host, 'rolled-back');
    const keepsK3s = (await this.#read(host, k3sWayBackFile)) === 'snapshot';
    const restored = keepsK3s
      ? 'ClusterOS, Tailscale and the kernel are as before. k3s and other packages'
      : 'ClusterOS, k3s, Tailscale and the kernel are as before. Other packages';
    if (result === '0') return [['rolled-back'], `${restored} are not rolled back`];
    if (result !== undefined) return [['rolled-back'], 'The rollback failed too'];
    if ((await this.#read(host, 'failure')) === undefined) await this.#write(host, 'failure', detail);
    await systemctl(host, 'start', watchdogUnit);
    return [[], 'rolling back'];
  }
}

/** The part of `all` that can be installed while jobs run; nothing if it depends on the rest. */
async function withoutDrain(host: Host, all: readonly string[]) {
  const isLive = all.every(each => !needsDrain(nameIn(each)));
  // The headers of a kernel wait with it.
  const mustWait = (target: string) => needsDrain(nameIn(target)) || target.startsWith('linux-');
  const targets = isLive ? all : all.filter(each => !mustWait(each));
  const changes = await simulate(host, 'install', '--no-remove', ...targets).catch(() => undefined);
  return changes?.every(({ name }) => !needsDrain(name))
    ? { targets, changes }
    : { targets: [], changes: [] };
}

const workingGpus = async (host: Host, { nowMs }: ClusterView) =>
  (await gpusOf(host).cards(nowMs, settleMs)).filter(({ problem }) => problem === undefined).length;

const hasFailedKernel = async (host: Host) =>
  (await textOf(host, kernelPin))?.includes(failedKernelPrefix) === true;

/**
 * Keeps the old package of k3s for good if its minor release changes. A server may then not go back by itself: k3s supports that only
 * together with a snapshot, which loses the changes of all servers (docs.k3s.io, "Rolling Back K3s").
 */
async function k3sWayBack(
  host: Host,
  changes: readonly Change[],
): Promise<'package' | 'snapshot' | undefined> {
  if (!changes.some(changesK3sMinor)) return undefined;
  return (await host.listFolder(k3sFolders.database)).length > 0 ? 'snapshot' : 'package';
}

/** Starts a task through slurmd. It needs no allocation, because the member may be drained, or full for days (srun(1), --no-allocate). */
async function jobProblem(host: Host, { self, assignments }: ClusterView): Promise<string | undefined> {
  if (!assignments.some(each => each.node === self.id && each.service === 'slurm' && each.role === 'worker'))
    return undefined;
  const { exitCode, stderr } = await host.run(
    'srun',
    ['--no-allocate', `--nodelist=${self.name}`, '--chdir=/', '--export=NONE', '/bin/true'],
    { timeoutMs: 60_000 },
  );
  if (exitCode === 0) return undefined;
  return stderr.trim().split('\n').at(-1) || `srun exited with ${exitCode}`;
}
