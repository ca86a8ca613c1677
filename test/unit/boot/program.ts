// Runs a program of this project as a separate process.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const programs = fileURLToPath(new URL('../../../bin/', import.meta.url));

export interface Run {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Starts a program with a minimal environment and no input. Checks that the output does not contain "canary", which is part of every test
 * secret.
 */
export function start(
  name: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): { readonly child: ChildProcess; readonly ended: Promise<Run> } {
  const child = spawn(`${programs}${name}`, args, {
    env: { PATH: process.env.PATH ?? '', ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const output = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream].setEncoding('utf8').on('data', (text: string) => {
      output[stream] += text;
    });
  const ended = new Promise<number>(resolve => child.once('close', code => resolve(code ?? -1)));
  return {
    child,
    ended: ended.then(exitCode => {
      assert.doesNotMatch(`${output.stdout}${output.stderr}`, /canary/i, 'the output contains a secret');
      assert.doesNotMatch(output.stderr, /\n {4}at /, 'no stack trace for an expected error');
      return { exitCode, ...output };
    }),
  };
}
