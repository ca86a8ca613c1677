// Loads the agent's settings. The sources, from lowest to highest precedence, are the defaults, node.yaml, CLUSTEROS_* environment
// variables and the command line. An unknown setting is an error, so that typos do not go unnoticed.
import { readFile } from 'node:fs/promises';
import { hostname, networkInterfaces } from 'node:os';
import { z } from 'zod';
import { isTailnetAddress } from '../api/tailnet-range.ts';
import { dottedSettings, yamlValue } from '../api/yaml-value.ts';
import type { FoundingPolicy } from '../election/bootstrap.ts';
import { defaultSocket } from '../integrations/tailscale/local-api.ts';
import { defaultKeyFile } from '../model/folders.ts';
import { tagProblem } from '../model/members.ts';
import { nearestName } from '../model/schema.ts';
import { kinds } from '../model/tags.ts';
import { portOf } from './address.ts';
import { peerPort } from './limits.ts';
import { definitions } from './registry.ts';
import { type StartError, usageError } from './start-error.ts';

const defaultConfigFile = '/etc/clusteros/node.yaml';

const hostPort = z
  .string()
  .regex(/^(\[[0-9a-fA-F:.]+\]|[^\s:[\]]+):([1-9]\d{0,4})$/, 'must be HOST:PORT, for example 100.64.0.1:7443')
  .refine(value => portOf(value) <= 65535, 'the port must be at most 65535');
const toggle = z
  .union([z.literal('auto'), z.boolean()], { error: 'must be auto, true or false' })
  .default('auto');
const trueOrFalse = z.boolean({ error: 'must be true or false' });
const path = z.string().startsWith('/', 'must be an absolute path');
const tagValue = z.union([z.string(), z.number(), z.boolean()], {
  error: 'each value must be a string, number or boolean',
});
const tags = z
  .record(z.string(), tagValue, { error: 'must be a map of KEY: VALUE pairs' })
  .transform(value => Object.fromEntries(Object.entries(value).map(([key, each]) => [key, String(each)])))
  .check(({ value, issues }) => {
    const problem = tagProblem(value);
    if (problem !== undefined) issues.push({ code: 'custom', input: value, message: problem });
  });

/** The agent's own settings, with their types, defaults and descriptions. docs/reference.md lists them. */
const ownSettings = {
  name: z
    .string()
    .min(1, 'must not be empty')
    .max(253, 'must be at most 253 characters')
    .default(() => hostname())
    .describe('Name of this machine. It cannot be changed after the first start.'),
  clusterName: z
    .string()
    .regex(/^[a-z0-9][a-z0-9-]{0,38}$/, 'must be 1 to 39 lower-case letters, digits and dashes')
    .default('lab')
    .describe('Cluster name to use if this machine creates a new cluster.'),
  bind: hostPort
    .default(() => `${ownAddress()}:${peerPort}`)
    .describe('Listen address for connections from other agents. Defaults to the current tailnet address.'),
  peers: z
    .array(hostPort)
    .default([])
    .describe('Addresses of other machines, in addition to those found on the tailnet.'),
  tags: tags
    .default({})
    .describe(
      'The tags with which this machine joins, such as `{site: north}`. Later, they are in the configuration. As an environment variable: `site=north,rack=3`.',
    ),
  kind: z
    .enum(['auto', ...kinds], { error: `must be ${kinds.join(', ')} or auto` })
    .default('auto')
    .describe(
      '`workstation` or `laptop` if somebody sits at this machine. Sets the tag `kind` when it joins.',
    ),
  dataDir: path
    .default('/var/lib/clusteros')
    .describe('Folder for the machine identity, log and membership table.'),
  clusterKey: path.default(defaultKeyFile).describe('Path to the cluster key file (mode 0600).'),
  bootstrap: z
    .string()
    .regex(/^(auto|join|expect:[1-9]\d{0,2})$/, 'must be auto, join or expect:N')
    .default('auto')
    .describe(
      'When to create a cluster: `auto` (if no peers are found), `join` (never) or `expect:N` (when N machines are present).',
    ),
  'admin.socket': path.default('/run/clusteros/agent.sock').describe('Unix socket for clusterctl.'),
  'http.enabled': toggle.describe(
    'Serve the web page and the metrics. If the listen address is unavailable, the agent logs a warning (`auto`) or exits (`true`).',
  ),
  'http.bind': hostPort
    .default('127.0.0.1:7480')
    .describe('Listen address for the web page, `/metrics` and `/healthz`.'),
  'integrations.tailscale.enabled': toggle.describe(
    '`auto` uses Tailscale if it is installed, unless `bind` is outside the tailnet.',
  ),
  'integrations.tailscale.socket': path.default(defaultSocket).describe('Path to the tailscaled socket.'),
  'integrations.tailscale.tag': z
    .string()
    .regex(/^tag:[a-zA-Z][a-zA-Z0-9-]*$/, 'must be a tag, for example tag:cluster')
    .default('tag:cluster')
    .describe('Tailscale tag that identifies cluster devices.'),
  'integrations.tailscale.requireTag': trueOrFalse
    .default(true)
    .describe('Accept a device without that tag only if it has joined with a ticket.'),
};

type DeclaredName = `integrations.${string}.${string}`;
const settings: typeof ownSettings & Record<DeclaredName, z.ZodType> = { ...ownSettings };
for (const { name, software, flags = {} } of definitions) {
  if (software) settings[`integrations.${name}.enabled`] = toggle.describe(software.aboutEnabled);
  for (const [flag, about] of Object.entries(flags))
    settings[`integrations.${name}.${flag}`] = trueOrFalse.default(false).describe(about);
}

export type SettingName = keyof typeof ownSettings | DeclaredName;
type Values = Readonly<z.infer<z.ZodObject<typeof ownSettings>> & Record<DeclaredName, unknown>>;

export interface Config {
  readonly values: Values;
  /** Where each value came from: `default`, or the name of the file, environment variable or flag. */
  readonly sources: Readonly<Record<SettingName, string>>;
}

/** Returns the Tailscale address of this machine, or the loopback address if the machine has none. */
function ownAddress(): string {
  const addresses = Object.values(networkInterfaces()).flatMap(each => each ?? []);
  return (
    addresses.find(({ address, family }) => family === 'IPv4' && isTailnetAddress(address))?.address ??
    '127.0.0.1'
  );
}

export const settingNames = Object.keys(settings) as SettingName[];

export const aboutSetting = (name: SettingName): string => settings[name]?.description ?? '';

/** Returns the environment variable for a setting: CLUSTEROS_ADMIN_SOCKET for `admin.socket`, CLUSTEROS_DATA_DIR for `dataDir`. */
export function variableOf(name: string): string {
  return `CLUSTEROS_${name
    .replace(/([a-z])([A-Z])/g, '$1_$2')
    .replaceAll('.', '_')
    .toUpperCase()}`;
}

export interface ConfigInputs {
  /** Settings file specified on the command line. If undefined, the default settings file is used if it exists. */
  readonly file: string | undefined;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Settings from the command line. Each entry has the setting's name (such as `admin.socket`), its value and the flag that set it. */
  readonly flags: readonly { readonly name: string; readonly value: unknown; readonly flag: string }[];
}

/** Reads and validates all settings. @throws StartError that names the invalid setting, its source and the fix */
export async function loadConfig({ file, environment, flags }: ConfigInputs): Promise<Config> {
  const given = new Map<string, { readonly value: unknown; readonly source: string }>();
  const put = (name: string, value: unknown, source: string) => {
    if (!Object.hasOwn(settings, name)) throw unknownSetting(name, source);
    given.set(name, { value, source });
  };
  const from = file ?? defaultConfigFile;
  for (const [name, value] of dottedSettings(await readYaml(from, file !== undefined)))
    put(name, value, from);
  for (const [variable, text] of Object.entries(environment)) {
    if (text === undefined || !variable.startsWith('CLUSTEROS_')) continue;
    const name = settingNames.find(each => variableOf(each) === variable);
    if (!name) throw unknownSetting(variable, 'the environment');
    put(name, settingFrom(name, text), variable);
  }
  for (const { name, value, flag } of flags)
    put(name, typeof value === 'string' ? settingFrom(name, value) : value, flag);
  const values = Object.entries<z.ZodType>(settings).map(([name, schema]) => {
    const { value, source } = given.get(name) ?? {};
    const result = schema.safeParse(value);
    if (result.success) return [name, result.data];
    const why = result.error.issues[0]?.message ?? 'not valid';
    throw usageError(`invalid value ${JSON.stringify(value)} for setting ${name} (from ${source}): ${why}`);
  });
  const sources = settingNames.map(name => [name, given.get(name)?.source ?? 'default']);
  return { values: Object.fromEntries(values), sources: Object.fromEntries(sources) };
}

/** Parses the value of a flag or environment variable, including comma-separated lists and booleans. */
function settingFrom(name: string, text: string): unknown {
  if (name === 'peers') return text === '' ? [] : text.split(',').map(each => each.trim());
  if (name === 'tags') return tagsFrom(text);
  if (text === 'true' || text === 'false') return text === 'true';
  return text;
}

/** Parses `site=rack1,owner=ada`. Returns malformed text unchanged, so that the schema rejects it. */
function tagsFrom(text: string): unknown {
  const pieces = text === '' ? [] : text.split(',').map(each => each.trim());
  if (pieces.some(each => each.indexOf('=') < 1)) return text;
  return Object.fromEntries(
    pieces.map(each => [each.slice(0, each.indexOf('=')), each.slice(each.indexOf('=') + 1)]),
  );
}

async function readYaml(file: string, asked: boolean): Promise<unknown> {
  let text: string;
  try {
    text = await readFile(file, 'utf8');
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (code === 'ENOENT' && !asked) return {};
    throw usageError(`cannot read settings file ${file} (${code}): choose another file with --config`);
  }
  let value: unknown;
  try {
    value = yamlValue(text);
  } catch (error) {
    const [line] = (error as Error).message.split('\n');
    throw usageError(`settings file ${file} is not valid YAML: ${line}`);
  }
  if (value !== null && value !== undefined && (typeof value !== 'object' || Array.isArray(value))) {
    throw usageError(`settings file ${file} must contain settings such as "name: atlas"`);
  }
  return value;
}

function unknownSetting(name: string, source: string): StartError {
  const near = nearestName(name, settingNames);
  const fix = near ? `did you mean ${near}?` : 'run "node-agent info" to list all settings';
  return usageError(`unknown setting ${name} in ${source}: ${fix}`);
}

export function foundingPolicyFrom(value: string): FoundingPolicy {
  if (value.startsWith('expect:')) return { kind: 'expect', nodes: Number(value.slice('expect:'.length)) };
  return { kind: value === 'join' ? 'join' : 'auto' };
}
