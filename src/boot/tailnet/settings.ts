// Reads the tailscale-auth settings from /etc/clusteros/tailscale.env or from systemd credentials. Error messages never contain setting
// values.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { OAuthClient } from '../../integrations/tailscale/auth-key.ts';
import { clientSecretFrom, problemOfClientSecret } from '../../integrations/tailscale/client-secret.ts';
import { envLinesFrom, readPrivateFile } from '../env-file.ts';
import { BootError } from '../exit.ts';

export const defaultSettingsFile = '/etc/clusteros/tailscale.env';

export interface SignInSettings {
  /** Undefined unless both the client ID and the secret are set. */
  readonly oauth: OAuthClient | undefined;
  /** TAILSCALE_AUTHKEY; undefined if not set. */
  readonly authKey: string | undefined;
  /** Defaults to `tag:cluster`. If TAILSCALE_TAGS is set but empty, there are no tags. */
  readonly tags: readonly string[];
  /** If empty, the machine's host name is used. */
  readonly hostname: string;
  /** If empty, Tailscale's control server is used. */
  readonly loginServer: string;
  /** File that the settings were read from. Used in messages. */
  readonly source: string;
}

/** Returns a description of the problem, or undefined if the value is valid. */
type Check = (value: string) => string | undefined;
const matches =
  (pattern: RegExp, otherwise: string): Check =>
  value =>
    pattern.test(value) ? undefined : otherwise;
const credential = matches(/^[\w.~%&?=:/+-]+$/, 'contains a space or an invalid character');

/** Maps each valid setting name to its validator. */
const checks: Readonly<Record<string, Check>> = {
  TAILSCALE_OAUTH_CLIENT_ID: credential,
  TAILSCALE_OAUTH_CLIENT_SECRET: value => problemOfClientSecret(value) ?? credential(value),
  TAILSCALE_AUTHKEY: value => {
    // Tailscale would accept an OAuth client secret as an auth key, but would register the node as ephemeral.
    if (value.startsWith('tskey-client-'))
      return 'is an OAuth client secret, which belongs in TAILSCALE_OAUTH_CLIENT_SECRET';
    return value.startsWith('tskey-api-') ? 'is an API access token, not an auth key' : credential(value);
  },
  TAILSCALE_TAGS: matches(
    /^tag:[a-zA-Z][a-zA-Z0-9-]*( *, *tag:[a-zA-Z][a-zA-Z0-9-]*)*$/,
    'must be a list of tags, such as tag:cluster,tag:lab',
  ),
  TAILSCALE_HOSTNAME: matches(
    /^[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?$/,
    'must be a host name: at most 63 letters, digits and dashes',
  ),
  TAILSCALE_LOGIN_SERVER: value =>
    URL.canParse(value) && /^https?:$/.test(new URL(value).protocol)
      ? undefined
      : 'must be a URL, such as https://headscale.example.com',
};
const names = Object.keys(checks);

/**
 * Parses a settings file and checks the values.
 * @param source file name to use in error messages
 * @throws BootError with the line number, the setting name and a hint
 */
export function settingsFrom(text: string, source: string): Map<string, string> {
  const lines = envLinesFrom(text, source, name => Object.hasOwn(checks, name), names.join(', '));
  return new Map([...lines].map(([name, { value }]) => [name, checked(name, value, source)]));
}

function checked(name: string, value: string, source: string): string {
  const wrong = value === '' ? undefined : checks[name]?.(value);
  if (wrong === undefined) return value;
  throw BootError.usage(`${name} in ${source} ${wrong}`, `correct the value of ${name}`);
}

/** Builds the sign-in settings from the parsed values. @throws BootError if the settings contradict each other */
export function signInSettings(found: ReadonlyMap<string, string>, source: string): SignInSettings {
  // An empty value means "not set", except for TAILSCALE_TAGS.
  const value = (name: string) => found.get(name) || undefined;
  const [id, secret] = [value('TAILSCALE_OAUTH_CLIENT_ID'), value('TAILSCALE_OAUTH_CLIENT_SECRET')];
  const tags = (found.get('TAILSCALE_TAGS') ?? 'tag:cluster').split(/[ ,]+/).filter(tag => tag !== '');
  if ((id === undefined) !== (secret === undefined))
    throw BootError.usage(
      `${source} sets only one of TAILSCALE_OAUTH_CLIENT_ID and TAILSCALE_OAUTH_CLIENT_SECRET`,
      'set both or neither',
    );
  if (id !== undefined && tags.length === 0)
    throw BootError.usage(
      `${source} has an OAuth client but no tags`,
      'set TAILSCALE_TAGS: a machine that signs in with an OAuth client must have tags',
    );
  return {
    oauth: id === undefined || secret === undefined ? undefined : { id, ...clientSecretFrom(secret) },
    authKey: value('TAILSCALE_AUTHKEY'),
    tags: [...new Set(tags)].sort(),
    hostname: value('TAILSCALE_HOSTNAME') ?? '',
    loginServer: value('TAILSCALE_LOGIN_SERVER') ?? '',
    source,
  };
}

/**
 * Reads the settings file. A systemd credential with the same name as a setting overrides the value in the file.
 * @param file path from the command line. If undefined, reads the systemd credential tailscale.env or, if there is none, the default file
 * @param credentials $CREDENTIALS_DIRECTORY, where systemd puts the files loaded with LoadCredential=
 * @throws BootError with a hint, for example if other users can read the file
 */
export async function readSettings(
  file: string | undefined,
  credentials: string | undefined,
): Promise<SignInSettings> {
  const credentialOf = (name: string) => {
    const path = join(credentials ?? '', name);
    return credentials !== undefined && existsSync(path) ? path : undefined;
  };
  const source = file ?? credentialOf('tailscale.env') ?? defaultSettingsFile;
  const found = settingsFrom(await readPrivateFile(source, file === undefined), source);
  for (const name of names) {
    const path = credentialOf(name);
    if (path !== undefined) found.set(name, checked(name, (await readPrivateFile(path, false)).trim(), path));
  }
  return signInSettings(found, source);
}
