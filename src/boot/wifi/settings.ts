// Parses /etc/clusteros/wifi.env, which lists the networks that this machine can join. Has no side effects. Error messages never contain
// setting values.
import { envLinesFrom } from '../env-file.ts';
import { BootError } from '../exit.ts';
import { wifiNetworksMax } from '../limits.ts';

/** Returns a description of the problem, or undefined if the value is valid. */
type Check = (value: string) => string | undefined;

const isPrintable = (value: string) => /^[\x20-\x7e]*$/.test(value);
const oneOf =
  (...words: readonly string[]): Check =>
  value =>
    words.includes(value.toLowerCase()) ? undefined : `must be one of ${words.join(', ')}`;
const text: Check = value =>
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the check looks for control characters
  /[\x00-\x1f\x7f]/.test(value) ? 'contains a control character' : undefined;
/**
 * Whether wpa_supplicant 2.10 would truncate this value. If the value contains a # anywhere after a double quote, wpa_supplicant treats the
 * # as the start of a comment. It then rejects the whole configuration file, so the card cannot connect to any network. netplan does not
 * escape the value.
 */
export const isCutByWpaSupplicant = (value: string) => /".*#/.test(value);
const cut = 'contains # after a double quote, which wpa_supplicant cannot parse';
/** Rejects backslashes: netplan 1.1 escapes only quotes, so wpa_supplicant would look for a network with a different name. */
const ssid: Check = value => {
  if (value.includes('\\')) return 'contains a backslash, which netplan 1.1 does not support';
  if (isCutByWpaSupplicant(value)) return cut;
  return Buffer.byteLength(value) > 32 ? 'is longer than 32 bytes' : text(value);
};
/** Rejects double quotes: netplan 1.1 escapes them with a backslash, which wpa_supplicant would send as part of the identity. */
const identity: Check = value =>
  value.includes('"') ? 'contains a double quote, which netplan 1.1 does not support' : text(value);
const secret: Check = value => {
  if (!isPrintable(value)) return 'contains an invalid character';
  return isCutByWpaSupplicant(value) ? cut : undefined;
};
/** If a value starts with "hash:", netplan treats it as the MD4 hash of the password (netplan-yaml(5), auth). */
const password: Check = value =>
  /^hash:(?![0-9a-fA-F]{32}$)/.test(value)
    ? 'starts with "hash:", which must be followed by the 32 hexadecimal digits of a password hash'
    : secret(value);
const file: Check = value =>
  /^\/[\x21-\x7e]+$/.test(value) ? undefined : 'must be an absolute path without spaces';
const regions = new Intl.DisplayNames(['en'], { type: 'region', fallback: 'none' });
const country: Check = value => {
  // Intl alone is too lenient: it accepts obsolete and unofficial codes, such as UK, and regions that are not countries.
  const isOfficial =
    /^[A-Z]{2}$/.test(value) && Intl.getCanonicalLocales(`und-${value}`)[0] === `und-${value}`;
  if (isOfficial && regions.of(value) && !/^(EU|EZ|UN|QO|XA|XB|ZZ)$/.test(value)) return undefined;
  return 'must be an official country code of two capital letters, such as DE or GB (ISO 3166)';
};

/** Validators for the per-network settings. */
const checks = {
  SSID: ssid,
  KEY: (value: string) =>
    (isPrintable(value) && value.length >= 8 && value.length <= 63) || /^[0-9a-fA-F]{64}$/.test(value)
      ? undefined
      : 'must be a passphrase of 8 to 63 ASCII characters, or 64 hexadecimal digits',
  SECURITY: oneOf('wpa2', 'wpa3', 'open', 'enterprise'),
  HIDDEN: oneOf('true', 'false'),
  EAP: oneOf('peap', 'ttls', 'tls'),
  PHASE2: oneOf('mschapv2', 'pap', 'chap', 'mschap', 'gtc', 'md5'),
  IDENTITY: identity,
  ANONYMOUS_IDENTITY: identity,
  PASSWORD: password,
  CA_CERT: file,
  CLIENT_CERT: file,
  CLIENT_KEY: file,
  CLIENT_KEY_PASSWORD: secret,
};
type Field = keyof typeof checks;
const fields = Object.keys(checks) as Field[];

/** Required and optional settings for each kind of network. */
const kinds: Readonly<Record<string, readonly [needed: readonly Field[], accepted: readonly Field[]]>> = {
  open: [[], []],
  wpa2: [['KEY'], []],
  wpa3: [['KEY'], []],
  // Without the CA certificate, a rogue network with the same name could capture the password.
  peap: [
    ['IDENTITY', 'PASSWORD', 'CA_CERT'],
    ['EAP', 'ANONYMOUS_IDENTITY', 'PHASE2'],
  ],
  ttls: [
    ['IDENTITY', 'PASSWORD', 'CA_CERT'],
    ['EAP', 'ANONYMOUS_IDENTITY', 'PHASE2'],
  ],
  tls: [
    ['IDENTITY', 'CA_CERT', 'CLIENT_CERT', 'CLIENT_KEY'],
    ['EAP', 'ANONYMOUS_IDENTITY', 'CLIENT_KEY_PASSWORD'],
  ],
};

export interface WifiNetwork {
  readonly ssid: string;
  /** A key of `kinds`, such as `wpa2`. */
  readonly kind: string;
  readonly settings: Readonly<Partial<Record<Field, string>>>;
}

export interface WifiSettings {
  /** Two-letter country code (ISO 3166). If empty, WiFi uses only channels that all countries allow. */
  readonly country: string;
  readonly networks: readonly WifiNetwork[];
}

/** Setting name suffixes: none for the first network, _2 for the second, and so on. */
const endings = Array.from({ length: wifiNetworksMax }, (_, at) => (at === 0 ? '' : `_${at + 1}`));
/** Maps each valid setting name to its validator. */
const known = new Map<string, Check>([
  ['WIFI_COUNTRY', country],
  ...endings.flatMap(end => fields.map(field => [`WIFI_${field}${end}`, checks[field]] as const)),
]);
const names = `WIFI_COUNTRY and, for each network, ${fields.map(field => `WIFI_${field}`).join(', ')}; add _2 for the second network, and so on up to _${wifiNetworksMax}`;

/** @throws BootError with the line number, the setting name and a hint */
export function wifiSettingsFrom(source: string, content: string): WifiSettings {
  const lines = envLinesFrom(content, source, name => known.has(name), names);
  const refusal = (name: string, what: string, fix: string) =>
    BootError.usage(`${source}, line ${lines.get(name)?.line}: ${name} ${what}`, fix);
  for (const [name, { value }] of lines) {
    const wrong = value === '' ? undefined : known.get(name)?.(value);
    if (wrong !== undefined) throw refusal(name, wrong, `correct the value of ${name}`);
  }
  const networks: WifiNetwork[] = [];
  for (const end of endings) {
    const nameOf = (field: Field) => `WIFI_${field}${end}`;
    const set = fields.filter(field => lines.get(nameOf(field))?.value);
    const [first] = set;
    if (first === undefined) continue;
    const settings = Object.fromEntries(set.map(field => [field, lines.get(nameOf(field))?.value]));
    const { SSID = '', KEY = '' } = settings;
    const security = settings.SECURITY?.toLowerCase() ?? (settings.IDENTITY ? 'enterprise' : 'wpa2');
    const kind = security === 'enterprise' ? (settings.EAP?.toLowerCase() ?? 'peap') : security;
    const [needed, accepted] = kinds[kind] ?? [[], []];
    const fix = `correct ${nameOf('SECURITY')}`;
    for (const field of ['SSID', ...needed] as const)
      if (!settings[field])
        throw refusal(nameOf(first), `is set without ${nameOf(field)}`, `set ${nameOf(field)}, or ${fix}`);
    for (const field of set)
      if (!['SSID', 'SECURITY', 'HIDDEN', ...needed, ...accepted].includes(field))
        throw refusal(nameOf(field), `does not apply to this network (${kind})`, `delete it, or ${fix}`);
    if (kind === 'wpa3' && isCutByWpaSupplicant(KEY))
      throw refusal(nameOf('KEY'), cut, 'choose a different passphrase for this network');
    if (networks.some(other => other.ssid === SSID))
      throw refusal(nameOf('SSID'), 'duplicates an earlier network', 'delete one of the two networks');
    networks.push({ ssid: SSID, kind, settings });
  }
  return { country: lines.get('WIFI_COUNTRY')?.value ?? '', networks };
}

/** Returns all passwords and keys, so that they can be redacted. */
export function secretsOf({ networks }: WifiSettings): string[] {
  return networks.flatMap(({ settings: { KEY, PASSWORD, CLIENT_KEY_PASSWORD } }) =>
    [KEY, PASSWORD, CLIENT_KEY_PASSWORD].filter(each => each !== undefined),
  );
}
