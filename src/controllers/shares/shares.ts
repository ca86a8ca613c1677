// The shares controller: keeps the rules, and lets a busy member run empty when its share for jobs must shrink.

import { processorsOf } from '../../host/processors.ts';
import { fitsIn, sharesOf, sharesText } from '../../model/division.ts';
import { isHere, keepReason } from '../../model/drains.ts';
import { hasCondition } from '../../model/report.ts';
import { type Rule, rulesIn, service, settingsFrom } from '../../model/shares.ts';
import { placeOf } from '../../model/tags.ts';
import type { ClusterView, Decision } from '../../model/view.ts';
import type { Controller, SettingsValidator } from '../../reconcile/controller.ts';

function decideDrains(view: ClusterView): Decision[] {
  return view.nodes.filter(isHere).flatMap(node => {
    const worker = node.reports.find(each => each.service === 'slurm' && each.role === 'worker');
    const mustShrink = hasCondition(worker, 'must-shrink');
    const isKnown = worker
      ? !['starting', 'failing'].includes(worker.state)
      : !node.capabilities.includes('slurm-worker');
    if (!mustShrink && !isKnown) return [];
    return keepReason(
      node,
      service,
      mustShrink ? 'its cores, memory or GPUs change when its jobs have ended' : undefined,
    );
  });
}

const ruleText = ({ tags, ...values }: Rule) =>
  `${placeOf({ tags })}: ${Object.entries(values)
    .map(pair => pair.join('='))
    .join(', ')}`;

function endedPods(view: ClusterView, next: ClusterView): readonly string[] {
  return view.nodes.flatMap((node, at) => {
    const before = sharesOf(view, node);
    const now = sharesOf(next, next.nodes[at] ?? node);
    return before && now && !fitsIn(before.pods, now.pods)
      ? `terminate the pods on ${node.name} that no longer fit`
      : [];
  });
}

const settings: SettingsValidator = {
  async validate(_host, view, wanted) {
    const after = settingsFrom(wanted);
    if ('refused' in after) return after;
    const was = rulesIn(view).map(ruleText);
    const is = after.rules.map(ruleText);
    const next = { settings: { ...view.settings, [service]: { version: 0, settings: after } } };
    const effects = view.nodes.flatMap(node => {
      const before = sharesOf(view, node);
      const now = sharesOf(next, node);
      if (!before || !now || JSON.stringify(before) === JSON.stringify(now)) return [];
      return [
        `${node.name} will have ${sharesText(next, node).join('; ')}`,
        ...(fitsIn(before.jobs, now.jobs)
          ? []
          : [`${node.name} takes no new jobs until its running jobs have ended`]),
      ];
    });
    const changes = [
      ...was.filter(each => !is.includes(each)).map(each => `remove the rule for ${each}`),
      ...is.filter(each => !was.includes(each)).map(each => `add a rule for ${each}`),
      ...effects,
    ];
    return { settings: after, changes, disruptions: endedPods(view, { ...view, ...next }) };
  },
  retagged: async (_host, view, next) => endedPods(view, next),
};

export const sharesController = {
  name: service,
  settings,
  async facts(host) {
    const { inOrder, threadsPerCore, spareThreads } = await processorsOf(host);
    return { threadsPerCore, ...(spareThreads > 0 && { cores: inOrder.length, spareThreads }) };
  },
  decide: decideDrains,
} satisfies Controller;
