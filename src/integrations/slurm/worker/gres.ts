// Writes and reads gres.conf(5). A dynamic node must register exactly what that file lists. Pure.
import { confMark } from '../../../host/file-text.ts';
import { numbersIn } from '../../../host/processors.ts';
import { type Card, typeOf } from '../../gpu/card.ts';
import type { CardCores } from './card-cores.ts';

export interface GresChoice {
  readonly cards: readonly Card[];
  readonly offered: readonly Card[];
  /** Number of jobs that can share a card; 0 for no sharing. */
  readonly shards: number;
  /** Whether slurmd hides devices from jobs. */
  readonly confines: boolean;
  /** What is kept free for the offered cards. */
  readonly cores?: CardCores | undefined;
}

/** Renders gres.conf. The output is deterministic. */
export function gresConfText({ cards, offered, shards, confines, cores }: GresChoice): string {
  const withheld = confines ? cards.filter(each => each.file !== '' && !offered.includes(each)) : [];
  // Without a flag, SLURM sets the variables of all vendors, and HIP would apply two lists one after the other.
  const [vendor, another] = new Set(offered.map(each => each.vendor));
  const flags = another ? '' : ` Flags=${vendor}_gpu_env`;
  const range = (at: number) => (cores ? ` Cores=${cores.ranges[at]}` : '');
  const lines = [
    // The number belongs to the node's line. It is here too, so that the agent sees when it has changed.
    ...(cores ? [`# RestrictedCoresPerGPU=${cores.count}`] : []),
    ...offered.map(
      (each, at) => `Name=gpu Type=${typeOf(each, cards)} File=${each.file}${range(at)}${flags}`,
    ),
    ...(shards > 0 && offered.length > 0 ? [`Name=shard Count=${shards * offered.length}`] : []),
    ...withheld.map(({ file }) => `Name=withheld File=${file}`),
  ];
  const siblings = cards.filter(each => each.vendor === vendor && each.file !== '');
  // SLURM counts only the offered cards, but a job that sees all cards counts them all. The task prolog translates.
  const numbers =
    confines || another || siblings.length === offered.length
      ? []
      : [`# numbers ${offered.map(each => siblings.indexOf(each)).join(' ')}`];
  return [confMark, ...lines, ...numbers, ''].join('\n');
}

export interface GresLine {
  readonly name: string;
  readonly type: string;
  readonly files: readonly string[];
  readonly count: number;
}

/** Expands a list such as `/dev/nvidia[0-1,3],/dev/nvidia5`. */
function expanded(list: string): string[] {
  return [...list.matchAll(/([^,[]+)(?:\[((\d*)[^\]]*)\])?/g)].flatMap(
    ([, start = '', ranges, first = '']) =>
      ranges === undefined
        ? start
        : numbersIn(ranges).map(each => `${start}${String(each).padStart(first.length, '0')}`),
  );
}

/** Parses a count such as `4` or `2K`. */
const countFrom = (text: string) =>
  Number.parseInt(text, 10) * 1024 ** ('kmgtp'.indexOf(text.slice(-1).toLowerCase()) + 1);

/** The lines of a gres.conf that apply to the node `node`. */
export function gresLines(text: string, node: string): readonly GresLine[] {
  return text
    .replaceAll('\\\n', '')
    .split('\n')
    .flatMap(line => {
      const value = (key: string) =>
        new RegExp(`^(?:[^#]*\\s)?${key}\\s*=\\s*"?([^\\s"#]+)`, 'i').exec(line)?.[1];
      const name = value('Name')?.toLowerCase();
      if (name === undefined || !expanded(value('NodeName') ?? node).includes(node)) return [];
      const files = expanded(value('Files?') ?? '');
      return {
        name,
        type: value('Type') ?? '',
        files,
        count: countFrom(value('Count') ?? String(files.length || 1)),
      };
    });
}

/** Formats resources in SLURM's notation, such as `gpu:a6000:2,shard:8`; empty if there are none. */
export function gresText(lines: readonly Omit<GresLine, 'files'>[]): string {
  const groups = Map.groupBy(lines, ({ name, type }) => (type === '' ? name : `${name}:${type}`));
  return [...groups]
    .map(([kind, same]) => `${kind}:${same.reduce((sum, { count }) => sum + count, 0)}`)
    .join(',');
}

/** Brings SLURM's notation into a form that can be compared. slurmctld adds sockets, and the types of shards. */
export function comparable(gres: string): string {
  const lines = [...gres.replace(/\(.*?\)/g, '').matchAll(/([^:,]+)(?::([^:,]+))?:(\d+\w?)(?=,|$)/g)].map(
    ([, name = '', type = '', count = '']) => ({
      name,
      type: name === 'gpu' ? type.toLowerCase() : '',
      count: countFrom(count),
    }),
  );
  return gresText(lines).split(',').sort().join();
}
