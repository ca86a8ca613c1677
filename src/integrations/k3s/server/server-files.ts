// Reads and writes the files that a k3s server needs before it starts: its settings and the cluster's tokens.
import { createHash } from 'node:crypto';
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import type { ClusterView } from '../../../model/view.ts';
import { formerTokensMax } from '../limits.ts';
import { caSecret, files, serverToken } from '../names.ts';
import { restartSettingsOf } from '../node/config-file.ts';
import { writeConfig, writeSecret } from '../node/local-k3s.ts';

export const sha256 = (content: string | Uint8Array) => createHash('sha256').update(content).digest('hex');

/** The cluster's server token; undefined while the cluster has none. */
export function tokenFrom(view: Pick<ClusterView, 'secret'>): string | undefined {
  const secret = view.secret(serverToken.name)?.toHex();
  if (secret === undefined) return undefined;
  // The first server must use the bare secret, because a full token contains the hash of the CA, and the CA does not exist yet
  // (docs.k3s.io, cli/token).
  const ca = view.secret(caSecret);
  return ca ? `K10${new TextDecoder().decode(ca)}::server:${secret}` : secret;
}

/** Extracts the secret from a server token. Accepts either a full token or a bare secret. */
export const secretIn = (token: string): string => token.slice(token.lastIndexOf(':') + 1);

/** Returns a fingerprint of a server's settings and token. The server must restart when either changes. */
export const startedWithOf = (config: string, token: string): string =>
  `${restartSettingsOf(config)}# token ${sha256(secretIn(token)).slice(0, 8)}\n`;

/** @param config the text of the settings file */
export async function writeServerFiles(host: Host, token: string, config: string): Promise<void> {
  await keepFormerToken(host, secretIn(token));
  await writeSecret(host, files.serverToken, token);
  // Do not set a separate token for agents: if that token changed, k3s would not start again ("cred/passwd newer than datastore").
  // ClusterOS gives each agent its own join token instead.
  await writeConfig(host, config);
}

/** The secrets of the server tokens that this machine used previously, newest first. */
export async function formerTokens(host: Host): Promise<readonly string[]> {
  return (await textOrEmpty(host, files.formerTokens)).split('\n').filter(line => line !== '');
}

async function keepFormerToken(host: Host, next: string): Promise<void> {
  const present = secretIn((await textOrEmpty(host, files.serverToken)).trim());
  if (present === '' || present === next) return;
  const others = (await formerTokens(host)).filter(each => each !== present && each !== next);
  await writeSecret(host, files.formerTokens, [present, ...others].slice(0, formerTokensMax).join('\n'));
}

/**
 * The CA hash that is included in join tokens, as 64 hex digits. A joining node uses it to verify that a server belongs to this cluster.
 * The hash covers the whole CA file, or only the root certificate if the file contains several certificates (k3s,
 * pkg/clientaccess/token.go). Undefined until k3s has created the CA.
 */
export async function authorityHash(host: Host): Promise<string | undefined> {
  const text = await textOrEmpty(host, files.authority);
  if (text === '') return undefined;
  const certificates = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  const root = certificates.length > 1 ? certificates.at(-1) : undefined;
  return sha256(root === undefined ? text : Buffer.from(root.replace(/-----[^-]+-----|\s/g, ''), 'base64'));
}
