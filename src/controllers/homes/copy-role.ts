// The pass for the replicated storage, on every member: keeps the copies that the log gives it, and says whether it could take one.
import { Backoff } from '../../host/backoff.ts';
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { mountedDisks, unmountDisk } from '../../integrations/drbd/disk.ts';
import { type DeviceState, isInSync, silentDisk } from '../../integrations/drbd/drbd.ts';
import { Image, imageFolder, imagesOn } from '../../integrations/drbd/image.ts';
import {
  hasOwnExports,
  hasShutDown,
  isExporting,
  prepareServer,
  runFolder,
  stopIdleServer,
  volumeFolder,
} from '../../integrations/nfs/server.ts';
import { isHere } from '../../model/drains.ts';
import { copyRole, isOfStorage, usesReplicas } from '../../model/home.ts';
import { oneLine } from '../../model/one-line.ts';
import { growthLimitGib, isStandbyExcused, memberAt, placeOn, wantsHandover } from '../../model/placement.ts';
import type { ProblemCode } from '../../model/problems/catalogue.ts';
import { newProblem, problemText } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import { faultOf, reportText } from '../../model/report.ts';
import { ServiceError, serviceErrorFrom } from '../../model/service-error.ts';
import type { ServiceRecord } from '../../model/state/command.ts';
import { everyCopyOf, isBeingRepaired, isGivenUp } from '../../model/state/storage.ts';
import type { ClusterView } from '../../model/view.ts';
import { replacedAfterMs, wantedSizeGib } from '../../model/volume-sizes.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import { CopyKeeper } from './copy-keeper.ts';
import { CopyOffer, twoDigitsOf } from './copy-offer.ts';
import { type CopyObservation, copyReport, type ReplicaState, type VolumeUse } from './copy-report.ts';
import { grow } from './growth.ts';
import { keptImages, ownReplicas, type Replica } from './replica.ts';
import { resourcesOf } from './resource.ts';
import { savedKibMax } from './versions.ts';
import { choiceSignal } from './versions-file.ts';
import { DiskWatch, ServerWatch } from './watches.ts';

type Parts = Pick<Context, 'changeStorage' | 'catchUp' | 'view' | 'record' | 'counterparts'>;

const restMs = 60_000;
/** Two copies on one member need about a dozen. */
const stepsMax = 30;
/** How long a member gets no copy after its last one was given up as broken. */
const brokenMs = 24 * 3_600_000;
/** After these failures, a device that is open still has its data, and must still follow the log. */
const keepData: readonly (ProblemCode | undefined)[] = ['copy-no-room', 'copy-deleted'];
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
  readonly #offer = new CopyOffer();
  #hasCopy = false;
  #needsPassSoon = false;
  #isMigrated = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#keeper = new CopyKeeper(parts, record => this.#notify(record));
    this.#server = new ServerWatch(parts.catchUp);
  }

  // A mount that fails is the first sign of a volume that has shut down.
  follows = (report: ServiceReport) => this.#hasCopy && (isOfStorage(report) || report.state === 'failing');
  restMs = () => restMs;
  needsPassSoon = () => this.#needsPassSoon;

  async watch(host: Host): Promise<string> {
    const view = await this.#parts.view();
    if (!view.storage.volume) return '';
    const states = await Promise.all(resourcesOf(host).map(({ device }) => device.state()));
    for (const [at, disk] of this.#disks.entries()) disk.look(states[at], view.nowMs);
    const server = memberAt(view, view.storage.volume.server);
    const wishes = this.#hasCopy && {
      isServerHere: server && isHere(server),
      disks: this.#disks.map(each => [each.isQuiet, each.isHanging, each.hasLostRequests]),
      use: await volumeUse(host, view),
      hasShutDown: await hasShutDown(host),
      choice: await host.versionOf(choiceSignal),
      wantsHandover: wantsHandover(view),
      isStandbyExcused: isStandbyExcused(view),
    };
    return JSON.stringify({
      devices: states.map(withoutCounters),
      wishes,
      isExporting: await isExporting(host),
      hasOwnExports: await hasOwnExports(host),
    });
  }

  async pass(host: Host, first: ClusterView): Promise<readonly ServiceReport[]> {
    const hasEverHadCopies = first.storage.version > 0 || usesReplicas(first);
    if (!hasEverHadCopies) return [];
    await host.ensureFolder(runFolder, { mode: 0o700 });
    if (!this.#isMigrated) for (const resource of resourcesOf(host)) await resource.migrate();
    this.#isMigrated = true;
    const { view, waiting } = await this.#runSteps(host, first);
    const replicas = ownReplicas(host, view);
    this.#hasCopy = replicas.length > 0;
    if (replicas.every(({ isServer }) => isServer)) this.#server.reset();
    const isUnconnected = await lacksPeer(view, replicas);
    this.#needsPassSoon = this.#server.isInDoubt || isUnconnected;
    if (!waiting) {
      const kept = await tidyUp(host, view, replicas);
      for (const folder of kept) this.#noteKept(view, folder);
      await this.#recordEvents();
    }
    if (!usesReplicas(view) && !this.#hasCopy) return [];
    const report = copyReport(view, await this.#observe(host, view, replicas));
    if (faultOf(report) === 'copies-differ') this.#noteDifference(view, reportText(report));
    if (waiting) return [{ ...report, state: 'starting', detail: oneLine(waiting.message) }];
    return [{ ...report, detail: oneLine(report.detail) }];
  }

  /** Runs steps until none is left, or one must wait. A step can change the log, so this also resolves with the latest view. */
  async #runSteps(host: Host, first: ClusterView): Promise<{ view: ClusterView; waiting?: Waiting }> {
    for (const failure of this.#failures.values()) failure.isDue = failure.attempts.tryNow(first.nowMs);
    let view = first;
    try {
      for (let count = 0; count < stepsMax; count++) {
        const hasActed = await this.#step(host, view);
        if (!hasActed) break;
        view = await this.#parts.view();
      }
      return { view };
    } catch (error) {
      if (error instanceof Waiting) return { view, waiting: error };
      throw error;
    }
  }

  /** Resolves with false if nothing is left to do now. @throws Waiting */
  async #step(host: Host, view: ClusterView): Promise<boolean> {
    await refuseOldView(host, view);
    const replicas = ownReplicas(host, view);
    for (const resource of resourcesOf(host)) {
      const note = await resource.note();
      const isGivenAway = note && !replicas.some(({ image }) => image.folder === note.folder);
      if (!isGivenAway) continue;
      await resource.close();
      if (!view.storage.volume) this.#noteKept(view, note.folder);
    }
    for (const replica of replicas) {
      const hasActed = await this.#stepOf(replica);
      if (hasActed) return true;
    }
    return false;
  }

  #noteDifference({ storage }: ClusterView, message: string): void {
    this.#notify({
      key: `differ ${storage.volume?.comparedAtMs}`,
      event: 'home.copy-damaged',
      message,
      fields: {},
    });
  }

  #noteKept({ self }: ClusterView, folder: string): void {
    const message = `${problemText('copy-kept', { member: self.name, folder })}.`;
    this.#notify({ key: `kept ${folder}`, event: 'home.moved', message, fields: {} });
  }

  #notify(record: ServiceRecord): void {
    this.#events.getOrInsert(record.key, record);
  }

  async #recordEvents(): Promise<void> {
    const due = [...this.#events.values()].filter(each => !this.#recorded.has(each));
    if (due.length === 0) return;
    const isRecorded = await this.#parts.record(due);
    if (isRecorded) for (const each of due) this.#recorded.add(each);
  }

  async #stepOf(replica: Replica): Promise<boolean> {
    const { view, volume, copy, resource, isServer } = replica;
    const isCured = this.#failures.get(copy.id)?.error.reason === 'volume-damaged' && isBeingRepaired(volume);
    if (isCured) this.#failures.delete(copy.id);
    const failure = this.#failures.get(copy.id);
    const disk = this.#disks[resource.number];
    const device = await resource.device.state();
    disk.look(device, view.nowMs);
    // All programs wait for a suspended device.
    const isUrgent = isServer && device?.isSuspended === true;
    const mustWait = failure?.isDue === false && !isUrgent;
    // A copy that only cannot grow must still follow the log.
    const keepsData = device !== undefined && keepData.includes(failure?.error.reason);
    if (mustWait && !keepsData) return false;
    try {
      if (disk.hasLostRequests)
        throw new ServiceError(newProblem('volume-stuck', { member: view.self.name }));
      // Any command would hang too. If this is the server, the standby takes over.
      if (disk.isHanging && !isUrgent) throw silentDisk();
      const hasServerFailed = !isServer && (await this.#server.hasFailed(replica, device, disk.isQuiet));
      // If the log refuses, the standby connects again.
      if (hasServerFailed) this.#server.reset();
      if (await this.#keeper.step(replica, hasServerFailed)) return true;
      if (mustWait) return false;
      if (await this.#keeper.maintain(replica)) return true;
      if (await grow(replica, () => this.#keeper.goAlone(replica))) return true;
      this.#failures.delete(copy.id);
      if (volume.isStandbyCurrent) this.#trouble = undefined;
    } catch (error) {
      if (error instanceof Waiting) throw error;
      this.#noteFailure(replica, serviceErrorFrom(error));
    }
    return false;
  }

  #noteFailure({ view, volume, copy, resource, isServer }: Replica, error: ServiceError): void {
    this.#failures.set(copy.id, { attempts: this.#attempts[resource.number], isDue: false, error });
    const isStaleStandby = !isServer && !volume.isStandbyCurrent;
    const mayBeDisk = !['copy-no-room', 'copy-lost', 'copy-deleted'].includes(error.reason);
    if (isStaleStandby && mayBeDisk)
      this.#trouble = { firstMs: this.#trouble?.firstMs ?? view.nowMs, lastMs: view.nowMs };
  }

  #isDiskBroken(nowMs: number): boolean {
    if (this.#trouble && nowMs - this.#trouble.lastMs > brokenMs) this.#trouble = undefined;
    return this.#trouble !== undefined && this.#trouble.lastMs - this.#trouble.firstMs >= replacedAfterMs;
  }

  async #observe(host: Host, view: ClusterView, replicas: readonly Replica[]): Promise<CopyObservation> {
    const offer = await this.#offer.observe(host, view, replicas);
    const states = await Promise.all(replicas.map(each => this.#stateOf(each)));
    const exports = replicas.some(({ isServer }) => isServer) && (await isExporting(host));
    return {
      replicas: states,
      offer,
      softwareObstacle: this.#offer.softwareObstacle,
      isDiskBroken: this.#isDiskBroken(view.nowMs),
      versions: this.#keeper.versions.status,
      heldBecause: this.#keeper.versions.heldBecause,
      use: exports ? await volumeUse(host, view) : undefined,
    };
  }

  async #stateOf({ volume, copy, isServer, resource }: Replica): Promise<ReplicaState> {
    const device = await resource.device.state();
    const note = await resource.note();
    const error = this.#failures.get(copy.id)?.error;
    return { volume, copy, isServer, device, wasInSync: note?.wasInSync === true, error };
  }
}

/** Whether a device should be connected to the other copy, and is not even trying. */
async function lacksPeer(view: ClusterView, replicas: readonly Replica[]): Promise<boolean> {
  const { standby, isStandbyHeld } = view.storage.volume ?? {};
  if (!standby || isStandbyHeld || isStandbyExcused(view)) return false;
  const states = await Promise.all(replicas.map(({ resource }) => resource.device.state()));
  return states.some(each => each?.connection === 'StandAlone');
}

/** The counters change all the time, and need no pass. */
const withoutCounters = (state: DeviceState | undefined) =>
  state && {
    ...state,
    isBusy: false,
    isStalled: false,
    transferredKib: 0,
    // Each further difference that a comparison finds must be saved.
    outOfSyncKib: Math.min(state.outOfSyncKib, isInSync(state) ? savedKibMax + 1 : 1),
  };

/** An agent that has just started may not have applied all entries on which the last one has acted. @throws Waiting */
async function refuseOldView(host: Host, { clusterId, storage }: ClusterView): Promise<void> {
  const saved = await textOrEmpty(host, versionFile);
  const present = `${clusterId} ${storage.version}`;
  const [savedCluster, savedVersion] = saved.split(' ');
  if (savedCluster === clusterId && Number(savedVersion) > storage.version)
    throw new Waiting('copy', 'waiting for the latest state of the cluster');
  if (saved !== present) await host.writeFile(versionFile, present, { mode: 0o600, isVolatile: true });
}

async function volumeUse(host: Host, view: ClusterView): Promise<VolumeUse> {
  const { sizeGib = 0, isStandbyCurrent: hasTwoCopies = false } = view.storage.volume ?? {};
  const size = await host.sizeOf(volumeFolder);
  const freeBytes = await host.roomIn(volumeFolder);
  if (!size || freeBytes === undefined) return { usedGib: 0, wantedGib: sizeGib };
  const usedGib = (size.bytes - freeBytes) / 2 ** 30;
  const wantedGib = wantedSizeGib({ sizeGib, usedGib, limitGib: growthLimitGib(view), hasTwoCopies });
  return { usedGib: twoDigitsOf(Math.ceil(usedGib)), wantedGib };
}

/** Deletes the copies that the log has given up, and releases the disks that it no longer names. Resolves with the folders that stay. */
async function tidyUp(
  host: Host,
  view: ClusterView,
  replicas: readonly Replica[],
): Promise<readonly string[]> {
  const { storage } = view;
  if (!storage.volume) return [];
  const { name } = storage.volume;
  const [first] = replicas;
  await stopIdleServer(host);
  if (first) await prepareServer(host, first.resource.device.path, name);
  const needed = [placeOn(view, view.self.id), ...everyCopyOf(storage.volume)];
  const kept = new Set(
    storage.volume.kept
      .filter(({ node }) => node === view.self.id)
      .map(({ disk, id }) => imageFolder(disk, name, id)),
  );
  const systemDisk = '';
  for (const disk of [systemDisk, ...(await mountedDisks(host))]) {
    for (const { folder } of await keptImages(host, view, disk)) kept.add(folder);
    const awaitsImage = (await replicas.find(({ copy }) => copy.disk === disk)?.image.exists()) === false;
    // A new standby takes one of them over.
    const givenUp = awaitsImage
      ? []
      : (await imagesOn(host, disk, name)).filter(id => isGivenUp(storage, id));
    for (const folder of givenUp.map(id => imageFolder(disk, name, id)))
      if (!kept.has(folder)) await new Image(host, folder).delete();
    const isNeeded = disk === systemDisk || needed.some(each => each.disk === disk);
    if (!isNeeded) await unmountDisk(host, disk);
  }
  return [...kept];
}
