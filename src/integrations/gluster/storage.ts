// Reconciles the `storage` role: runs GlusterFS on this member, which stores a copy of the home folders. Only the coordinator changes the
// volume, because GlusterFS allows only one change at a time.

import { basename, dirname } from 'node:path';
import type { Host } from '../../host/host.ts';
import { entriesAt } from '../../host/owners.ts';
import { isActive } from '../../host/systemd.ts';
import { copyHas, storageMembers, storageReport } from '../../model/home.ts';
import { ServiceError } from '../../model/service-error.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import { action, failure, type Step, waiting } from '../../reconcile/step.ts';
import { copiesOn, missingRenumbering, ownStorageId, whoWouldMissAChange } from './addresses.ts';
import { ensureCertificate, hasCertificate, missingLinks } from './certificate.ts';
import { newVolumeOptions, volumeOptions } from './consistency.ts';
import type { Coordinator } from './coordinator.ts';
import { allowStop, isDiskMissing, isMovingCopy, mountDisk, wantsToStopCopy } from './disk.ts';
import { storageFacts } from './facts.ts';
import { gluster, peersOn, placeOn, probePeer, type Volume, volumeOn } from './gluster.ts';
import { glusterPortTimeoutMs, silenceTimeoutS } from './limits.ts';
import { files, glusterdPort, volumeName } from './names.ts';
import { missingOwnerStep } from './owner.ts';
import { decideHome, homeDisruptions, isCoordinator } from './placement.ts';
import { missingDropInStep, type Processes } from './processes.ts';
import { observeSpace, reservePercent } from './space.ts';

interface Desired {
  readonly ip: string;
  /** Addresses of the storage members, oldest assignment first. */
  readonly storage: readonly string[];
  /** Addresses of the other storage members that are alive and have not reported an error. */
  readonly awaited: readonly string[];
  /** Whether another member serves the volume, or has a copy while this one has none. */
  readonly isElsewhere: boolean;
  /** Whether the leader still has to choose more storage members. */
  readonly isIncomplete: boolean;
  /** Names of the members that have a copy but are down. */
  readonly copiesAway: readonly string[];
  readonly options: Readonly<Record<string, string>>;
}

interface Observed {
  readonly volume: Volume | undefined;
  /** Addresses of the machines in the GlusterFS pool. */
  readonly peers: readonly string[];
  /** Addresses of the machines that GlusterFS considers connected but that are not responding. */
  readonly silent: readonly string[];
  /** Addresses of the other storage members whose glusterd accepts connections. */
  readonly reachable: readonly string[];
}

export function desiredIn(view: ClusterView): Desired {
  const members = storageMembers(view);
  const alive = members.filter(({ state }) => state === 'alive');
  const hasOwnCopy = members.some(each => each.id === view.self.id && hasCopy(each));
  return {
    ip: view.self.ip,
    storage: members.map(({ ip }) => ip),
    awaited: alive
      .filter(each => each.id !== view.self.id && storageReport(each)?.state !== 'failing')
      .map(({ ip }) => ip),
    copiesAway: members.filter(each => each.state !== 'alive' && hasCopy(each)).map(({ name }) => name),
    isElsewhere: members.some(
      each =>
        each.id !== view.self.id && hasCopy(each) && (!hasOwnCopy || storageReport(each)?.state === 'ready'),
    ),
    isIncomplete: decideHome(view).some(({ kind }) => kind === 'assign'),
    options: optionsFor(view),
  };
}

async function observePeers(host: Host, { storage, ip }: Desired): Promise<Omit<Observed, 'volume'>> {
  const peers = await peersOn(host);
  const others = [...new Set([...storage, ...peers.map(each => each.ip)])].filter(each => each !== ip);
  const accepting = await Promise.all(
    others.map(each => host.accepts(each, glusterdPort, glusterPortTimeoutMs)),
  );
  const reachable = others.filter((_, at) => accepting[at]);
  return {
    peers: peers.map(each => each.ip),
    silent: peers.filter(each => each.isConnected && !reachable.includes(each.ip)).map(each => each.ip),
    reachable: reachable.filter(each => storage.includes(each)),
  };
}

/** Returns the next step needed to serve a copy on this member; undefined if none is needed. */
export async function missingStorageStep(
  host: Host,
  view: ClusterView,
  processes: Processes,
  coordinator: Coordinator,
): Promise<Step | undefined> {
  const own = storageMembers(view).find(({ id }) => id === view.self.id);
  if (own && (await wantsToStopCopy(host)) && homeDisruptions(view, own).length === 0)
    return action('copy', 'take the copy offline to move it to another disk', allowStop);
  if (await isMovingCopy(host)) return waiting('copy', 'the copy is moving to another disk');
  if (await isDiskMissing(host)) return action('volume', `mount ${files.private}`, mountDisk);
  const claim = await missingOwnerStep(host, view);
  if (claim) return claim;
  if (!(await hasCertificate(host, view)) || (await missingLinks(host)).length > 0)
    return action('certificate', 'create the certificate', () => ensureCertificate(host, view));
  if (!(await host.listFolder(dirname(files.copy))).includes(basename(files.copy)))
    return action('volume', `create ${files.copy}`, async () => {
      await host.ensureFolder(files.private, { mode: 0o700 });
      await host.ensureFolder(files.copy, { mode: 0o755 });
    });
  const dropIn = await missingDropInStep(host);
  if (dropIn) return dropIn;
  const renumbering = await missingRenumbering(host, view);
  if (renumbering) return renumbering;
  if (!(await isActive(host, 'glusterd'))) return processes.start(view);
  if ((await ownStorageId(host)) === undefined)
    return action('glusterd', 'create the ID of glusterd', () => gluster(host, 'system:: uuid get'));
  const desired = desiredIn(view);
  const volume = await volumeOn(host);
  const isServed = volume?.isStarted === true && volume.copies.includes(desired.ip);
  // The copy comes first, because a change to the volume can wait for a long time.
  const restart = isServed ? await processes.missingStep(host, view, volume) : undefined;
  if (restart) return restart;
  const naming = isServed ? await missingAddressStep(host, volume, desired) : undefined;
  if (naming) return naming;
  if (!isCoordinator(view))
    return isServed ? undefined : waiting('volume', 'waiting to be added to the GlusterFS volume');
  const [step] = planVolume(desired, { volume, ...(await observePeers(host, desired)) });
  const late = step && (await whoWouldMissAChange(host, view, desired.awaited));
  if (late) return waiting('volume', `waiting for GlusterFS on ${late} to reconnect`);
  return step && { ...step, run: () => coordinator.change(host, view, () => step.run(host)) };
}

/** A name stops resolving when its member is removed. GlusterFS must know the address by then, to find the copy that it has to replace. */
async function missingAddressStep(
  host: Host,
  { copies }: Volume,
  { awaited }: Desired,
): Promise<Step | undefined> {
  const peers = await peersOn(host);
  if (!peers.every(each => each.isConnected && each.hasJoined)) return undefined;
  const unknown = awaited.find(
    ip => copies.includes(ip) && !peers.some(each => each.ip === ip && each.isKnownByAddress),
  );
  return unknown === undefined ? undefined : probeStep(unknown);
}

const probeStep = (ip: string) => action('volume', `connect to ${ip}`, host => probePeer(host, ip));

/** Makes this machine's copy unreachable for users, also if it is left over from an earlier role. */
export async function hideCopy(host: Host): Promise<void> {
  if ((await host.listFolder(files.private)).length === 0) return;
  const { mode = 0o700 } = (await entriesAt(host, [`${files.private}/`])).get(`${files.private}/`) ?? {};
  if (mode !== 0o700) await host.ensureFolder(files.private, { mode: 0o700 });
}

const hasCopy = (node: ViewNode) => copyHas(node, 'copy');

export async function observeCopy(host: Host): ReturnType<typeof observeSpace> {
  const { conditions, status } = await observeSpace(host);
  // This folder appears when the copy is first served.
  const isThere = (await host.listFolder(`${files.copy}/.glusterfs`)).includes('00');
  const isNew = (await host.readFile(files.complete)) === undefined;
  const [storageId, copies] = [await ownStorageId(host), await copiesOn(host)];
  return {
    conditions: [
      ...(isThere ? ['copy' as const] : []),
      ...(isNew ? ['rebuilding' as const] : []),
      ...conditions,
    ],
    status: {
      ...status,
      ...(storageId && {
        storageId,
        copyIds: copies.map(({ id }) => id),
        copyIps: copies.map(({ ip }) => ip),
      }),
    },
  };
}

/** Returns the volume options. They block addresses outside the cluster. */
function optionsFor(view: ClusterView): Readonly<Record<string, string>> {
  return {
    'client.ssl': 'on',
    'server.ssl': 'on',
    // A client reopens its files as root when a copy has restarted. If that is refused, open files fail after the second restart.
    'server.root-squash': 'off',
    // Each of these timers ends a silent connection, and programs get errors when they have lost two of the three copies.
    'network.ping-timeout': String(silenceTimeoutS),
    'client.tcp-user-timeout': String(silenceTimeoutS),
    'server.tcp-user-timeout': String(silenceTimeoutS),
    // Number of seconds between scans for files that are missing from a copy. The default is 600.
    'cluster.heal-timeout': '30',
    ...volumeOptions,
    // Allow writes only while at least two of the three copies are available. Otherwise, the same file could be changed on both sides of a
    // network partition.
    'cluster.quorum-type': 'auto',
    'storage.reserve': String(reservePercent(view)),
    // At the default level, every query adds pages to the logs.
    'diagnostics.brick-log-level': 'WARNING',
    'diagnostics.client-log-level': 'WARNING',
    'auth.allow': view.nodes
      .map(({ ip }) => ip)
      .sort()
      .join(','),
  };
}

/**
 * Plans the changes to the volume. If possible, creates the volume with all its replicas, because adding a replica later interrupts
 * programs that use the files. Members that are down or failing are skipped, and their replicas are added later.
 */
export function planVolume(
  { ip, storage, awaited, isIncomplete, copiesAway, isElsewhere, options }: Desired,
  { volume, peers, silent, reachable }: Observed,
): readonly Step[] {
  // A change made now would block on the unreachable machines, and GlusterFS would reject all other changes for minutes.
  if (silent.length > 0)
    return [
      waiting(
        'volume',
        `waiting for GlusterFS to detect that it has lost contact with ${silent.join(' and ')}`,
      ),
    ];
  const change = (summary: string, command: string) =>
    action('volume', summary, host => gluster(host, command));
  const joining = reachable.find(each => !peers.includes(each));
  if (joining) return [probeStep(joining)];
  if (!volume) {
    // Never create an empty volume while the files exist on a machine that is down.
    if (copiesAway.length > 0)
      return [
        waiting(
          'volume',
          `waiting for ${copiesAway.join(' or ')} to come back online with a copy of the files`,
        ),
      ];
    if (isElsewhere) {
      const detail = 'GlusterFS on this member does not know the volume that the others have';
      return [failure('volume', detail, new ServiceError('volume-missing', true, detail))];
    }
    if (isIncomplete || awaited.some(each => !peers.includes(each)))
      return [waiting('volume', 'waiting for GlusterFS on the other members')];
    const others = storage.filter(each => peers.includes(each));
    const copies =
      others.length === storageFacts.copies - 1
        ? `replica ${storageFacts.copies} ${[ip, ...others].map(placeOn).join(' ')}`
        : placeOn(ip);
    return [change('create the volume', `volume create ${volumeName} ${copies} force`)];
  }
  const wanted = volume.isStarted ? options : { ...options, ...newVolumeOptions };
  const differing = Object.entries(wanted).filter(([key, value]) => volume.options[key] !== value);
  const [first] = differing;
  if (first) return [change(`set ${first[0]}`, `volume set ${volumeName} ${differing.flat().join(' ')}`)];
  if (!volume.isStarted) return [change('start the volume', `volume start ${volumeName}`)];
  const fresh = storage.filter(
    each => !volume.copies.includes(each) && (each === ip || reachable.includes(each)),
  );
  const lost = volume.copies.find(each => !storage.includes(each));
  const [next] = fresh;
  if (lost !== undefined && next !== undefined) {
    const places = `${placeOn(lost)} ${placeOn(next)}`;
    const command = `volume replace-brick ${volumeName} ${places} commit force`;
    return [change(`replace the copy on ${lost}`, command)];
  }
  if (volume.copies.length === 1 && fresh.length === storageFacts.copies - 1) {
    const places = fresh.map(placeOn).join(' ');
    return [
      change(
        'add two copies',
        `volume add-brick ${volumeName} replica ${storageFacts.copies} ${places} force`,
      ),
    ];
  }
  const former = peers.find(each => !storage.includes(each) && !volume.copies.includes(each));
  if (former) return [change(`disconnect from ${former}`, `peer detach ${former} force`)];
  return [];
}
