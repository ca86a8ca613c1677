// Tests that a failed withdrawal is told apart from a remark.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Host } from '../../../src/host/host.ts';
import { withdrawAll } from '../../../src/reconcile/withdraw.ts';

test('the other services are withdrawn after one has failed', async () => {
  const controllers = [
    { name: 'homes', withdraw: () => Promise.reject(new Error('nfsd does not stop')) },
    { name: 'gpus' },
    { name: 'k3s', withdraw: async () => 'the data stays' },
  ];
  assert.deepEqual(await Array.fromAsync(withdrawAll(controllers, {} as Host)), [
    { name: 'homes', isDone: false, text: 'nfsd does not stop' },
    { name: 'k3s', isDone: true, text: 'the data stays' },
  ]);
});
