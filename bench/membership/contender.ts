// Interface to a program that the benchmark can measure: how to start it, and how to read its log.
import type { AgentSpec } from '../testbed/agent-group.ts';

/** The kinds of relevant log lines. */
export type ObservationKind = 'listening' | 'alive' | 'degraded' | 'failed' | 'left';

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
  /** Name and version of the program, for the report. */
  version(): string;
}
