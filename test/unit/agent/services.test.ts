// Tests admin requests about services and members, with a fake agent.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { status } from '@grpc/grpc-js';
import { removeMember } from '../../../src/agent/handlers/members.ts';
import { showService } from '../../../src/agent/handlers/services.ts';
import { askFirst } from '../../../src/agent/request/ask.ts';
import type { AdminContext } from '../../../src/agent/request/handler.ts';
import { unavailable } from '../../../src/agent/request/refusal.ts';
import { viewNode } from '../model/views.ts';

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
function admin(answer: (id: string) => Promise<string> = async id => `from ${names[id]}`) {
  return {
    agent: {
      options: { id: 'a', controllers: [{ name: 'k3s' }] },
      records: () => records,
      record: (id: string) => records.find(each => each.id === id),
      nameOf: (id: string) => names[id] ?? id,
      isRemoved: () => false,
      view: () => ({}),
      health: { findings: () => [] },
      isAdmitted: () => true,
      state: { assignments, operations: [] },
    },
    copies: { service: 'slurm' },
    peers: {
      describeCopy: async () => ({ token: 5, generation: 3, atMs: 1000 }),
      ask: ({ id }: { readonly id: string }) => answer(id),
    },
  } as unknown as AdminContext;
}

test('a dead member is shown with its last report, which is stale', async () => {
  const { parts = [] } = await showService(admin(), { service: 'k3s' });
  assert.deepEqual(
    parts.map(({ member, memberState, report: own }) => [member, memberState, own?.state]),
    [
      ['atlas', 'alive', 'ready'],
      ['atlas', 'alive', 'ready'],
      ['borea', 'dead', 'stale'],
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

const ask = (context: AdminContext, ids = ['a', 'b']) =>
  askFirst(
    context,
    ids.map(id => viewNode({ id, name: names[id] ?? '' })),
    unavailable('nobody-answers', 'no server'),
    'k3s.kubeconfig',
    { lifeMs: 1000, uid: 0 },
  );
const failing = (code: status, message: string) => () =>
  Promise.reject(Object.assign(new Error(message), { code }));

test('the first reachable member answers, and no other member is asked after an error', async () => {
  const isAway = failing(status.UNAVAILABLE, 'no connection');
  const first = admin(id => (id === 'a' ? isAway() : Promise.resolve('an answer')));
  assert.deepEqual(await ask(first), { answer: 'an answer', member: 'borea' });
  await assert.rejects(ask(admin(failing(status.INTERNAL, 'the disk is full'))), {
    code: status.FAILED_PRECONDITION,
    reason: 'member-failed',
    message: 'atlas: the disk is full',
  });
});

test('if no member answers, the error names the last one', async () => {
  const isAway = failing(status.UNAVAILABLE, 'no connection');
  const refusal = { code: status.UNAVAILABLE, reason: 'nobody-answers' };
  await assert.rejects(ask(admin(isAway)), { ...refusal, message: 'borea: no connection' });
  await assert.rejects(ask(admin(isAway), []), { ...refusal, message: 'no server' });
});

test('if a service objects to the removal of a member, --force is suggested only when it would help', async () => {
  const context = admin();
  Object.assign(context.agent.options, {
    controllers: [{ removalDisruption: () => ({ text: 'it has the only copy', isPermanent: true }) }],
  });
  for (const force of [false, true])
    await assert.rejects(async () => removeMember(context, { member: 'atlas', force, rotate: '' }), {
      message: 'it has the only copy',
    });
  await assert.rejects(async () => removeMember(context, { member: 'borea', force: false, rotate: '' }), {
    message: 'it has the only copy; use --force to remove it anyway',
  });
});

test('a suspect is judged before and after its verdict, and stays if the operator hangs up meanwhile', async () => {
  const removal = async (verdict: string, neededWhile = verdict, leftMs = 60_000) => {
    const suspect = { id: 'b', state: 'suspect', services: [] };
    const context = { ...admin(), deadline: { leftMs: () => leftMs, explain: () => undefined } };
    Object.assign(context.agent, {
      records: () => [suspect],
      record: () => suspect,
      until: async () => Object.assign(suspect, { state: verdict }),
    });
    const objection = { text: `needed while ${neededWhile}`, isPermanent: false };
    Object.assign(context.agent.options, {
      controllers: [{ removalDisruption: () => (suspect.state === neededWhile ? objection : undefined) }],
    });
    return await removeMember(context, { member: 'borea', force: false, rotate: '' });
  };
  await assert.rejects(removal('dead', 'suspect'), /needed while suspect; use --force/);
  await assert.rejects(removal('dead'), /needed while dead; use --force/);
  await assert.rejects(removal('alive'), { message: 'needed while alive' });
  await assert.rejects(removal('alive', 'never'), /while it is online/);
  await assert.rejects(removal('suspect', 'never'), /may still be online/);
  await assert.rejects(removal('dead', 'never', 0), /may still be online/);
});
