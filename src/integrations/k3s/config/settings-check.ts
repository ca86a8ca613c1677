// Checks new Kubernetes settings against the cluster, and lists their effects.

import {
  fixedKeys,
  type K3sSettings,
  overlaps,
  service,
  settingsFrom,
  settingsIn,
  withoutUsualDns,
} from '../../../model/k3s.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { SettingsValidator } from '../../../reconcile/controller.ts';
import { caSecret } from '../names.ts';
import { compareVersions, versionFrom, versionOf } from '../versions.ts';

export const settingsValidator: SettingsValidator = {
  async validate(_host, view, wanted) {
    const settings = settingsFrom(wanted);
    if ('refused' in settings) return settings;
    const before = settingsIn(view);
    const fixed = fixedKeys.find(key => settings[key] !== before[key]);
    if (fixed !== undefined && view.secretNames.includes(caSecret))
      return {
        refused: `cannot be changed once the Kubernetes cluster exists (current value: ${before[fixed]})`,
        path: [fixed],
      };
    for (const key of ['clusterCidr', 'serviceCidr'] as const) {
      const member = view.nodes.find(({ ip }) => overlaps(settings[key], ip));
      if (member)
        return {
          refused: `${settings[key]} contains ${member.ip}, the address of ${member.name}`,
          path: [key],
        };
    }
    // The file may be older than the machines.
    const strangers = Object.keys(settings.roles).filter(
      name => !(name in before.roles) && !view.nodes.some(node => node.name === name),
    );
    const least = versionFrom(settings.minimumVersion);
    const versions = view.nodes.flatMap(node => versionOf(node) ?? []);
    if (least && versions.length > 0 && versions.every(each => compareVersions(each, least) < 0))
      return { refused: `no machine has k3s ${settings.minimumVersion} or later`, path: ['minimumVersion'] };
    return {
      settings: withoutUsualDns(settings),
      changes: [
        ...changesBetween(before, settings),
        ...strangers.map(name => `${name} is not in the cluster, so its role has no effect yet`),
      ],
      disruptions: disruptionsOf(view, before, settings),
    };
  },
};

function changesBetween(before: K3sSettings, after: K3sSettings): readonly string[] {
  const keys = Object.keys(after) as (keyof K3sSettings)[];
  return keys
    .filter(key => JSON.stringify(before[key]) !== JSON.stringify(after[key]))
    .map(key => `${key}: ${JSON.stringify(before[key])} becomes ${JSON.stringify(after[key])}`);
}

/**
 * Returns a warning for each node that will leave Kubernetes. The node's pods will move to other nodes, but the data on its disk will stay
 * behind.
 */
function disruptionsOf(
  { nodes, assignments }: ClusterView,
  before: K3sSettings,
  after: K3sSettings,
): readonly string[] {
  const has = (node: string) => assignments.some(each => each.service === service && each.node === node);
  const leaving = nodes.filter(
    ({ id, name }) => has(id) && after.roles[name] === 'none' && before.roles[name] !== 'none',
  );
  return leaving.map(
    ({ name }) =>
      `terminate the pods on ${name}, which will leave Kubernetes (data on the machine's disk will be kept)`,
  );
}
