// Ends the access of somebody who was removed or has left a project. No function here deletes a volume or a file.
import pRetry from 'p-retry';
import { z } from 'zod';
import { onStatus } from '../api/https.ts';
import { metadataShape, type Objects, objectShape } from '../api/objects.ts';

/** A pod could ask for ten minutes. */
const graceS = 30;

const podShape = z.object({
  metadata: metadataShape,
  spec: z.object({
    hostUsers: z.boolean().default(true),
    volumes: z
      .array(z.object({ persistentVolumeClaim: z.object({ claimName: z.string() }).optional() }))
      .default([]),
  }),
});
type Pod = z.infer<typeof podShape>;

/** @throws ServiceError */
export async function stopPods(
  objects: Objects,
  namespace: string,
  isMeant: (pod: Pod) => boolean,
): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/pods`;
  const failures: unknown[] = [];
  // Kubernetes cannot mark a pod that is as large as etcd allows. That must not save the others.
  for (const { metadata } of (await objects.list(path, podShape)).filter(isMeant))
    await objects
      .remove(`${path}/${metadata.name}?gracePeriodSeconds=${graceS}`)
      .catch(error => failures.push(error));
  if (failures.length > 0) throw failures[0];
}

/** A pod without a user namespace. It has its owner's IDs, or any IDs if she has sudo. */
export const hasHostIds = ({ spec }: Pod) => spec.hostUsers;

/** A pod that comes back at once, and loses no work. */
export const isService = ({ metadata }: Pod) =>
  metadata.ownerReferences.some(({ kind, controller }) => controller && kind !== 'Job');

export const mounts = (claim: string) => (pod: Pod) =>
  pod.spec.volumes.some(each => each.persistentVolumeClaim?.claimName === claim);

/**
 * Replaces each service account with an equal one. A token names the UID of its account, and Kubernetes has no other way to revoke it.
 * The namespace must be locked.
 * @throws ServiceError
 */
export async function revokeTokens(objects: Objects, namespace: string): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/serviceaccounts`;
  for (const { metadata, secrets: _secrets, ...fields } of await objects.list(path, objectShape)) {
    const { name, labels, annotations } = metadata;
    // A finalizer would keep the account, and its tokens, for another minute.
    await objects
      .request(`PATCH ${path}/${name}`, { metadata: { finalizers: null } })
      .catch(onStatus(404, undefined));
    await objects.remove(`${path}/${name}`);
    const copy = { ...fields, metadata: { name, labels, annotations } };
    // Kubernetes creates the account `default` again by itself. The quota counts a deleted account for a moment.
    const create = () =>
      objects
        .request(`POST ${path}`, copy)
        .catch(async error => onStatus(409, true)(error) && objects.request(`PATCH ${path}/${name}`, copy));
    await pRetry(create, { retries: 5 });
  }
}
