// The catalogue of problems: everything that can be wrong with a cluster, and all advice for its operator. Programs decide by the code and the
// arguments, and never by the text. docs/problems.md is generated from it.
import { oneLine } from '../one-line.ts';
import { backup } from './backup.ts';
import { cluster } from './cluster.ts';
import { data } from './data.ts';
import { type Arguments, type ArgumentsOf, type Entry, render } from './entry.ts';
import { gpus } from './gpus.ts';
import { health } from './health.ts';
import { home } from './home.ts';
import { k3s } from './k3s.ts';
import { kubernetes } from './kubernetes.ts';
import { network } from './network.ts';
import { operations } from './operations.ts';
import { packages } from './packages.ts';
import { roles } from './roles.ts';
import { slurm } from './slurm.ts';
import { storage } from './storage.ts';
import { tailnet } from './tailnet.ts';
import { users } from './users.ts';

/** By the title of their section in the reference. */
export const sections = {
  'Machines and the leader': cluster,
  Operations: operations,
  'All services': roles,
  SLURM: slurm,
  'Shared folders': home,
  'Copies of the shared folders': storage,
  'Data folders': data,
  k3s,
  Kubernetes: kubernetes,
  'Health checks': health,
  GPUs: gpus,
  'Users and logins': users,
  Backups: backup,
  'Packages and upgrades': packages,
  'Firewall and notifications': network,
  Tailscale: tailnet,
};

const declared = {
  ...cluster,
  ...operations,
  ...roles,
  ...slurm,
  ...home,
  ...storage,
  ...data,
  ...k3s,
  ...kubernetes,
  ...health,
  ...gpus,
  ...users,
  ...backup,
  ...packages,
  ...network,
  ...tailnet,
};

export type ProblemCode = keyof typeof declared;
export type ProblemArguments<Code extends ProblemCode> = ArgumentsOf<(typeof declared)[Code]>;
/** The codes that need exactly the arguments `Name`. */
export type CodeWith<Name extends string> = {
  [Code in ProblemCode]: [keyof ProblemArguments<Code>, Name] extends [Name, keyof ProblemArguments<Code>]
    ? Code
    : never;
}[ProblemCode];

/** The type also proves that every `explainedBy` names a code that exists. */
export const catalogue: Readonly<Record<ProblemCode, Entry<ProblemCode>>> = declared;

export const isProblemCode = (code: string): code is ProblemCode => Object.hasOwn(catalogue, code);

export interface Problem {
  readonly code: ProblemCode;
  readonly args: Arguments;
}

type Call<Code extends ProblemCode> = [keyof ProblemArguments<Code>] extends [never]
  ? [code: Code]
  : [code: Code, args: ProblemArguments<Code>];

/** Cuts each argument to one line, because it may be the output of a program or the name of a user's file. */
export function newProblem<Code extends ProblemCode>(...[code, given]: Call<Code>): Problem {
  const args = Object.entries(given ?? {}).map(([name, value]) => [
    name,
    typeof value === 'string' ? oneLine(value) : value,
  ]);
  return { code, args: Object.fromEntries(args) };
}

/** `fix` is empty if there is nothing to do. */
export function wordsOf({ code, args }: Problem): { readonly text: string; readonly fix: string } {
  const { text, fix = '' } = catalogue[code];
  return { text: render(text, args), fix: render(fix, args) };
}

/** The text and the fix in one line. */
export function sentenceOf(problem: Problem): string {
  const { text, fix } = wordsOf(problem);
  return fix === '' ? text : `${text}: ${fix}`;
}

/** The fix as a sentence of its own; empty if there is nothing to do. A name at its start keeps its case. */
export function hintOf({ code, args }: Problem): string {
  const { fix } = catalogue[code];
  if (fix === undefined) return '';
  const text = render(fix, args);
  return fix.startsWith('{member}') ? `${text}.` : `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
}

/** The sentence of a problem that nobody needs to keep, such as the answer to a request. */
export const problemText = <Code extends ProblemCode>(...call: Call<Code>): string =>
  sentenceOf(newProblem<Code>(...call));
