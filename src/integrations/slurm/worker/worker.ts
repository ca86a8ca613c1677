// The worker role: runs slurmd as a dynamic node with the member's name.

import { keepFiles, textOrEmpty } from '../../../host/file-text.ts';
import { isMounted } from '../../../host/home-mount.ts';
import type { Host } from '../../../host/host.ts';
import type { SerialQueue } from '../../../host/serial.ts';
import { storageInUse } from '../../../model/home.ts';
import { lacksPackages } from '../../../model/packages.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import { isMeasuring } from '../../../model/sites.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import type { Ledger } from '../../../reconcile/ledger.ts';
import { action, failure, type Step, waiting } from '../../../reconcile/step.ts';
import { workBan } from '../../../reconcile/work-ban.ts';
import { registeringReason, type SlurmNode } from '../commands.ts';
import { isOurs } from '../config/generated-files.ts';
import { confines, nodeConfText } from '../config/node-conf.ts';
import { keepOriginals } from '../config/originals.ts';
import {
  isReplaced,
  pidOf,
  runningName,
  slurmctld,
  slurmd,
  startDaemon,
  startLimitOf,
  stopDaemon,
} from '../daemons/daemons.ts';
import { protectFolders } from '../daemons/folders.ts';
import { missingProgram } from '../errors.ts';
import { hasKey, missingMungeStep, mungeAnswers, noKeyText, runsWithKey } from '../machine/munge.ts';
import { controllerPort, files, folders, mungeKey } from '../names.ts';
import { ownReasons } from '../plan/availability.ts';
import { controllerNode, isControllerReady, ownNode, uidProblem } from '../plan/candidates.ts';
import { accepts, isCurrentRelease, releaseOf, versionOf } from '../plan/versions.ts';
import { hasLostScope, resetFailedScope } from './job-cgroups.ts';
import { type changeOf, nodeLine, type Offer, offerOf } from './offer.ts';
import { giveUpJobs, markRun } from './reboot.ts';
import { missingRegistrationStep } from './registration.ts';

/**
 * The next step needed before jobs can run on this node; undefined if none is needed.
 * @param mutex keeps two roles from changing munged at once
 * @param onNode receives slurmctld's record of this node
 */
export async function missingWorkerStep(
  host: Host,
  view: ClusterView,
  {
    mutex,
    counterparts,
    ledger,
  }: { readonly mutex: SerialQueue; readonly counterparts: Counterparts; readonly ledger: Ledger },
  onNode: (node: SlurmNode, change: ReturnType<typeof changeOf>) => void,
): Promise<Step | undefined> {
  const key = view.secret(mungeKey.name);
  if (!key) return waiting('munge', noKeyText);
  const own = ownNode(view);
  const controller = controllerNode(view);
  if (!controller?.ip) return waiting('slurmd', 'waiting for a controller');
  const mismatch = own ? uidProblem(view, own) : undefined;
  if (mismatch !== undefined)
    return failure('slurmd', 'the UIDs differ', new ServiceError(mismatch, { isPermanent: true }));
  await keepOriginals(host, key);
  // Keep the old munge key until the controller has switched to the new one. If this node switched first, it could not decode messages from
  // slurmctld, and SLURM would delay its jobs for three minutes.
  const isEarly = async () =>
    controller.id === view.self.id
      ? (await pidOf(host, slurmctld)) !== undefined
      : (await runsWithKey(controller, key, counterparts)) === false;
  const runsWithOldKey = !(await hasKey(host, key)) && (await mungeAnswers(host));
  if (runsWithOldKey && (await isEarly()))
    return waiting('munge', `waiting for the controller on ${controller.name} to change its munge key`);
  const first = await missingMungeStep(host, key, mutex);
  if (first) return first;
  // Leave a running slurmd alone, because it may be running jobs.
  const isRunning = (await pidOf(host, slurmd)) !== undefined;
  // Job steps survive this, because they are processes of their own.
  if (isRunning && (await isReplaced(host, slurmd)))
    return action('slurmd', 'restart slurmd, whose package has been replaced', async () => {
      await stopDaemon(host, slurmd);
    });
  if (isRunning && ((await runningName(host)) ?? view.self.name) !== view.self.name)
    return action('slurmd', 'restart slurmd with the new name of this machine', () =>
      stopDaemon(host, slurmd),
    );
  if (isRunning && confines(view) && (await hasLostScope(host)))
    return action('slurmd', 'restart slurmd, which has lost the scope for its jobs', () =>
      stopDaemon(host, slurmd),
    );
  const blocker = isRunning ? undefined : await startBlocker(host, view, controller);
  if (blocker || !own) return blocker;
  const offer = await offerOf(host, view, own, ledger);
  if (!isRunning) {
    const start = action(
      'slurmd',
      `start slurmd with the controller at ${controller.ip}:${controllerPort}`,
      () => startWorker(host, view, offer),
    );
    return { ...start, limit: startLimitOf(slurmd, JSON.stringify(offer)) };
  }

  return missingRegistrationStep(host, view, offer, counterparts, async (node, change) => {
    onNode(node, change);
    if (change !== 'shrinks' && offer.share) await ledger.hold(host, offer.share);
  });
}

/** Returns a step that explains why slurmd must not start yet; undefined if it can start. */
async function startBlocker(host: Host, view: ClusterView, controller: ViewNode): Promise<Step | undefined> {
  if ((await host.which('slurmd')) === undefined)
    return failure('slurmd', 'slurmd is not installed', missingProgram('slurmd', 'slurmd'));
  const ban = await workBan(host, view);
  if (ban !== undefined) return waiting('slurmd', ban);
  const here = versionOf(ownNode(view));
  const there = versionOf(controller);
  const release = releaseOf(here);
  const wanted = releaseOf(there);
  if (release !== undefined && wanted !== undefined && !accepts(wanted, release)) {
    const versions = {
      own: here ?? release,
      other: there ?? wanted,
      controller: controller.name,
      release: wanted,
    };
    const mismatch = new ServiceError(newProblem('version-mismatch', versions), { isPermanent: true });
    return failure('slurmd', 'the SLURM versions are incompatible', mismatch);
  }
  // Without the home folders, jobs would fail.
  if (storageInUse(view) !== 'none' && !(await isMounted(host)))
    return waiting('slurmd', 'waiting for the shared home folders');
  const own = ownNode(view);
  if (own && lacksPackages(view, own)) return waiting('slurmd', 'waiting for the packages to be installed');
  if (own && isMeasuring([own])) return waiting('slurmd', 'waiting until the site of this machine is known');
  // Without a controller, slurmd would wait for at least 9 s and then exit.
  if (!isControllerReady(view)) return waiting('slurmd', `waiting for the controller on ${controller.name}`);
  if ((await textOrEmpty(host, files.slurmConf)) !== nodeConfText(view))
    return waiting('slurmd', `waiting for ${files.slurmConf} to be updated`);
  return undefined;
}

async function startWorker(host: Host, view: ClusterView, offer: Offer): Promise<void> {
  const { name } = view.self;
  await giveUpJobs(host, name);
  if (isOurs(offer.gresConf)) await keepFiles(host, { [files.gresConf]: offer.gresConf });
  await markRun(host, offer.gresConf);
  await host.ensureFolder(folders.spool, { mode: 0o755 });
  await protectFolders(host);
  // A drained or reserved member must not get a job in the moment after it has registered again. SLURM 22.05 would drop the reason.
  const isReserved = (await host.readFile(files.workerReserved)) !== undefined;
  const startsDrained = (isReserved || ownReasons(ownNode(view)) !== '') && isCurrentRelease(ownNode(view));
  const shape = [...nodeLine(offer), ...(startsDrained ? [`State=DRAIN Reason="${registeringReason}"`] : [])];
  const conf = shape.length === 0 ? [] : ['--conf', shape.join(' ')];
  if (confines(view)) await resetFailedScope(host);
  const command = ['slurmd', '-D', '-Z', '-N', name, ...conf] as const;
  // An agent that runs from a checkout has no such library.
  const isGuarded = (await host.versionOf(files.reserveGuard)) !== '';
  const guarded = ['env', `LD_PRELOAD=${files.reserveGuard}`, ...command] as const;
  // Only a slurmd that confines jobs moves them out of its own control group.
  await startDaemon(host, slurmd, isGuarded ? guarded : command, confines(view));
  if (isReserved) await host.removeFile(files.workerReserved);
}
