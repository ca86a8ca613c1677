// Labels and colours for numbers, times and states.
import { ageText } from '../model/text.ts';

export const sum = <Item>(items: readonly Item[], amount: (item: Item) => number) =>
  items.reduce((total, each) => total + amount(each), 0);

export const ago = (atMs: number): string => ageText(Date.now() - atMs);

const tones: Readonly<Record<string, string>> = {
  alive: 'good',
  ready: 'good',
  ok: 'good',
  completed: 'good',
  timeout: 'bad',
  out_of_memory: 'bad',
  node_fail: 'bad',
  healthy: 'good',
  degraded: 'bad',
  settling: 'warn',
  suspect: 'warn',
  draining: 'warn',
  drained: 'warn',
  starting: 'warn',
  pending: 'warn',
  waiting: 'warn',
  running: 'active',
  completing: 'active',
  warn: 'warn',
  dead: 'bad',
  failing: 'bad',
  failed: 'bad',
  error: 'bad',
};
export const toneOf = (word: string) => tones[word.toLowerCase()] ?? 'quiet';
