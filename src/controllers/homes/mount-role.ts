// The role `mount`, which every member has: it keeps /cluster on the right storage, with everybody's folders and files in it.
import { presentMount, type Space, spaceInHome } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { type HomeSettings, service, settingsIn, storageInUse } from '../../model/home.ts';
import { oneLine } from '../../model/one-line.ts';
import { isServed, isServedHere, memberOfUnknownRoom } from '../../model/placement.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import { failedWith, faultOf, withProblems } from '../../model/report.ts';
import { messageOf } from '../../model/service-error.ts';
import { statusIn } from '../../model/statuses.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport, Waiting } from '../../reconcile/reconciler.ts';
import { directoryHomes, peopleWithoutHome, visitorsOn } from './directory.ts';
import { Entries } from './entries.ts';
import { abandonFormer, checkSwitch, MountMemory, missingServer, mount, unmountHome } from './mount.ts';
import { Mover, stopEarlierMove } from './mover.ts';
import { freeSpaceStep, growthBytes } from './quotas.ts';

/** Interval between passes while all is well, and while there is a warning. */
const mountRestMs = 60_000;
const warningRestMs = 10_000;
/** `clusterctl status` warns when the shared folders are this full. */
const warnPercent = 90;

export class MountRole implements RoleGroup {
  readonly name = 'mount';
  readonly #memory = new MountMemory();
  readonly #entries = new Entries();
  readonly #mover: Mover;
  readonly #currentView: Context['view'];
  #hasWarning = false;
  #awaitsHomes = false;

  constructor(parts: Pick<Context, 'counterparts' | 'record' | 'view'>) {
    this.#currentView = parts.view;
    this.#mover = new Mover(parts);
  }

  follows = (report: ServiceReport) => statusIn(report, 'mount').homesWanted !== undefined;

  restMs(): number {
    return this.#hasWarning || this.#awaitsHomes ? warningRestMs : mountRestMs;
  }

  async watch(host: Host): Promise<string> {
    // On the server, the volume tells how full the folders are, and does not hang as they can.
    const fill = await freeSpaceStep(host);
    const view = await this.#currentView();
    return `${fill} ${isServed(view)} ${growthBytes(view)} ${await visitorsOn(host)} ${(await presentMount(host))?.type}`;
  }

  async pass(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const settings = settingsIn(view);
    const report = await this.#reconcile(host, view, settings).catch((error): Partial<ServiceReport> => {
      if (error instanceof Waiting) return { state: 'starting', step: 'mount', detail: error.message };
      return { ...failedWith(error), step: 'mount' };
    });
    this.#hasWarning = faultOf(report) !== undefined;
    // A cluster that has never shared anything has no such service.
    if (report.state === 'released' && !view.settings[service]) return [];
    return [{ ...readyReport(service, this.name), ...report, detail: oneLine(report.detail ?? '') }];
  }

  /** @throws Waiting, ServiceError */
  async #reconcile(
    host: Host,
    view: ClusterView,
    { storage: wanted, move, moveFiles }: HomeSettings,
  ): Promise<Partial<ServiceReport>> {
    const storage = storageInUse(view);
    const isLocal = storage === 'none';
    const settingsVersion = view.settings[service]?.version ?? 0;

    await stopEarlierMove(host, view);
    if (move && move.stage !== 'copying')
      return await this.#beforeSwitch(host, view, wanted, move.stage === 'draining');
    if (!moveFiles) await abandonFormer(host, storage);
    await (isLocal ? unmountHome(host) : mount(host, view, storage, this.#memory));
    const space = isLocal ? {} : spaceReport(view, await spaceOf(host, view));
    const moving = await this.#mover.advance(host, view);
    const { movedVersion } = this.#mover;
    const homesWanted = isLocal || move || moving ? [] : await peopleWithoutHome(host, view);
    const problems = await this.#entries.keep(
      host,
      view,
      isLocal || move ? [] : directoryHomes(view, homesWanted),
    );
    this.#awaitsHomes = homesWanted.length > 0;

    if (move || moving) {
      const { failedMoves, ...progress } = moving ?? {
        state: 'starting',
        detail: 'waiting for the files to move',
      };
      return { ...progress, status: { storage, readyVersion: settingsVersion, movedVersion, failedMoves } };
    }
    const report: Partial<ServiceReport> = {
      state: isLocal && problems.length === 0 ? 'released' : 'ready',
      settingsVersion,
      status: {
        storage,
        ...(isServedHere(view) && { quotaVersion: this.#entries.quotaVersion }),
        ...(homesWanted.length > 0 && { homesWanted }),
      },
      ...space,
    };
    return withProblems(report, ...problems);
  }

  async #beforeSwitch(
    host: Host,
    view: ClusterView,
    wanted: string,
    mustBeIdle: boolean,
  ): Promise<Partial<ServiceReport>> {
    const storage = storageInUse(view);
    try {
      if (storage !== 'none') await mount(host, view, storage, this.#memory);
      await this.#entries.keep(host, view);
      await checkSwitch(host, view, wanted, mustBeIdle);
    } catch (error) {
      return { state: 'starting', detail: messageOf(error) };
    }
    const detail = mustBeIdle ? 'waiting for the running jobs and the other machines' : 'preparing the move';
    return { state: 'starting', detail, status: { readyVersion: view.settings[service]?.version ?? 0 } };
  }
}

/** The replicated storage counts what it can still grow by as free. @throws Waiting, ServiceError */
async function spaceOf(host: Host, view: ClusterView): Promise<Space> {
  if (storageInUse(view) !== 'replicated') return await spaceInHome(host);
  // The kernel serves without its agent, so only the folders themselves can tell that they are away.
  const { freeBytes, usedBytes } = await spaceInHome(host).catch(error => {
    throw isServed(view) ? error : missingServer(view);
  });
  return { freeBytes: freeBytes + growthBytes(view), usedBytes };
}

/** Describes the free space, rounded so that the report rarely changes. */
function spaceReport(view: ClusterView, { freeBytes, usedBytes }: Space): Partial<ServiceReport> {
  const gib = (bytes: number) => Number((bytes / 2 ** 30).toPrecision(2));
  const percent = Math.floor((100 * usedBytes) / (usedBytes + freeBytes));
  if (!(percent >= warnPercent))
    return { detail: `${gib(freeBytes)} of ${gib(usedBytes + freeBytes)} GiB free` };
  if (storageInUse(view) !== 'replicated') return { problems: [newProblem('home-full', { percent })] };
  const holder = memberOfUnknownRoom(view)?.name;
  return {
    problems: [
      holder ? newProblem('volume-cannot-grow', { percent, holder }) : newProblem('volume-full', { percent }),
    ],
  };
}
