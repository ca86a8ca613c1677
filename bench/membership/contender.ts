// Interface to a program that the benchmark can measure: how to start it, how to read its log, and how to read its member table.
import type { AgentSpec } from '../testbed/agent-group.ts';

/** The kinds of relevant log lines. `suspected` and `refuted` do not change the state of a member. */
export type ObservationKind =
  | 'listening'
  | 'alive'
  | 'suspected'
  | 'degraded'
  | 'failed'
  | 'left'
  | 'refuted';

export interface Observation {
  readonly kind: ObservationKind;
  /** The member that the line is about; empty for `listening`. */
  readonly member: string;
  /** Boot counter of the member, if the program has one. */
  readonly epoch?: number;
}

export interface Contender {
  readonly name: string;
  /** Writes the files that all agents of a cluster share. */
  prepare(shared: string): void;
  /**
   * The command that starts an agent in the foreground.
   * @param seeds addresses of agents to join, without ports; empty to use only the table on disk
   */
  argv(spec: AgentSpec, seeds: readonly string[]): string[];
  /** Parses a log line; undefined if the line is irrelevant. */
  observation(line: string): Observation | undefined;
  /** The command that prints an agent's member table as JSON. */
  tableArgv(spec: AgentSpec): string[];
  /** Returns the names of the members that are present according to the table. */
  presentIn(table: string): string[];
  /** Name and version of the program, for the report. */
  version(): string;
}
