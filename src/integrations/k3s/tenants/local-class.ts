// Adjusts the StorageClass local-path, which belongs to k3s.
import pRetry from 'p-retry';
import { z } from 'zod';
import { onStatus } from '../api/https.ts';
import { type Objects, objectShape } from '../api/objects.ts';
import { defaultClassAnnotation, localClass, volumePathPattern } from './names.ts';

const classes = '/apis/storage.k8s.io/v1/storageclasses';
const path = `${classes}/${localClass}`;
const classShape = objectShape.extend({ parameters: z.record(z.string(), z.string()).default({}) });

/** Does nothing if an operator has disabled the class. @throws ServiceError */
export async function keepLocalClass(objects: Objects, hasSharedFolders: boolean): Promise<void> {
  const present = await objects.request(`GET ${path}`, undefined, classShape).catch(onStatus(404, undefined));
  if (!present) return;
  const { name, labels, annotations } = present.metadata;
  if (present.parameters.pathPattern === undefined) {
    // Parameters cannot be changed, but k3s leaves them alone. Volumes do not depend on their class, and k3s creates a missing one when it starts.
    const copy = {
      ...present,
      metadata: { name, labels, annotations },
      parameters: { ...present.parameters, pathPattern: volumePathPattern },
    };
    await objects.remove(path);
    await pRetry(() => objects.request(`POST ${classes}`, copy).catch(onStatus(409, undefined)), {
      retries: 5,
    });
  }
  // k3s makes its own class the default whenever it starts. Its volumes are lost with their machine.
  if (hasSharedFolders && annotations[defaultClassAnnotation] === 'true')
    await objects.request(`PATCH ${path}`, {
      metadata: { annotations: { [defaultClassAnnotation]: 'false' } },
    });
}
