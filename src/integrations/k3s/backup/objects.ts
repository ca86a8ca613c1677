// Exports the objects of Kubernetes for the nightly backup, and creates them in a new cluster. An etcd snapshot would also bring back the
// lost cluster's nodes, and needs its keys. The file has one JSON object on each line, so kubectl can read it too.
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import pRetry from 'p-retry';
import { z } from 'zod';
import type { Host } from '../../../host/host.ts';
import { fromPieces, pieceOf } from '../../../host/pieces.ts';
import type { TaskStatus } from '../../../model/backup.ts';
import { oneLine } from '../../../model/one-line.ts';
import { problemText } from '../../../model/problems/catalogue.ts';
import type { RequestOf } from '../../../model/requests.ts';
import { messageOf } from '../../../model/service-error.ts';
import type { Counterparts, RequestHandlers } from '../../../reconcile/counterparts.ts';
import { onStatus } from '../api/https.ts';
import { collectionOf, groupPathOf, type Manifest, type Objects, objectShape } from '../api/objects.ts';
import { isTransient, portable, rankOf } from './portable.ts';

/** It has secrets, so it is only in memory. */
const exportFile = '/run/clusteros/k3s-objects.json.gz';
/** One user must not make the export too large for everybody. A chart takes some hundred kilobytes. */
const namespaceBytesMax = 16 * 2 ** 20;
/** A request to a member ends after 150 s. */
const extractTimeoutMs = 140_000;

const groupsShape = z.object({
  groups: z.array(z.object({ name: z.string(), preferredVersion: z.object({ groupVersion: z.string() }) })),
});
const resourcesShape = z.object({
  resources: z.array(z.object({ name: z.string(), kind: z.string(), verbs: z.array(z.string()) })),
});
export const manifestShape = z.looseObject({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.looseObject({ name: z.string(), namespace: z.string().exactOptional() }),
});

/** The kinds of an API group that are stored (kubernetes.io, "Discovery API"). */
async function resourcesOf(objects: Objects, apiVersion: string) {
  const { resources } = await objects.request(`GET ${groupPathOf(apiVersion)}`, undefined, resourcesShape);
  return resources.filter(
    ({ name, verbs }) => !name.includes('/') && verbs.includes('list') && verbs.includes('create'),
  );
}

/** `omitted` names what is missing. @throws ServiceError */
export async function exportObjects(objects: Objects): Promise<{ text: string; omitted: readonly string[] }> {
  const { groups } = await objects.request('GET /apis', undefined, groupsShape);
  const lines = [] as string[];
  const omitted = new Set<string>();
  const sizes = new Map<string, number>();
  const exportGroup = async (group: string, apiVersion: string) => {
    for (const { name, kind } of await resourcesOf(objects, apiVersion)) {
      if (isTransient(group, name)) continue;
      for await (const object of objects.each(`${groupPathOf(apiVersion)}/${name}`, objectShape)) {
        const manifest = portable(apiVersion, kind, object);
        const { name: own, namespace } = object.metadata;
        if (!manifest) continue;
        const line = `${JSON.stringify(manifest)}\n`;
        const size = (sizes.get(namespace) ?? 0) + Buffer.byteLength(line);
        if (namespace === '' || size <= namespaceBytesMax) {
          sizes.set(namespace, size);
          lines.push(line);
          continue;
        }
        omitted.add(`some objects of the namespace ${namespace}, which has more than 16 MiB`);
        // Without its claims, a namespace would lose its volumes.
        if (kind === 'PersistentVolumeClaim')
          lines.push(`${JSON.stringify({ ...manifest, metadata: { name: own, namespace } })}\n`);
      }
    }
  };
  await exportGroup('', 'v1');
  for (const { name, preferredVersion } of groups.filter(each => each.name !== 'metrics.k8s.io'))
    await exportGroup(name, preferredVersion.groupVersion).catch(error => {
      omitted.add(`the Kubernetes objects of ${name} (${messageOf(error)})`);
    });
  return { text: lines.join(''), omitted: [...omitted] };
}

/** Leaves an object alone that exists. @throws Error */
async function create(objects: Objects, object: Manifest, resource: string | undefined): Promise<void> {
  if (resource === undefined) throw new Error(`this cluster has no ${object.apiVersion}`);
  const { managedFields, ...metadata } = object.metadata;
  const collection = collectionOf(object, resource);
  // The name of a role can contain a backslash or a question mark.
  const path = `${collection}/${encodeURIComponent(metadata.name)}`;
  const exists = await objects.request(`GET ${path}`).then(() => true, onStatus(404, false));
  if (!exists) {
    await objects.request(`POST ${collection}`, { ...object, metadata }).catch(onStatus(409, undefined));
    // Otherwise, the next "helm upgrade" would conflict with the restore as the manager of every field.
    if (managedFields) await objects.request(`PATCH ${path}`, { metadata: { managedFields } });
  } else if (object.kind === 'ServiceAccount' && object.imagePullSecrets)
    // Kubernetes has been faster with the account `default`.
    await objects.request(`PATCH ${path}`, { imagePullSecrets: object.imagePullSecrets });
}

/** Creates the objects that are missing. Resolves with a message for each that Kubernetes refuses. */
export async function importObjects(
  objects: Objects,
  text: string,
  onProgress: (text: string) => void,
): Promise<readonly string[]> {
  const all = text
    .split('\n')
    .filter(Boolean)
    .map(line => manifestShape.parse(JSON.parse(line)));
  const left = new Map(all.toSorted((a, b) => rankOf(a) - rankOf(b)).map(each => [each, '']));
  const round = async () => {
    const kinds = new Map<string, ReturnType<typeof resourcesOf>>();
    for (const object of left.keys()) {
      const { apiVersion, kind, metadata } = object;
      try {
        const known = await kinds.getOrInsertComputed(apiVersion, () => resourcesOf(objects, apiVersion));
        await create(objects, object, known.find(each => each.kind === kind)?.name);
        left.delete(object);
        onProgress(`restored ${all.length - left.size} of ${all.length} objects`);
      } catch (error) {
        left.set(object, `${kind} ${metadata.namespace ?? ''}/${metadata.name}: ${messageOf(error)}`);
      }
    }
    if (left.size > 0) throw new Error('some objects are left');
  };
  // A new kind, or the quota of a new namespace, takes a moment. `left` has the errors.
  await pRetry(round, { retries: 5 }).catch(() => {});
  return [...left.values()];
}

export function backupRequests(objects: Objects, counterparts: Counterparts) {
  let restore: { readonly operation: number; status: TaskStatus } | undefined;
  const run = async (
    { from, version, backup }: RequestOf<'k3s.restoreObjects'>,
    onProgress: (text: string) => void,
  ) => {
    const hasObjects = await counterparts.ask(
      from,
      'backup.extractObjects',
      { version, backup },
      extractTimeoutMs,
    );
    if (hasObjects === undefined) throw new Error('cannot read the objects of Kubernetes from the backup');
    if (!hasObjects) return;
    const content = await fromPieces(offset =>
      counterparts.ask(from, 'backup.objects', { offset }, extractTimeoutMs),
    );
    const refused = await importObjects(objects, (await promisify(gunzip)(content)).toString(), onProgress);
    if (refused.length > 0)
      throw new Error(problemText('objects-refused', { count: refused.length, first: refused[0] ?? '' }));
  };
  return {
    async 'k3s.exportObjects'(host: Host) {
      const { text, omitted } = await exportObjects(objects);
      await host.writeFile(exportFile, await promisify(gzip)(text), { mode: 0o600, isVolatile: true });
      return oneLine(omitted.join(', '));
    },
    async 'k3s.objects'(host, { offset }) {
      const piece = await pieceOf(host, exportFile, offset);
      if (piece.isLast) await host.removeFile(exportFile);
      return piece;
    },
    async 'k3s.restoreObjects'(_host, request) {
      if (restore?.operation === request.operation) return restore.status;
      const own: NonNullable<typeof restore> = {
        operation: request.operation,
        status: { state: 'running', text: 'reading the objects' },
      };
      const set = (state: TaskStatus['state']) => (text: string) => {
        own.status = { state, text: oneLine(text) };
      };
      restore = own;
      run(request, set('running')).then(
        () => set('done')(''),
        error => set('failed')(messageOf(error)),
      );
      return own.status;
    },
  } satisfies RequestHandlers;
}
