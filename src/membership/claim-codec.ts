// Encodes claims (members' signed descriptions of themselves), and validates claims received from peers or read from disk.
import {
  absurdCount,
  capabilitiesMax,
  claimBytesMax,
  evidenceMax,
  formerClustersMax,
  lossyMax,
  problemsMax,
  servicesMax,
  tagBytesMax,
  textLengthMax,
} from './limits.ts';
import type { Claim, ServiceReport } from './member.ts';

// biome-ignore lint/suspicious/noControlCharactersInRegex: this pattern finds control characters
const controlCharacters = /[\u0000-\u001f\u007f-\u009f]/;

/** Returns why the tags are invalid, or undefined if they are valid. */
export function tagProblem(tags: Readonly<Record<string, string>>): string | undefined {
  for (const [key, value] of Object.entries(tags)) {
    if (!/^[a-z0-9]([a-z0-9._/-]{0,61}[a-z0-9])?$/.test(key))
      return `invalid tag key "${key.slice(0, 80)}": use 1 to 63 lower-case letters, digits, ".", "_", "/" and "-"`;
    if (value.length > 256 || controlCharacters.test(value))
      return `invalid value for tag "${key}": use at most 256 characters and no control characters`;
  }
  const bytes = Buffer.byteLength(JSON.stringify(tags));
  return bytes > tagBytesMax
    ? `the tags take up ${bytes} bytes, but the maximum is ${tagBytesMax}: remove or shorten some tags`
    : undefined;
}

/** True for text that is safe to show in a terminal or a log. */
const isText = (value: unknown): boolean =>
  typeof value === 'string' && value.length <= textLengthMax && !controlCharacters.test(value);
const isId = (value: unknown): boolean => typeof value === 'string' && /^[0-9a-f]{32}$/.test(value);
/** True for HOST:PORT, with IPv6 addresses in brackets. Ports above 65535 are rejected, because they would make Node.js throw an error. */
export function isAddress(value: unknown): boolean {
  const port = isText(value) && /^(?:\[[0-9a-fA-F:.]+\]|[^\s:[\]]+):(\d{1,5})$/.exec(String(value))?.[1];
  return typeof port === 'string' && Number(port) <= 65_535;
}
/** True for a plausible counter value. */
const isCount = (value: unknown): boolean =>
  Number.isSafeInteger(value) && Number(value) >= 0 && Number(value) <= absurdCount;
const isListOf = (lengthMax: number, isOne: (one: unknown) => boolean) => (value: unknown) =>
  Array.isArray(value) && value.length <= lengthMax && value.every(isOne);
const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function isReport(value: unknown): boolean {
  if (!isObject(value)) return false;
  const { service, role, token, state, step, reason, detail, keyId = '' } = value as Partial<ServiceReport>;
  const { settingsVersion = 0, evidence = [] } = value as Partial<ServiceReport>;
  return (
    [service, role, step, reason, detail, keyId].every(isText) &&
    isCount(token) &&
    isCount(settingsVersion) &&
    isListOf(evidenceMax, isText)(evidence) &&
    ['starting', 'ready', 'draining', 'drained', 'failing', 'released', 'absent'].includes(String(state))
  );
}

/** A validator for each claim field. The order here determines the order of the fields in the signed text. */
const checks: { readonly [Field in keyof Claim]: (value: unknown) => boolean } = {
  id: isId,
  epoch: isCount,
  boot: isText,
  incarnation: isCount,
  state: value => value === 'alive' || value === 'left',
  name: isText,
  address: isAddress,
  version: isText,
  clusterId: value => value === '' || isId(value),
  clusterSize: isCount,
  capabilities: isListOf(capabilitiesMax, isText),
  tags: value => isObject(value) && Object.values(value).every(each => typeof each === 'string'),
  services: isListOf(servicesMax, isReport),
  lossy: isListOf(lossyMax, isId),
  clusterVersion: isCount,
  problems: isListOf(problemsMax, isText),
  formerClusters: isListOf(formerClustersMax, isId),
};
const fields = Object.keys(checks) as (keyof Claim)[];

/** Defaults for claims from older agents, which do not send these fields and support only cluster version 1. */
const defaults: Partial<Claim> = { clusterVersion: 1, problems: [], formerClusters: [] };

export function claimText(claim: Claim): string {
  return JSON.stringify(Object.fromEntries(fields.map(field => [field, claim[field]])));
}

/** Parses and validates `body`. Returns the claim without unknown fields, or the reason it was rejected. */
export function claimFrom(body: string): Claim | 'oversized' | 'malformed' | 'absurd' {
  if (body.length > claimBytesMax) return 'oversized';
  let value: unknown;
  try {
    value = JSON.parse(body);
  } catch {
    return 'malformed';
  }
  if (!isObject(value)) return 'malformed';
  const given = { ...defaults, ...value } as Claim;
  const wrong = fields.filter(field => !checks[field](given[field]));
  if (wrong.length > 0) return wrong.every(field => checks[field] === isCount) ? 'absurd' : 'malformed';
  if (tagProblem(given.tags) !== undefined) return 'oversized';
  return Object.fromEntries(fields.map(field => [field, given[field]])) as unknown as Claim;
}
