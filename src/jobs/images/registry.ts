// Asks a registry for the digest of an image (OCI Distribution Specification 1.1, "Pulling manifests", and Docker's token authentication).
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { homedir } from 'node:os';
import { JobError } from '../job-error.ts';
import { dockerHub, isDigest, type Reference } from './reference.ts';

export const manifestTypes = [
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.oci.image.manifest.v1+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.docker.distribution.manifest.v2+json',
].join();
const redirectsMax = 3;

type Headers = Readonly<Record<string, string>>;

interface Answer {
  readonly status: number;
  readonly headers: IncomingMessage['headers'];
  readonly body: Buffer;
}

/** Nobody can listen in on loopback or on a tailnet, so a registry there may do without TLS. */
const isPrivate = (ip = '') =>
  /^(127\.|::1$|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7])\.|fd7a:115c:a1e0:)/.test(ip);

class PlainRegistry extends Error {}

async function send(
  url: URL,
  method: string,
  headers: Headers,
  signal: AbortSignal,
  redirects = 0,
): Promise<Answer> {
  // An import would load all of these modules, and the fetch API with them. That takes longer than the request.
  const { request, Agent } = process.getBuiltinModule(url.protocol === 'http:' ? 'node:http' : 'node:https');
  const tls = url.protocol === 'https:' ? process.getBuiltinModule('node:tls') : undefined;
  // Apptainer trusts the machine's authorities, to which a lab may have added its own.
  const agent = new Agent({ proxyEnv: process.env, ...(tls && { ca: tls.getCACertificates('system') }) });
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    let ip: string | undefined;
    request(url, { method, headers, signal, agent }, resolve)
      .on('socket', socket => socket.on('connect', () => (ip = socket.remoteAddress)))
      .on('error', error =>
        reject(/wrong version|packet length/.test(error.message) ? new PlainRegistry(ip) : error),
      )
      .end();
  });
  const answer = {
    status: response.statusCode ?? 0,
    headers: response.headers,
    body: Buffer.concat(await response.toArray()),
  };
  const { location } = answer.headers;
  if (!location || answer.status < 300 || redirects >= redirectsMax) return answer;
  const next = new URL(location, url);
  const kept = next.origin === url.origin ? headers : { accept: manifestTypes };
  return await send(next, method, kept, signal, redirects + 1);
}

/** The user's login, in base64, from where Apptainer looks for it. */
function loginFor(registry: string): string | undefined {
  const { APPTAINER_DOCKER_USERNAME: user, APPTAINER_DOCKER_PASSWORD: password } = process.env;
  if (user && password) return Buffer.from(`${user}:${password}`).toString('base64');
  for (const file of [`${homedir()}/.apptainer/docker-config.json`, `${homedir()}/.docker/config.json`]) {
    let auths: Record<string, { auth?: string }>;
    try {
      auths = JSON.parse(readFileSync(file, 'utf8')).auths ?? {};
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') continue;
      // The parser's message would quote the password.
      throw new JobError(`cannot read the logins in ${file}`, 'delete the file, and log in again');
    }
    const hostIn = (key: string) => key.replace(/^https?:\/\/|\/.*/g, '').replace(/^index\./, '');
    const found = Object.entries(auths).find(([key]) => hostIn(key) === registry)?.[1].auth;
    if (found) return found;
  }
  return undefined;
}

/** Answers a challenge (RFC 9110, section 11.6.1). */
async function authorisation(challenge: string, image: Reference, origin: URL, signal: AbortSignal) {
  const login = loginFor(image.registry);
  const basic: Headers = login ? { authorization: `Basic ${login}` } : {};
  const field = (name: string) => new RegExp(`\\b${name}="([^"]*)"`).exec(challenge)?.[1] ?? '';
  if (!/^bearer /i.test(challenge)) return basic;
  const url = new URL(field('realm'));
  url.searchParams.set('service', field('service'));
  url.searchParams.set('scope', `repository:${image.repository}:pull`);
  const isDowngrade = origin.protocol === 'https:' && url.protocol !== 'https:';
  const { status, body } = await send(url, 'GET', isDowngrade ? {} : basic, signal);
  if (status === 401 || status === 403) return {};
  if (status !== 200) throw new Error(`HTTP status ${status}`);
  const { token, access_token: other } = JSON.parse(body.toString());
  return { authorization: `Bearer ${token ?? other}` };
}

export interface Pinned {
  /** Always means the same image: `SCHEME://REGISTRY/REPOSITORY@DIGEST`. */
  readonly name: string;
  /** Where anybody can ask again, without a token or a login. */
  readonly openUrl?: string;
}

async function pinnedAt(scheme: string, image: Reference, signal: AbortSignal): Promise<Pinned> {
  const { registry, repository, version } = image;
  const host = registry === dockerHub ? 'registry-1.docker.io' : registry;
  const url = new URL(`${scheme}://${host}/v2/${repository}/manifests/${version}`);
  let headers: Headers = { accept: manifestTypes };
  // Docker Hub does not count HEAD against its limit of pulls.
  let answer = await send(url, 'HEAD', headers, signal);
  const isOpen = answer.status === 200;
  if (answer.status === 401) {
    headers = {
      ...headers,
      ...(await authorisation(answer.headers['www-authenticate'] ?? '', image, url, signal)),
    };
    answer = await send(url, 'HEAD', headers, signal);
  }
  const name = `${repository}${isDigest(version) ? '@' : ':'}${version}`;
  if (answer.status === 404)
    throw new JobError(`${registry} has no image ${name}`, 'check the name and the tag');
  if (answer.status === 401 || answer.status === 403)
    throw new JobError(
      `${name} on ${registry} is private, or does not exist`,
      `check the name, or run "apptainer registry login --username USER docker://${registry}"`,
    );
  const digest = String(answer.headers['docker-content-digest']);
  const start = `${scheme}://${registry}/${repository}@`;
  if (answer.status === 200 && isDigest(digest))
    return { name: `${start}${digest}`, ...(isOpen && { openUrl: url.href }) };
  if (answer.status === 200) answer = await send(url, 'GET', headers, signal);
  if (answer.status !== 200) throw new Error(`HTTP status ${answer.status}`);
  return { name: `${start}sha256:${process.getBuiltinModule('node:crypto').hash('sha256', answer.body)}` };
}

/**
 * @param wasPlain whether the registry had no TLS the last time
 * @throws JobError if the registry refuses, and another error if it does not answer
 */
export async function pin(image: Reference, wasPlain: boolean, timeoutMs: number): Promise<Pinned> {
  const signal = AbortSignal.timeout(timeoutMs);
  const ask = (scheme: string) => pinnedAt(scheme, image, signal);
  const plain = wasPlain && (await ask('http').catch(() => undefined));
  try {
    return plain || (await ask('https'));
  } catch (error) {
    if (!(error instanceof PlainRegistry))
      throw signal.aborted ? new Error(`no answer within ${timeoutMs / 1000} s`) : error;
    const { APPTAINER_NO_HTTPS, APPTAINER_NOHTTPS } = process.env;
    if (isPrivate(error.message) || APPTAINER_NO_HTTPS || APPTAINER_NOHTTPS) return await ask('http');
    throw new JobError(
      `${image.registry} does not use TLS`,
      'use its address on the tailnet. If you trust the network, run "export APPTAINER_NO_HTTPS=true"',
    );
  }
}
