// Adjusts the StorageClass local-path, which belongs to k3s.
import { z } from 'zod';
import { onStatus } from '../api/https.ts';
import { type Objects, objectShape } from '../api/objects.ts';
import { defaultClassAnnotation, localClass, volumePathPattern } from './names.ts';

const classes = '/apis/storage.k8s.io/v1/storageclasses';
const path = `${classes}/${localClass}`;
const classShape = objectShape.extend({ parameters: z.record(z.string(), z.string()).default({}) });
type StorageClass = z.infer<typeof classShape>;

/** A class's parameters cannot be changed, so it is deleted and created again. This ConfigMap has the new class in the meantime. */
const pending = { name: 'clusteros-local-class', namespace: 'kube-system' };
const pendingPath = `/api/v1/namespaces/${pending.namespace}/configmaps/${pending.name}`;
const pendingShape = z.object({
  data: z.object({ class: z.string().transform((text): object => JSON.parse(text)) }),
});

/** k3s leaves the parameters alone, and volumes do not depend on their class. */
async function beginReplacement(objects: Objects, present: StorageClass): Promise<void> {
  const { name, labels, annotations } = present.metadata;
  const replacement = {
    ...present,
    metadata: { name, labels, annotations },
    parameters: { ...present.parameters, pathPattern: volumePathPattern },
  };
  const data = { class: JSON.stringify(replacement) };
  await objects.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: pending, data });
  await objects.remove(path);
}

/** Also finishes the work of an earlier pass, or of another server. */
async function finishReplacement(objects: Objects): Promise<void> {
  const saved = await objects
    .request(`GET ${pendingPath}`, undefined, pendingShape)
    .catch(onStatus(404, undefined));
  if (!saved) return;
  await objects.request(`POST ${classes}`, saved.data.class).catch(onStatus(409, undefined));
  await objects.remove(pendingPath);
}

/** Does nothing if an operator has disabled the class. @throws ServiceError */
export async function keepLocalClass(objects: Objects, hasSharedFolders: boolean): Promise<void> {
  const present = await objects.request(`GET ${path}`, undefined, classShape).catch(onStatus(404, undefined));
  if (present && present.parameters.pathPattern === undefined) await beginReplacement(objects, present);
  await finishReplacement(objects);
  // k3s makes its own class the default whenever it starts. Its volumes are lost with their machine.
  if (hasSharedFolders && present?.metadata.annotations[defaultClassAnnotation] === 'true')
    await objects.request(`PATCH ${path}`, {
      metadata: { annotations: { [defaultClassAnnotation]: 'false' } },
    });
}
