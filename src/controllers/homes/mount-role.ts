// The role `mount`, which every member has: it keeps /cluster on the right storage, with everybody's folders and files in it.
import { presentMount, type Space, spaceInHome } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { isClient, type ReplicatedStorage } from '../../integrations/gluster/backend.ts';
import { storageFacts } from '../../integrations/gluster/facts.ts';
import {
  copyHas,
  type HomeSettings,
  isOfStorage,
  service,
  settingsIn,
  sharedFolder,
  storageInUse,
  storageMembers,
} from '../../model/home.ts';
import type { ServiceReport } from '../../model/report.ts';
import { messageOf, oneLine, serviceErrorFrom } from '../../model/service-error.ts';
import { type ClusterView, isOnLoopback } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport, Waiting } from '../../reconcile/reconciler.ts';
import { directoryHomes, peopleWithoutHome, visitorsOn } from './directory.ts';
import { Entries } from './entries.ts';
import { checkSwitch, MountMemory, mount, unmountHome } from './mount.ts';
import { Mover } from './mover.ts';

/** Interval between passes while all is well, and while there is a warning. */
const mountRestMs = 60_000;
const warningRestMs = 10_000;
/** `clusterctl status` warns when the shared folders are this full. */
const warnPercent = 90;

export class MountRole implements RoleGroup {
  readonly name = 'mount';
  readonly #memory = new MountMemory();
  readonly #entries: Entries;
  readonly #mover: Mover;
  #hasWarning = false;
  #awaitsHomes = false;

  constructor(parts: Pick<Context, 'counterparts' | 'record'>, storage: ReplicatedStorage) {
    this.#entries = new Entries(storage);
    this.#mover = new Mover(parts);
  }

  follows = (report: ServiceReport) => isOfStorage(report) || report.status?.homesWanted !== undefined;

  restMs(): number {
    return this.#hasWarning || this.#awaitsHomes ? warningRestMs : mountRestMs;
  }

  async watch(host: Host): Promise<string> {
    const { client } = this.#memory;
    // The copy's disk tells how full the folders are, and cannot hang as they can.
    const size = await host.sizeOf(storageFacts.copyFolder);
    const fill = size
      ? Math.round((50 * ((await host.roomIn(storageFacts.copyFolder)) ?? 0)) / size.bytes)
      : 0;
    return `${fill} ${await visitorsOn(host)} ${(await presentMount(host))?.type} ${client === undefined || (await isClient(host, client))}`;
  }

  async pass(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const settings = settingsIn(view);
    // This version of ClusterOS cannot read the settings, so change nothing.
    if (!settings) return [];
    const report = await this.#reconcile(host, view, settings).catch((error): Partial<ServiceReport> => {
      if (error instanceof Waiting) return { state: 'starting', step: 'mount', detail: error.message };
      const { reason, message } = serviceErrorFrom(error);
      return { state: 'failing', step: 'mount', reason, detail: message };
    });
    this.#hasWarning = Boolean(report.reason);
    // A cluster that has never shared anything has no such service.
    if (report.state === 'released' && !view.settings[service]) return [];
    return [{ ...readyReport(service, this.name), ...report, detail: oneLine(report.detail ?? '') }];
  }

  /** @throws Waiting, ServiceError */
  async #reconcile(
    host: Host,
    view: ClusterView,
    { storage: wanted, move }: HomeSettings,
  ): Promise<Partial<ServiceReport>> {
    const storage = storageInUse(view) ?? wanted;
    const isLocal = storage === 'none';
    const settingsVersion = view.settings[service]?.version ?? 0;
    if (isLocal && isOnLoopback(view)) return { state: 'released', settingsVersion };
    if (move && move.stage !== 'copying')
      return await this.#beforeSwitch(host, view, wanted, move.stage === 'draining');
    await (isLocal ? unmountHome(host) : mount(host, view, storage, this.#memory));
    const space = isLocal ? {} : spaceReport(view, await spaceInHome(host));
    const moving = await this.#mover.advance(host, view);
    const { movedVersion } = this.#mover;
    const homesWanted = isLocal || move || moving ? [] : await peopleWithoutHome(host, view);
    const problems = await this.#entries.keep(
      host,
      view,
      isLocal || move ? [] : directoryHomes(view, homesWanted),
    );
    this.#awaitsHomes = homesWanted.length > 0;
    const warning = problems.length > 0 && { reason: 'home-unsafe', detail: problems.join('; ') };
    if (move || moving)
      return {
        ...(moving ?? { state: 'starting', detail: 'waiting for the files to move' }),
        status: { storage, ...(movedVersion !== undefined && { movedVersion }) },
      };
    return {
      state: isLocal && !warning ? 'released' : 'ready',
      settingsVersion,
      status: { storage, ...(homesWanted.length > 0 && { homesWanted }) },
      ...space,
      ...warning,
    };
  }

  async #beforeSwitch(
    host: Host,
    view: ClusterView,
    wanted: string,
    mustBeIdle: boolean,
  ): Promise<Partial<ServiceReport>> {
    const storage = storageInUse(view) ?? 'none';
    try {
      if (storage !== 'none') await mount(host, view, storage, this.#memory);
      await this.#entries.keep(host, view);
      await checkSwitch(host, view, wanted, mustBeIdle);
    } catch (error) {
      return { state: 'starting', detail: messageOf(error) };
    }
    const detail = mustBeIdle ? 'waiting for the running jobs and the other members' : 'preparing the move';
    return { state: 'starting', detail, status: { readyVersion: view.settings[service]?.version ?? 0 } };
  }
}

/** Describes the free space, rounded so that the report rarely changes. */
function spaceReport(view: ClusterView, { freeBytes, usedBytes }: Space): { reason: string; detail: string } {
  const gib = (bytes: number) => Number((bytes / 2 ** 30).toPrecision(2));
  const percent = Math.floor((100 * usedBytes) / (usedBytes + freeBytes));
  if (!(percent >= warnPercent))
    return { reason: '', detail: `${gib(freeBytes)} of ${gib(usedBytes + freeBytes)} GiB free` };
  const hasFewInodes = storageMembers(view).some(each => copyHas(each, 'few-inodes'));
  const what = hasFewInodes ? 'has too many files' : `is ${percent} % full`;
  const fix = storageInUse(view) === 'replicated' ? ' ("clusterctl home usage" shows who has the most)' : '';
  return { reason: 'home-full', detail: `${sharedFolder} ${what}: delete files${fix}` };
}
