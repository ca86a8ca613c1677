// The form of an entry in the catalogue of problems. The model is Tailscale's `Warnable` (health/health.go).
import { ageText, countText } from '../text.ts';

/** The worst comes first. */
export const severities = [
  /** Something does not work. */
  'error',
  /** Everything works, but a guarantee is off. */
  'warning',
  /** It ends without help. */
  'progress',
  /** It is worth knowing, and the cluster is healthy. */
  'notice',
  /** It is the answer to a request, and does not last. */
  'refusal',
] as const;
export type Severity = (typeof severities)[number];

/**
 * `text` and `fix` are templates, which also declare the arguments. `{name}` is a text or a number, `{name:age}` a number of milliseconds,
 * `{name:#job}` a number of jobs, and `{name:is}` one or more names with their verb. Both begin in lower case, and have no final period.
 */
export interface Entry<Code extends string = string> {
  readonly severity: Severity;
  /** What is wrong. */
  readonly text: string;
  /** What the operator should do; absent if there is nothing to do. */
  readonly fix?: string;
  /** How long the problem must last without an explanation before it is an alarm. Until then, it is progress. */
  readonly afterMs?: number;
  /** The problems of the same member that explain it. That member is the argument `member`, or else the one that has reported it. */
  readonly explainedBy?: readonly Code[];
  /** The problems that explain it, whichever member has them. */
  readonly explainedByAny?: readonly Code[];
  /** Set if its fix is needed even when another problem explains it. */
  readonly keepsFix?: true;
  /**
   * A template for what it is about. It stays the same problem as long as this is the same. Empty for one of the whole cluster, whichever
   * member reports it. Default: its member.
   */
  readonly subject?: string;
  /** Set if somebody has decided it, so that it is not worth a notification. */
  readonly isQuiet?: true;
  /** Its line in `clusterctl status`. Default: the service that has reported it. */
  readonly check?: string;
  /** The word in the second column of that line. Default: `failing` or `warning`, by the state of the role. */
  readonly state?: string;
}

export type Entries = Readonly<Record<string, Entry>>;
export type Arguments = Readonly<Record<string, string | number>>;

type Placeholders<Template> = Template extends `${string}{${infer First}}${infer Rest}`
  ? First | Placeholders<Rest>
  : never;
type NameOf<Placeholder> = Placeholder extends `${infer Name}:${string}` ? Name : Placeholder;
type ValueOf<Placeholder> = Placeholder extends `${string}:${'age' | `#${string}`}`
  ? number
  : string | number;
type Templates<Given extends Entry> = Given['text'] | (Given extends { fix: infer Fix } ? Fix : never);

/** The arguments that the templates of an entry need. */
export type ArgumentsOf<Given extends Entry> = {
  readonly [Each in Placeholders<Templates<Given>> as NameOf<Each> & string]: ValueOf<Each>;
};

export const placeholder = /\{(\w+)(?::([^}]+))?\}/g;

/** Fills in a template. Another version of the agent may have sent other arguments, so a missing one is shown as `?`. */
export function render(template: string, args: Arguments): string {
  return template.replace(placeholder, (_all, name: string, format = '') => {
    const value = Object.hasOwn(args, name) ? args[name] : undefined;
    if (value === undefined) return '?';
    if (format === 'age') return ageText(Number(value));
    if (format === 'is') return `${value} ${String(value).includes(' ') ? 'are' : 'is'}`;
    return format.startsWith('#') ? countText(Number(value), format.slice(1)) : String(value);
  });
}
