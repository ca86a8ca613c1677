// Combines the members' surveys into the plan of an upgrade, and checks the version rules. Pure.
import type { z } from 'zod';
import { partOf } from '../../integrations/apt/guarded.ts';
import { unsupportedText, versionFrom } from '../../integrations/k3s/versions.ts';
import { releaseOf } from '../../integrations/slurm/plan/versions.ts';
import { disruptions, type Services } from '../../model/availability.ts';
import { type Disruption, isEvacuating, isHere } from '../../model/drains.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import type { Upgrade } from '../../model/state/upgrade.ts';
import type { Survey } from '../../model/upgrade.ts';
import { changeShape } from '../../model/upgrade.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';

type Change = z.infer<typeof changeShape>;

/** Whether replacing the package under a running job could break the job, or only a reboot shows that it works. */
export const needsDrain = (name: string): boolean =>
  !['ClusterOS', 'Tailscale', undefined].includes(partOf(name));

export const leftOutText = 'is left out';

/** @param version of the package clusteros-k3s */
export const k3sMinorOf = (version: string): number => versionFrom(`v${version}`)?.minor ?? 0;
const isK3sUpdate = ({ name, from }: Change) => name === 'clusteros-k3s' && from !== '';
export const changesK3sMinor = (change: Change): boolean =>
  isK3sUpdate(change) && k3sMinorOf(change.from) !== k3sMinorOf(change.to);

/** Only the members with the oldest k3s take the next minor release, so that the others do not get further ahead. */
function withoutK3sLead(surveys: ReadonlyMap<string, Survey>): ReadonlyMap<string, Survey> {
  const steps = [...surveys.values()].flatMap(({ changes }) => changes.filter(changesK3sMinor));
  const oldest = Math.min(...steps.map(({ from }) => k3sMinorOf(from)));
  const isAhead = (change: Change) => changesK3sMinor(change) && k3sMinorOf(change.from) > oldest;
  return new Map(
    [...surveys].map(([member, survey]) => [
      member,
      { ...survey, changes: survey.changes.filter(each => !isAhead(each)) },
    ]),
  );
}

/** Members must get the same version of ClusterOS, and of each minor release of k3s. Returns why they would not; undefined if they would. */
function disagreementIn(changes: readonly Change[]): string | undefined {
  const ours = changes.filter(({ name }) => name === 'clusteros' || name === 'clusteros-k3s');
  const groups = Map.groupBy(ours, each => (isK3sUpdate(each) ? k3sMinorOf(each.to) : each.name));
  for (const same of groups.values()) {
    const versions = new Set(same.map(({ to }) => to));
    if (versions.size > 1)
      return problemText('sources-differ', { name: same[0]?.name ?? '', versions: [...versions].join(', ') });
  }
  return undefined;
}

/** Whether a frozen change suits a member, which may have been offline. A step between other minor releases of k3s does not. */
export const suits = (change: Change, installed: string): boolean =>
  !isK3sUpdate(change) || [change.from, change.to].map(k3sMinorOf).includes(k3sMinorOf(installed));

/** Returns the version rule that a change breaks; undefined if there is none. */
export function brokenRule({ name, from, to }: Change, all: readonly Change[]): string | undefined {
  if (from === '') return undefined;
  if (name === 'base-files' && Number.parseInt(from, 10) !== Number.parseInt(to, 10))
    return problemText('other-distribution');
  if (/^(slurm(d|ctld|dbd)|clusteros-slurm)$/.test(name) && releaseOf(from) !== releaseOf(to))
    return problemText('slurm-release-changes', { from: releaseOf(from) ?? from, to: releaseOf(to) ?? to });
  if (name !== 'clusteros-k3s') return undefined;
  const before = versionFrom(`v${from}`);
  const after = versionFrom(`v${to}`);
  if (before && after && after.minor > before.minor + 1)
    return problemText('k3s-skips-release', { minor: before.minor + 1, to });
  // A new ClusterOS may support more releases than this one knows.
  return all.some(each => each.name === 'clusteros') ? undefined : unsupportedText(after);
}

/**
 * @param answers keyed by member name; a member without one is offline
 * @param failures why a member that is online has none, by name. It takes no part
 */
export function planFrom(
  view: ClusterView,
  services: Services,
  answers: ReadonlyMap<string, Survey>,
  failures: ReadonlyMap<string, string> = new Map(),
) {
  const surveys = withoutK3sLead(answers);
  const found = [...surveys].flatMap(([member, { changes, platform }]) =>
    changes.map(each => ({ ...each, platform, member })),
  );
  for (const [member, { changes, heldBack }] of surveys) {
    const rule = [...changes, ...heldBack]
      .toSorted((a, b) => a.name.localeCompare(b.name))
      .map(each => brokenRule(each, changes))
      .find(Boolean);
    if (rule) return { refused: `cannot upgrade ${member}: ${rule}` };
  }
  const disagreement = disagreementIn(found);
  if (disagreement !== undefined) return { refused: disagreement };
  // The other members' k3s could get ahead of a server that is left out.
  const [failure] = failures.values();
  if (failure && (surveys.size === 0 || found.some(changesK3sMinor))) return { refused: failure };
  const [partial] = [...surveys].flatMap(([member, { notes }]) =>
    notes.filter(each => each.includes(leftOutText)).map(each => `${member}: ${each}`),
  );
  if (partial && found.some(changesK3sMinor)) return { refused: partial };
  const changes = merged(found);
  const namesWith = (has: (survey: Survey) => boolean) =>
    [...surveys]
      .filter(([, each]) => has(each))
      .map(([name]) => name)
      .sort();
  const rebooting = namesWith(each => each.needsReboot || each.changes.some(({ name }) => needsDrain(name)));
  const affected = namesWith(each => each.needsReboot || each.changes.length > 0);
  const offline = view.nodes
    .map(({ name }) => name)
    .filter(name => !surveys.has(name) && !failures.has(name));
  const absence =
    changes.length > 0 ? 'is offline, and gets the same versions when it returns' : 'is offline';
  const drained = view.nodes.filter(isEvacuating);
  const restarting = view.nodes.filter(({ name }) => affected.includes(name));
  const notes = [
    ...[...failures].map(([name, why]) => `${name} ${leftOutText}: ${why}`),
    ...[...surveys].flatMap(([member, survey]) => notesOn(member, survey)),
    ...drained.map(
      ({ name }) =>
        `${name} stays drained. Keep it running during the upgrade, because the quorums count on it`,
    ),
    ...offline.map(name => `${name} ${absence}`),
    ...restarting.flatMap(node => restartWarnings(view, services, node)),
  ];
  return { changes, members: [...affected, ...(changes.length > 0 ? offline : [])], rebooting, notes };
}

/** Lists each change once, with the members that have found it. */
function merged(found: readonly (Change & { readonly platform: string; readonly member: string })[]) {
  const groups = Map.groupBy(found, ({ name, from, to, platform }) => [name, from, to, platform].join(' '));
  const changes = [...groups.values()].flatMap(same => {
    const [first] = same;
    if (!first) return [];
    const { member: _member, ...change } = first;
    return { ...change, members: same.map(({ member }) => member).sort() };
  });
  return changes.sort((a, b) => a.name.localeCompare(b.name));
}

function notesOn(member: string, { heldBack, notes }: Survey): readonly string[] {
  const texts = notes.map(text => `${member}: ${text}`);
  if (heldBack.length === 0) return texts;
  const names = heldBack.map(({ name }) => name).join(', ');
  return [...texts, `${member} keeps ${names}, because the update would remove other packages`];
}

function restartWarnings(view: ClusterView, services: Services, node: ViewNode): readonly string[] {
  const permanent = disruptions(view, services, node).filter(({ isPermanent }) => isPermanent);
  return permanent.map(({ text }) => `while ${node.name} restarts, ${text}`);
}

/** What would break if the node stopped now. The operator has accepted the permanent disruptions with the plan. */
export function passingDisruptions(
  view: ClusterView,
  services: Services,
  node: ViewNode,
): readonly Disruption[] {
  // An operator's drain can last for weeks, so a drained member counts for the quorums as long as it runs. The plan says so.
  const nodes = view.nodes.map(({ drain: _drain, ...rest }) => rest);
  const own = nodes.find(({ id }) => id === node.id) ?? node;
  return disruptions({ ...view, nodes }, services, own).filter(({ isPermanent }) => !isPermanent);
}

/** The frozen changes for one member. A member that was offline during the survey takes the updates of its platform. */
export function changesFor({ changes }: Upgrade, member: string, platform: string): readonly Change[] {
  const own = changes.filter(({ members }) => members.includes(member));
  const chosen =
    own.length > 0 ? own : changes.filter(each => each.platform === platform && each.from !== '');
  return [...new Map(chosen.map(each => [each.name, changeShape.parse(each)])).values()];
}

/** The members that the latest upgrade has ended without, because they or the members that they wait for were away. */
export const membersBehind = ({ upgrade, nodes }: ClusterView): readonly ViewNode[] =>
  upgrade?.state === 'done' ? nodes.filter(({ id }) => (upgrade.members[id]?.step ?? 'done') !== 'done') : [];

/** A new upgrade replaces the latest one, so it takes over what that one still owes to members that are offline. */
export function withArrears(
  view: ClusterView,
  { changes, nodes }: { readonly changes: Upgrade['changes']; readonly nodes: readonly string[] },
) {
  const away = membersBehind(view).filter(node => !isHere(node));
  const owed = (away.length > 0 ? (view.upgrade?.changes ?? []) : []).filter(
    old => old.from !== '' && !changes.some(each => each.name === old.name && each.platform === old.platform),
  );
  return {
    changes: [...changes, ...owed.map(each => ({ ...each, members: [] }))],
    nodes: [...new Set([...nodes, ...away.map(({ id }) => id)])],
  };
}
