// What can be wrong with a cluster. Programs decide by the code, the member and the arguments, and never by the text.
// src/agent/health finds the problems, and makes their texts.

type None = Readonly<Record<string, never>>;
type Absence = { readonly seenMs: number };
type Voters = Readonly<Record<'voters' | 'votersAnswering' | 'quorum', number>>;
type Leader = { readonly why: string; readonly hasQuorum: boolean };
type OfOperation = { readonly id: number; readonly progress: string };
/** From the member's report: `reason` is the service's own code, and `detail` its own words. */
type OfRole = Readonly<Record<'service' | 'role' | 'step' | 'reason' | 'detail', string>>;

export interface ProblemArguments {
  readonly 'no-leader': Leader;
  readonly 'leader-unconfirmed': Leader;
  readonly 'no-members': None;
  readonly 'member-dead': Absence;
  readonly 'member-suspect': Absence;
  readonly 'member-left': Absence;
  readonly 'member-degraded': Absence;
  readonly 'member-drained': {
    readonly phase: string;
    readonly reason: string;
    readonly owner: 'operator' | 'health' | 'slurm' | 'other';
  };
  readonly 'no-voters': None;
  readonly 'voters-missing': Voters;
  readonly 'quorum-lost': Voters;
  readonly 'disk-full': None;
  readonly 'disk-slow': None;
  readonly 'other-cluster': None;
  readonly 'operation-failed': OfOperation;
  readonly 'operation-running': OfOperation;
  readonly 'decisions-due': { readonly count: number };
  readonly 'upgrade-unfinished': Readonly<Record<'state' | 'summary' | 'fix', string>>;
  readonly 'support-ended': Readonly<Record<'name' | 'version' | 'day' | 'members', string>>;
  readonly 'source-newer': Readonly<Record<'name' | 'version' | 'ours' | 'members', string>>;
  readonly 'no-reports': None;
  readonly 'role-failing': OfRole;
  readonly 'role-starting': OfRole;
  readonly 'role-warning': OfRole;
}

export type ProblemCode = keyof ProblemArguments;

/** `member` is a name; empty for a problem of the whole cluster. */
export type ProblemOf<Code extends ProblemCode> = {
  [Each in Code]: { readonly code: Each; readonly member: string; readonly args: ProblemArguments[Each] };
}[Code];
export type Problem = ProblemOf<ProblemCode>;

/** `check` and `state` are the first two columns of `clusterctl status`. `fix` is empty if no action is necessary. */
export type Description = Readonly<Record<'check' | 'state' | 'text' | 'fix', string>>;
export type DescribedProblem = Problem & Description;
