// Registers a running slurmd with slurmctld, so that jobs can use the node.

import type { Host } from '../../../host/host.ts';
import { waitUntil } from '../../../host/wait-until.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError, unexpected } from '../../../model/service-error.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { action, type Step, waiting } from '../../../reconcile/step.ts';
import { commentOf, isDrained, isOurDrain, nodesFrom, type SlurmNode, scontrol } from '../commands.ts';
import { registerAgain } from '../controller/ended-jobs.ts';
import { reservationsOn } from '../controller/reservation-list.ts';
import { deathOf, pidOf, slurmd, stopDaemon } from '../daemons/daemons.ts';
import { registrationPollMs, registrationTimeoutMs } from '../limits.ts';
import { files } from '../names.ts';
import { ownReasons } from '../plan/availability.ts';
import { controllerNode, ownNode } from '../plan/candidates.ts';
import { duplicateJobReason, restartDuplicateJobs } from './duplicate-jobs.ts';
import { changeOf, type Offer } from './offer.ts';
import { gresAtStart } from './reboot.ts';

/** The controller runs a few commands for each reservation, and one for each of its jobs. */
const deletionTimeoutMs = 60_000;

/** States in which a node runs jobs or accepts new ones (sinfo(1), NODE STATE CODES). */
const usable = /^(idle|mixed|allocated|completing|planned|reserved|allocated\+)$/;

/** States that need an operator, either because an operator set them or because the node cannot recover automatically. */
const needsOperator = /^(fail|down|maintenance)/;

/**
 * Returns the next step in registering this node with slurmctld, or undefined if none is needed. Assumes that slurmd is running.
 * @param onNode receives slurmctld's record of this node
 */
export async function missingRegistrationStep(
  host: Host,
  view: ClusterView,
  offer: Offer,
  counterparts: Counterparts,
  onNode: (node: SlurmNode, change: ReturnType<typeof changeOf>) => Promise<void>,
): Promise<Step | undefined> {
  const { id, name, ip } = view.self;
  const step = (summary: string, run: Step['run']) => action('registered', summary, run);
  const update = (...change: readonly string[]) => scontrol(host, ['update', `nodename=${name}`, ...change]);
  const awaitUse = step(`wait until the controller can use ${name}`, () => awaitRegistration(host, name));
  const drains = ownReasons(ownNode(view)) !== '';
  // If slurmctld does not respond, the `awaitUse` step reports the problem.
  const node = await registeredNode(host, name).catch(() => undefined);
  if (!node) return awaitUse;
  const change = changeOf(node, offer, await gresAtStart(host));
  await onNode(node, change);
  if (node.address !== ip)
    return step(`update the address of ${name} in slurmctld to ${ip}`, () => update(`nodeaddr=${ip}`));
  const isBusy = node.words.some(word => /^(allocated|mixed|completing)$/.test(word));
  // Registering again would undo a drain that an operator has made in SLURM.
  const isHeld = stateOf(node) === 'drain' && !isOurDrain(node);
  if (!isBusy && !isHeld && (change !== 'none' || stateOf(node) === 'invalid_reg')) {
    const again = step(`register ${name} again with other resources`, async () => {
      // SLURM cannot change the memory, the cores or the generic resources of an existing node.
      await deleteOwnNode(host, view, counterparts);
      await stopDaemon(host, slurmd);
    });
    const place = `${files.gresConf} and "scontrol show node ${name}"`;
    return { ...again, limit: { goal: JSON.stringify(offer), burst: 2, place } };
  }
  const features = offer.features.join(',');
  if (node.features.toSorted().join(',') !== features)
    return step(`update the features of ${name} in slurmctld`, () =>
      update(`availablefeatures=${features}`, `activefeatures=${features}`),
    );
  // SLURM 22.05 saves a dynamic node only after the node is modified. Setting the comment forces a save, so that the next controller still
  // lists the node.
  if (node.member !== id) return step(`save ${name} in slurmctld`, () => update(`comment=${commentOf(id)}`));
  if (isDrained(node) && node.reason === duplicateJobReason && !drains)
    return step(`restart the jobs on ${name} that the controller did not know about`, () =>
      restartDuplicateJobs(host, name),
    );
  const state = stateOf(node);
  if (state === 'drain' && (drains || !isOurDrain(node))) return undefined;
  if (state === 'drain') return waiting('registered', `waiting for the controller to resume ${name}`);
  // After a network gap, slurmctld would not ask again for 100 s.
  if (state === 'not_responding')
    return step(`tell the controller that ${name} responds again`, async () => {
      await registerAgain(host);
      await awaitRegistration(host, name);
    });
  if (!usable.test(state)) return awaitUse;
  return drains ? waiting('registered', `waiting for the controller to drain ${name}`) : undefined;
}

/** Only the controller can take the node out of its reservations, and put it back. @throws ServiceError */
async function deleteOwnNode(host: Host, view: ClusterView, counterparts: Counterparts): Promise<void> {
  const { name } = view.self;
  const controller = controllerNode(view);
  const isReserved = (await reservationsOn(host)).some(({ nodes }) => nodes.includes(name));
  if (!isReserved || !controller) return void (await scontrol(host, ['delete', `nodename=${name}`]));
  await host.writeFile(files.workerReserved, '', { mode: 0o600, isVolatile: true });
  const problem = await counterparts.ask(controller, 'slurm.deleteNode', { node: name }, deletionTimeoutMs);
  if (problem !== null)
    throw unexpected(`cannot take ${name} out of its reservations: ${problem ?? 'no answer'}`);
}

/** Waits until the controller can use the node. @throws ServiceError with the reason if the controller cannot use the node */
async function awaitRegistration(host: Host, name: string): Promise<void> {
  const times = { timeoutMs: registrationTimeoutMs, pollMs: registrationPollMs };
  const isRegistered = await waitUntil(host, times, async () => {
    if ((await pidOf(host, slurmd)) === undefined) throw await deathOf(host, slurmd);
    const node = await registeredNode(host, name);
    if (!node) return false;
    const state = stateOf(node);
    if (usable.test(state) || state === 'drain' || isOurDrain(node)) return true;
    if (state === 'invalid_reg')
      throw new ServiceError(newProblem('resources-rejected', { member: name, why: node.reason }), {
        hasWaited: true,
      });
    throw new ServiceError(newProblem('node-not-usable', { member: name, state }), {
      isPermanent: needsOperator.test(state),
    });
  });
  if (isRegistered) return;
  // A node that was deleted from slurmctld registers again only after slurmd restarts; SIGHUP is not enough (SLURM 22.05). Job steps
  // survive the restart, because they are separate processes.
  await stopDaemon(host, slurmd);
  throw new ServiceError(newProblem('not-registered', { member: name }), { hasWaited: true });
}

/** Returns slurmctld's record for this node, or undefined if there is none. @throws ServiceError when slurmctld does not respond */
export async function registeredNode(host: Host, name: string): Promise<SlurmNode | undefined> {
  const unknown = /not found|Invalid node name/i;
  return nodesFrom(await scontrol(host, ['--oneliner', 'show', 'node', name], unknown))[0];
}

/**
 * Returns the flag that makes a node unusable. If there is none, returns the base state. In "State=IDLE+DYNAMIC_NORM", `IDLE` is the base
 * state, and the other words are flags.
 */
function stateOf({ words: [base = '', ...flags] }: SlurmNode): string {
  // slurmctld also drains a node with an invalid registration, so look for `invalid_reg` first.
  if (flags.includes('invalid_reg')) return 'invalid_reg';
  const barred = /^(drain|fail|not_responding|powered_down|maintenance)$/;
  return flags.find(flag => barred.test(flag)) ?? base;
}
