// Observes and changes a device of the kernel's DRBD 8.4 (drbdsetup(8)). There is no drbd.conf, so nothing starts at boot without the log.
import { keepWriteThrough, refuseDiscards } from '../../host/block-queue.ts';
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { evictUsers } from '../../host/port-holders.ts';
import { runChecked } from '../../host/run-checked.ts';
import { runUnconfined, setKernelParameter } from '../../host/systemd.ts';
import { replicationPorts } from '../../model/home.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { ServiceError } from '../../model/service-error.ts';
import type { Copy } from '../../model/state/storage.ts';

type DeviceIndex = Copy['deviceIndex'];

/** The states have DRBD's own names (DRBD 8.4 User's Guide, "Checking DRBD status"). */
export interface DeviceState {
  readonly connection: string;
  readonly isPrimary: boolean;
  readonly disk: string;
  readonly peerDisk: string;
  /** A primary that has lost its peer holds all writes back. */
  readonly isSuspended: boolean;
  /** Set during a resync. */
  readonly syncedPercent?: number;
  /** What the peer lacks, or has differently. */
  readonly outOfSyncKib: number;
  /** Whether a request waits for this machine's disk. */
  readonly isBusy: boolean;
  /** Whether a request waits for neither a disk nor a resume. If that lasts, DRBD has lost it (see `CopyKeeper.goAlone`). */
  readonly isStalled: boolean;
  /** Changes whenever that disk has read or written something. */
  readonly transferredKib: number;
}

/** Far from the numbers that people choose. */
export const minorOf = (index: DeviceIndex) => 140 + index;
export const deviceOf = (index: DeviceIndex) => `/dev/drbd${minorOf(index)}`;
const resourceOf = (index: DeviceIndex) => `clusteros-${index}`;

/** Parses /proc/drbd. Returns undefined if the device does not exist. */
export function stateIn(text: string, index: DeviceIndex): DeviceState | undefined {
  const own = text.split(/^(?= *\d+: cs:)/m).find(each => each.trimStart().startsWith(`${minorOf(index)}:`));
  if (own === undefined) return undefined;
  // Without a disk and a connection, the line is only "cs:Unconfigured".
  const [, connection = 'StandAlone', role, disk = 'Diskless', peerDisk = 'DUnknown', flag] =
    /cs:(\w+) ro:(\w+)\/\w+ ds:(\w+)\/(\w+) . ([rs])/.exec(own) ?? [];
  const numberAfter = (label: string) => Number(new RegExp(`\\s${label}: *(\\d+)`).exec(own)?.[1] ?? 0);
  // A handshake that waits for the open requests has a reference to the disk.
  const idleReferences = /^WF(ReportParams|BitMapS)$/.test(connection) ? 1 : 0;
  const areDisksIdle = numberAfter('lo') <= idleReferences && numberAfter('pe') === 0;
  return {
    connection,
    isPrimary: role === 'Primary',
    disk,
    peerDisk,
    isSuspended: flag === 's',
    ...(own.includes("sync'ed:") && { syncedPercent: numberAfter("sync'ed") }),
    outOfSyncKib: numberAfter('oos'),
    isBusy: numberAfter('lo') > 0,
    isStalled: numberAfter('ap') > 0 && areDisksIdle && flag !== 's',
    transferredKib: numberAfter('dw') + numberAfter('dr'),
  };
}

/** Whether each write reaches an up-to-date disk of the peer. */
export const isPeerCurrent = (state: DeviceState | undefined): boolean =>
  /^(Connected|Verify[ST])$/.test(state?.connection ?? '') && state?.peerDisk === 'UpToDate';

export const isInSync = (state: DeviceState | undefined): boolean =>
  isPeerCurrent(state) && state?.disk === 'UpToDate';

export const isComparing = (state: DeviceState | undefined): boolean =>
  state?.connection.startsWith('Verify') === true;

/** DRBD detaches a disk at its first error. */
export const hasLostDisk = ({ disk }: DeviceState): boolean => disk === 'Failed' || disk === 'Diskless';

const diskOptions = [
  '--on-io-error=detach',
  // A write to an extent that is not in the activity log costs a flush. This is the most that the log holds: 25 GiB.
  '--al-extents=6433',
  // A write waits behind what a resync has in flight. So that is what the link moves in 0.3 s, whether it is WiFi or Ethernet.
  '--c-fill-target=0',
  '--c-delay-target=3',
  '--resync-rate=1M',
  '--c-max-rate=2G',
  // While programs use the folders, a resync slows down to this.
  '--c-min-rate=40M',
];

const netOptions = [
  // A write is confirmed when both disks have it.
  '--protocol=C',
  // WiFi and full load delay an answer by seconds. The two timeouts are in tenths of a second.
  '--ping-int=10',
  '--ping-timeout=50',
  '--timeout=90',
  '--connect-int=3',
  '--max-buffers=8000',
  // A resync sends only the blocks that differ, so the free part of a young volume costs no traffic.
  '--csums-alg=sha256',
  '--verify-alg=sha256',
  // Only the copy that the log names is ever primary, so it wins.
  '--after-sb-1pri=discard-secondary',
  '--always-asbp=yes',
  '--cram-hmac-alg=sha256',
];

/** For a unit that runs DRBD's programs. They lock a file in a folder where any user could create it first. */
const ownLocks = 'TemporaryFileSystem=/run/lock';

const idleWaitS = 10;
export const sectorsPerGib = 2 ** 21;

export const silentDisk = () =>
  new ServiceError(newProblem('copy-offline', { what: 'the disk with its copy does not respond' }));

/** The two ends of a connection. `pair` names both copies, so that DRBD refuses any other. It is no secret: the firewall keeps strangers out. */
export interface Link {
  readonly ownIp: string;
  readonly peerIp: string;
  readonly pair: string;
  /** Whether each write is durable on both copies when it completes. `pair` includes this, so both ends have agreed on it. */
  readonly isSynchronous: boolean;
}

/** All changes throw a ServiceError if they fail. */
export class Device {
  readonly #host: Host;
  readonly #index: DeviceIndex;
  readonly path: string;

  constructor(host: Host, index: DeviceIndex) {
    this.#host = host;
    this.#index = index;
    this.path = deviceOf(index);
  }

  async state(): Promise<DeviceState | undefined> {
    return stateIn(await textOrEmpty(this.#host, '/proc/drbd'), this.#index);
  }

  /**
   * @param data the block device with the file system
   * @param metadata the block device for DRBD's own records
   * @param isSynchronous whether each write to `data` is durable when it completes, so that DRBD need not flush it
   */
  async attach(data: string, metadata: string, isSynchronous: boolean): Promise<void> {
    const minor = String(minorOf(this.#index));
    // The kernel would ask drbdadm what to do. A helper that does nothing leaves the writes suspended until the agent has asked the log.
    await setKernelParameter(this.#host, '/sys/module/drbd/parameters/usermode_helper', '/bin/true');
    await this.#setup('new-resource', resourceOf(this.#index));
    await this.#setup('new-minor', resourceOf(this.#index), minor, '0');
    await runUnconfined(
      this.#host,
      ['drbdmeta', minor, 'v08', metadata, 'flex-external', 'apply-al'],
      [ownLocks],
    );
    await this.#setup(
      'attach',
      minor,
      data,
      metadata,
      'flexible',
      ...diskOptions,
      `--disk-flushes=${isSynchronous ? 'no' : 'yes'}`,
    );
  }

  /** DRBD resets these at each connection and each resize. @param isSynchronous whether the file system may do without flushes */
  async tune(isSynchronous: boolean): Promise<void> {
    await keepWriteThrough(this.#host, this.path, isSynchronous);
    await refuseDiscards(this.#host, this.path);
  }

  async connect(link: Link): Promise<void> {
    await evictUsers(this.#host, replicationPorts);
    if (!link.isSynchronous) await keepWriteThrough(this.#host, this.path, false);
    // From now on, losing the peer suspends all writes.
    await this.#setup('disk-options', this.path, '--fencing=resource-and-stonith');
    const options = [...netOptions, `--shared-secret=${link.pair}`];
    await this.#setup('connect', resourceOf(this.#index), ...this.#ends(link), ...options);
  }

  /** Without --force, the peers would agree that the primary goes on alone, and the log would not know. */
  async disconnect(link: Link | undefined): Promise<void> {
    const { connection = 'StandAlone' } = (await this.state()) ?? {};
    if (link && connection !== 'StandAlone') await this.#setup('disconnect', ...this.#ends(link), '--force');
  }

  /** Until the next {@link connect}, the device goes on without its peer. */
  unfence(): Promise<void> {
    return this.#setup('disk-options', this.path, '--fencing=dont-care');
  }

  promote(): Promise<void> {
    return this.#setup('primary', this.path);
  }

  /**
   * Call this while disconnected. --force would also do, but makes DRBD forget which changes the peer lacks.
   * @param isNew set for a copy that has never been primary, and so counts as inconsistent
   */
  async promoteAlone(isNew: boolean): Promise<void> {
    await this.unfence();
    await this.#setup('primary', this.path, ...(isNew ? ['--force'] : []));
  }

  demote(): Promise<void> {
    return this.#setup('secondary', this.path);
  }

  /** Confirms the writes that were held back. */
  resume(): Promise<void> {
    return this.#setup('resume-io', this.path);
  }

  /** Fails the writes that were held back. */
  async abandon(): Promise<void> {
    // The kernel panics if the disk completes a request after a forced detach (drbd_request_endio).
    for (let waitedS = 0; (await this.state())?.isBusy; waitedS++) {
      if (waitedS === idleWaitS) throw silentDisk();
      await this.#host.pause(1000);
    }
    await this.#setup('detach', this.path, '--force');
    await this.resume();
  }

  /** Starts to compare this part of the copies. */
  compare(fromGib: number, toGib: number): Promise<void> {
    return this.#setup(
      'verify',
      this.path,
      `--start=${fromGib * sectorsPerGib}`,
      `--stop=${toGib * sectorsPerGib}`,
    );
  }

  /** The new part is zeros on both copies, so it needs no resync. */
  resize(isAlone: boolean): Promise<void> {
    return this.#setup('resize', this.path, isAlone ? '--assume-peer-has-space' : '--assume-clean');
  }

  remove(): Promise<void> {
    return this.#setup('down', resourceOf(this.#index));
  }

  #ends({ ownIp, peerIp }: Link): readonly string[] {
    return [
      `ipv4:${ownIp}:${replicationPorts[this.#index]}`,
      `ipv4:${peerIp}:${replicationPorts[1 - this.#index]}`,
    ];
  }

  async #setup(...args: readonly string[]): Promise<void> {
    await runChecked(this.#host, 'drbdsetup', args);
  }
}
