// The homes controller: gives all members the same /cluster, stored on two of them, on an NFS server, or in the lab's own file system.

import type { Host } from '../../host/host.ts';
import { softwareObstacle, systemDiskObstacle } from '../../integrations/drbd/requirements.ts';
import { removeServiceIp } from '../../integrations/nfs/client.ts';
import { settingsIn as backupSettingsIn } from '../../model/backup.ts';
import { shortfallOf } from '../../model/file-plan.ts';
import {
  type HomeSettings,
  isPath,
  isShared,
  noStorage,
  type StorageMove,
  service,
  settingsFrom,
  settingsIn,
  sharedFolder,
  storagePackages,
} from '../../model/home.ts';
import {
  decideStorage,
  homeContinuity,
  homeDisruptions,
  homeWork,
  removalDisruption,
} from '../../model/placement.ts';
import { problemText, sentenceOf } from '../../model/problems/catalogue.ts';
import type { Refused } from '../../model/schema.ts';
import { problemFrom } from '../../model/service-error.ts';
import { isLaptop } from '../../model/tags.ts';
import { sizeText } from '../../model/text.ts';
import { settingsIn as userSettingsIn } from '../../model/users.ts';
import type { ClusterView, Decision } from '../../model/view.ts';
import type { Controller, SettingsValidator } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { CopyRole } from './copy-role.ts';
import { detachHome } from './mount.ts';
import { MountRole } from './mount-role.ts';
import { planMove } from './move-plan.ts';
import { homeRequests } from './requests.ts';
import { resourcesOf } from './resource.ts';
import { sharingProblem } from './shared-path.ts';

type Parts = Pick<Context, 'catchUp' | 'changeStorage' | 'view' | 'counterparts' | 'record' | 'flag'>;

export function homesController(parts: Parts) {
  return {
    name: service,
    settings: settingsValidator(parts),
    requests: homeRequests(parts.view),
    async capabilities(host) {
      const obstacle = (await softwareObstacle(host).catch(problemFrom)) ?? (await systemDiskObstacle(host));
      return obstacle === undefined ? ['home-storage'] : [];
    },
    decide: view => [...(parts.flag('replicated') ? replicatedFromStart(view) : []), ...decideStorage(view)],
    continuity: homeContinuity,
    workLeft: homeWork,
    disruptions: homeDisruptions,
    removalDisruption,
    async withdraw(host): Promise<string | undefined> {
      // The storage must stop whatever happens to the mount, because the firewall is removed next.
      await detachHome(host).finally(async () => {
        for (const resource of resourcesOf(host)) await resource.close();
      });
      await removeServiceIp(host);
      return undefined;
    },
    roleGroups: [new MountRole(parts), new CopyRole(parts)],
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
          refused: problemText('already-moving', { to: storage, from: move.from }),
          path: ['storage'],
        };
  const from = move?.from ?? storage;
  const hasFiles = from !== 'none' || Object.keys(userSettingsIn(view).issued).length > 0;
  return from !== to && hasFiles ? { from, stage: 'preparing', by: '' } : undefined;
}

function disruptionsOf(
  view: ClusterView,
  before: HomeSettings,
  { storage, move, moveFiles }: HomeSettings,
): readonly string[] {
  const where = storage === 'none' ? 'one machine. The others start with empty folders' : storage;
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

/** The members that can store a copy once every member has `packages`. */
function ableMembers({ nodes, storage }: ClusterView, packages: readonly string[] = []) {
  const areComing = storagePackages.every(name => packages.includes(name));
  return nodes.filter(
    node =>
      !isLaptop(node) &&
      (areComing ||
        node.capabilities.includes('home-storage') ||
        storage.disks.some(each => each.node === node.id)),
  );
}

export const settingsValidator = ({ counterparts }: Pick<Parts, 'counterparts'>): SettingsValidator => ({
  onEveryMember: true,
  async validate(host, view, wanted, context) {
    const given = settingsFrom(wanted);
    if ('refused' in given) return given;
    const { storage, moveFiles } = given;
    const before = settingsIn(view);
    const able = ableMembers(view, context?.packages);
    const refused =
      storage === before.storage
        ? undefined
        : await refusalOf(host, view, {
            storage,
            able: able.length,
            counterparts,
            isDryRun: context?.isDryRun === true,
          });
    if (refused !== undefined) return { refused };
    const move = moveFiles ? moveTo(view, before, storage) : undefined;
    if (move && 'refused' in move) return move;
    const after = { storage, moveFiles, ...(move && { move }) };
    if (before.storage === storage && before.move?.from === move?.from)
      return { settings: after, changes: [] };
    const changes = [`shared folders: ${storage} (was: ${before.storage})`];
    if (storage === 'replicated' && able.length === 1)
      changes.push('there will be only one copy, because only one machine can store it');
    if (move) changes.push(problemText('originals-kept'));
    for (const { name, home } of userSettingsIn(view).users)
      if (!isShared(home)) changes.push(`the home of ${name} stays in ${home}`);
    const validated = { settings: after, changes, disruptions: disruptionsOf(view, before, after) };
    if (move?.stage !== 'preparing' || context?.isRestored) return validated;
    const plan = await planMove(view, counterparts, {
      from: move.from,
      to: storage,
      able,
      isRecent: !context?.isDryRun,
    });
    const shortfall = shortfallOf(plan);
    if (shortfall === 0) return { ...validated, plan };
    return {
      refused: problemText('storage-too-small', { size: sizeText(shortfall), target: plan.target }),
      path: ['storage'],
    };
  },
});

/** Says why the cluster cannot change to `storage`; undefined if it can. */
async function refusalOf(
  host: Host,
  view: ClusterView,
  {
    storage,
    able,
    counterparts,
    isDryRun,
  }: Pick<Parts, 'counterparts'> & { storage: string; able: number; isDryRun: boolean },
): Promise<string | undefined> {
  if (isPath(storage)) return await sharingProblem(host, view, counterparts, { path: storage, isDryRun });
  if (storage !== 'replicated' || able > 0) return undefined;
  const why = (await softwareObstacle(host)) ?? (await systemDiskObstacle(host));
  const refusal = 'no machine can store the shared folders';
  return why === undefined ? refusal : `${refusal}: ${view.self.name} ${sentenceOf(why)}`;
}
