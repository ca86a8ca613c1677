// A group of agents that run the same program, with their names, addresses and folders. Methods that wait fail if an agent exits
// unexpectedly.
import { mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Child } from '../../test/harness/lab/child.ts';
import { addressOf, numbersTo } from './network.ts';
import type { Resources } from './resources.ts';

/** The name, address and folder of an agent. They stay the same when the agent is restarted. */
export interface AgentSpec {
  readonly number: number;
  /** The letter "n" and the number. */
  readonly name: string;
  readonly ip: string;
  /** The agent's own data folder. */
  readonly folder: string;
  /** Folder with the files that all agents of the cluster share. */
  readonly shared: string;
}

export interface RunningAgent {
  readonly spec: AgentSpec;
  readonly child: Child;
}

interface Program {
  readonly name: string;
  /** Writes the files that all agents of a cluster share. */
  prepare(shared: string): void;
}

export abstract class AgentGroup {
  readonly specs: readonly AgentSpec[];
  readonly #program: Program;
  readonly #checkMs: number;

  /** Creates the folders for `size` agents, but does not start the agents. @param checkMs interval between checks in `until` */
  constructor(program: Program, resources: Resources, size: number, checkMs: number) {
    this.#program = program;
    this.#checkMs = checkMs;
    const shared = mkdtempSync(join(resources.folder, `${program.name}-`));
    program.prepare(shared);
    this.specs = numbersTo(size).map(number => {
      const name = `n${number}`;
      const folder = join(shared, name);
      mkdirSync(folder);
      return { number, name, ip: addressOf(number), folder, shared };
    });
  }

  /** The agents that should be running. */
  abstract get agents(): readonly RunningAgent[];

  /**
   * Polls until `check` returns a value. @returns the value, or undefined after the timeout @throws Error if an agent has exited
   * unexpectedly
   */
  async until<T>(check: () => T | undefined, timeoutMs: number): Promise<T | undefined> {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const answer = check();
      if (answer !== undefined) return answer;
      this.assertRunning();
      if (performance.now() > deadline) return undefined;
      await sleep(this.#checkMs);
    }
  }

  /** Waits for `durationMs`. @throws Error if an agent has exited unexpectedly */
  async wait(durationMs: number): Promise<void> {
    await sleep(durationMs);
    this.assertRunning();
  }

  /** @throws Error with the last output of an agent that exited unexpectedly */
  assertRunning(): void {
    const ended = this.agents.find(({ child }) => !child.isRunning);
    if (ended === undefined) return;
    throw new Error(`${ended.spec.name} of ${this.#program.name} exited unexpectedly\n${logTailOf(ended)}`);
  }
}

/** Returns the last lines of the agent's output, for an error message. */
export function logTailOf({ spec, child }: RunningAgent): string {
  const lines = [...child.stdout.slice(-10), ...child.stderr.slice(-10)];
  return [`last lines of ${spec.name}:`, ...lines].join('\n  ');
}
