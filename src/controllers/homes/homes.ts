// The homes controller: gives all members the same /cluster, either stored on an NFS server or replicated across three members.
import { replicatedStorage } from '../../integrations/gluster/backend.ts';
import { storageFacts } from '../../integrations/gluster/facts.ts';
import { settingsIn as backupSettingsIn } from '../../model/backup.ts';
import {
  type HomeSettings,
  isShared,
  noStorage,
  type StorageMove,
  service,
  settingsFrom,
  settingsIn,
  sharedFolder,
} from '../../model/home.ts';
import type { Refused } from '../../model/schema.ts';
import { isLaptop } from '../../model/tags.ts';
import { settingsIn as userSettingsIn } from '../../model/users.ts';
import type { ClusterView, Decision } from '../../model/view.ts';
import type { Controller, SettingsValidator } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { detachHome } from './mount.ts';
import { MountRole } from './mount-role.ts';
import { homeRequests } from './requests.ts';

type Parts = Pick<Context, 'dataDir' | 'retry' | 'catchUp' | 'view' | 'counterparts' | 'record' | 'flag'>;

export function homesController(parts: Parts) {
  const storage = replicatedStorage(parts);
  const { change: _change, suspects: _suspects, ...roles } = storage;
  return {
    ...roles,
    name: service,
    settings: settingsValidator,
    requests: homeRequests(parts.view, storage),
    decide: view => [...(parts.flag('replicated') ? replicatedFromStart(view) : []), ...storage.decide(view)],
    async withdraw(host) {
      // The storage must stop whatever happens to the mount, because the firewall is removed next.
      await detachHome(host).finally(() => storage.withdraw(host));
      return '';
    },
    roleGroups: [new MountRole(parts, storage), ...storage.roleGroups],
  } satisfies Controller;
}

/** Shares the folders of a new cluster, in which nobody has files yet. */
function replicatedFromStart({ settings, nodes }: ClusterView): Decision[] {
  const isAble = nodes.some(node => node.capabilities.includes('home-storage') && !isLaptop(node));
  if (settings[service] || settings.users || !isAble) return [];
  return [{ kind: 'configure', service, settings: { ...noStorage, storage: 'replicated' } }];
}

/** Returns the move that takes the files to the storage `to`; undefined if none is needed. Pure. */
function moveTo(
  view: ClusterView,
  { storage, move }: HomeSettings,
  to: string,
): StorageMove | Refused | undefined {
  if (to === storage) return move;
  // Some files are in each of the two places.
  if (move?.stage === 'copying')
    return to === move.from
      ? { from: storage, stage: 'copying', by: '' }
      : {
          refused: `the files are moving to ${storage}: wait for that, or go back to ${move.from}`,
          path: ['storage'],
        };
  const from = move?.from ?? storage;
  const hasFiles = from !== 'none' || Object.keys(userSettingsIn(view)?.issued ?? {}).length > 0;
  return from !== to && hasFiles ? { from, stage: 'preparing', by: '' } : undefined;
}

function disruptionsOf(
  view: ClusterView,
  before: HomeSettings,
  { storage, move, moveFiles }: HomeSettings,
): readonly string[] {
  const where = storage === 'none' ? 'one member. The others start with empty folders' : storage;
  const texts = [
    move &&
      `start no job until the running ones have ended, everybody has logged out, and all files in ${sharedFolder} have moved to ${where}`,
    move &&
      view.assignments.some(each => each.service === 'k3s') &&
      'leave running pods with their old volumes, so stop them first',
    !moveFiles &&
      `leave the files in ${sharedFolder} behind, in the storage ${before.move?.from ?? before.storage}`,
    storage === 'none' &&
      backupSettingsIn(view).repository !== '' &&
      'make every backup fail, because only shared folders are backed up',
  ];
  return texts.filter(text => typeof text === 'string');
}

export const settingsValidator: SettingsValidator = {
  onEveryMember: true,
  async validate(_host, view, wanted, context) {
    const given = settingsFrom(wanted);
    if ('refused' in given) return given;
    const { storage, moveFiles } = given;
    const before = settingsIn(view) ?? noStorage;
    const { serverPackage } = storageFacts;
    const isComing = context?.packages.includes(serverPackage);
    const able = view.nodes.filter(
      node => (isComing || node.capabilities.includes('home-storage')) && !isLaptop(node),
    ).length;
    if (storage === 'replicated' && able === 0)
      return {
        refused: `no member can store the shared folders: run "clusterctl package add ${serverPackage}"`,
      };
    const move = moveFiles ? moveTo(view, before, storage) : undefined;
    if (move && 'refused' in move) return move;
    const after = { storage, moveFiles, ...(move && { move }) };
    if (before.storage === storage && before.move?.from === move?.from)
      return { settings: after, changes: [] };
    const changes = [`shared folders: ${storage} (was: ${before.storage})`];
    if (storage === 'replicated' && able < storageFacts.copies)
      changes.push(
        `there will be only one copy because ${serverPackage} is installed on only ${able} of the ${storageFacts.copies} members required`,
      );
    if (move) changes.push('the originals of the files are kept: "clusterctl events" will say where');
    for (const { name, home } of userSettingsIn(view)?.users ?? [])
      if (!isShared(home)) changes.push(`the home of ${name} stays in ${home}`);
    return { settings: after, changes, disruptions: disruptionsOf(view, before, after) };
  },
};
