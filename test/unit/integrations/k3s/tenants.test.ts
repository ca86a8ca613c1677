// Tests who gets which namespace, what goes into the backup, and what "top" says about a pod. faults/k3s/people.test.ts tries the policies.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { objectClient, objectShape } from '../../../../src/integrations/k3s/api/objects.ts';
import { isTransient, portable, rankOf } from '../../../../src/integrations/k3s/backup/portable.ts';
import { Namespaces } from '../../../../src/integrations/k3s/tenants/namespaces.ts';
import { seccompProfile } from '../../../../src/integrations/k3s/tenants/seccomp.ts';
import { podShape, stateOf } from '../../../../src/integrations/k3s/workload.ts';
import { loginIds, tenantsIn } from '../../../../src/model/namespaces.ts';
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

test('root in a pod cannot switch to the UID of a present or a next user, whatever the upper half of the argument is', () => {
  const view = viewOf({
    users: [
      { name: 'ada', uid: 1000 },
      { name: 'bob', uid: 20_000 },
    ],
  });
  type Rule = { names: string[]; args: [{ value: number; valueTwo: number }] };
  const rules = (JSON.parse(seccompProfile(loginIds(view))).syscalls as Rule[]).filter(({ names }) =>
    names.includes('setresuid'),
  );
  const isRefused = (uid: number) =>
    rules.some(({ args: [{ value, valueTwo }] }) => (BigInt(uid) & BigInt(value)) === BigInt(valueTwo));
  assert.deepEqual(
    [0, 999, 1000, 1001, 20_000, 20_256, 65_534, 2 ** 32 - 1, 2 ** 32 + 1000].filter(isRefused),
    [1000, 20_000, 20_256, 2 ** 32 + 1000],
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
    new Namespaces(objectClient('/nonexistent')).keep(view),
    /cannot read the users' settings/,
  );
});
