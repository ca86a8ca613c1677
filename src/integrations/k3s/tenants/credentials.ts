// Gets tokens for the service accounts of people. Runs on a server.
import { z } from 'zod';
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import type { Credential } from '../../../model/kubeconfig.ts';
import type { Tenant } from '../../../model/namespaces.ts';
import { metadataShape, type Objects } from '../api/objects.ts';
import { files } from '../names.ts';
import { administratorManifests } from './manifests.ts';
import { accountsNamespace, administratorAccount, managedSelector } from './names.ts';

export const accountsPath = `/api/v1/namespaces/${accountsNamespace}/serviceaccounts`;

/** The certificate of the servers' CA, in base64. */
export const authorityOf = async (host: Host) =>
  Buffer.from(await textOrEmpty(host, files.authority)).toString('base64');

/** Creates a token that expires. @param user undefined for the administrator @throws ServiceError */
export async function newCredential(
  host: Host,
  objects: Objects,
  user: Tenant | undefined,
  lifeMs: number,
): Promise<Credential> {
  if (!user) for (const each of administratorManifests) await objects.apply(each);
  const { status } = await objects.request(
    `POST ${accountsPath}/${user?.namespace ?? administratorAccount}/token`,
    { spec: { expirationSeconds: Math.round(lifeMs / 1000) } },
    z.object({ status: z.object({ token: z.string() }) }),
  );
  return { namespace: user?.namespace ?? 'default', token: status.token, authority: await authorityOf(host) };
}

/** The tokens for the users' logins, which last until they are revoked. A new account has none for a moment. @throws ServiceError */
export async function loginCredentials(host: Host, objects: Objects): Promise<readonly Credential[]> {
  const shape = z.object({
    metadata: metadataShape,
    data: z.object({ token: z.base64().default('') }).prefault({}),
  });
  const secrets = await objects.list(
    `/api/v1/namespaces/${accountsNamespace}/secrets?${managedSelector}`,
    shape,
  );
  const authority = await authorityOf(host);
  return secrets
    .filter(({ data }) => data.token !== '')
    .map(({ metadata, data }) => ({ namespace: metadata.name, token: atob(data.token), authority }));
}
