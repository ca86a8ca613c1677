// The shares integration: keeps the rules, and lets a busy member run empty when its share for jobs must shrink.

import { threadsPerCore } from '../../host/processors.ts';
import { fitsIn, sharesOf, sharesText, shrinkMark } from '../../model/division.ts';
import { hasOwners, isHere, keepReason } from '../../model/drains.ts';
import { readable } from '../../model/schema.ts';
import { type Rule, service, settingsFrom } from '../../model/shares.ts';
import { placeOf } from '../../model/tags.ts';
import type { ClusterView, Decision } from '../../model/view.ts';
import type { Integration, SettingsChecker } from '../../reconcile/controller.ts';

function decideDrains(view: ClusterView): Decision[] {
  if (!hasOwners(view)) return [];
  return view.nodes.filter(isHere).flatMap(node => {
    const worker = node.reports.find(each => each.service === 'slurm' && each.role === 'worker');
    const mustShrink = worker?.evidence?.includes(shrinkMark);
    const isKnown = worker
      ? !['starting', 'failing'].includes(worker.state)
      : !node.capabilities.includes('slurm-worker');
    if (!mustShrink && !isKnown) return [];
    return keepReason(
      node,
      service,
      mustShrink ? 'its cores, memory or GPUs change when its jobs have ended' : '',
    );
  });
}

const ruleText = ({ tags, ...values }: Rule) =>
  `${placeOf({ tags })}: ${Object.entries(values)
    .map(pair => pair.join('='))
    .join(', ')}`;

const settings: SettingsChecker = {
  inForce: decided => readable(settingsFrom(decided?.settings)),
  async judge(_host, view, wanted) {
    const after = settingsFrom(wanted);
    if ('refused' in after) return after;
    const was = readable(settingsFrom(view.settings[service]?.settings))?.rules.map(ruleText) ?? [];
    const is = after.rules.map(ruleText);
    const next = { settings: { ...view.settings, [service]: { version: 0, settings: after } } };
    const effects = view.nodes.flatMap(node => {
      const [before, now] = [sharesOf(view, node), sharesOf(next, node)];
      if (!before || !now || JSON.stringify(before) === JSON.stringify(now)) return [];
      return [
        `${node.name} will have ${sharesText(next, node).join('; ')}`,
        ...(fitsIn(before.jobs, now.jobs)
          ? []
          : [`${node.name} takes no new jobs until its running jobs have ended`]),
        ...(fitsIn(before.pods, now.pods) ? [] : [`${node.name} ends the pods that no longer fit`]),
      ];
    });
    const changes = [
      ...was.filter(each => !is.includes(each)).map(each => `remove the rule for ${each}`),
      ...is.filter(each => !was.includes(each)).map(each => `add a rule for ${each}`),
      ...effects,
    ];
    return { settings: after, changes, harms: [] };
  },
};

export const sharesIntegration: Integration = {
  name: service,
  keys: [],
  settings,
  async capabilities(host) {
    const threads = await threadsPerCore(host);
    return threads > 1 ? [`threads=${threads}`] : [];
  },
  decide: decideDrains,
  withdraw: async () => '',
  roleGroups: [],
};
