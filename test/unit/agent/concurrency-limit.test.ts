// One user cannot take the requests of all others.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConcurrencyLimit } from '../../../src/agent/admin/concurrency-limit.ts';
import { anonymousUserOn, type Caller } from '../../../src/agent/request/caller.ts';
import type { AdminContext } from '../../../src/agent/request/handler.ts';

test('a user who asks in every way that she has leaves room for another', () => {
  const users = [{ name: 'bob', uid: 20_001 }];
  const agent = { state: { settings: { users: { version: 1, settings: { users } } } } };
  let open = 0;
  const hang = new ConcurrencyLimit(12).calls(() => new Promise(() => open++));
  const flood = (caller: Caller) => {
    for (let count = 0; count < 12; count++)
      hang({ agent, caller } as unknown as AdminContext, {}).catch(() => {});
    return open;
  };
  const viewer = anonymousUserOn('atlas');
  const ofBob = [
    { ...viewer, uid: 20_001 },
    { ...viewer, name: 'bob', account: 'bob' },
    { ...viewer, name: 'bob@example.com', grantee: 'bob@example.com', account: 'bob' },
    viewer,
    anonymousUserOn('borea'),
  ];
  assert.deepEqual([...ofBob, { ...viewer, uid: 20_002 }].map(flood), [4, 4, 4, 8, 8, 12]);
});
