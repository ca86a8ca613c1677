// Notices that the server, or a disk, has stopped working. All times here only decide when to act: acting too early costs a pause, and no write.
import { Backoff } from '../../host/backoff.ts';
import { isMounted, writeFailure } from '../../host/home-mount.ts';
import { type DeviceState, isInSync } from '../../integrations/drbd/drbd.ts';
import { isHere } from '../../model/drains.ts';
import { canStandbyServe, memberAt } from '../../model/placement.ts';
import { messageOf } from '../../model/service-error.ts';
import type { Context } from '../../reconcile/definition.ts';
import type { Replica } from './replica.ts';

/** How long the standby waits for a server that is offline, and for one whose agent responds. A gap of 20 s must pass without a failover. */
const patienceMs = { offline: 30_000, online: 60_000 };
/** Each member's health check writes every 30 s. */
const quietMs = 40_000;
/** A longer interval between two looks is a stall of this agent. */
const lookIntervalMsMax = 20_000;

/** Adds up the time between calls. */
class Stopwatch {
  elapsedMs = 0;
  #lastMs: number | undefined;

  /** @param counts whether the time since the last call counts */
  tick(nowMs: number, counts = true): void {
    if (counts) this.elapsedMs += Math.min(lookIntervalMsMax, Math.max(0, nowMs - (this.#lastMs ?? nowMs)));
    this.#lastMs = nowMs;
  }
}

/** Follows the counters of one device. */
export class DiskWatch {
  #transferredKib: number | undefined;
  #quiet = new Stopwatch();
  #busy = new Stopwatch();
  #stalled = new Stopwatch();

  look(device: DeviceState | undefined, nowMs: number): void {
    const hasMoved = !device || device.transferredKib !== this.#transferredKib;
    if (hasMoved) this.#quiet = new Stopwatch();
    if (hasMoved || !device.isBusy) this.#busy = new Stopwatch();
    if (hasMoved || !device.isStalled) this.#stalled = new Stopwatch();
    this.#transferredKib = device?.transferredKib;
    for (const each of [this.#quiet, this.#busy, this.#stalled]) each.tick(nowMs);
  }

  /** Whether nothing has been read or written for a while. */
  get isQuiet(): boolean {
    return this.#quiet.elapsedMs >= quietMs;
  }

  /** Whether requests have been waiting all that time. */
  get isHanging(): boolean {
    return this.#busy.elapsedMs >= quietMs;
  }

  /** Whether requests have been open all that time, although no disk had them. */
  get hasLostRequests(): boolean {
    return this.#stalled.elapsedMs >= quietMs;
  }
}

/**
 * The standby's judgement of the server. A server that has lost its standby records that at once. So if the log stays as it is, that server
 * is off, cut off or stuck. The agent alone does not count, because the kernel serves without it.
 */
export class ServerWatch {
  readonly #catchUp: Context['catchUp'];
  /** Runs while the server is in doubt, and could have reached the log. */
  #doubt: Stopwatch | undefined;
  /** If the fault is in the file system itself, the other member fails in the same way. */
  readonly #whileConnected = new Backoff(600_000, 6 * 3_600_000);

  constructor(catchUp: Context['catchUp']) {
    this.#catchUp = catchUp;
  }

  get isInDoubt(): boolean {
    return this.#doubt !== undefined;
  }

  reset(): void {
    this.#doubt = undefined;
  }

  /** Call this every few seconds while {@link isInDoubt}. @param isQuiet of the standby's {@link DiskWatch} */
  async hasFailed(replica: Replica, device: DeviceState | undefined, isQuiet: boolean): Promise<boolean> {
    const { view, volume } = replica;
    const server = memberAt(view, volume.server);
    const isOnline = server !== undefined && isHere(server);
    const isAble = canStandbyServe(view) && server?.id !== view.self.id && device?.isBusy === false;
    const isLost = !isInSync(device) && device?.connection !== 'Connected';
    const isSilent = isAble && (isLost || (isQuiet && (await refusesWrites(replica))));
    const isInDoubt = isSilent || (!isOnline && volume.isStandbyCurrent);
    if (!isInDoubt) {
      this.reset();
      return false;
    }
    const hasLog = await this.#catchUp();
    this.#doubt ??= new Stopwatch();
    this.#doubt.tick(view.nowMs, hasLog);
    const isDue = this.#doubt.elapsedMs >= patienceMs[isOnline ? 'online' : 'offline'];
    if (!isSilent || !hasLog || !isDue) return false;
    return isLost || this.#whileConnected.tryNow(view.nowMs);
  }
}

async function refusesWrites({ host, view }: Replica): Promise<boolean> {
  if (!(await isMounted(host))) return false;
  const failure = await writeFailure(host, view.self.name).catch(messageOf);
  return failure !== undefined;
}
