// Parses an OAuth client secret. As in Tailscale's own programs, options can be appended to the secret:
// "tskey-client-…?ephemeral=false&preauthorized=true" (tailscale.com/kb/1215). The options apply when a key is created, and are not part of
// the secret.

import { problemText } from '../../model/problems/catalogue.ts';
import { isPrivateWay } from './auth-key.ts';

export interface ClientSecret {
  readonly secret: string;
  /** False if an administrator must approve each new device; true by default. */
  readonly isPreauthorized: boolean;
  /** API URL from the baseURL option, if set. */
  readonly apiUrl: string | undefined;
}

/** Describes the first invalid option, without revealing the secret; undefined if all options are valid. */
export function problemOfClientSecret(text: string): string | undefined {
  const { options } = partsOf(text);
  for (const [name, value] of options) {
    if (name === 'baseURL') {
      if (!isPrivateWay(value)) return 'has a baseURL option that is not an https URL';
    } else if (name !== 'ephemeral' && name !== 'preauthorized') return problemText('secret-option-unknown');
    else if (value !== 'true' && value !== 'false')
      return `has an invalid value for ${name}, which must be true or false`;
  }
  if (options.get('ephemeral') === 'true') return problemText('secret-ephemeral');
  return undefined;
}

/** Parses a secret that {@link problemOfClientSecret} accepts. */
export function clientSecretFrom(text: string): ClientSecret {
  const { secret, options } = partsOf(text);
  return {
    secret,
    isPreauthorized: options.get('preauthorized') !== 'false',
    apiUrl: options.get('baseURL') ?? undefined,
  };
}

function partsOf(text: string) {
  const [secret = '', ...rest] = text.split('?');
  return { secret, options: new URLSearchParams(rest.join('?')) };
}
