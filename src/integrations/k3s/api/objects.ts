// Reads and writes Kubernetes objects of any kind (kubernetes.io, "Kubernetes API Concepts"). Every failure is a ServiceError.
import { z } from 'zod';
import { administratorIn, ask, onStatus } from './https.ts';

const strings = z.record(z.string(), z.string()).default({});
export const metadataShape = z.looseObject({
  name: z.string(),
  namespace: z.string().default(''),
  uid: z.string().default(''),
  labels: strings,
  annotations: strings,
  ownerReferences: z
    .array(z.object({ kind: z.string(), controller: z.boolean().default(false) }))
    .default([]),
  deletionTimestamp: z.string().optional(),
});
export const objectShape = z.looseObject({ metadata: metadataShape });
export type KubeObject = z.infer<typeof objectShape>;

/** An object as it is written in a YAML file. */
export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly [field: string]: unknown;
  };
  readonly [field: string]: unknown;
}

/** An object can have 1.5 MB, and the agent parses a page in one piece. */
const pageSize = 50;
const pagesMax = 2000;

export const groupPathOf = (apiVersion: string) => `/api${apiVersion === 'v1' ? '' : 's'}/${apiVersion}`;

/** @param resource the plural of the kind. The default is right for the kinds that ClusterOS creates */
export function collectionOf(
  { apiVersion, kind, metadata: { namespace } }: Manifest,
  resource = `${kind.toLowerCase().replace(/s$/, 'se').replace(/y$/, 'ie')}s`,
): string {
  return `${groupPathOf(apiVersion)}/${namespace ? `namespaces/${namespace}/` : ''}${resource}`;
}

export type Objects = ReturnType<typeof objectClient>;

/** @param root prefix for the paths of all k3s files */
export function objectClient(root = '') {
  /** @param what method and path, such as `GET /api/v1/nodes` */
  const request = <Value = unknown>(what: string, body?: object, shape?: z.ZodType<Value>) =>
    ask(() => administratorIn(root), what, { shape, body });
  async function* each<Item>(path: string, item: z.ZodType<Item>, limit = pageSize): AsyncGenerator<Item> {
    const shape = z.object({
      items: z.array(item),
      metadata: z.object({ continue: z.string().default('') }),
    });
    let next = '';
    for (let pages = 0; pages === 0 || (next !== '' && pages < pagesMax); pages += 1) {
      const query = `${path.includes('?') ? '&' : '?'}limit=${limit}&continue=${encodeURIComponent(next)}`;
      const page = await request(`GET ${path}${query}`, undefined, shape);
      yield* page.items;
      next = page.metadata.continue;
    }
  }
  return {
    request,
    each,
    list: <Item>(path: string, item: z.ZodType<Item>) => Array.fromAsync(each(path, item)),
    /** Creates the object, or sets its fields (server-side apply). */
    async apply(object: Manifest): Promise<void> {
      const path = `${collectionOf(object)}/${object.metadata.name}`;
      await request(`PATCH ${path}?fieldManager=clusteros&force=true`, object);
    },
    /** Succeeds even if the object does not exist. */
    async remove(path: string): Promise<void> {
      await request(`DELETE ${path}`).catch(onStatus(404, undefined));
    },
  };
}
