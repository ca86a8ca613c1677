// Tests who gets which namespace, what goes into the backup, and what "top" says about a pod. faults/k3s tries the policies.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { objectClient, objectShape } from '../../../../src/integrations/k3s/api/objects.ts';
import { isTransient, portable, rankOf } from '../../../../src/integrations/k3s/backup/portable.ts';
import { labelsOf } from '../../../../src/integrations/k3s/node/config-file.ts';
import { tenantsToKeep } from '../../../../src/integrations/k3s/tenants/expiry.ts';
import { Namespaces } from '../../../../src/integrations/k3s/tenants/namespaces.ts';
import { quotaOf } from '../../../../src/integrations/k3s/tenants/quotas.ts';
import { hasUserNamespaces } from '../../../../src/integrations/k3s/versions.ts';
import { kernelRemark, podShape, stateOf } from '../../../../src/integrations/k3s/workload.ts';
import { currentTenantsIn, tenantsIn } from '../../../../src/model/namespaces.ts';
import { viewWith } from './samples.ts';

const viewOf = (users: object, storage = 'replicated') => ({
  settings: { users: { version: 1, settings: { ...users } }, home: { version: 1, settings: { storage } } },
});
const named = (...names: readonly string[]) => ({
  users: names.map((name, at) => ({ name, uid: 20_000 + at })),
});

test('a namespace has the name of its owner, unless that is invalid, reserved or was given to another ID', () => {
  const users = named('ada', 'ada.l', '_', 'default', 'kube-system', 'clusteros-users', 'ai', 'bob');
  assert.deepEqual(
    tenantsIn(viewOf({ ...users, issued: { 1000: 'bob' } })).map(({ namespace }) => namespace),
    [
      'ada',
      'ada-l-20001',
      'user-20002',
      'default-20003',
      'system-20004',
      'clusteros-users-20005',
      'ai-20006',
      'bob-20007',
    ],
  );
});

test('an expired user loses her namespace and her projects', () => {
  const view = viewOf({
    users: [
      { name: 'ada', uid: 20_000, expires: '2027-09-30' },
      { name: 'bob', uid: 20_001 },
    ],
    groups: [{ name: 'vision', gid: 20_002 }],
    projects: [{ name: 'vision', members: ['ada', 'bob'] }],
  });
  const rows = (time: string) =>
    currentTenantsIn({ ...view, wallMs: Date.parse(time) }).map(
      ({ name, members }) => `${name} ${members.length}`,
    );
  assert.deepEqual(rows('2027-09-29T23:59:59Z'), ['ada 1', 'bob 1', 'vision 2']);
  assert.deepEqual(rows('2027-09-30T00:00:00Z'), ['bob 1', 'vision 1']);
});

test('a clock that is not trusted closes no namespace, and opens none again', async () => {
  const wallMs = Date.parse('2027-10-01');
  const users = ['ada', 'bob'].map((name, at) => ({ name, uid: 20_000 + at, expires: '2027-09-30' }));
  const kept = async (trustedMs: number | undefined) =>
    (await tenantsToKeep({ ...viewOf({ users }), wallMs }, ['ada'], async () => trustedMs)).map(
      ({ name }) => name,
    );
  assert.deepEqual([await kept(undefined), await kept(wallMs)], [['ada'], []]);
});

test('a user can mount only a shared home, and only her own projects', () => {
  const settings = {
    users: [
      { name: 'ada', uid: 20_000 },
      { name: 'bob', uid: 20_001, home: '/home/bob' },
    ],
    groups: [{ name: 'vision', gid: 20_002 }],
    projects: [{ name: 'vision', members: ['ada'] }],
  };
  const rows = (storage?: string) =>
    tenantsIn(viewOf(settings, storage)).map(({ gids, claims }) =>
      [...gids, ...claims.map(({ path }) => path)].join(' '),
    );
  assert.deepEqual(rows(), [
    '20000 20002 /cluster/home/ada /cluster/projects/vision',
    '20001',
    '20002 /cluster/projects/vision',
  ]);
  assert.deepEqual(rows('none'), ['20000 20002', '20001', '20002']);
});

test('only a user with sudo may have pods of root, and never her project', () => {
  const users = [{ name: 'ada', groups: ['sudo'] }, { name: 'bob' }];
  const tenants = tenantsIn(
    viewOf({ users, groups: [{ name: 'vision' }], projects: [{ name: 'vision', members: ['ada'] }] }),
  );
  assert.deepEqual(
    tenants.map(({ hasSudo }) => hasSudo),
    [true, false, false],
  );
});

test('a namespace gets half of the share for pods, but enough for one large pod', () => {
  const node = (memory: string, cpu = '1') => ({ memory, cpu, pods: '110', 'ephemeral-storage': '400Gi' });
  const limits = (...nodes: readonly Record<string, string>[]) => {
    const quota = quotaOf({ quotaBytes: 0 }, nodes);
    return [quota['requests.memory'], quota['requests.cpu'], quota['requests.ephemeral-storage'], quota.pods];
  };
  assert.deepEqual(limits(node('1Gi'), node('1Gi'), node('1Gi')), ['1536Mi', '1500m', '600Gi', 165]);
  assert.deepEqual(limits(node('1Gi'), node('16Gi', '8')), ['12288Mi', '6000m', '400Gi', 110]);
  assert.deepEqual(limits(node('1Gi', '0')), ['768Mi', '0m', '300Gi', 82]);
});

test('"top" names the nodes whose kernel is too old for root in a pod', () => {
  assert.deepEqual(
    ['5.15.0-91-generic', '6.1.0-30-amd64', '6.3.0', '6.12.48+deb13', '7.0', undefined].map(
      hasUserNamespaces,
    ),
    [false, false, true, true, true, false],
  );
  const node = (name: string, kernel: string) => ({
    name,
    labels: labelsOf({ id: name, facts: { kernel }, tags: {} }),
  });
  assert.equal(kernelRemark([node('atlas', '6.12.1')]), '');
  assert.match(
    kernelRemark([node('atlas', '6.12.1'), node('borea', '6.1.0')]),
    /owner's IDs run on borea: .* Linux 6.3/,
  );
});

const saved = (kind: string, metadata: object = {}, fields: object = {}) =>
  portable(
    'v1',
    kind,
    objectShape.parse({ metadata: { name: 'x', namespace: 'ada', uid: 'u', ...metadata }, ...fields }),
  );
const ownedBy = (kind: string) => ({ ownerReferences: [{ kind, controller: true }] });

test('the backup leaves out what is created again, what has ended, and the secrets of the old machines', () => {
  const leftOut = [
    saved('Pod', ownedBy('ReplicaSet')),
    saved('Pod', {}, { status: { phase: 'Succeeded' } }),
    saved('Job', {}, { status: { conditions: [{ type: 'Complete' }] } }),
    saved('Secret', { namespace: 'kube-system', name: 'atlas.node-password.k3s' }),
    saved('Secret', { namespace: 'clusteros-users' }),
    saved('PersistentVolume', {
      annotations: { 'pv.kubernetes.io/provisioned-by': 'rancher.io/local-path' },
    }),
  ];
  assert.deepEqual(leftOut.filter(Boolean), []);
  assert.ok(saved('PersistentVolumeClaim', ownedBy('StatefulSet')));
  assert.ok(isTransient('', 'nodes') && !isTransient('longhorn.io', 'nodes'));
});

test('an object loses what ties it to the old cluster, but keeps its volume and its node port', () => {
  const ports = [{ nodePort: 30_080 }];
  assert.deepEqual(saved('Service', {}, { spec: { clusterIP: '10.43.0.9', clusterIPs: [], ports } })?.spec, {
    ports,
  });
  assert.deepEqual(saved('Pod', {}, { spec: { nodeName: 'atlas' } })?.spec, {});
  const volume = saved('PersistentVolume', {}, { spec: { claimRef: { name: 'x', uid: 'u' } } });
  assert.deepEqual(volume?.spec, { claimRef: { name: 'x' } });
  const claim = saved(
    'PersistentVolumeClaim',
    { annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } },
    { spec: { volumeName: 'v' } },
  );
  assert.deepEqual(
    [claim?.spec, claim?.metadata.annotations, claim?.metadata.uid],
    [{ volumeName: 'v' }, {}, undefined],
  );
  assert.ok(volume && claim && rankOf(volume) < rankOf(claim));
});

test('a pod that is not running says why, but never with a text from inside', () => {
  const state = (status: object, reason = '') =>
    Object.values(
      stateOf(podShape.parse({ metadata: { name: 'x', uid: 'u' }, spec: {}, status }), [
        { metadata: { namespace: '' }, involvedObject: { uid: 'u', name: 'x' }, reason, message: 'an event' },
      ]),
    ).join(': ');
  const container = (fields: object) => ({
    phase: 'Running',
    containerStatuses: [{ ready: false, restartCount: 1, ...fields }],
  });
  const crashed = (terminated: object) =>
    container({ state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: { terminated } });
  assert.equal(state(crashed({ reason: 'OOMKilled' })), 'CrashLoopBackOff: it ran out of memory');
  assert.equal(
    state(crashed({ exitCode: 3, message: 'a secret' })),
    'CrashLoopBackOff: it exited with code 3',
  );
  assert.equal(state(container({}), 'Unhealthy'), 'NotReady: its readiness probe fails');
  assert.equal(state({ phase: 'Pending' }, 'FailedMount'), 'Pending: an event');
  assert.equal(
    state({ phase: 'Running', conditions: [{ type: 'Ready', status: 'False' }] }),
    'NotReady: its machine does not answer',
  );
});

test('unreadable settings close no namespace', async () => {
  const view = viewWith(viewOf({ users: 'of a later version' }));
  await assert.rejects(
    new Namespaces(objectClient('/nonexistent')).keep(view, '', async () => 0),
    /cannot read the users settings/,
  );
});
