// Tests how the Kubernetes client handles every kind of answer from the server, and missing answers.
import 'reflect-metadata';
import assert from 'node:assert/strict';
import { KeyObject } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { dirname } from 'node:path';
import { type TestContext, test } from 'node:test';
import * as x509 from '@peculiar/x509';
import { stringify } from 'yaml';
import { type Kube, kubeClient } from '../../../../src/integrations/k3s/api/kube-client.ts';
import { files } from '../../../../src/integrations/k3s/names.ts';
import { ServiceError } from '../../../../src/model/service-error.ts';
import { temporaryFolder } from '../../../harness/temporary-folder.ts';

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const keys = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
const names = new x509.SubjectAlternativeNameExtension([{ type: 'ip', value: '127.0.0.1' }]);
const certificate = await x509.X509CertificateGenerator.createSelfSigned({
  name: 'CN=test',
  keys,
  signingAlgorithm: algorithm,
  extensions: [names],
});
const cert = certificate.toString('pem');
const key = KeyObject.from(keys.privateKey).export({ format: 'pem', type: 'pkcs8' }).toString();
const base64 = (text: string) => Buffer.from(text).toString('base64');

/** Creates a client for an API server that handles requests with `answer`. */
async function clientFor(t: TestContext, answer: RequestListener): Promise<Kube> {
  const root = await temporaryFolder(t);
  const server = createServer({ cert, key }, answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const user = { 'client-certificate-data': base64(cert), 'client-key-data': base64(key) };
  await mkdir(dirname(`${root}${files.kubeconfig}`), { recursive: true });
  await writeFile(
    `${root}${files.kubeconfig}`,
    stringify({
      clusters: [{ cluster: { server: url, 'certificate-authority-data': base64(cert) } }],
      users: [{ user }],
    }),
  );
  return kubeClient(root);
}

const answering =
  (code: number, body: string): RequestListener =>
  (_request, response) => {
    response.writeHead(code).end(body);
  };
const status = (message: string) => JSON.stringify({ kind: 'Status', status: 'Failure', message });

/** Checks that a call fails with this reason and message. */
const fails = (call: Promise<unknown>, reason: string, message: string | RegExp) =>
  assert.rejects(call, (error: unknown) => {
    assert.ok(error instanceof ServiceError, `${error}`);
    assert.deepEqual([error.reason, error.isPermanent, error.hasWaited], [reason, false, true]);
    if (typeof message === 'string') assert.equal(error.message, message);
    else assert.match(error.message, message);
    return true;
  });

const pod = { namespace: 'default', name: 'web', uid: 'u', kind: 'movable', leaving: false } as const;

test('an error is reported with the message of the server, as a refusal or as a temporary error', async t => {
  for (const [code, body, reason, expected] of [
    [401, status('Unauthorized'), 'api-refused', 'Unauthorized'],
    [403, status('nodes is forbidden'), 'api-refused', 'nodes is forbidden'],
    [409, status('the object has been modified'), 'api-refused', 'the object has been modified'],
    [429, status('too many requests'), 'api-unreachable', 'too many requests'],
    [500, status('etcdserver: no leader'), 'api-unreachable', 'etcdserver: no leader'],
    [503, 'apiserver not ready', 'api-unreachable', 'HTTP status 503 apiserver not ready'],
  ] as const) {
    const kube = await clientFor(t, answering(code, body));
    await fails(kube.deleteNode('atlas'), reason, `DELETE /api/v1/nodes/atlas failed: ${expected}`);
    await fails(kube.nodes(), reason, /failed: /);
  }
});

test('a missing pod counts as evicted, a PodDisruptionBudget prevents the eviction, and a conflict is an error', async t => {
  const evict = async (code: number) => (await clientFor(t, answering(code, status('why')))).evict(pod);
  assert.deepEqual([await evict(201), await evict(404), await evict(429)], [true, true, false]);
  assert.equal(await evict(500), false, 'several budgets');
  await fails(evict(409), 'api-refused', /why$/);
});

test('a deleted pod has ended only when its kubelet has released it', async t => {
  const deleted = (deletionGracePeriodSeconds: number) => ({
    deletionTimestamp: '2027-01-01T00:00:00Z',
    deletionGracePeriodSeconds,
  });
  const items = ['Failed', 'Running'].flatMap(phase =>
    [{}, deleted(30), deleted(0)].map(more => ({
      metadata: { namespace: 'default', name: 'web', uid: 'u', ...more },
      status: { phase },
    })),
  );
  const kube = await clientFor(t, answering(200, JSON.stringify({ items })));
  assert.deepEqual(
    (await kube.podsOn('atlas')).map(({ kind }) => kind),
    ['ended', 'bare', 'ended', 'bare', 'bare', 'ended'],
  );
});

test('a broken connection, an invalid answer and missing files are reported as unreachable', async t => {
  const broken = await clientFor(t, (_request, response) => response.destroy());
  await fails(broken.nodes(), 'api-unreachable', /failed: socket hang up$/);
  const garbled = await clientFor(t, answering(200, '<html>a captive portal</html>'));
  await fails(garbled.nodes(), 'api-unreachable', /failed: /);
  await fails(garbled.etcdMembers(), 'api-unreachable', /member\/list failed: ENOENT/);
});

test('the failing readiness checks are named while the API is starting', async t => {
  const text = '[+]ping ok\n[-]etcd failed: reason withheld\n[-]informer-sync failed: reason withheld\n';
  const starting = await clientFor(t, answering(500, text));
  assert.equal(await starting.readyz(), 'the Kubernetes API is starting: etcd, informer-sync');
  assert.equal(await (await clientFor(t, answering(200, '[+]ping ok\n'))).readyz(), undefined);
});

test('a change of a node is a merge patch with the changed fields only', async t => {
  const seen: unknown[] = [];
  const kube = await clientFor(t, async (request, response) => {
    seen.push(request.headers['content-type'], JSON.parse(Buffer.concat(await request.toArray()).toString()));
    response.end('{}');
  });
  await kube.changeNode('atlas', { unschedulable: false, labels: { a: null } });
  await kube.changeNode('atlas', { taints: [], annotations: { b: 'c' } });
  const type = 'application/merge-patch+json';
  assert.deepEqual(seen, [
    type,
    { metadata: { labels: { a: null } }, spec: { unschedulable: false } },
    type,
    { metadata: { annotations: { b: 'c' } }, spec: { taints: [] } },
  ]);
});

test('a condition without a time does not hide the nodes', async t => {
  const metadata = { name: 'atlas' };
  const conditions = [{ type: 'Ready', status: 'Unknown', lastTransitionTime: null }];
  const kube = await clientFor(t, ({ url }, response) => {
    const items = url?.includes('/leases')
      ? [{ metadata, spec: { renewTime: new Date().toISOString() } }]
      : [{ metadata, spec: {}, status: { conditions } }];
    response.end(JSON.stringify({ items }));
  });
  const [node] = await kube.nodes();
  assert.equal(node?.ready, false);
  assert.ok((node?.leaseAgeMs ?? Infinity) < 60_000);
});
