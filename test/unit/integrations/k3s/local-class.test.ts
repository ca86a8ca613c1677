// Interrupts the replacement of the StorageClass local-path at each request. faults/k3s/policies.rows.ts tries the result on the real k3s.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { z } from 'zod';
import { HttpError } from '../../../../src/integrations/k3s/api/https.ts';
import { collectionOf, type Manifest, type Objects } from '../../../../src/integrations/k3s/api/objects.ts';
import { keepLocalClass } from '../../../../src/integrations/k3s/tenants/local-class.ts';
import { volumePathPattern } from '../../../../src/integrations/k3s/tenants/names.ts';

const original = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'local-path', labels: { owner: 'k3s' }, annotations: {} },
  provisioner: 'rancher.io/local-path',
};
const pathOf = (object: Manifest) => `${collectionOf(object)}/${object.metadata.name}`;

/** An API that has the objects `stored`, and answers only the first `answers` requests. */
function apiOf(stored: Map<string, object>, answers = Number.POSITIVE_INFINITY): Objects {
  let requests = 0;
  const count = () => {
    requests += 1;
    if (requests > answers) throw new Error('interrupted');
  };
  return {
    async request(what: string, body: Manifest, shape: z.ZodType) {
      count();
      const [method, path = ''] = what.split(' ');
      if (method === 'GET' && stored.has(path)) return shape.parse(stored.get(path));
      if (method === 'GET') throw new HttpError(what, 404, '');
      if (stored.has(pathOf(body))) throw new HttpError(what, 409, '');
      return stored.set(pathOf(body), body);
    },
    async apply(object: Manifest) {
      count();
      stored.set(pathOf(object), object);
    },
    async remove(path: string) {
      count();
      stored.delete(path);
    },
  } as unknown as Objects;
}

test('the next pass finishes the replacement of local-path, wherever it was interrupted', async () => {
  for (const answers of [0, 1, 2, 3, 4, 5]) {
    const stored = new Map<string, object>([[pathOf(original), original]]);
    await assert.rejects(keepLocalClass(apiOf(stored, answers), false), /interrupted/);
    await keepLocalClass(apiOf(stored), false);
    assert.deepEqual([...stored.values()], [{ ...original, parameters: { pathPattern: volumePathPattern } }]);
  }
});

test('a class that an operator has disabled is not created', async () => {
  const stored = new Map<string, object>();
  await keepLocalClass(apiOf(stored), false);
  assert.equal(stored.size, 0);
});
