// Lists the folders that other services need in the shared home folders. Pure.
import type { ClusterView } from './cluster-view.ts';
import type { Home } from './home/entries.ts';
import { nobodyId, probeFolder, volumesFolder } from './home/names.ts';
import { service as k3s, roles } from './k3s/names.ts';
import { settingsIn as userSettingsIn } from './users/settings.ts';

export function wantedHomes({ settings, assignments }: ClusterView): readonly Home[] {
  const { users = [] } = userSettingsIn({ settings }) ?? {};
  const hasKubernetes = assignments.some(({ service, role }) => service === k3s && role === roles.server);
  const shared = [probeFolder, ...(hasKubernetes ? [volumesFolder] : [])];
  return [...users, ...shared.map(home => ({ home, uid: nobodyId }))];
}
