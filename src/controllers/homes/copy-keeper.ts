// Carries out the steps of copy-plan.ts. Only this class tells the log whether the standby is current, and only it lets DRBD go on alone. It
// does one thing at a time, so the two cannot overtake each other.
import { isDeepStrictEqual } from 'node:util';
import { Backoff } from '../../host/backoff.ts';
import { isSystemStopping } from '../../host/systemd.ts';
import { mountDisk } from '../../integrations/drbd/disk.ts';
import { type DeviceState, hasLostDisk, isInSync } from '../../integrations/drbd/drbd.ts';
import { Image } from '../../integrations/drbd/image.ts';
import {
  hasShutDown,
  isExporting,
  keepExports,
  muteServer,
  prepareServer,
  startServer,
  stopServer,
} from '../../integrations/nfs/server.ts';
import { guardsStorage } from '../../integrations/nftables/table.ts';
import { isShuttingDown } from '../../model/drains.ts';
import { isIpv4 } from '../../model/home.ts';
import {
  canStandbyServe,
  isServed,
  isStandbyProven,
  memberAt,
  wantsHandover,
} from '../../model/placement.ts';
import { newProblem, sentenceOf } from '../../model/problems/catalogue.ts';
import { ServiceError } from '../../model/service-error.ts';
import type { ServiceRecord } from '../../model/state/command.ts';
import type { Copy, StorageChange } from '../../model/state/storage.ts';
import { isNear } from '../../model/time.ts';
import type { Context } from '../../reconcile/definition.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import { Comparison } from './comparison.ts';
import { type CopyFacts, type CopyStep, nextCopyStep } from './copy-plan.ts';
import { hasRoom, needData, needRoom } from './growth.ts';
import { repairVolume } from './repair.ts';
import { areSynchronous, creatorOf, linkOf, type Replica, reusableImage } from './replica.ts';
import type { Note } from './resource.ts';
import { KeptVersions, noteDifferences } from './versions.ts';

type Parts = Pick<Context, 'changeStorage' | 'catchUp' | 'view' | 'counterparts'>;

/** A snapshot of a running machine is recognised once it is this old. */
const stampIntervalMs = 3_600_000;
/** A volume that shuts down this often within the time is taken for damaged. */
const shutdowns = { max: 3, withinMs: 600_000 };

const lost = (what: string) => new ServiceError(newProblem('copy-lost', { what }));
const noLog = () =>
  new Waiting('copy', 'waiting for the leader to record which copy of the shared folders is current');

export class CopyKeeper {
  readonly versions: KeptVersions;
  readonly #parts: Parts;
  readonly #notify: (record: ServiceRecord) => void;
  /** Each attempt pauses all programs. */
  #handovers = new Backoff(60_000, 3_600_000);
  readonly #connections = [new Backoff(2000, 30_000), new Backoff(2000, 30_000)] as const;
  readonly #comparison = new Comparison();
  /** When XFS has recently shut the volume down. */
  #shutDownAtMs: readonly number[] = [];
  /** The copy of which this process has recorded that only it is current. A proposal with an unknown outcome ends that knowledge. */
  #aloneCopy: number | undefined;

  /** @param notify receives the events for the cluster's history */
  constructor(parts: Parts, notify: (record: ServiceRecord) => void) {
    this.#parts = parts;
    this.#notify = notify;
    this.versions = new KeptVersions(parts.counterparts);
  }

  /** Runs the next step. Resolves with false if there was none. @throws Waiting, ServiceError */
  async step(replica: Replica, hasServerFailed: boolean): Promise<boolean> {
    const { host, view, resource, isServer } = replica;
    if (isServer) await keepExports(host, view.nodes.map(({ ip }) => ip).filter(isIpv4));
    const facts = await observe(replica, hasServerFailed);
    let step = nextCopyStep(facts);
    // Without a leader, neither copy could serve afterwards.
    if (step === 'hand-over') {
      const isLastChance = view.nodes.some(node => node.id === view.self.id && isShuttingDown(node));
      const mayHandOver =
        (await this.#parts.catchUp()) && (isLastChance || this.#handovers.tryNow(view.nowMs));
      if (!mayHandOver) step = nextCopyStep({ ...facts, wantsHandover: false });
    }
    if (step === undefined) return false;
    if (step === 'connect' && !this.#connections[resource.number].tryNow(view.nowMs)) return false;
    if (['connect', 'serve'].includes(step) && !(await guardsStorage(host)))
      throw new Waiting('copy', 'waiting for the firewall');
    if (step === 'connect' && isServer && !(await this.versions.mayOverwriteStandby(replica))) return false;
    await this.#run(step, replica, facts);
    return true;
  }

  /** Renews the stamp, or takes a comparison one step further. Resolves with true if more steps may follow. @throws Waiting, ServiceError */
  async maintain(replica: Replica): Promise<boolean> {
    const { view, volume, resource, isServer } = replica;
    const note = await resource.note();
    // Only once no step is left is it certain that the peer has agreed.
    await resource.device.tune(areSynchronous(view) && note?.isSynchronous === true);
    const isStampDue = !isNear(view.wallMs, note?.stampedAtMs ?? 0, stampIntervalMs);
    if (isStampDue && (await this.#parts.catchUp())) {
      await this.#stamp(replica);
      return true;
    }
    if (isServer && (await this.versions.maintain(replica))) return true;
    const change = isServer && volume.isStandbyCurrent ? await this.#comparison.advance(replica) : undefined;
    if (change) await this.#commit(replica, change);
    return change !== undefined;
  }

  /**
   * Ends the connection of a server that is in use. A plain disconnect would suspend the device, and DRBD 8.4 never answers an empty flush
   * that its disk completes meanwhile (RQ_COMPLETION_SUSP in drbd_req.c). Only a power cycle would free the volume then.
   * @throws Waiting, ServiceError. The device is then suspended, as after any loss of the standby.
   */
  async goAlone(replica: Replica): Promise<void> {
    try {
      await this.#recordAlone(replica);
      await replica.resource.unfence();
    } finally {
      await replica.resource.disconnect();
    }
  }

  async #run(step: CopyStep, replica: Replica, { device, stamp }: CopyFacts): Promise<void> {
    const { host, view, volume, resource, image } = replica;
    const link = linkOf(replica);
    const isDiskLost = device !== undefined && hasLostDisk(device);
    switch (step) {
      case 'attach':
        return await attach(replica).catch(async error => {
          if (replica.isServer && canStandbyServe(view)) await this.#commit(replica, { kind: 'hand-over' });
          throw error;
        });
      case 'stamp':
        return await this.#stamp(replica);
      case 'reset':
        return await this.#reset(replica);
      case 'keep':
        await this.#needServer(replica);
        return await this.#commit(replica, { kind: 'keep-standby' });
      case 'connect':
        return link && (await resource.connect(link));
      case 'disconnect':
        return await resource.disconnect();
      case 'step-down':
        // Otherwise, the new server could suspend this device in the middle of the unmount.
        await resource.disconnect();
        return await resource.close();
      case 'close-failed':
        await this.#commit(replica, { kind: 'confirm', isStandbyCurrent: false });
        await resource.close();
        throw this.#diskFailed(replica);
      case 'promote':
        await this.#confirm(replica, true);
        return await resource.device.promote();
      case 'promote-alone':
        await noteDifferences(replica);
        await this.#confirm(replica, false);
        return await resource.device.promoteAlone(volume.isNew);
      case 'resume-alone':
        await this.#recordAlone(replica);
        // A handshake at this very moment would take the copies for equal.
        await resource.disconnect();
        return await resource.device.resume();
      case 'go-alone':
        return await this.goAlone(replica);
      case 'record-current':
        return await this.#confirm(replica, true);
      case 'record-stale':
        return await this.#confirm(replica, false).catch(async error => {
          // DRBD confirms writes while the standby has no disk, but not once it has no standby.
          await resource.disconnect();
          throw error;
        });
      case 'record-formatted':
        return await this.#commit(replica, { kind: 'formatted', atMs: Math.round(view.wallMs) });
      case 'serve':
        // systemd has stopped the server, and the agent is about to hand it over.
        if (await isSystemStopping(host)) throw new Waiting('copy', 'the machine is shutting down');
        await prepareServer(host, resource.device.path, volume.name);
        return await startServer(host);
      case 'unmount':
        return await this.#unmount(replica);
      case 'repair':
        return await this.#repair(replica);
      case 'hand-over':
        return await this.#handOver(replica);
      case 'take-over':
        return await this.#takeOver(replica);
      case 'resign':
        await stopConfirming(replica, device);
        return await this.#failOver(replica, isDiskLost ? 'has lost its disk' : 'may lack writes');
      case 'refuse':
        await stopConfirming(replica, device);
        if (isDiskLost) throw lost(`the disk with ${image.data} has failed`);
        throw lost(`${image.data} is ${faultOf(stamp)}`);
    }
  }

  async #stamp(replica: Replica): Promise<void> {
    const { view, copy, resource, image } = replica;
    const stamp = Math.max(Math.round(view.wallMs), 1 + Math.max(copy.stamp, ...(await image.stamps())));
    const { isSynchronous = false } = (await resource.note()) ?? {};
    // Each attempt leaves a file.
    await this.#needLatest(replica);
    await image.addStamp(stamp);
    await this.#commit(replica, { kind: 'stamp', id: copy.id, stamp, isSynchronous });
    await resource.remember({ stamp, stampedAtMs: view.wallMs });
    await image.removeStampsExcept(stamp);
  }

  /** Until a server is known to serve, any other copy is better than none. */
  async #needServer(replica: Replica): Promise<void> {
    const { view, resource, image } = replica;
    await resource.disconnect();
    await this.#needLatest(replica);
    if (!isServed(view)) throw lost(`${image.data} is another image of the copy than the log knows`);
  }

  async #reset(replica: Replica): Promise<void> {
    await this.#needServer(replica);
    await replica.resource.close();
    await replica.image.resetMetadata();
    await this.#stamp(replica);
  }

  async #unmount({ host, view }: Replica): Promise<void> {
    await muteServer(host);
    await stopServer(host);
    this.#notify({
      key: `shutdown ${view.self.id} ${Math.floor(view.wallMs / shutdowns.withinMs)}`,
      event: 'home.copy-damaged',
      message: sentenceOf(newProblem('volume-shut-down', { member: view.self.name })),
      fields: {},
    });
    this.#shutDownAtMs = [
      ...this.#shutDownAtMs.filter(atMs => view.nowMs - atMs < shutdowns.withinMs),
      view.nowMs,
    ];
    if (this.#shutDownAtMs.length >= shutdowns.max)
      throw new ServiceError(newProblem('volume-damaged', { why: 'XFS keeps shutting it down' }));
  }

  async #repair(replica: Replica): Promise<void> {
    if (await isExporting(replica.host)) await stopServer(replica.host);
    const { state, text, result } = await repairVolume(replica);
    if (state === 'running') throw new Waiting('copy', `repairing the file system: ${text}`);
    const outcome = result?.isLossy ? 'lossy' : 'repaired';
    await this.#commit(replica, { kind: 'repaired', outcome: result ? outcome : 'failed' });
    this.#shutDownAtMs = [];
  }

  async #handOver(replica: Replica): Promise<void> {
    const { host, resource } = replica;
    // The next server repeats the piece. If this member serves later, it must not take that for the end of its own.
    await resource.remember({ comparing: undefined });
    await stopServer(host);
    await resource.device.demote();
    // A standby that has just died would leave nobody to serve.
    if (!isInSync(await resource.device.state())) return;
    await this.#commit(replica, { kind: 'hand-over' });
    this.#handovers = new Backoff(60_000, 3_600_000);
  }

  async #takeOver(replica: Replica): Promise<void> {
    const { resource } = replica;
    // From here on, the server confirms nothing, and no resync can begin.
    await resource.disconnect();
    if ((await resource.device.state())?.disk === 'UpToDate')
      await this.#failOver(replica, 'did not respond');
  }

  /** @param why continues the name of the server */
  async #failOver(replica: Replica, why: string): Promise<void> {
    const { view, volume } = replica;
    await this.#commit(replica, { kind: 'fail-over' });
    const nameOf = (copy: Copy | undefined) => memberAt(view, copy)?.name ?? 'a removed machine';
    const from = nameOf(volume.server);
    const to = nameOf(volume.standby);
    this.#notify({
      key: `failover ${view.storage.version}`,
      event: 'home.failed-over',
      message: `${to} serves the shared folders now, because ${from} ${why}`,
      fields: {},
    });
  }

  #diskFailed({ view, image }: Replica): ServiceError {
    const problem = newProblem('copy-offline', { what: `the disk with ${image.data} has failed` });
    const key = `disk ${view.self.id} ${Math.floor(view.wallMs / (24 * 3_600_000))}`;
    this.#notify({
      key,
      event: 'home.copy-damaged',
      message: `${view.self.name}: ${sentenceOf(problem)}`,
      fields: {},
    });
    return new ServiceError(problem);
  }

  async #recordAlone(replica: Replica): Promise<void> {
    await noteDifferences(replica);
    // Only an operator can depose a server whose standby is stale, so an interrupted resync needs no leader.
    const isRecorded = !replica.volume.isStandbyCurrent && this.#aloneCopy === replica.copy.id;
    if (!isRecorded) await this.#confirm(replica, false);
  }

  async #confirm(replica: Replica, isStandbyCurrent: boolean): Promise<void> {
    this.#aloneCopy = undefined;
    await this.#commit(replica, { kind: 'confirm', isStandbyCurrent });
    if (!isStandbyCurrent) this.#aloneCopy = replica.copy.id;
  }

  async #needLatest({ view }: Replica): Promise<void> {
    if (!(await this.#parts.catchUp())) throw noLog();
    if ((await this.#parts.view()).storage.version !== view.storage.version) throw noLog();
  }

  async #commit({ view }: Replica, change: StorageChange): Promise<void> {
    if (!(await this.#parts.changeStorage(view.storage.version, change))) throw noLog();
  }
}

async function observe(replica: Replica, hasServerFailed: boolean): Promise<CopyFacts> {
  const { host, view, volume, resource, isServer } = replica;
  const state = await resource.device.state();
  const note = await resource.note();
  const link = linkOf(replica);
  // A device is never used before its stamp. So if it has no disk then, an attach has not finished.
  const device = state && hasLostDisk(state) && note?.stamp === undefined ? undefined : state;
  if (isInSync(device) && !note?.wasInSync) await resource.remember({ wasInSync: true });
  return {
    role: isServer ? 'server' : 'standby',
    volume,
    device,
    stamp: device ? await stampOf(replica, note) : 'old',
    hasPeer: link !== undefined,
    hasRightPeer: link !== undefined && isDeepStrictEqual(note?.link, link) && !note?.isUnfenced,
    isExporting: await isExporting(host),
    hasShutDown: isServer && (await hasShutDown(host)),
    isStandbyProven: isStandbyProven(view),
    wantsHandover: isServer && wantsHandover(view),
    hasServerFailed,
  };
}

async function stampOf({ copy, image }: Replica, note: Note | undefined): Promise<CopyFacts['stamp']> {
  const rightStamp = note?.stamp === undefined ? 'old' : 'fresh';
  if ([0, note?.stamp].includes(copy.stamp)) return rightStamp;
  const stamps = await image.stamps();
  if (stamps.includes(copy.stamp)) return rightStamp;
  return stamps.length > 0 && stamps.every(each => each < copy.stamp) ? 'wrong' : 'unknown';
}

function faultOf(stamp: CopyFacts['stamp']): string {
  if (stamp === 'wrong') return 'an earlier image of the copy';
  return stamp === 'unknown' ? 'another image of the copy than the log knows' : 'incomplete';
}

/** DRBD would go on confirming writes that only the standby has. The device stays open, because it alone remembers that its disk has failed. */
async function stopConfirming({ host }: Replica, device: DeviceState | undefined): Promise<void> {
  if (device?.isPrimary && !device.isSuspended) await stopServer(host);
}

async function attach(replica: Replica): Promise<void> {
  const { host, view, volume, copy, isServer, resource, image } = replica;
  await resource.close();
  await mountDisk(host, copy.disk);
  if (!(await image.exists())) await createImage(replica);
  await needData(image, view);
  // DRBD refuses a peer that is smaller than the device. Without the room, the copy may still fit, because the server has waited for it.
  const missingGib = isServer ? 0 : volume.sizeGib - (await image.reservedGib());
  if (missingGib > 0 && (await hasRoom(host, copy, missingGib))) await image.reserve(volume.sizeGib);
  await resource.attach(image);
}

async function createImage({ host, view, volume, copy, isServer, image }: Replica): Promise<void> {
  if (isServer && !volume.isNew) throw lost(`${image.folder} is missing`);
  // An unfinished attempt may have taken the room.
  await new Image(host, `${image.folder}.new`).delete();
  const former = isServer ? undefined : await reusableImage(host, view, copy.disk);
  if (former) return await image.adopt(former);
  await needRoom(host, view, copy, volume.sizeGib);
  await image.create(volume.sizeGib, isServer, creatorOf(view));
}
