// Checks a change of the package list before it is saved. Every member that would get a package simulates the installation.
import { z } from 'zod';
import type { Host } from '../../host/host.ts';
import { refresh } from '../../integrations/apt/apt.ts';
import { partOf } from '../../integrations/apt/guarded.ts';
import { missingOn, planInstall } from '../../integrations/apt/install.ts';
import { sourceProblem } from '../../integrations/apt/sources.ts';
import { isHere } from '../../model/drains.ts';
import { type Entry, namesFor, packageName, service, settingsFrom } from '../../model/packages.ts';
import { readable } from '../../model/schema.ts';
import { serviceErrorFrom } from '../../model/service-error.ts';
import { placeOf } from '../../model/tags.ts';
import type { ClusterView } from '../../model/view.ts';
import { newerSettings, type SettingsChecker } from '../../reconcile/controller.ts';
import type { Counterparts } from '../../reconcile/counterparts.ts';

export const simulateQuestion = 'simulate';
/** Enough to download the package lists. */
const simulateTimeoutMs = 120_000;

/** Answers {@link simulateQuestion} with a reason code and a message; empty if the packages can be installed. */
export async function simulateAnswer(host: Host, words: readonly string[]): Promise<string> {
  const names = await missingOn(host, z.array(packageName).parse(words));
  const attempt = () => planInstall(host, names).then(() => undefined, serviceErrorFrom);
  if (!(await attempt())) return '';
  const stale = await refresh(host);
  const error = await attempt();
  if (!error) return '';
  return stale && error.reason === 'unknown-package'
    ? `${stale.reason} ${error.message}, but ${stale.message}`
    : `${error.reason} ${error.message}`;
}

async function refusalOf(
  view: ClusterView,
  counterparts: Counterparts,
  added: readonly Entry[],
): Promise<string> {
  const here = view.nodes.filter(isHere);
  // This member stands in for members that do not exist yet.
  const unmatched = added.filter(each => here.every(node => namesFor([each], node).length === 0));
  const asked = here.flatMap(node => {
    const names = [
      ...namesFor(added, node),
      ...(node.id === view.self.id ? unmatched.map(({ name }) => name) : []),
    ];
    if (names.length === 0) return [];
    return counterparts.ask(node, [simulateQuestion, ...names].join(' '), simulateTimeoutMs).then(answer => {
      const [reason = '', ...words] = (answer ?? 'silent the agent did not respond').split(' ');
      return { reason, text: `on ${node.name}, ${words.join(' ')}` };
    });
  });
  const answers = await Promise.all(asked);
  // One member with a broken mirror must not block the others. It reports its own problem later.
  const objection = answers.find(({ reason }) => reason === 'not-allowed' || reason === 'unknown-package');
  return (objection ?? (answers.some(({ reason }) => reason === '') ? undefined : answers[0]))?.text ?? '';
}

const without = <Item>(items: readonly Item[], others: readonly Item[]) =>
  items.filter(item => !others.some(other => JSON.stringify(other) === JSON.stringify(item)));

export const settingsChecker = (counterparts: Counterparts): SettingsChecker => ({
  onEveryMember: true,
  inForce: decided => readable(settingsFrom(decided?.settings)),
  async judge(host, view, wanted) {
    const [before, after] = [readable(settingsFrom(view.settings[service]?.settings)), settingsFrom(wanted)];
    if (!before) return { refused: newerSettings };
    if ('refused' in after) return after;
    const [added, newSources] = [
      without(after.packages, before.packages),
      without(after.sources, before.sources),
    ];
    for (const source of newSources) {
      const problem = await sourceProblem(host, source);
      if (problem !== '')
        return { refused: `cannot use the source ${source.name} with this key: ${problem}` };
    }
    const { url, key } = after.gpuDrivers ?? {};
    const changesDrivers = JSON.stringify(before.gpuDrivers) !== JSON.stringify(after.gpuDrivers);
    const problem =
      changesDrivers &&
      key &&
      (await sourceProblem(host, { name: 'nvidia', url: `${url}/x86_64`, suite: './', components: [], key }));
    if (problem) return { refused: `cannot use NVIDIA's repository with this key: ${problem}` };
    // A backup brings packages together with their sources, which no member has yet.
    const refused = newSources.length > 0 ? '' : await refusalOf(view, counterparts, added);
    if (refused !== '') return { refused };
    const changes = [
      ...(changesDrivers
        ? [url ? 'install a driver on each member whose GPUs have none' : 'stop installing GPU drivers']
        : []),
      ...without(before.sources, after.sources).map(({ name }) => `remove the apt source ${name}`),
      ...newSources.map(({ name, url }) => `add the apt source ${name} (${url})`),
      ...without(before.packages, after.packages).map(each =>
        partOf(each.name)
          ? `stop installing ${each.name} on new members; it stays where it is, because the cluster may be using it`
          : `remove ${each.name} from ${placeOf(each)}, where ClusterOS installed it and nothing else needs it`,
      ),
      ...added.map(each => `install ${each.name} on ${placeOf(each)}`),
    ];
    return { settings: after, changes, harms: [] };
  },
});
