// Tests the requests that an operator sends to a server, such as a request for a kubeconfig, and the warning before certificates expire.
import 'reflect-metadata';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as x509 from '@peculiar/x509';
import { objectClient } from '../../../../src/integrations/k3s/api/objects.ts';
import { recordOf } from '../../../../src/integrations/k3s/datastore/etcd-log.ts';
import { folders } from '../../../../src/integrations/k3s/names.ts';
import { certificateProblem } from '../../../../src/integrations/k3s/node/certificates.ts';
import { operatorRequests } from '../../../../src/integrations/k3s/operator-requests.ts';
import type { RequestName, RequestOf } from '../../../../src/model/requests.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { said } from '../../model/views.ts';
import { request } from '../../reconcile/requests.ts';
import { memberWith, viewWith } from './samples.ts';

const nowMs = Date.UTC(2026, 10, 27, 6);
const hourMs = 3_600_000;
const markFile = '/var/lib/clusteros/k3s.json';

/** Creates a server with a certificate authority for clients, like the one that k3s creates. */
async function serverHost(): Promise<{ readonly host: MemoryHost; readonly authority: string }> {
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const keys = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: 'CN=k3s-client-ca@1',
    keys,
    signingAlgorithm: algorithm,
    notBefore: new Date(nowMs - hourMs),
    notAfter: new Date(nowMs + 1e11),
    extensions: [new x509.BasicConstraintsExtension(true, undefined, true)],
  });
  const authority = certificate.toString('pem');
  const host = new MemoryHost();
  return { host, authority };
}

const self = { id: 'id-1', name: 'atlas', ip: '100.64.0.1' };
const assignments = [{ service: 'k3s', role: 'server', node: 'id-1', token: 7 }];
const view = viewWith({ self, nodes: [memberWith()], assignments, wallMs: nowMs });
const answer = <Name extends RequestName>(host: MemoryHost, name: Name, input: RequestOf<Name>) =>
  request(
    { requests: operatorRequests(markFile, objectClient('/nonexistent'), () => view) },
    host,
    name,
    input,
  );

test('no credential is valid forever, and none is made for somebody who is not a user', async () => {
  for (const lifeMs of [1000, 1e15])
    await assert.rejects(
      answer(new MemoryHost(), 'k3s.kubeconfig', { lifeMs, uid: 0 }),
      /between 10 minutes and 365 days/,
    );
  await assert.rejects(
    answer(new MemoryHost(), 'k3s.kubeconfig', { lifeMs: hourMs, uid: 1000 }),
    /only the users/,
  );
});

test('a datastore is as new as the last entry in its log', async () => {
  const host = new MemoryHost();
  const none = { isMember: false, running: false, term: 0, index: 0, changedAtMs: 0 };
  assert.deepEqual(await answer(host, 'k3s.datastore', null), none, 'a missing datastore is not an error');
  const mark = { clusterId: 'c', kind: 'server', token: 7, startedWith: '' };
  host.put(markFile, JSON.stringify(mark));
  const hex = (value: number) => value.toString(16).padStart(16, '0');
  const put = (sequence: number, records: readonly Uint8Array[]) => {
    const content = new Uint8Array([...records.flatMap(each => [...each]), ...new Array<number>(64).fill(0)]);
    host.files.set(`${folders.members}/wal/${hex(sequence)}-${hex(1)}.wal`, {
      content,
      mode: 0o600,
      owner: 'root',
    });
  };
  const entry = (index: number) => recordOf(2, [0, 7, index], 0);
  const state = (committed: number) => recordOf(3, [7, 1, committed], 0);
  host.programs.set('find', () => ({ stdout: '0-1.wal\t9\t1700000001.0\n' }));
  put(1, [state(900), entry(901)]);
  put(2, [state(1000), entry(1001), entry(1002), state(1001), entry(1003)]);
  const expected = { isMember: true, running: false, term: 7, index: 1003, changedAtMs: 1_700_000_001_000 };
  assert.deepEqual(await answer(host, 'k3s.datastore', null), expected);
  // etcd was creating this segment when the power was cut.
  put(3, []);
  assert.deepEqual(await answer(host, 'k3s.datastore', null), expected);
  host.put(markFile, JSON.stringify({ ...mark, token: 6 }));
  assert.match(
    JSON.stringify(await answer(host, 'k3s.datastore', null)),
    /"isMember":false/,
    'it is of an earlier role',
  );
});

test('the name of a snapshot cannot be an option of k3s or a path', async () => {
  for (const name of ['--help', '../x', 'A B', 'x\n'])
    await assert.rejects(
      answer(new MemoryHost(), 'k3s.saveSnapshot', { name: name }),
      /invalid snapshot name/,
    );
});

test('expiring certificates are named, without certificate authorities and files that k3s is just writing', async () => {
  const { host, authority } = await serverHost();
  const tls = `${folders.data}/server/tls`;
  const problem = (atMs: number) => certificateProblem(host, 'server', atMs);
  host.put(`${tls}/client-admin.crt`, authority);
  host.put(`${tls}/client-kubelet.crt`, '');
  assert.equal(await problem(nowMs), undefined);
  assert.match(
    said(await problem(nowMs + 1e11)),
    /\(client-admin\.crt\): run "systemctl restart k3s" to renew/,
  );
});
