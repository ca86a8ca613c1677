// The one path by which the configuration changes: validate every section, describe the effects, commit all or nothing, and wait.

import { isDeepStrictEqual } from 'node:util';
import type { ConfigChange } from '../../api/gen/clusteros/v1/ConfigChange.ts';
import { isEnded } from '../../membership/member.ts';
import { runnerIn } from '../../model/backup.ts';
import type { ClusterConfig, Section } from '../../model/config.ts';
import {
  configIn,
  configVersion,
  documentPath,
  sectionOf,
  sections,
  withDefaults,
} from '../../model/config.ts';
import { type Circumstances, idleAfter } from '../../model/effects.ts';
import type { FilePlan } from '../../model/file-plan.ts';
import { settingsIn as homeSettingsIn } from '../../model/home.ts';
import { tagsIn } from '../../model/members.ts';
import { runningOperations, stepIndexOf } from '../../model/operations.ts';
import { reportText } from '../../model/report.ts';
import type { Refused } from '../../model/schema.ts';
import type { CommandOf } from '../../model/state/command.ts';
import { statusIn } from '../../model/statuses.ts';
import { listed } from '../../model/text.ts';
import type { ClusterView } from '../../model/view.ts';
import { backup as backupSequence } from '../../operations/backup.ts';
import type { ChangeContext, Validated } from '../../reconcile/controller.ts';
import type { Agent } from '../agent.ts';
import { changeFollowedMsMax, historyMessageMax } from '../limits.ts';
import { decide, openOperation, refusalTexts, refuseConflict } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { waitLimitMs } from '../request/handler.ts';
import { Refusal, rejected } from '../request/refusal.ts';
import type { Blame } from './config-file.ts';
import { blameField, configFrom, configText, readConfig } from './config-file.ts';
import { leftOut } from './config-omissions.ts';
import { catchUp, untilCaughtUp } from './leader.ts';
import { remainingAccess } from './remaining-access.ts';
import { refuseReinstatements, settingsAfter, withRemovals } from './removals.ts';
import { exclusiveOf } from './services.ts';

type Sections = Partial<Record<Section, object>>;

/** The leader opens a move at once, or when the one before it has ended. */
const moveOpenedMs = 20_000;
/** A request that has lost against this many others gives up. */
const attemptsMax = 20;

/** @throws Refusal if a newer agent has written the configuration */
export function presentConfig(view: Pick<ClusterView, 'settings'>): ClusterConfig {
  const config = configIn(view);
  if (config) return config;
  throw rejected(
    'newer-settings',
    'the configuration was written by a newer version of ClusterOS: run this command on a machine with that version',
  );
}

/** A machine that has only just started its agent is admitted within this time. */
const admissionMs = 8000;

/** A machine that is not a member has no configuration, and its defaults must not be taken for one. @throws Refusal */
async function untilMember(agent: Agent): Promise<void> {
  const isMember = () => agent.isAdmitted(agent.options.id);
  await agent.until(isMember, admissionMs);
  if (!isMember())
    throw rejected(
      'not-member',
      'this machine is not in the cluster yet: run the command on one that is, or run "clusterctl doctor" to see why',
    );
}

const isSame = (a: unknown, b: unknown) =>
  isDeepStrictEqual(JSON.parse(JSON.stringify(a)), JSON.parse(JSON.stringify(b)));

export interface Plan {
  readonly command: CommandOf<'configure'>;
  /** Empty only if the command would change nothing. */
  readonly changes: readonly string[];
  readonly disruptions: readonly string[];
  readonly files: FilePlan | null;
  /** The sections that are invalid, and missing from the command. */
  readonly refusals: readonly (Refused & { readonly section: Section })[];
}

/** Partitions and shares select members by their tags, so new tags can end work although these sections stay the same. */
async function tagDisruptions(
  { agent, host }: Pick<AdminContext, 'agent' | 'host'>,
  view: ClusterView,
  members: Validated['settings'],
) {
  const settings = { ...view.settings, members: { version: 0, settings: members } };
  const next = {
    ...view,
    settings,
    nodes: view.nodes.map(node => ({ ...node, tags: tagsIn({ settings }, node.name) })),
  };
  const found = agent.options.controllers.map(each => each.settings?.retagged?.(host, view, next) ?? []);
  return (await Promise.all(found)).flat();
}

/** @throws Refusal if the new sections would pull the storage or the repository from under an operation */
function refuseWhileHeld(
  { agent }: Pick<AdminContext, 'agent'>,
  next: CommandOf<'configure'>['sections'],
): void {
  const { home, backup } = presentConfig(agent.state);
  // A move can be turned back or redirected while it runs.
  if (next.home && next.home.storage !== home.storage && !homeSettingsIn(agent.state).move)
    refuseConflict({ agent }, { kind: 'move-storage', node: '' });
  const { repository = backup.repository, automatic = true } = next.backup ?? backup;
  if (repository !== backup.repository || automatic !== backup.automatic)
    refuseConflict({ agent }, 'repository');
}

/** Lets each controller validate its section. Changes nothing. */
export async function planSections(
  admin: AdminContext,
  view: ClusterView,
  wanted: Sections,
  context: ChangeContext,
): Promise<Plan> {
  const { agent, host } = admin;
  const command = {
    kind: 'configure',
    from: {} as Record<string, number>,
    sections: {} as Record<string, Validated['settings']>,
    secrets: {} as Record<string, string>,
  } as const;
  const plan = {
    command,
    changes: [] as string[],
    disruptions: [] as string[],
    files: null as Plan['files'],
    refusals: [] as Plan['refusals'][number][],
  };
  for (const section of sections.filter(each => wanted[each])) {
    const validator = agent.options.controllers.find(({ name }) => name === section)?.settings;
    const result = (await validator?.validate(host, view, wanted[section], context)) ?? {
      refused: `${section} is disabled on this agent: run the command on another machine`,
    };
    if ('refused' in result) {
      plan.refusals.push({ ...result, section });
      continue;
    }
    const { settings, secrets = {}, changes, disruptions = [] } = result;
    // The IDs that were given out are not in the document, but a backup may know more of them.
    const essence = (all: ClusterView['settings']) =>
      section === 'users'
        ? withDefaults(section, all.users?.settings)
        : sectionOf(presentConfig({ settings: all }), section);
    const isUnchanged = isSame(
      essence(view.settings),
      essence({ ...view.settings, [section]: { version: 0, settings } }),
    );
    if (isUnchanged && Object.keys(secrets).length === 0) continue;
    command.from[section] = view.settings[section]?.version ?? 0;
    command.sections[section] = settings;
    for (const [name, text] of Object.entries(secrets))
      command.secrets[name] = agent.options.sealer.seal(new TextEncoder().encode(text));
    plan.changes.push(...(changes.length > 0 ? changes : [`update the settings of ${section}`]));
    plan.disruptions.push(...disruptions);
    if (result.plan)
      plan.files = {
        ...(plan.files?.target ? plan.files : result.plan),
        places: [...(plan.files?.places ?? []), ...result.plan.places],
      };
  }
  refuseWhileHeld({ agent }, command.sections);
  if (command.sections.members)
    plan.disruptions.push(...(await tagDisruptions({ agent, host }, view, command.sections.members)));
  if (command.sections.users)
    plan.changes.push(...(await remainingAccess(admin, view, settingsAfter(view, command))));
  return plan;
}

export const commitPlan = (admin: AdminContext, { command, changes }: Pick<Plan, 'command' | 'changes'>) =>
  decide(admin, { ...command, summary: changes.join('; ').slice(0, historyMessageMax) });

export const packagesForAll = ({ packages }: Pick<ClusterConfig, 'packages'>): readonly string[] =>
  packages.filter(({ tags }) => Object.keys(tags).length === 0).map(({ name }) => name);

interface ChangeOptions {
  readonly dryRun: boolean;
  readonly force?: boolean;
  /** The names whose removed accounts, keys and rights may come back. */
  readonly reinstate?: readonly string[];
  /** The version on which the change is based. Without it, the change is made to whatever is current. */
  readonly version?: number | undefined;
  /** Settings that are stored as secrets, and so are not in the document. */
  readonly secrets?: Sections;
  readonly blame?: Blame;
  /** The document without its defaults, if a person has written it. */
  readonly given?: unknown;
  /** Set if the change prepares a restore. */
  readonly isRestored?: boolean;
  /** What the change does on the members, as far as only the caller knows that. */
  readonly besides?: Pick<Plan, 'changes' | 'disruptions'>;
  /** Set to reply without waiting for the members. */
  readonly noWait?: true;
  /** Runs right after the commit, with the configuration from before it. Resolves with the ID of an operation that it has opened. */
  readonly onCommitted?: (before: ClusterConfig) => Promise<number | undefined>;
}

/** A file from before a setting was made, or from another cluster, would undo it without saying so. */
function resetsBy(given: unknown, view: ClusterView, command: Plan['command']): readonly string[] {
  if (given === undefined) return [];
  const after = presentConfig(settingsAfter(view, command));
  // The next ID rises by itself.
  const paths = leftOut(given, presentConfig(view), after).filter(path => path !== 'lastId');
  return paths.length === 0 ? [] : [`reset what the file leaves out: ${paths.join(', ')}`];
}

/** Returns the plan for a new document. @throws Refusal for its first mistake */
async function planDocument(
  admin: AdminContext,
  view: ClusterView,
  after: ClusterConfig,
  options: ChangeOptions,
): Promise<Plan> {
  const { secrets = {}, blame = blameField } = options;
  const before = presentConfig(view);
  const touched = sections.filter(
    each => secrets[each] || !isSame(sectionOf(before, each), sectionOf(after, each)),
  );
  const wanted = Object.fromEntries(
    touched.map(each => [each, { ...sectionOf(after, each), ...secrets[each] }]),
  );
  const plan = await planSections(admin, view, wanted, {
    isRestored: options.isRestored === true,
    isDryRun: options.dryRun,
    storage: after.home.storage,
    packages: packagesForAll(after),
  });
  const [mistake] = plan.refusals;
  if (mistake) throw blame({ ...mistake, path: documentPath(mistake.section, mistake.path ?? []) });
  const { changes = [], disruptions = [] } = options.besides ?? {};
  return {
    ...plan,
    changes: [...plan.changes, ...changes],
    disruptions: [
      ...new Set([...plan.disruptions, ...disruptions, ...resetsBy(options.given, view, plan.command)]),
    ],
  };
}

const circumstancesOf = async (
  { host, tailnetTag }: AdminContext,
  { nodes }: ClusterView,
): Promise<Circumstances> => ({
  hasTailnet: tailnetTag !== undefined,
  hasSudo: (await host.which('sudo')) !== undefined,
  hasK3s: nodes.some(({ capabilities }) => capabilities.includes('k3s-node')),
});

/** Applies `edit` to the configuration. @throws Refusal, and then nothing has changed */
export async function changeConfig(
  admin: AdminContext,
  edit: (config: ClusterConfig) => unknown,
  options: ChangeOptions,
): Promise<Required<ConfigChange>> {
  const { agent } = admin;
  const { dryRun, force, version } = options;
  await untilMember(agent);
  const stale = () => rejected('settings-changed-meanwhile', refusalTexts['settings-changed-meanwhile']);
  for (let attempt = 1; ; attempt++) {
    // A preview also works without a leader.
    await (dryRun ? catchUp(admin) : untilCaughtUp(admin));
    const view = agent.view();
    if (version !== undefined && version !== configVersion(view)) throw stale();
    const after = configFrom(edit(presentConfig(view)), options.blame ?? blameField);
    const { command, changes, disruptions, files } = await planDocument(admin, view, after, options);
    const idle = idleAfter(presentConfig(view), after, await circumstancesOf(admin, view));
    const { command: recorded, reinstatements } = withRemovals(view, command, options);
    if (dryRun || changes.length === 0)
      return {
        changes,
        disruptions,
        version: configVersion(view),
        pending: [],
        idle,
        operations: [],
        plan: files,
        reinstatements,
      };
    refuseReinstatements(reinstatements);
    if (disruptions.length > 0 && !force)
      throw rejected(
        'disruptive',
        `this would ${disruptions.join('; ')}. Nothing was changed, because that was not confirmed`,
      );
    const all = Object.fromEntries(sections.map(each => [each, view.settings[each]?.version ?? 0]));
    try {
      await commitPlan(admin, {
        changes,
        command: version === undefined ? recorded : { ...recorded, from: { ...recorded.from, ...all } },
      });
    } catch (error) {
      const hasLost = error instanceof Refusal && error.reason === 'settings-changed-meanwhile';
      if (hasLost && version === undefined && attempt < attemptsMax) continue;
      throw error;
    }
    const operations = [
      await moveOpenedBy(agent, command),
      await options.onCommitted?.(presentConfig(view)),
    ].filter(each => each !== undefined);
    const changed = Object.keys(command.sections);
    // The caller follows the operations, which may take days.
    if (!options.noWait && !command.sections.home?.move)
      await agent.until(
        () => pendingOf(agent, changed).every(({ section }) => isRejected(agent, section)),
        waitLimitMs(admin, changeFollowedMsMax),
      );
    return {
      changes,
      disruptions,
      version: configVersion(agent.state),
      pending: pendingOf(agent, changed),
      idle,
      operations,
      plan: null,
      reinstatements: [],
    };
  }
}

/** Resolves with the ID of the operation that the leader opens for a change of the storage. */
async function moveOpenedBy(
  agent: Agent,
  { sections: { home } }: CommandOf<'configure'>,
): Promise<number | undefined> {
  if (!home?.move) return undefined;
  const { version = 0 } = agent.state.settings.home ?? {};
  const opened = () =>
    runningOperations(agent.state, 'move-storage').find(({ spec }) => spec.to === home.storage) ??
    agent.state.operations.find(({ id, kind }) => kind === 'move-storage' && id > version);
  await agent.until(() => opened() !== undefined, moveOpenedMs);
  return opened()?.id;
}

function isRejected(agent: Agent, section: string): boolean {
  const { version = 0 } = agent.state.settings[section] ?? {};
  return agent
    .records()
    .some(({ services }) =>
      services.some(each => each.service === section && each.rejectedVersion === version),
    );
}

/** Says what a member still does about a section; empty if it has not said, and undefined if it uses the section or need not. */
export function unappliedOn(agent: Agent, section: string, id: string): string | undefined {
  const { version = 0 } = agent.state.settings[section] ?? {};
  const validator = agent.options.controllers.find(({ name }) => name === section)?.settings;
  const exclusive = validator?.onEveryMember ? undefined : exclusiveOf(agent, section);
  if (validator?.onEveryMember ? version === 0 || !agent.isAdmitted(id) : id !== exclusive?.node)
    return undefined;
  const { services = [] } = agent.record(id) ?? {};
  const isOld = (used = version) => used < version;
  if (section === 'users' && services.some(each => isOld(statusIn(each, 'mount').quotaVersion)))
    return 'setting the quotas';
  if (section === 'users' && services.some(each => isOld(statusIn(each, 'slurm').accountingVersion)))
    return "updating SLURM's accounting";
  const behind = services.find(each => isOld(statusIn(each, 'namespaces').kubernetesVersion));
  if (section === 'users' && behind) return reportText(behind) || 'updating Kubernetes';
  // A member sends a report for each of its roles, but only one of these reports contains the applied settings version.
  const reports = services.filter(
    each => each.service === section && (!exclusive || each.token === exclusive.token),
  );
  if (reports.some(each => each.settingsVersion === version)) return undefined;
  const told = reports.filter(each => reportText(each) !== '');
  const unfinished =
    told.find(each => each.state === 'failing') ?? told.find(each => each.state === 'starting');
  return reportText(unfinished ?? told[0]);
}

/**
 * Returns the sections that are not in use yet, and the reason. Depending on the controller, a section must be applied either on every
 * member that may be at work, or only on the holder of the exclusive role.
 */
export function pendingOf(agent: Agent, names: readonly string[]): { section: string; detail: string }[] {
  return names.flatMap(section => {
    const isForAll = agent.options.controllers.find(({ name }) => name === section)?.settings?.onEveryMember;
    const waiting = agent.records().flatMap(({ id, state }) => {
      const detail = isForAll && isEnded(state) ? undefined : unappliedOn(agent, section, id);
      return detail === undefined ? [] : { name: agent.nameOf(id), detail };
    });
    if (waiting.length === 0) return [];
    // The members only know that they wait for the move, and not what holds it up.
    const move = runningOperations(agent.state, 'move-storage').find(({ service }) => service === section);
    const obstacle = move?.steps[stepIndexOf(move)]?.detail;
    if (obstacle) return { section, detail: obstacle };
    // Thirty members usually wait for the same thing.
    const texts = [...Map.groupBy(waiting, ({ detail }) => detail)].map(([detail, same]) => {
      const names = listed(same.map(({ name }) => name).sort());
      const [has, it] = same.length === 1 ? ['has', 'it is'] : ['have', 'they are'];
      return detail
        ? `${names}: ${detail}`
        : `${names} ${has} not yet reported that ${it} using the latest settings`;
    });
    return { section, detail: texts.sort().join('; ') };
  });
}

export const getConfig: Handler<'GetConfig'> = async ({ agent }) => {
  await untilMember(agent);
  const config = presentConfig(agent.state);
  return {
    document: configText(config),
    json: JSON.stringify(config),
    version: configVersion(agent.state),
    pending: pendingOf(agent, sections),
  };
};

export const applyConfig: Handler<'ApplyConfig'> = async (
  admin,
  { document, fileName, webhook, heartbeatUrl, ...options },
) => {
  const { config, given, blame } = readConfig(document, fileName);
  return await changeConfig(admin, () => config, {
    ...options,
    blame,
    ...(fileName !== '' && { given }),
    secrets:
      webhook || heartbeatUrl
        ? { notify: { ...(webhook && { webhook }), ...(heartbeatUrl && { heartbeatUrl }) } }
        : {},
    async onCommitted({ backup }) {
      const runner = runnerIn(admin.agent.view());
      if (!runner || [backup.repository, ''].includes(config.backup.repository)) return undefined;
      return await openOperation(admin, backupSequence, runner.id, { creates: true });
    },
  });
};
