// Interface to a program that the benchmark can measure: how to start it, how to read the leader from its log, and how to send requests to
// it.
import type { AgentSpec } from '../testbed/agent-group.ts';

/** An event in a member's log. */
export type Observation =
  /** The name by which the logs refer to this member. */
  | { readonly kind: 'known-as'; readonly name: string }
  /** The member has logged the leader of a term. */
  | { readonly kind: 'leader'; readonly leader: string; readonly term: number };

/** A member's answer to a status request. */
export interface Status {
  /** True if the member votes and knows a leader, and the cluster has all its voters. */
  readonly isSettled: boolean;
  /** Index of the last log entry. */
  readonly lastIndex: number;
}

/** An open connection to a member. Its methods reject if the request is refused or times out. */
export interface Connection {
  status(): Promise<Status>;
  /** Adds an entry to the log. Resolves when a majority has stored the entry durably and it has been applied. */
  write(): Promise<void>;
  close(): void;
}

export interface Contender {
  readonly name: string;
  /** Writes the files that all members share. */
  prepare(shared: string): void;
  /** The command that starts or restarts a member in the foreground. */
  argv(spec: AgentSpec, specs: readonly AgentSpec[]): string[];
  /** Parses a log line; undefined if the line is irrelevant. */
  observation(line: string): Observation | undefined;
  /** @param timeoutMs timeout for each request */
  connect(spec: AgentSpec, timeoutMs: number): Promise<Connection>;
  /** Name and version of the program, for the report. */
  version(): string;
}
