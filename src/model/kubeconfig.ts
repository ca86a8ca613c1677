// The file with which kubectl finds clusters (kubernetes.io, "Organizing Cluster Access Using kubeconfig Files"). Pure.
import { z } from 'zod';

export const authority = 'certificate-authority-data';
const cluster = z.looseObject({ [authority]: z.string().optional() }).optional();
const entries = z
  .array(z.looseObject({ name: z.string(), cluster }))
  .nullish()
  .transform(list => list ?? []);
export const kubeconfigShape = z.looseObject({
  clusters: entries,
  users: entries,
  contexts: entries,
  // Some tools leave this field empty.
  'current-context': z
    .string()
    .nullish()
    .transform(name => name ?? ''),
});
export type Kubeconfig = z.infer<typeof kubeconfigShape>;

/** Ends the message about a user's file that the cluster cannot change. Waiting does not help then. */
export const ownersFix = 'its owner can run "clusterctl k3s kubeconfig --merge"';

/** `authority` is the certificate of the cluster's CA, in base64. */
export const credentialShape = z.object({ namespace: z.string(), token: z.string(), authority: z.string() });
export type Credential = z.infer<typeof credentialShape>;

/** @param servers a context for each. The first is the current one. `as` is the name in the server's certificate, if the URL has another */
export function kubeconfigOf(
  user: string,
  { namespace, token, authority: certificate }: Credential,
  servers: readonly { readonly name: string; readonly url: string; readonly as?: string }[],
): Kubeconfig {
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: servers.map(({ name, url, as }) => ({
      name,
      cluster: { server: url, [authority]: certificate, ...(as && { 'tls-server-name': as }) },
    })),
    users: [{ name: user, user: { token } }],
    contexts: servers.map(({ name }) => ({ name, context: { cluster: name, user, namespace } })),
    'current-context': servers[0]?.name ?? '',
  };
}

/** The entries of `added` replace those of the same name. All else stays, including the current context. */
export function mergedKubeconfig(present: Kubeconfig | undefined, added: Kubeconfig): Kubeconfig {
  if (!present) return added;
  const joined = (key: 'clusters' | 'users' | 'contexts') => {
    const names = added[key].map(({ name }) => name);
    return [...present[key].filter(({ name }) => !names.includes(name)), ...added[key]];
  };
  return {
    ...added,
    ...present,
    clusters: joined('clusters'),
    users: joined('users'),
    contexts: joined('contexts'),
    'current-context': present['current-context'] || added['current-context'],
  };
}
