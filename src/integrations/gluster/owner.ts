// Decides about a copy from an earlier life of this machine. If GlusterFS has lost track of what that copy missed, it would take the old
// files for current ones.
import { basename } from 'node:path';
import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { systemctl } from '../../host/systemd.ts';
import { copyHas, storageMembers, storageReport } from '../../model/home.ts';
import type { ServiceReport } from '../../model/report.ts';
import type { ClusterView } from '../../model/view.ts';
import { action, type Step, waiting } from '../../reconcile/step.ts';
import { copiesOn, ownStorageId } from './addresses.ts';
import { files } from './names.ts';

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
      await systemctl(host, 'stop', 'glusterd');
      const isReplaced = holders.some(each => storageReport(each)?.state === 'ready');
      const suffix = `${isReplaced ? 'former' : 'orphaned'}-${owner.replace(/\W/g, '').slice(0, 8)}`;
      for (const path of [files.copy, files.setAside]) await host.rename(path, `${path}.${suffix}`);
      for (const name of ['glusterd.info', 'peers', 'vols'])
        await host.rename(`${files.state}/${name}`, `${files.state}/${suffix}.${name}`);
      await host.removeFile(files.complete);
    }
    await host.writeFile(files.owner, self.id, { mode: 0o600 });
  });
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
