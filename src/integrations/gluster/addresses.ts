// Keeps the addresses in glusterd's files true. GlusterFS names each copy by its address, and has no command that changes one, so every
// storage member edits its own files in the same way. The ID of a glusterd says which machine a copy is on.
import { dirname } from 'node:path';
import { confMark, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { keepUnits, systemctl } from '../../host/systemd.ts';
import { storageMembers, storageReport } from '../../model/home.ts';
import { ServiceError } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import { action, type Step } from '../../reconcile/step.ts';
import { peersOn } from './gluster.ts';
import { files, volumeName } from './names.ts';

const volumeFolder = `${files.state}/vols/${volumeName}`;
const [newFolder, oldFolder] = [`${files.state}/${volumeName}.new`, `${files.state}/${volumeName}.old`];
const keepingDropIn = '/run/systemd/system/glusterd.service.d/80-clusteros-keep.conf';
/** No machine has an address in this network (RFC 5737). */
const nowhere = '192.0.2';

/** A copy or a peer, as glusterd knows it. */
export interface Place {
  readonly id: string;
  readonly ip: string;
}

const fieldOf = (text: string, key: string) => new RegExp(`^${key}=(.*)$`, 'm').exec(text)?.[1];

export async function ownStorageId(host: Host): Promise<string | undefined> {
  return fieldOf(await textOrEmpty(host, `${files.state}/glusterd.info`), 'UUID');
}

/**
 * Returns the new address of each copy that needs one, by its old address. A lost copy whose address now belongs to another installation
 * gets one that leads nowhere. It can then be replaced like any other. Pure.
 * @param members the storage members that have said what their ID is
 */
export function renumbering(
  copies: readonly Place[],
  members: readonly Place[],
): ReadonlyMap<string, string> {
  const wanted = ({ id, ip }: Place) =>
    members.find(each => each.id === id)?.ip ??
    (members.some(each => each.ip === ip)
      ? `${nowhere}.${1 + (Number.parseInt(id.slice(0, 4), 16) % 254)}`
      : ip);
  return new Map(copies.filter(each => wanted(each) !== each.ip).map(each => [each.ip, wanted(each)]));
}

/** The copies in this glusterd's definition of the volume. */
export async function copiesOn(host: Host): Promise<readonly Place[]> {
  const names = (await host.listFolder(`${volumeFolder}/bricks`)).toSorted();
  const texts = await Promise.all(names.map(name => textOrEmpty(host, `${volumeFolder}/bricks/${name}`)));
  return texts
    .map(text => ({ id: fieldOf(text, 'uuid') ?? '', ip: fieldOf(text, 'hostname') ?? '' }))
    .filter(({ id, ip }) => /[1-9a-f]/.test(id) && ip !== '');
}

/** Returns the step that corrects the addresses; undefined if they are right. */
export async function missingRenumbering(host: Host, view: ClusterView): Promise<Step | undefined> {
  const ownId = await ownStorageId(host);
  const members = storageMembers(view).flatMap(member => {
    const isSelf = member.id === view.self.id;
    const id = isSelf ? ownId : storageReport(member)?.status?.storageId;
    return id === undefined || member.ip === '' ? [] : [{ id, ip: isSelf ? view.self.ip : member.ip }];
  });
  const has = async (folder: string) => (await host.listFolder(folder)).length > 0;
  if (!(await has(volumeFolder)) && (await has(newFolder)) && (await has(oldFolder)))
    return action('volume', 'finish the change of addresses', () => host.rename(newFolder, volumeFolder));
  const copies = await copiesOn(host);
  const changes = renumbering(copies, members);
  if (changes.size === 0) return undefined;
  const summary = [...changes].map(([from, to]) => `move the copy on ${from} to ${to}`).join(', ');
  return action('volume', summary, async () => {
    // While one copy is unreachable, the files need both others. So only glusterd stops, unless this is the copy that has moved.
    const hasMoved = copies.some(({ id, ip }) => id === ownId && changes.has(ip));
    await keepUnits(host, {
      [keepingDropIn]: hasMoved ? undefined : `${confMark}\n[Service]\nKillMode=process\n`,
    });
    try {
      await systemctl(host, 'stop', 'glusterd');
      await rewrite(host, await copiesOn(host), members);
      await systemctl(host, 'start', 'glusterd');
    } finally {
      await keepUnits(host, { [keepingDropIn]: undefined });
    }
  });
}

/**
 * Returns a member whose glusterd has yet to restart with the new addresses, or to reconnect. A glusterd that has missed a change restarts
 * its copy, which stops all programs while another copy is still away.
 * @param awaited the addresses of the other storage members that work
 */
export async function whoWouldMissAChange(
  host: Host,
  view: ClusterView,
  awaited: readonly string[],
): Promise<string | undefined> {
  const [copies, peers] = [await copiesOn(host), await peersOn(host)];
  return storageMembers(view).find(member => {
    const { storageId, copyIds = [], copyIps = [] } = storageReport(member)?.status ?? {};
    if (!awaited.includes(member.ip) || !copies.some(({ id }) => id === storageId)) return false;
    const differs = copies.some(({ id, ip }) => (copyIps[copyIds.indexOf(id)] ?? ip) !== ip);
    return differs || peers.some(({ ip, isConnected }) => ip === member.ip && !isConnected);
  })?.name;
}

async function rewrite(host: Host, copies: readonly Place[], members: readonly Place[]): Promise<void> {
  const changes = renumbering(copies, members);
  const replaced = (text: string) => text.replace(/\d+\.\d+\.\d+\.\d+/g, ip => changes.get(ip) ?? ip);
  for (const { id, ip } of copies.filter(each => changes.has(each.ip))) {
    const path = `${files.state}/peers/${id}`;
    // The peer's other names may now lead to another machine. That machine has rejected it, and a rejected peer is not passed on to new
    // members, so put it back into the state 3, "Peer in Cluster".
    if ((await textOrEmpty(host, path)) !== '')
      await host.writeFile(path, `uuid=${id}\nstate=3\nhostname1=${replaced(ip)}\n`, { mode: 0o600 });
  }
  const options = { timeoutMs: commandTimeoutMs };
  await host.run('rm', ['-rf', newFolder, oldFolder], options);
  const { exitCode, stdout, stderr } = await host.run(
    'find',
    [volumeFolder, '-type', 'f', '-printf', '%P\\0'],
    options,
  );
  if (exitCode !== 0) throw new ServiceError('unexpected', false, `cannot list ${volumeFolder}: ${stderr}`);
  for (const name of stdout.split('\0').slice(0, -1)) {
    const lines = (await textOrEmpty(host, `${volumeFolder}/${name}`)).split('\n');
    // The coordinator keeps the list of the allowed addresses.
    const text = lines.map(line => (/\bauth[.-]/.test(line) ? line : replaced(line))).join('\n');
    await host.ensureFolder(dirname(`${newFolder}/${name}`), { mode: 0o755 });
    await host.writeFile(`${newFolder}/${replaced(name)}`, text, { mode: 0o600 });
  }
  await host.rename(volumeFolder, oldFolder);
  await host.rename(newFolder, volumeFolder);
}
