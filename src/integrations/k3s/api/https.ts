// Sends requests to the servers of k3s on this machine, as their administrator.
import { readFile } from 'node:fs/promises';
import { type RequestOptions, request } from 'node:https';
import { text as textOf } from 'node:stream/consumers';
import { parse } from 'yaml';
import { z } from 'zod';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { messageOf, ServiceError } from '../../../model/service-error.ts';
import { apiTimeoutMs } from '../limits.ts';
import { files, folders } from '../names.ts';

/** URL and credentials for a server on this machine. */
type Access = RequestOptions & { readonly server: string };

/** Returns the URL of the Kubernetes API and the k3s administrator credentials. */
export async function administratorIn(root: string): Promise<Access> {
  const { clusters, users } = parse(await readFile(`${root}${files.kubeconfig}`, 'utf8'));
  const { cluster } = clusters[0];
  const { user } = users[0];
  const decoded = (data: string) => Buffer.from(data, 'base64');
  return {
    server: cluster.server,
    ca: decoded(cluster['certificate-authority-data']),
    cert: decoded(user['client-certificate-data']),
    key: decoded(user['client-key-data']),
  } as Access;
}

/**
 * Returns the URL and credentials for etcd's JSON gateway (k3s, pkg/etcd, listenClientHTTPURLs). The gateway encodes 64-bit numbers as
 * strings.
 */
export async function etcdIn(root: string): Promise<Access> {
  const read = (name: string) => readFile(`${root}${folders.data}/server/tls/etcd/${name}`);
  const [ca, cert, key] = await Promise.all(['server-ca.crt', 'client.crt', 'client.key'].map(read));
  return { server: 'https://127.0.0.1:2382', ca, cert, key } as Access;
}

/** An error response. */
export class HttpError extends ServiceError {
  readonly status: number;
  readonly text: string;

  constructor(what: string, status: number, text: string) {
    const { data } = z.object({ message: z.string().min(1) }).safeParse(jsonIn(text));
    const message = data?.message ?? `HTTP status ${status} ${text}`;
    // Status 500 normally indicates a temporary problem, but etcd also uses it to reject a change (etcd v3.6.7).
    const isRefused = (status < 500 && status !== 429) || /re-configuration failed/.test(message);
    super(newProblem(isRefused ? 'api-refused' : 'api-unreachable', { what, cause: message }), {
      hasWaited: true,
    });
    this.status = status;
    this.text = text;
  }
}

/** Creates an error handler that returns `value` for errors with this HTTP status. */
export const onStatus =
  <Value>(status: number, value: Value) =>
  (error: unknown): Value => {
    if (error instanceof HttpError && error.status === status) return value;
    throw error;
  };

/** @param what method and path, such as `GET /api/v1/nodes` */
export async function ask<Value = unknown>(
  access: () => Promise<Access>,
  what: string,
  { shape, body }: { readonly shape?: z.ZodType<Value> | undefined; readonly body?: object | undefined },
): Promise<Value> {
  const [method = '', path = ''] = what.split(' ');
  // Only server-side apply takes the parameter `force`.
  const patch = path.endsWith('&force=true') ? 'apply-patch+yaml' : 'merge-patch+json';
  const type = `application/${method === 'PATCH' ? patch : 'json'}`;
  try {
    const { server, ...options } = await access();
    const headers = { 'content-type': type };
    const { status, text } = await exchange(`${server}${path}`, { ...options, method, headers }, body);
    if (status >= 300) throw new HttpError(what, status, text);
    return (shape ?? z.unknown()).parse(jsonIn(text)) as Value;
  } catch (error) {
    if (error instanceof ServiceError) throw error;
    throw new ServiceError(newProblem('api-unreachable', { what, cause: messageOf(error) }), {
      hasWaited: true,
    });
  }
}

function exchange(
  url: string,
  options: RequestOptions,
  body: object | undefined,
): Promise<{ readonly status: number; readonly text: string }> {
  return new Promise((resolve, reject) => {
    const call = request(url, { ...options, timeout: apiTimeoutMs }, response => {
      textOf(response).then(text => resolve({ status: response.statusCode ?? 0, text }), reject);
    });
    call.on('timeout', () => call.destroy(new Error(`no response within ${apiTimeoutMs} ms`)));
    call.on('error', reject);
    const json = JSON.stringify(body) ?? '';
    // Node.js would send the body of a DELETE without its length.
    call.setHeader('content-length', Buffer.byteLength(json)).end(json);
  });
}

/** Parses the text as JSON, or returns it unchanged if it is not valid JSON. */
function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
