// Checks new Kubernetes settings against the cluster, and lists their effects.

import {
  defaultSettings,
  fixedKeys,
  type K3sSettings,
  overlaps,
  service,
  settingsFrom,
  settingsIn,
  withoutUsualDns,
} from '../../../model/k3s.ts';
import { readable } from '../../../model/schema.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { SettingsChecker } from '../../../reconcile/controller.ts';
import { caSecret } from '../names.ts';
import { compareVersions, versionFrom, versionOf } from '../versions.ts';

export const settingsChecker: SettingsChecker = {
  inForce: decided => {
    const settings = readable(settingsFrom(decided?.settings));
    return settings && withoutUsualDns(settings);
  },

  async judge(_host, view, wanted) {
    const settings = settingsFrom(wanted);
    if ('refused' in settings) return settings;
    const before = settingsIn(view);
    const fixed = fixedKeys.find(key => settings[key] !== before[key]);
    if (fixed !== undefined && view.secretNames.includes(caSecret))
      return {
        refused: `${fixed} cannot be changed once the Kubernetes cluster exists (current value: ${before[fixed]})`,
      };
    for (const key of ['clusterCidr', 'serviceCidr'] as const) {
      const member = view.nodes.find(({ ip }) => overlaps(settings[key], ip));
      if (member)
        return { refused: `${key}: ${settings[key]} contains ${member.ip}, the address of ${member.name}` };
    }
    const stranger = Object.keys(settings.roles).find(name => !view.nodes.some(node => node.name === name));
    if (stranger !== undefined) return { refused: `roles: member "${stranger}" not found` };
    const least = versionFrom(settings.minimumVersion);
    const versions = view.nodes.flatMap(node => versionOf(node) ?? []);
    if (least && versions.length > 0 && versions.every(each => compareVersions(each, least) < 0))
      return { refused: `minimumVersion: no member has k3s ${settings.minimumVersion} or later` };
    return {
      settings: decidedText(settings),
      changes: changesBetween(before, settings),
      harms: harmsOf(view, before, settings),
    };
  },
};

/** Omits default values, because older ClusterOS versions reject the entire configuration if it contains an unknown setting. */
function decidedText(settings: K3sSettings): Readonly<Record<string, unknown>> {
  const isUsual = ([key, value]: [string, unknown]) =>
    JSON.stringify(value) === JSON.stringify(defaultSettings[key as keyof K3sSettings]);
  return Object.fromEntries(Object.entries(withoutUsualDns(settings)).filter(entry => !isUsual(entry)));
}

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
function harmsOf(
  { nodes, assignments }: ClusterView,
  before: K3sSettings,
  after: K3sSettings,
): readonly string[] {
  const has = (node: string) => assignments.some(each => each.service === service && each.node === node);
  const leaving = nodes.filter(
    ({ id, name }) => has(id) && after.roles[name] === 'none' && before.roles[name] !== 'none',
  );
  return leaving.map(
    ({ name }) => `pods on ${name}, which will leave Kubernetes (data on the node's disk will be kept)`,
  );
}
