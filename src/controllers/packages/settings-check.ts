// Checks a change of the package list before it is saved. Every member that would get a package simulates the installation.
import type { Host } from '../../host/host.ts';
import { refresh } from '../../integrations/apt/apt.ts';
import { partOf } from '../../integrations/apt/guarded.ts';
import { missingOn, namesOn, planInstall } from '../../integrations/apt/install.ts';
import { sourceProblem } from '../../integrations/apt/sources.ts';
import { isHere } from '../../model/drains.ts';
import { type Entry, namesFor, type ReleaseSource, settingsFrom, settingsIn } from '../../model/packages.ts';
import type { AnswerTo, RequestOf } from '../../model/requests.ts';
import { serviceErrorFrom } from '../../model/service-error.ts';
import { placeOf } from '../../model/tags.ts';
import type { ClusterView } from '../../model/view.ts';
import type { SettingsValidator } from '../../reconcile/controller.ts';
import type { Counterparts } from '../../reconcile/counterparts.ts';

/** Enough to download the package lists. */
const simulateTimeoutMs = 120_000;

/** Resolves with the reason why the packages cannot be installed; null if they can. */
export async function simulateInstall(
  host: Host,
  request: RequestOf<'packages.simulate'>,
): Promise<AnswerTo<'packages.simulate'>> {
  const names = await missingOn(host, await namesOn(host, request.names));
  const attempt = () => planInstall(host, names).then(() => undefined, serviceErrorFrom);
  if (!(await attempt())) return null;
  const stale = await refresh(host);
  const error = await attempt();
  if (!error) return null;
  return stale && error.reason === 'unknown-package'
    ? { reason: stale.reason, message: `${error.message}, but ${stale.message}` }
    : { reason: error.reason, message: error.message };
}

async function refusalOf(
  view: ClusterView,
  counterparts: Counterparts,
  added: readonly Entry[],
): Promise<string | undefined> {
  const here = view.nodes.filter(isHere);
  // This member stands in for members that do not exist yet.
  const unmatched = added.filter(each => here.every(node => namesFor([each], node).length === 0));
  const asked = here.flatMap(node => {
    const names = [
      ...namesFor(added, node),
      ...(node.id === view.self.id ? unmatched.map(({ name }) => name) : []),
    ];
    if (names.length === 0) return [];
    return counterparts.ask(node, 'packages.simulate', { names }, simulateTimeoutMs).then(answer => {
      const { reason = '', message = '' } =
        answer === undefined ? { reason: 'silent', message: 'the agent did not respond' } : (answer ?? {});
      return { reason, text: `on ${node.name}, ${message}` };
    });
  });
  const answers = await Promise.all(asked);
  // One member with a broken mirror must not block the others. It reports its own problem later.
  const objection = answers.find(({ reason }) => reason === 'not-allowed' || reason === 'unknown-package');
  if (objection) return objection.text;
  const hasWorked = answers.some(({ reason }) => reason === '');
  return hasWorked ? undefined : answers[0]?.text;
}

async function releaseProblem(host: Host, { url, key }: ReleaseSource): Promise<string | undefined> {
  if (Buffer.from(key, 'base64').includes('-----BEGIN PGP')) return 'use its file clusteros.gpg as the key';
  return sourceProblem(host, {
    name: 'release',
    url: `${url}/apt`,
    suite: 'stable',
    components: ['main'],
    key,
  });
}

const without = <Item>(items: readonly Item[], others: readonly Item[]) =>
  items.filter(item => !others.some(other => JSON.stringify(other) === JSON.stringify(item)));

export const settingsValidator = (counterparts: Counterparts): SettingsValidator => ({
  onEveryMember: true,
  async validate(host, view, wanted) {
    const before = settingsIn(view);
    const after = settingsFrom(wanted);
    if ('refused' in after) return after;
    const added = without(after.packages, before.packages);
    const newSources = without(after.sources, before.sources);
    for (const source of newSources) {
      const problem = await sourceProblem(host, source);
      if (problem !== undefined)
        return {
          refused: `cannot use the source ${source.name} with this key: ${problem}`,
          path: ['sources', after.sources.indexOf(source)],
        };
    }
    const { url, key } = after.gpuDrivers ?? {};
    const changesDrivers = JSON.stringify(before.gpuDrivers) !== JSON.stringify(after.gpuDrivers);
    const problem =
      changesDrivers &&
      key &&
      (await sourceProblem(host, { name: 'nvidia', url: `${url}/x86_64`, suite: './', components: [], key }));
    if (problem)
      return { refused: `cannot use NVIDIA's repository with this key: ${problem}`, path: ['gpuDrivers'] };
    const release =
      JSON.stringify(before.release) === JSON.stringify(after.release) ? undefined : after.release;
    const unusable = release && (await releaseProblem(host, release));
    if (unusable)
      return { refused: `cannot use the release at ${release.url}: ${unusable}`, path: ['release'] };
    // A backup brings packages together with their sources, which no member has yet.
    const refused = newSources.length > 0 ? undefined : await refusalOf(view, counterparts, added);
    const culprit = added.find(({ name }) => refused?.split(/[\s",:]+/).includes(name));
    if (refused !== undefined)
      return { refused, path: ['packages', ...(culprit ? [after.packages.indexOf(culprit)] : [])] };
    const changes = [
      ...(changesDrivers
        ? [url ? 'install a driver on each machine whose GPUs have none' : 'stop installing GPU drivers']
        : []),
      ...(release ? [`get ClusterOS from ${release.url}`] : []),
      ...without(before.sources, after.sources).map(({ name }) => `remove the apt source ${name}`),
      ...newSources.map(({ name, url }) => `add the apt source ${name} (${url})`),
      ...without(before.packages, after.packages).map(each =>
        partOf(each.name)
          ? `stop installing ${each.name} on new machines; it stays where it is, because the cluster may be using it`
          : `remove ${each.name} from ${placeOf(each)}, where ClusterOS installed it and nothing else needs it`,
      ),
      ...added.map(each => `install ${each.name} on ${placeOf(each)}`),
    ];
    const removed = without(before.packages, after.packages).map(({ name }) => name);
    const disruptions = [
      ...(removed.length > 0 ? [`remove ${removed.join(', ')} from the package list`] : []),
      ...(release ? [`let the owner of ${release.url} run programs as root on all machines`] : []),
      ...newSources.map(
        ({ name }) => `let the owner of the apt source ${name} run programs as root on all machines`,
      ),
    ];
    return { settings: after, changes, disruptions };
  },
});
