// Keeps GlusterFS's processes running on a storage member. glusterd starts the brick process, which serves the copy, and the self-heal daemon,
// which brings the other copies up to date. It restarts neither of them.

import { dirname } from 'node:path';
import { Backoff } from '../../host/backoff.ts';
import { confMark, logEnd, sizeOf, textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { evictUsers } from '../../host/port-holders.ts';
import { systemctl } from '../../host/systemd.ts';
import { waitUntil } from '../../host/wait-until.ts';
import { isHere } from '../../model/drains.ts';
import { copyHas, storageMembers, storageReport } from '../../model/home.ts';
import { ServiceError } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import { action, type Step, waiting } from '../../reconcile/step.ts';
import { gluster, placeOn, type Volume } from './gluster.ts';
import { files, glusterdPort, noPython, volumeName } from './names.ts';

const placeName = files.copy.slice(1).replaceAll('/', '-');
const brickLog = `/var/log/glusterfs/bricks/${placeName}.log`;
const glusterdLog = '/var/log/glusterfs/glusterd.log';
const savedVolume = `/var/lib/glusterd/vols/${volumeName}`;
/** glusterd starts the other processes once it has contacted a peer, which takes a few seconds. */
const startTimes = { timeoutMs: 6000, pollMs: 200 };

/** The PID of the process that serves the copy; undefined if there is none. */
export async function brickPid(host: Host): Promise<number | undefined> {
  const folder = `/run/gluster/vols/${volumeName}`;
  // A file from an earlier address of this member stays until the next boot.
  const names = (await host.listFolder(folder)).filter(each => each.endsWith(`-${placeName}.pid`));
  const pids = await Promise.all(names.map(name => host.runningPid(`${folder}/${name}`, 'glusterfsd')));
  return pids.find(pid => pid !== undefined);
}

export const healerPid = (host: Host) =>
  host.runningPid(`/run/gluster/shd/${volumeName}/${volumeName}-shd.pid`, 'glusterfs');

/** Returns a text that changes when one of the processes starts or exits. */
export async function storagePids(host: Host): Promise<string> {
  return (
    await Promise.all([host.runningPid('/run/glusterd.pid', 'glusterd'), brickPid(host), healerPid(host)])
  ).join();
}

const dropInText = `${confMark}
[Unit]
# At shutdown, close the connections while the network is up. Otherwise, every member waits a minute for this copy.
After=tailscaled.service
StartLimitIntervalSec=0

[Service]
# The agent restarts glusterd, with backoff.
Restart=no
# GlusterFS checks its reserve only before a call, so a single fallocate(2) could fill the disk. The C library falls back to writing.
SystemCallFilter=~fallocate:EOPNOTSUPP
# Skip the setup of geo-replication.
Environment=PYTHON=${noPython}
`;

/** Returns the step that adjusts glusterd's unit, if one is needed. A running copy keeps its old settings. */
export async function missingDropInStep(host: Host): Promise<Step | undefined> {
  if ((await textOf(host, files.glusterdDropIn)) === dropInText) return undefined;
  return action('glusterd', `write ${files.glusterdDropIn}`, async () => {
    await host.ensureFolder(dirname(files.glusterdDropIn), { mode: 0o755 });
    await host.writeFile(files.glusterdDropIn, dropInText, { mode: 0o644 });
    await systemctl(host, 'daemon-reload');
    if ((await brickPid(host)) === undefined) await systemctl(host, 'try-restart', 'glusterd');
  });
}

export class Processes {
  readonly #restarts = new Backoff(5000, 120_000);
  readonly #healerRestarts = new Backoff(5000, 120_000);

  /** Returns the step that starts glusterd. */
  start(view: ClusterView): Step {
    return action('glusterd', 'start glusterd', async host => {
      if (!this.#restarts.tryNow(view.wallMs)) throw stopped(`glusterd keeps exiting: see ${glusterdLog}`);
      await evictUsers(host, [glusterdPort]);
      const logStart = await sizeOf(host, glusterdLog);
      try {
        await systemctl(host, 'enable', '--now', 'glusterd');
      } catch (error) {
        const isDamaged = /Unable to restore volume/.test(await logEnd(host, glusterdLog, logStart));
        if (!isDamaged || !(await canFetchVolume(host, view))) throw error;
        await host.rename(savedVolume, `/var/lib/glusterd/${volumeName}.damaged-${Math.round(view.wallMs)}`);
        await systemctl(host, 'start', 'glusterd');
      }
    });
  }

  /** Returns the step that restarts a process that has died; undefined if all are running. */
  async missingStep(host: Host, view: ClusterView, volume: Volume): Promise<Step | undefined> {
    const comesUp = (pidOf: typeof brickPid) =>
      waitUntil(host, startTimes, async () => (await pidOf(host)) !== undefined);
    const isOffline = (await brickPid(host)) === undefined;
    // glusterd lists a new copy at once, but saves the volume only after it has waited for the lost member. If it is stopped in between,
    // it cannot start again.
    if (isOffline && !(await textOrEmpty(host, `${savedVolume}/info`)).includes(`=${view.self.ip}:`))
      return waiting('copy', 'waiting for GlusterFS to add this copy to the volume');
    if (isOffline)
      return action('copy', 'restart the copy of the home folders, which is offline', async () => {
        if (await comesUp(brickPid)) return;
        // Unlike "volume start force", this needs no other member, and never serves an empty folder as if it were a complete copy.
        if (this.#restarts.tryNow(view.wallMs)) {
          await systemctl(host, 'restart', 'glusterd');
          if (await comesUp(brickPid)) return;
        }
        throw await brickProblem(host, view, volume);
      });
    if (volume.copies.length === 1 || (await healerPid(host)) !== undefined) return undefined;
    return action('copy', 'restart the self-heal daemon', async () => {
      if (await comesUp(healerPid)) return;
      const haveCopies = storageMembers(view).every(each => !isHere(each) || copyHas(each, 'copy'));
      if (haveCopies && this.#healerRestarts.tryNow(view.wallMs)) {
        await gluster(host, `volume start ${volumeName} force`);
        if (await comesUp(healerPid)) return;
      }
      const detail =
        'the self-heal daemon is not running, so missing files are not copied: see /var/log/glusterfs/glustershd.log';
      throw new ServiceError('healer-stopped', false, detail, true);
    });
  }
}

/**
 * Whether glusterd may start without its definition of the volume, which a power cut during a change can damage. It then gets the definition
 * from a peer. An empty copy must not start this way, because nothing would mark it as incomplete.
 */
async function canFetchVolume(host: Host, view: ClusterView): Promise<boolean> {
  const others = storageMembers(view).filter(({ id }) => id !== view.self.id);
  const hasFiles = (await host.listFolder(files.copy)).some(name => !name.startsWith('.'));
  return hasFiles && others.some(each => isHere(each) && storageReport(each)?.state === 'ready');
}

const stopped = (detail: string) => new ServiceError('copy-offline', false, detail, true);

async function brickProblem(host: Host, { self }: ClusterView, { copies }: Volume): Promise<ServiceError> {
  if (!(await host.listFolder(files.copy)).includes('.glusterfs')) {
    const reset = `"gluster volume reset-brick ${volumeName} ${placeOn(self.ip)} ${placeOn(self.ip)} commit force"`;
    const refill = copies.length > 1 ? `, or copy the files again with ${reset}` : '';
    return stopped(`${files.copy} is empty: mount its disk${refill}`);
  }
  const errors = [...(await logEnd(host, brickLog)).matchAll(/^\[[^\]]*\] [EM] (?:\[[^\]]*\] )*(.*)$/gm)];
  const why = errors.at(-1)?.[1]?.slice(0, 120);
  return stopped(`the copy of the home folders is offline${why ? ` (${why})` : ''}: see ${brickLog}`);
}
