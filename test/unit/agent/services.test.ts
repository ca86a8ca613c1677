// Tests admin requests about services and members, with a fake agent.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { status } from '@grpc/grpc-js';
import type { AdminContext } from '../../../src/agent/admin/handler.ts';
import { removeMember, tagMember } from '../../../src/agent/admin/members.ts';
import { callService, showService } from '../../../src/agent/admin/services.ts';
import { TagError } from '../../../src/agent/storage/tags.ts';

const names: Readonly<Record<string, string>> = { a: 'atlas', b: 'borea' };
const report = (service: string, role: string, token: number) => ({ service, role, token, state: 'ready' });
const records = [
  {
    id: 'a',
    state: 'alive',
    services: [report('slurm', 'controller', 5), report('k3s', 'coordinator', 7), report('k3s', 'server', 8)],
  },
  { id: 'b', state: 'dead', services: [report('k3s', 'server', 9)] },
];
const assignments = [
  { service: 'slurm', role: 'controller', node: 'a', token: 5, exclusive: true },
  { service: 'k3s', role: 'coordinator', node: 'a', token: 7, exclusive: true },
  { service: 'k3s', role: 'server', node: 'a', token: 8 },
];

/**
 * An agent on atlas, which is the SLURM controller and the Kubernetes coordinator. borea is a second Kubernetes server.
 * @param answer answers an operator's command for Kubernetes on the member with this id
 */
function admin(
  answer: (id: string) => Promise<string> = async id => `from ${names[id]}`,
  nodes = ['a', 'b'],
) {
  const callees = (_view: unknown, verb: string) =>
    verb === 'datastore' ? { nodes, question: verb } : undefined;
  return {
    agent: {
      options: { id: 'a', integrations: [{ name: 'k3s', commands: { callees, idleReason: () => '' } }] },
      records: () => records,
      record: (id: string) => records.find(each => each.id === id),
      nameOf: (id: string) => names[id] ?? id,
      isRemoved: () => false,
      view: () => ({}),
      state: { assignments },
    },
    copies: { service: 'slurm' },
    peers: {
      describeCopy: async () => ({ token: 5, generation: 3, atMs: 1000 }),
      callService: ({ id }: { readonly id: string }) => answer(id),
    },
  } as unknown as AdminContext;
}

test('a dead member is shown with its last report', async () => {
  const { parts = [] } = await showService(admin(), { service: 'k3s' });
  assert.deepEqual(
    parts.map(({ member, memberState, report: own }) => [member, memberState, own?.state]),
    [
      ['atlas', 'alive', 'ready'],
      ['atlas', 'alive', 'ready'],
      ['borea', 'dead', 'ready'],
    ],
  );
});

test('state copies are shown only for the service that has them', async () => {
  const copies = async (service: string) =>
    (await showService(admin(), { service })).parts?.map(
      ({ member, report: own, holds, copy, copiedAtMs }) => [member, own?.role, holds, copy, copiedAtMs],
    );
  assert.deepEqual(await copies('slurm'), [['atlas', 'controller', true, 'current', 1000]]);
  assert.deepEqual(await copies('k3s'), [
    ['atlas', 'coordinator', true, undefined, undefined],
    ['atlas', 'server', false, undefined, undefined],
    ['borea', 'server', false, undefined, undefined],
  ]);
});

const asked = { service: 'k3s', verb: 'datastore', argument: '', member: '' };
const failing = (code: status, message: string) => () =>
  Promise.reject(Object.assign(new Error(message), { code }));

test('the first reachable member answers, and no other member is asked after an error', async () => {
  const isAway = failing(status.UNAVAILABLE, 'no connection');
  const first = admin(id => (id === 'a' ? isAway() : Promise.resolve('an answer')));
  assert.deepEqual(await callService(first, asked), { answer: 'an answer', member: 'borea' });
  await assert.rejects(callService(admin(failing(status.INTERNAL, 'the disk is full')), asked), {
    code: status.FAILED_PRECONDITION,
    reason: 'member-failed',
    message: 'atlas: the disk is full',
  });
});

test('if no member answers, the error names the member and the command to run next', async () => {
  const isAway = failing(status.UNAVAILABLE, 'no connection');
  const see = 'run "clusterctl service show k3s"';
  for (const [all, problem] of [
    [admin(isAway), 'borea: no connection'],
    [admin(isAway, []), 'no member can run "datastore" for k3s'],
  ] as const)
    await assert.rejects(callService(all, asked), {
      code: status.UNAVAILABLE,
      reason: 'nobody-answers',
      message: `${problem}: ${see}`,
    });
  await assert.rejects(callService(admin(), { ...asked, verb: 'sing' }), { reason: 'no-such-verb' });
});

test('an invalid tag of the own node is reported without the name of the error class', async () => {
  const peers = { tag: () => Promise.reject(new TagError('the tag is too long')) };
  const own = { ...admin(), peers } as unknown as AdminContext;
  await assert.rejects(tagMember(own, { member: 'atlas', set: {}, remove: [] }), {
    reason: 'bad-tag',
    message: 'the tag is too long',
  });
});

test('if a service objects to the removal of a member, --force is suggested only when it would help', async () => {
  const context = admin();
  Object.assign(context.agent.options, { integrations: [{ removalHarm: () => 'it has the only copy' }] });
  for (const force of [false, true])
    await assert.rejects(async () => removeMember(context, { member: 'atlas', force }), {
      message: 'it has the only copy',
    });
  await assert.rejects(async () => removeMember(context, { member: 'borea', force: false }), {
    message: 'it has the only copy; use --force to remove it anyway',
  });
});
