// Real registries on the server of the mixed lab.
import { Registry } from '../../harness/containers/registry.ts';
import type { Tools } from '../../harness/rows/shared-cluster.ts';
import type { Mixed } from './mixed.ts';

/** Starts a registry for this row, and pushes lab/box:1. `image` is the option of srun for one of its images. */
export async function startRegistry({ server, undo }: Mixed & Tools, content = 'one') {
  const registry = new Registry(`${server.ip}:5000`, { namespace: server.port.namespace });
  undo(() => registry[Symbol.asyncDispose]());
  await registry.start();
  registry.push('lab/box:1', content);
  return { registry, image: (name = 'lab/box:1') => `--container-image=${registry.address}/${name}` };
}
