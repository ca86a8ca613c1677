// Lists the folders that other services need in the shared home folders. Pure.

import { nobodyId, probeFolder, volumesFolder } from '../../model/home.ts';
import { service as k3s } from '../../model/k3s.ts';
import { settingsIn as userSettingsIn } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Home } from './entries.ts';

export function wantedHomes({ settings, assignments }: ClusterView): readonly Home[] {
  const { users = [] } = userSettingsIn({ settings }) ?? {};
  const hasKubernetes = assignments.some(({ service, role }) => service === k3s && role === 'server');
  const shared = [probeFolder, ...(hasKubernetes ? [volumesFolder] : [])];
  return [...users, ...shared.map(home => ({ home, uid: nobodyId }))];
}
