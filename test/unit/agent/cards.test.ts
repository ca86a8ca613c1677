// What the page says about each GPU.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cardsOf } from '../../../src/api/cards.ts';
import type { Job__Output } from '../../../src/api/gen/clusteros/v1/Job.ts';
import type { NodeUse__Output } from '../../../src/api/gen/clusteros/v1/NodeUse.ts';

const idle = { health: 'ok', detail: '', jobs: [] };
const open = {
  memoryAvailableMib: 1,
  whyClosed: '',
  coresFree: 4,
  memoryFreeMib: 8000,
  gpusFree: 1,
  gpus: [idle],
};
const jobs = [{ id: '17_4', rawId: '21', user: 'ada', name: 'train', limitAtMs: 5 }] as Job__Output[];
const cardsWith = (change: object) => cardsOf({ ...open, ...change } as unknown as NodeUse__Output, [], jobs);

test('an idle card is free, or says why no job can get it', () => {
  for (const [change, expected] of [
    [{}, 'free '],
    [{ coresFree: 0 }, 'unusable other jobs have all cores'],
    [{ memoryFreeMib: 0 }, 'unusable other jobs have all memory'],
    [{ whyClosed: 'the machine is drained' }, 'unusable the machine is drained'],
    [{ gpusFree: 0 }, 'unusable SLURM does not offer it now'],
    [{ gpus: [{ ...idle, detail: 'belongs to Kubernetes' }] }, 'unusable belongs to Kubernetes'],
    [
      { gpus: [{ ...idle, health: 'failing', detail: 'it has fallen off the bus' }] },
      'unusable it has fallen off the bus',
    ],
  ] as const)
    assert.deepEqual(
      cardsWith(change).map(({ state, why }) => `${state} ${why}`),
      [expected],
    );
});

test("a taken card names an array's task and its owner", () => {
  const [card] = cardsWith({ gpus: [{ ...idle, jobs: ['21'] }] });
  assert.deepEqual(
    [card?.state, card?.holders],
    ['taken', [{ id: '17_4', user: 'ada', name: 'train', limitAtMs: 5 }]],
  );
});

test('the cards of a machine that is offline still count', () => {
  const cards = cardsOf(undefined, [{ vendor: 'nvidia', model: 'T4', count: 2 }] as never, []);
  assert.deepEqual(
    cards.map(({ why }) => why),
    Array(2).fill('the machine is offline'),
  );
});
