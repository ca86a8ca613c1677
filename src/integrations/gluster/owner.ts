// Decides about a copy from an earlier life of this machine. If GlusterFS has lost track of what that copy missed, it would take the old
// files for current ones.
import { basename } from 'node:path';
import { isGenerated, textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { systemctl } from '../../host/systemd.ts';
import { copyHas, service, storageMembers, storageReport } from '../../model/home.ts';
import type { ServiceReport } from '../../model/report.ts';
import type { ClusterView } from '../../model/view.ts';
import { action, type Step, waiting } from '../../reconcile/step.ts';
import { copiesOn, ownStorageId } from './addresses.ts';
import { files, serverPattern } from './names.ts';

/** Returns the step that makes the folder of the copy this member's own; undefined if it is. */
export async function missingOwnerStep(host: Host, view: ClusterView): Promise<Step | undefined> {
  const { self } = view;
  const owner = await textOf(host, files.owner);
  if (owner === self.id) return undefined;
  const others = storageMembers(view).filter(({ id }) => id !== self.id);
  if (owner !== undefined && !others.every(each => storageReport(each)))
    return waiting('volume', 'waiting for the other members to say which copies they know');
  const ownId = await ownStorageId(host);
  const holders = others.filter(each => copyHas(each, 'copy'));
  const isStillInVolume =
    (await copiesOn(host)).some(({ id }) => id === ownId) &&
    holders.every(each => storageReport(each)?.status?.copyIds?.some(id => id === ownId));
  return action('volume', `prepare ${files.private}`, async () => {
    await host.ensureFolder(files.private, { mode: 0o700 });
    if (owner !== undefined && !isStillInVolume) {
      const isReplaced = holders.some(each => storageReport(each)?.state === 'ready');
      await setCopyAside(
        host,
        `${isReplaced ? 'former' : 'orphaned'}-${owner.replace(/\W/g, '').slice(0, 8)}`,
      );
    }
    await host.writeFile(files.generation, String(generationOf(view)), { mode: 0o600 });
    await host.writeFile(files.owner, self.id, { mode: 0o600 });
  });
}

async function setCopyAside(host: Host, suffix: string): Promise<void> {
  await systemctl(host, 'stop', 'glusterd');
  for (const path of [files.copy, files.setAside]) await host.rename(path, `${path}.${suffix}`);
  for (const name of ['glusterd.info', 'peers', 'vols'])
    await host.rename(`${files.state}/${name}`, `${files.state}/${suffix}.${name}`);
  await host.removeFile(files.complete);
}

const generationOf = ({ forgotten }: ClusterView) => forgotten[service] ?? 0;

/** Stops serving a copy from before the storage was built again (operations/relocate-storage.ts). It only has the originals of moved files. */
export async function retireOldCopy(host: Host, view: ClusterView): Promise<void> {
  const generation = generationOf(view);
  if (generation === 0 || (await textOf(host, files.owner)) !== view.self.id) return;
  if (Number(await textOrEmpty(host, files.generation)) >= generation) return;
  await endStorage(host);
  await setCopyAside(host, `former-${generation}`);
  await host.removeFile(files.owner);
}

/** Stops GlusterFS if ClusterOS has started it, but keeps the copy of the files. */
export async function endStorage(host: Host): Promise<void> {
  if (!(await isGenerated(host, files.glusterdDropIn))) return;
  if (await host.which('glusterd')) await systemctl(host, 'disable', '--now', 'glusterd');
  // Stopping glusterd stops neither the process that serves the copy, nor the self-heal daemon.
  await host.run('pkill', ['--uid', '0', '--full', serverPattern], { timeoutMs: commandTimeoutMs });
  await host.removeFile(files.glusterdDropIn);
}

/** Says where the copy of an earlier installation is. That is a warning if no other member had the files. */
export async function withFormerCopy(host: Host, report: ServiceReport): Promise<ServiceReport> {
  const name = (await host.listFolder(files.private)).findLast(each =>
    each.startsWith(`${basename(files.copy)}.`),
  );
  if (name === undefined || report.state !== 'ready' || report.detail !== '') return report;
  const detail = `${files.private}/${name} has the files of an earlier installation: copy what you need, and delete it`;
  return { ...report, detail, reason: name.includes('.orphaned-') ? 'former-copy' : '' };
}
