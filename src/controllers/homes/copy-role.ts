// The pass for the replicated storage, on every member: keeps the copies that the log gives it, and says whether it could take one.
import { Backoff } from '../../host/backoff.ts';
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { isSolidState, mountDisk, mountedDisks, unmountDisk } from '../../integrations/drbd/disk.ts';
import { type DeviceState, isInSync, silentDisk } from '../../integrations/drbd/drbd.ts';
import { Image, imageFolder, imageGibMax, imagesOn, spareGib } from '../../integrations/drbd/image.ts';
import { softwareObstacle, systemDiskObstacle } from '../../integrations/drbd/requirements.ts';
import {
  hasOwnExports,
  isServing,
  prepareServer,
  runFolder,
  stopIdleServer,
  volumeFolder,
} from '../../integrations/nfs/server.ts';
import { isHere } from '../../model/drains.ts';
import { copyRole, isIpv4, isOfStorage, serverRole, service, usesReplicas } from '../../model/home.ts';
import {
  capacityGib,
  isSamePlace,
  isStandbyExcused,
  memberAt,
  placeOn,
  replacedAfterMs,
  wantedSizeGib,
  wantsHandover,
  whyNoCopy,
} from '../../model/placement.ts';
import type { RoleStatus, ServiceReport } from '../../model/report.ts';
import { messageOf, oneLine, type ServiceError, serviceErrorFrom } from '../../model/service-error.ts';
import type { ServiceRecord } from '../../model/state/command.ts';
import { everyCopyOf, isGivenUp } from '../../model/state/storage.ts';
import { isLaptop } from '../../model/tags.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport, Waiting } from '../../reconcile/reconciler.ts';
import { CopyKeeper } from './copy-keeper.ts';
import { grow } from './growth.ts';
import { slotsOf } from './slot.ts';
import { creatorOf, ownCopies, type Subject } from './subject.ts';
import { DiskWatch, ServerWatch } from './watches.ts';

type Parts = Pick<Context, 'changeStorage' | 'catchUp' | 'view' | 'record'>;

const restMs = 60_000;
/** Two copies on one member need about a dozen. */
const stepsMax = 30;
/** How long a member gets no copy after its last one was given up as broken. */
const brokenMs = 24 * 3_600_000;
/** Has the cluster and the version of the storage on which this machine has last acted since it booted. */
const versionFile = `${runFolder}/version`;

export class CopyRole implements RoleGroup {
  readonly name = copyRole;
  readonly #parts: Parts;
  readonly #keeper: CopyKeeper;
  /** The last failure of each copy, by its ID. */
  readonly #failures = new Map<number, { error: ServiceError; attempts: Backoff; isDue: boolean }>();
  /** These outlast a success, because a disk can fail again after each attach. */
  readonly #attempts = [new Backoff(2000, 60_000), new Backoff(2000, 60_000)] as const;
  readonly #disks = [new DiskWatch(), new DiskWatch()] as const;
  readonly #server: ServerWatch;
  /** The events for the history by their keys, and those of them that the log has. */
  readonly #events = new Map<string, ServiceRecord>();
  readonly #recorded = new WeakSet<ServiceRecord>();
  /** The first and the last failure of a standby that has not been current since. */
  #trouble: { readonly firstMs: number; readonly lastMs: number } | undefined;
  #hardware: { obstacle: string; inputs: string; isSolidState?: boolean | undefined } = {
    obstacle: '',
    inputs: '',
  };
  #hasCopy = false;
  #isRestless = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#keeper = new CopyKeeper(parts, record => this.#notify(record));
    this.#server = new ServerWatch(parts.catchUp);
  }

  follows = (report: ServiceReport) => this.#hasCopy && isOfStorage(report);
  restMs = () => restMs;
  isRestless = () => this.#isRestless;

  async watch(host: Host): Promise<string> {
    const view = await this.#parts.view();
    if (!view.storage.volume) return '';
    const states = await Promise.all(slotsOf(host).map(({ device }) => device.state()));
    for (const [at, disk] of this.#disks.entries()) disk.look(states[at], view.nowMs);
    const server = memberAt(view, view.storage.volume.server);
    const wishes = this.#hasCopy && [
      server && isHere(server),
      this.#disks.map(({ isQuiet, isHanging }) => [isQuiet, isHanging]),
      await wantedGib(host, view),
      wantsHandover(view),
      isStandbyExcused(view),
    ];
    return JSON.stringify([
      states.map(withoutCounters),
      wishes,
      await isServing(host),
      await hasOwnExports(host),
    ]);
  }

  async pass(host: Host, first: ClusterView): Promise<readonly ServiceReport[]> {
    if (!usesReplicas(first) && first.storage.version === 0) return [];
    await host.ensureFolder(runFolder, { mode: 0o700 });
    for (const failure of this.#failures.values()) failure.isDue = failure.attempts.tryNow(first.nowMs);
    let view = first;
    let waiting: Waiting | undefined;
    try {
      for (let count = 0; count < stepsMax && (await this.#step(host, view)); count++)
        view = await this.#parts.view();
    } catch (error) {
      if (!(error instanceof Waiting)) throw error;
      waiting = error;
    }
    const copies = ownCopies(host, view);
    this.#hasCopy = copies.length > 0;
    const states = await Promise.all(copies.map(({ slot }) => slot.device.state()));
    if (copies.every(({ isServer }) => isServer)) this.#server.reset();
    const awaitsPeer = Boolean(view.storage.volume?.standby) && !isStandbyExcused(view);
    this.#isRestless =
      this.#server.isInDoubt || (awaitsPeer && states.some(each => each?.connection === 'StandAlone'));
    if (!waiting) for (const folder of await tidyUp(host, view, copies)) this.#noteKept(view, folder);
    if (!waiting) await this.#recordEvents();
    if (!usesReplicas(view) && !this.#hasCopy) return [];
    const report = await this.#report(host, view, copies);
    return [
      {
        ...report,
        ...(waiting && { state: 'starting' }),
        detail: oneLine(waiting?.message ?? report.detail),
      },
    ];
  }

  /** Resolves with false if nothing is left to do now. @throws Waiting */
  async #step(host: Host, view: ClusterView): Promise<boolean> {
    await refuseOldView(host, view);
    const copies = ownCopies(host, view);
    for (const slot of slotsOf(host)) {
      const folder = (await slot.note())?.folder;
      if (folder === undefined || copies.some(({ image }) => image.folder === folder)) continue;
      await slot.close();
      if (!view.storage.volume) this.#noteKept(view, folder);
    }
    for (const subject of copies) if (await this.#stepOf(subject)) return true;
    return false;
  }

  #noteKept({ self }: ClusterView, folder: string): void {
    const message = `${self.name} keeps its copy of the former shared folders in ${folder}: delete it if no file is missing.`;
    this.#notify({ key: `kept ${folder}`, event: 'home.moved', message, fields: {} });
  }

  #notify(record: ServiceRecord): void {
    this.#events.getOrInsert(record.key, record);
  }

  async #recordEvents(): Promise<void> {
    const due = [...this.#events.values()].filter(each => !this.#recorded.has(each));
    if (due.length > 0 && (await this.#parts.record(due))) for (const each of due) this.#recorded.add(each);
  }

  async #stepOf(subject: Subject): Promise<boolean> {
    const { view, volume, copy, slot, isServer } = subject;
    const failure = this.#failures.get(copy.id);
    const disk = this.#disks[slot.number];
    const device = await slot.device.state();
    disk.look(device, view.nowMs);
    // All programs wait for a suspended device.
    const isUrgent = isServer && device?.isSuspended === true;
    const mustWait = failure?.isDue === false && !isUrgent;
    if (mustWait && !(device && failure.error.reason === 'copy-no-room')) return false;
    try {
      // Any command would hang too. If this is the server, the standby takes over.
      if (disk.isHanging && !isUrgent) throw silentDisk();
      const hasServerFailed = !isServer && (await this.#server.hasFailed(subject, device, disk.isQuiet));
      // If the log refuses, the standby connects again.
      if (hasServerFailed) this.#server.reset();
      if (await this.#keeper.step(subject, hasServerFailed)) return true;
      if (mustWait) return false;
      if ((await this.#keeper.maintain(subject)) || (await grow(subject))) return true;
      this.#failures.delete(copy.id);
      if (volume.isStandbyCurrent) this.#trouble = undefined;
    } catch (error) {
      if (error instanceof Waiting) throw error;
      const cause = serviceErrorFrom(error);
      this.#failures.set(copy.id, { attempts: this.#attempts[slot.number], isDue: false, error: cause });
      if (!isServer && !volume.isStandbyCurrent && !['copy-no-room', 'copy-lost'].includes(cause.reason))
        this.#trouble = { firstMs: this.#trouble?.firstMs ?? view.nowMs, lastMs: view.nowMs };
    }
    return false;
  }

  /** Whether this member's standby has kept failing, so that another member should get the copy. */
  #isBroken(nowMs: number): boolean {
    if (nowMs - (this.#trouble?.lastMs ?? nowMs) > brokenMs) this.#trouble = undefined;
    return this.#trouble !== undefined && this.#trouble.lastMs - this.#trouble.firstMs >= replacedAfterMs;
  }

  async #report(host: Host, view: ClusterView, copies: readonly Subject[]): Promise<ServiceReport> {
    const errorOf = ({ copy }: Subject) => this.#failures.get(copy.id)?.error;
    const server = copies.find(({ isServer }) => isServer);
    const error = copies.map(errorOf).find(Boolean);
    // A copy that cannot grow still works.
    const lacksRoom = (each: Subject) => errorOf(each)?.reason === 'copy-no-room';
    // A full system disk is no obstacle for a disk that was added since.
    const isStuck = (each: Subject) =>
      !each.isServer && lacksRoom(each) && isSamePlace(each.copy, placeOn(view, view.self.id));
    const working = copies.filter(
      each => !errorOf(each) || ((each.isServer || each.volume.isStandbyCurrent) && lacksRoom(each)),
    );
    const status: RoleStatus = {
      ...(await this.#offer(host, view, copies)),
      ...(await findingsOf(copies)),
      ...(this.#isBroken(view.nowMs) && {
        obstacle: 'has a disk that keeps failing: see "journalctl --dmesg"',
      }),
      ...(error && copies.some(isStuck) && { obstacle: error.message }),
      workingCopies: working.map(({ copy }) => copy.id),
      ...(server &&
        (await isServing(host)) && { servedCopy: server.copy.id, wantedGib: await wantedGib(host, view) }),
    };
    const report = { ...readyReport(service, server ? serverRole : copyRole), status };
    if (error) {
      const state = copies.some(lacksRoom) ? 'ready' : 'failing';
      // With another DRBD, for one, the error itself says little.
      const cause = this.#hardware.obstacle && `this machine ${this.#hardware.obstacle}; `;
      return { ...report, state, reason: error.reason, detail: oneLine(`${cause}${error.message}`) };
    }
    if (server && status.differingKib) {
      const message = `the copies of the shared folders differ in ${status.differingKib} KiB: run "clusterctl home verify"`;
      this.#notify({
        key: `differ ${server.volume.comparedAtMs}`,
        event: 'home.copy-damaged',
        message,
        fields: {},
      });
      return { ...report, reason: 'copies-differ', detail: message };
    }
    if (server) return { ...report, ...(await serverText(server)) };
    if (copies.length === 0) return { ...report, state: 'absent', detail: status.obstacle ?? '' };
    return {
      ...report,
      detail: view.storage.volume?.isStandbyCurrent ? 'has the second copy' : 'is catching up',
    };
  }

  /** What the leader must know in order to place a copy here, or to let it grow. */
  async #offer(host: Host, view: ClusterView, copies: readonly Subject[]): Promise<RoleStatus> {
    const { disk } = placeOn(view, view.self.id);
    const sizeGib = (await copies.at(-1)?.image.sizeGib()) ?? 0;
    // Looking for modules starts a unit, so do it only when the answer may have changed, and every ten minutes.
    const inputs = `${disk} ${await host.versionOf('/var/lib/dpkg/status')} ${await hasOwnExports(host)} ${Math.floor(view.nowMs / 600_000)}`;
    const diskObstacle = await mountDisk(host, disk).then(
      () => (disk === '' ? systemDiskObstacle(host) : ''),
      messageOf,
    );
    if (inputs !== this.#hardware.inputs)
      this.#hardware = {
        obstacle: await softwareObstacle(host),
        isSolidState: await isSolidState(host, disk),
        inputs,
      };
    const obstacle =
      this.#hardware.obstacle ||
      (isIpv4(view.self.ip) ? '' : 'has no IPv4 address in the cluster') ||
      diskObstacle;
    if (obstacle) return { obstacle: oneLine(obstacle), sizeGib };
    const ownGib = (await copies.find(({ copy }) => copy.disk === disk)?.image.sizeGib()) ?? 0;
    const spare = await spareGib(host, disk);
    // Rounded down to two digits, so that the report rarely changes.
    const unit = 10 ** Math.max(0, String(spare).length - 2);
    const capacity = Math.min(imageGibMax, ownGib + spare - (spare % unit));
    return { disk, sizeGib, capacityGib: capacity, isSolidState: this.#hardware.isSolidState };
  }
}

/** The counters change all the time, and need no pass. */
const withoutCounters = (state: DeviceState | undefined) =>
  state && { ...state, isBusy: false, transferredKib: 0, outOfSyncKib: Math.sign(state.outOfSyncKib) };

/** What only the kernel of this member knows about the copies. */
async function findingsOf(copies: readonly Subject[]): Promise<RoleStatus> {
  const findings = copies.map(async ({ copy, slot, isServer }): Promise<RoleStatus> => {
    const device = await slot.device.state();
    if (device?.disk !== 'UpToDate') return {};
    const { comparedPercent, outOfSyncKib } = device;
    if (!isServer) return outOfSyncKib > 0 || (await slot.note())?.wasInSync ? { provenCopy: copy.id } : {};
    return {
      ...(comparedPercent !== undefined && { comparedPercent }),
      ...(isInSync(device) && outOfSyncKib > 0 && { differingKib: outOfSyncKib }),
    };
  });
  return Object.assign({}, ...(await Promise.all(findings)));
}

/** An agent that has just started may not have applied all entries on which the last one has acted. @throws Waiting */
async function refuseOldView(host: Host, { clusterId, storage }: ClusterView): Promise<void> {
  const saved = await textOrEmpty(host, versionFile);
  const present = `${clusterId} ${storage.version}`;
  if (saved.startsWith(`${clusterId} `) && Number(saved.split(' ')[1]) > storage.version)
    throw new Waiting('copy', 'waiting for the latest state of the cluster');
  if (saved !== present) await host.writeFile(versionFile, present, { mode: 0o600, isVolatile: true });
}

async function wantedGib(host: Host, view: ClusterView): Promise<number> {
  const { sizeGib = 0 } = view.storage.volume ?? {};
  const size = await host.sizeOf(volumeFolder);
  const freeBytes = await host.roomIn(volumeFolder);
  if (!size || freeBytes === undefined) return sizeGib;
  return wantedSizeGib(sizeGib, (size.bytes - freeBytes) / 2 ** 30, capacityGib(view));
}

/** Warns while the files have only one current copy, unless the cluster has only one machine that stays. */
async function serverText({
  view,
  volume,
  slot,
}: Subject): Promise<Pick<ServiceReport, 'reason' | 'detail'>> {
  const standby = memberAt(view, volume.standby);
  const others = view.nodes.filter(each => each.id !== view.self.id && !isLaptop(each));
  if (volume.isStandbyCurrent || (!standby && others.length === 0))
    return { reason: '', detail: `serves ${volume.sizeGib} GiB, which can grow to ${capacityGib(view)} GiB` };
  const { syncedPercent } = (await slot.device.state()) ?? {};
  const unconnected = isStandbyExcused(view) ? 'is drained' : 'is not connected yet';
  const progress = syncedPercent === undefined ? unconnected : `has copied ${syncedPercent} %`;
  const why = standby
    ? `${standby.name} ${isHere(standby) ? progress : 'is offline: start it, or remove it'}`
    : others.map(each => `${each.name} ${whyNoCopy(view, each) || 'is about to get one'}`).join('; ');
  return { reason: 'one-copy', detail: `the shared folders have only one current copy: ${why}` };
}

/**
 * Deletes the copies that the log has given up, and releases the disks that it no longer names. Resolves with the folders that stay because
 * the log keeps them, or because they are from an earlier membership of this machine. The log drops a removed member's copy even if it was
 * the last, or the newest.
 */
async function tidyUp(host: Host, view: ClusterView, copies: readonly Subject[]): Promise<readonly string[]> {
  const { storage } = view;
  if (!storage.volume) return [];
  const { name } = storage.volume;
  await stopIdleServer(host);
  if (copies[0]) await prepareServer(host, copies[0].slot.device.path, name);
  const needed = [placeOn(view, view.self.id), ...everyCopyOf(storage.volume)];
  const kept = storage.volume.kept
    .filter(({ node }) => node === view.self.id)
    .map(({ disk, id }) => imageFolder(disk, name, id));
  for (const disk of ['', ...(await mountedDisks(host))]) {
    for (const id of (await imagesOn(host, disk, name)).filter(each => isGivenUp(storage, each))) {
      const image = new Image(host, imageFolder(disk, name, id));
      if (!(await image.exists()) || (await image.creator()) === creatorOf(view)) await image.delete();
      else kept.push(image.folder);
    }
    if (disk !== '' && !needed.some(each => each.disk === disk)) await unmountDisk(host, disk);
  }
  return kept;
}
