// The configuration: one document with everything that a lab decides. It holds no secret.
// The cluster state stores it in sections, so that each controller can follow the version of its own.
import { z } from 'zod';
import { settingsIn as accessIn, accessShape } from './access.ts';
import { settingsIn as backupIn, backupSettingsShape } from './backup.ts';
import { dataFoldersIn, settingsIn as dataIn, dataShape, storedDataShape } from './data.ts';
import { settingsIn as firewallIn, firewallShape } from './firewall.ts';
import { settingsIn as homeIn, homeShape, storedHomeShape } from './home.ts';
import { k3sFields, settingsIn as k3sIn, k3sShape } from './k3s.ts';
import { checkedMembersIn, membersShape } from './members.ts';
import { settingsIn as notifyIn, notifyShape } from './notify.ts';
import { settingsIn as packagesIn, packagesShape } from './packages.ts';
import type { Problem } from './problems/catalogue.ts';
import { isUnreadable, type SectionReader } from './section.ts';
import { settingsIn as sharesIn, sharesShape } from './shares.ts';
import { settingsIn as slurmIn, slurmShape, storedSlurmShape } from './slurm.ts';
import { upgradeSettingsIn, upgradeSettingsShape } from './upgrade.ts';
import { settingsIn as usersIn, usersShape } from './users.ts';
import type { ClusterView } from './view.ts';

/** The schema of each section, by the name of the controller that follows it. */
export const sectionShapes = {
  users: usersShape,
  packages: packagesShape,
  members: membersShape,
  slurm: storedSlurmShape,
  k3s: k3sFields,
  shares: sharesShape,
  home: storedHomeShape,
  data: storedDataShape,
  backup: backupSettingsShape,
  access: accessShape,
  upgrade: upgradeSettingsShape,
  notify: notifyShape,
  firewall: firewallShape,
};
export type Section = keyof typeof sectionShapes;
export const sections = Object.keys(sectionShapes) as Section[];

const readers: Readonly<Record<Section, SectionReader<object>>> = {
  users: usersIn,
  packages: packagesIn,
  members: checkedMembersIn,
  slurm: slurmIn,
  k3s: k3sIn,
  shares: sharesIn,
  home: homeIn,
  data: dataIn,
  backup: backupIn,
  access: accessIn,
  upgrade: upgradeSettingsIn,
  notify: notifyIn,
  firewall: firewallIn,
};

/** Says why this version cannot read a section; undefined if it can. */
export function sectionProblem(view: Pick<ClusterView, 'settings'>, section: Section): Problem | undefined {
  try {
    readers[section](view);
    return undefined;
  } catch (error) {
    if (isUnreadable(error)) return error.problem;
    throw error;
  }
}

export const configShape = z.strictObject({
  users: usersShape.shape.users,
  groups: usersShape.shape.groups,
  projects: usersShape.shape.projects,
  lastId: usersShape.shape.lastId,
  packages: packagesShape.shape.packages,
  aptSources: packagesShape.shape.sources,
  gpuDrivers: packagesShape.shape.gpuDrivers,
  release: packagesShape.shape.release,
  members: membersShape.default({}).describe('The tags of each machine, by its name.'),
  slurm: slurmShape.prefault({}).describe('Partitions, accounting and other settings of SLURM.'),
  k3s: k3sFields
    .check(({ value, issues }) => {
      for (const { path, message } of k3sShape.safeParse(value).error?.issues ?? [])
        issues.push({ code: 'custom', input: value, path, message });
    })
    .prefault({})
    .describe('Settings of Kubernetes.'),
  shares: sharesShape.shape.rules,
  home: homeShape.prefault({}).describe('The storage of the home folders and the projects.'),
  data: dataShape.shape.folders,
  backup: backupSettingsShape
    .pick({ repository: true, automatic: true, member: true, at: true })
    .prefault({})
    .describe('The nightly backup. `clusterctl backup set` also stores its secrets.'),
  access: accessShape.shape.entries,
  pageNetworks: accessShape.shape.networks,
  upgrade: upgradeSettingsShape.prefault({}).describe('The weekly window for security updates.'),
  notify: notifyShape
    .pick({ format: true, heartbeat: true })
    .prefault({})
    .describe('Notifications. `clusterctl cluster notify set` stores the address of the webhook.'),
  firewall: firewallShape.prefault({}).describe('The firewall of the machines.'),
});

export type ClusterConfig = z.output<typeof configShape>;

/** The keys of the document that are one field of a section. Each other key is the whole section of its name. */
const fields: Partial<Record<keyof ClusterConfig, readonly [Section, string]>> = {
  users: ['users', 'users'],
  groups: ['users', 'groups'],
  projects: ['users', 'projects'],
  lastId: ['users', 'lastId'],
  packages: ['packages', 'packages'],
  aptSources: ['packages', 'sources'],
  gpuDrivers: ['packages', 'gpuDrivers'],
  release: ['packages', 'release'],
  shares: ['shares', 'rules'],
  data: ['data', 'folders'],
  access: ['access', 'entries'],
  pageNetworks: ['access', 'networks'],
};
const keys = configShape.keyof().options;

/** The part of the document that belongs to a section. */
export function sectionOf(config: ClusterConfig, section: Section): object {
  const own = keys.flatMap(key => (fields[key]?.[0] === section ? [[fields[key][1], config[key]]] : []));
  return own.length > 0 ? Object.fromEntries(own) : config[section];
}

/** Converts the path of a value in a section into its path in the document. */
export function documentPath(section: Section, path: readonly PropertyKey[]): readonly PropertyKey[] {
  const key = keys.find(each => fields[each]?.[0] === section && fields[each][1] === path[0]);
  return key ? [key, ...path.slice(1)] : [section, ...path];
}

/** Fills in the defaults of stored settings. Returns undefined if a newer version of ClusterOS has written them. */
export const withDefaults = (section: Section, stored: unknown = {}): Record<string, unknown> | undefined =>
  sectionShapes[section].safeParse(stored).data;

/** Returns the document of a cluster, or undefined if this version cannot read all of it. An edit would then delete the unknown settings. */
export function configIn({ settings }: Pick<ClusterView, 'settings'>): ClusterConfig | undefined {
  const stored = new Map(sections.map(each => [each, withDefaults(each, settings[each]?.settings)]));
  if ([...stored.values()].includes(undefined)) return undefined;
  const document = Object.fromEntries(
    keys.map(key => [
      key,
      fields[key] ? stored.get(fields[key][0])?.[fields[key][1]] : stored.get(key as Section),
    ]),
  );
  // ClusterOS keeps these values for itself.
  const { sinceMs: _since, restoredFrom: _clusters, ...backup } = stored.get('backup') ?? {};
  const { move: _move, ...home } = stored.get('home') ?? {};
  const data = dataFoldersIn({ settings }).map(({ served: _served, ...folder }) => folder);
  const notify = { format: 'off', ...stored.get('notify') };
  return configShape.safeParse({ ...document, home, data, backup, notify }).data;
}

/** The log index of the last change of the configuration; 0 if it has never been changed. */
export const configVersion = ({ settings }: Pick<ClusterView, 'settings'>): number =>
  Math.max(0, ...Object.values(settings).map(({ version }) => version));

/** The JSON Schema of the document, for editors. */
export function configSchema() {
  const schema = z.toJSONSchema(configShape, { io: 'input', target: 'draft-7' });
  const packages = schema.properties?.packages as { items: object };
  // The schema of a package does not show that its name alone will do.
  packages.items = { anyOf: [{ type: 'string' }, packages.items] };
  return { ...schema, title: 'The configuration of a ClusterOS cluster' };
}
