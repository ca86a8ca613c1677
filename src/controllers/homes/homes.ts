// The homes controller: gives all members the same home folders, either stored on an NFS server or replicated across three members.
import { replicatedStorage } from '../../integrations/gluster/backend.ts';
import { storageFacts } from '../../integrations/gluster/facts.ts';
import { noStorage, service, settingsFrom, settingsIn } from '../../model/home.ts';
import { serviceErrorFrom } from '../../model/service-error.ts';
import { isLaptop } from '../../model/tags.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Controller, SettingsValidator } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import type { Home } from './entries.ts';
import { mountGroup, unmountHome } from './mount.ts';
import { homeRequests } from './requests.ts';
import { wantedHomes } from './wanted-homes.ts';

type Parts = Pick<Context, 'dataDir' | 'retry' | 'catchUp' | 'view'>;

/** @param homesIn returns the folders that other services need */
export function homesController(parts: Parts, homesIn: (view: ClusterView) => readonly Home[] = wantedHomes) {
  const storage = replicatedStorage(parts);
  const { change: _change, ...roles } = storage;
  return {
    ...roles,
    name: service,
    settings,
    requests: homeRequests(parts.view),
    async withdraw(host) {
      try {
        await unmountHome(host);
        await storage.withdraw(host);
        return '';
      } catch (error) {
        return serviceErrorFrom(error).message;
      }
    },
    roleGroups: [mountGroup(homesIn, storage), ...storage.roleGroups],
  } satisfies Controller;
}

const settings: SettingsValidator = {
  onEveryMember: true,
  async validate(_host, view, wanted, context) {
    const after = settingsFrom(wanted);
    if ('refused' in after) return after;
    const before = settingsIn(view) ?? noStorage;
    const { serverPackage } = storageFacts;
    const isComing = context?.packages.includes(serverPackage);
    const able = view.nodes.filter(
      node => (isComing || node.capabilities.includes('home-storage')) && !isLaptop(node),
    ).length;
    if (after.storage === 'replicated' && able === 0)
      return {
        refused: `no member can store home folders: run "clusterctl package add ${serverPackage}"`,
      };
    if (before.storage === after.storage) return { settings: { ...after }, changes: [] };
    const changes = [`home folders: ${after.storage} (was: ${before.storage})`];
    const disruption =
      before.storage === 'none'
        ? 'hide the files currently in /home on each member, including SSH keys'
        : 'replace /home on each member once its jobs and login sessions have stopped using it';
    if (after.storage === 'replicated' && able < storageFacts.copies)
      changes.push(
        `there will be only one copy because ${serverPackage} is installed on only ${able} of the ${storageFacts.copies} members required`,
      );
    return { settings: { ...after }, changes, disruptions: [disruption] };
  },
};
