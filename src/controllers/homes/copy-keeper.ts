// Carries out the steps of copy-plan.ts. Only this class tells the log whether the standby is current, and only it lets DRBD go on alone. It
// does one thing at a time, so the two cannot overtake each other.
import { isDeepStrictEqual } from 'node:util';
import { Backoff } from '../../host/backoff.ts';
import { wasComparisonInterrupted } from '../../integrations/drbd/differences.ts';
import { mountDisk } from '../../integrations/drbd/disk.ts';
import { type DeviceState, hasLostDisk, isInSync } from '../../integrations/drbd/drbd.ts';
import { Image } from '../../integrations/drbd/image.ts';
import {
  isExporting,
  keepExports,
  prepareServer,
  startServer,
  stopServer,
} from '../../integrations/nfs/server.ts';
import { guardsStorage } from '../../integrations/nftables/table.ts';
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
import { type CopyFacts, type CopyStep, nextCopyStep } from './copy-plan.ts';
import { needData, needRoom } from './growth.ts';
import { creatorOf, linkOf, type Replica } from './replica.ts';

type Parts = Pick<Context, 'changeStorage' | 'catchUp' | 'view'>;

/** A snapshot of a running machine is recognised once it is this old. */
const stampIntervalMs = 3_600_000;
/** A comparison reads both copies. Debian checks its RAID arrays and ZFS pools as often. */
const compareIntervalMs = 30 * 24 * 3_600_000;

const lost = (what: string) => new ServiceError(newProblem('copy-lost', { what }));
const noLog = () =>
  new Waiting('copy', 'waiting for the leader to record which copy of the shared folders is current');

export class CopyKeeper {
  readonly #parts: Parts;
  readonly #notify: (record: ServiceRecord) => void;
  /** Each attempt pauses all programs. */
  #handovers = new Backoff(60_000, 3_600_000);
  readonly #connections = [new Backoff(2000, 30_000), new Backoff(2000, 30_000)] as const;
  readonly #comparisons = new Backoff(30_000, 3_600_000);
  /** The copy of which this process has recorded that only it is current. A proposal with an unknown outcome ends that knowledge. */
  #aloneCopy: number | undefined;

  /** @param notify receives the events for the cluster's history */
  constructor(parts: Parts, notify: (record: ServiceRecord) => void) {
    this.#parts = parts;
    this.#notify = notify;
  }

  /** Runs the next step. Resolves with false if there was none. @throws Waiting, ServiceError */
  async step(replica: Replica, hasServerFailed: boolean): Promise<boolean> {
    const { host, view, resource, isServer } = replica;
    if (isServer) await keepExports(host, view.nodes.map(({ ip }) => ip).filter(isIpv4));
    const facts = await observe(replica, hasServerFailed);
    let step = nextCopyStep(facts);
    // Without a leader, neither copy could serve afterwards.
    if (step === 'hand-over') {
      const mayHandOver = (await this.#parts.catchUp()) && this.#handovers.tryNow(view.nowMs);
      if (!mayHandOver) step = nextCopyStep({ ...facts, wantsHandover: false });
    }
    if (step === undefined) return false;
    if (step === 'connect' && !this.#connections[resource.number].tryNow(view.nowMs)) return false;
    if (['connect', 'serve'].includes(step) && !(await guardsStorage(host)))
      throw new Waiting('copy', 'waiting for the firewall');
    await this.#run(step, replica, facts);
    return true;
  }

  /** Renews the stamp, or takes a comparison one step further. Resolves with true if the log has changed. @throws Waiting, ServiceError */
  async maintain(replica: Replica): Promise<boolean> {
    const { host, view, volume, copy, resource, isServer } = replica;
    const isStampDue = !isNear(view.wallMs, copy.stamp, stampIntervalMs);
    if (isStampDue && (await this.#parts.catchUp())) {
      await this.#stamp(replica);
      return true;
    }
    const device = await resource.device.state();
    const isDue = !isNear(view.wallMs, volume.comparedAtMs, compareIntervalMs);
    const canCompare = isServer && volume.isStandbyCurrent && device?.connection === 'Connected';
    if (!isDue || !canCompare) return false;
    const note = await resource.note();
    const hasCompared = note?.isComparing && !(await wasComparisonInterrupted(host, resource.device));
    if (hasCompared) {
      await this.#commit(replica, { kind: 'compared', atMs: Math.round(view.wallMs) });
      await resource.remember({ isComparing: false });
      return true;
    }
    if (!this.#comparisons.tryNow(view.nowMs)) return false;
    await resource.device.compare();
    await resource.remember({ isComparing: true });
    return false;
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
        await prepareServer(host, resource.device.path, volume.name);
        return await startServer(host);
      case 'hand-over':
        return await this.#handOver(replica);
      case 'take-over':
        // From here on, the server confirms nothing, and no resync can begin.
        await resource.disconnect();
        if ((await resource.device.state())?.disk === 'UpToDate')
          await this.#failOver(replica, 'did not respond');
        return;
      case 'resign':
        await stopConfirming(replica, device);
        await this.#failOver(
          replica,
          device && hasLostDisk(device) ? 'has lost its disk' : 'may lack writes',
        );
        return;
      case 'refuse':
        await stopConfirming(replica, device);
        if (device && hasLostDisk(device)) throw lost(`the disk with ${image.data} has failed`);
        throw lost(`${image.data} is ${stamp === 'wrong' ? 'an earlier image of the copy' : 'incomplete'}`);
    }
  }

  async #stamp(replica: Replica): Promise<void> {
    const { view, copy, resource, image } = replica;
    const stamp = Math.round(view.wallMs);
    // Each attempt leaves a file.
    await this.#needLatest(replica);
    await image.addStamp(stamp);
    await this.#commit(replica, { kind: 'stamp', id: copy.id, stamp });
    await resource.remember({ stamp });
    await image.removeStampsExcept(stamp);
  }

  async #reset(replica: Replica): Promise<void> {
    const { view, resource, image } = replica;
    await resource.disconnect();
    await this.#needLatest(replica);
    // Until then, an old copy is better than none.
    if (!isServed(view)) throw lost(`${image.data} is an earlier image of the copy`);
    await resource.close();
    await image.resetMetadata();
    await this.#stamp(replica);
  }

  async #handOver(replica: Replica): Promise<void> {
    const { host, resource } = replica;
    // The next server compares again. If this member serves later, it must not take that for the end of its own comparison.
    await resource.remember({ isComparing: false });
    await stopServer(host);
    await resource.device.demote();
    // A standby that has just died would leave nobody to serve.
    if (!isInSync(await resource.device.state())) return;
    await this.#commit(replica, { kind: 'hand-over' });
    this.#handovers = new Backoff(60_000, 3_600_000);
  }

  /** @param why continues the name of the server */
  async #failOver(replica: Replica, why: string): Promise<void> {
    const { view, volume } = replica;
    await this.#commit(replica, { kind: 'fail-over' });
    const nameOf = (copy: Copy | undefined) => memberAt(view, copy)?.name ?? 'a removed member';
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
  const { host, view, volume, copy, resource, image, isServer } = replica;
  const state = await resource.device.state();
  const note = await resource.note();
  const link = linkOf(replica);
  // A device is never used before its stamp. So if it has no disk then, an attach has not finished.
  const device = state && hasLostDisk(state) && note?.stamp === undefined ? undefined : state;
  if (isInSync(device) && !note?.wasInSync) await resource.remember({ wasInSync: true });
  const isRight = !device || [0, note?.stamp].includes(copy.stamp) || (await image.hasStamp(copy.stamp));
  const rightStamp = note?.stamp === undefined ? 'old' : 'fresh';
  return {
    role: isServer ? 'server' : 'standby',
    volume,
    device,
    stamp: isRight ? rightStamp : 'wrong',
    hasPeer: link !== undefined,
    hasRightPeer: link !== undefined && isDeepStrictEqual(note?.link, link) && !note?.isUnfenced,
    isExporting: await isExporting(host),
    isStandbyProven: isStandbyProven(view),
    wantsHandover: isServer && wantsHandover(view),
    hasServerFailed,
  };
}

/** DRBD would go on confirming writes that only the standby has. The device stays open, because it alone remembers that its disk has failed. */
async function stopConfirming({ host }: Replica, device: DeviceState | undefined): Promise<void> {
  if (device?.isPrimary && !device.isSuspended) await stopServer(host);
}

async function attach({ host, view, volume, copy, isServer, resource, image }: Replica): Promise<void> {
  await resource.close();
  await mountDisk(host, copy.disk);
  if (!(await image.exists())) {
    if (isServer && !volume.isNew) throw lost(`${image.folder} is missing`);
    // An unfinished attempt may have taken the room.
    await new Image(host, `${image.folder}.new`).delete();
    await needRoom(host, copy, volume.sizeGib);
    await image.create(volume.sizeGib, isServer, creatorOf(view));
  }
  // DRBD refuses a peer that is smaller than the volume has become meanwhile.
  await needData(image, view);
  if (!isServer && (await image.reservedGib()) < volume.sizeGib) await image.reserve(volume.sizeGib);
  await resource.attach(image);
}
