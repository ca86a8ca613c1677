// Labels and colours for numbers, times and states.

export const plural = (count: number, what: string) =>
  `${count.toLocaleString()} ${what}${count === 1 ? '' : 's'}`;
export const sum = <Item>(items: readonly Item[], amount: (item: Item) => number) =>
  items.reduce((total, each) => total + amount(each), 0);

export function ago(atMs: number): string {
  const seconds = Math.max(0, Math.round((Date.now() - atMs) / 1000));
  const units = [
    [86_400, 'd'],
    [3600, 'h'],
    [60, 'min'],
  ] as const;
  const [size, unit] = units.find(([each]) => seconds >= each) ?? [1, 's'];
  return `${Math.floor(seconds / size)} ${unit}`;
}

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
  running: 'active',
  completing: 'active',
  warn: 'warn',
  dead: 'bad',
  failing: 'bad',
  failed: 'bad',
  error: 'bad',
};
export const toneOf = (word: string) => tones[word.toLowerCase()] ?? 'quiet';
