// Entry point of `clusterctl`. Runs the requested command and exits only after all output has been written.
import { isatty } from 'node:tty';
import { endProcess, whenPipeCloses } from '../api/end-process.ts';
import { exitCode } from './exit.ts';
import { run } from './program.ts';

process.on('SIGINT', () => process.exit(exitCode.interrupted));
// Keep running if stderr is closed, so that the command finishes and returns the right exit code.
void whenPipeCloses(process.stderr);

const code = await run(process.argv.slice(2), {
  env: process.env,
  stdout: process.stdout,
  stdoutClosed: whenPipeCloses(process.stdout),
  stderr: process.stderr,
  nowMs: Date.now,
  // Creating process.stdin would take a few milliseconds.
  ...(isatty(0) ? { ask } : {}),
});
// Exit explicitly, because a half-open connection to the agent would keep the process alive.
await endProcess(code);

async function ask(question: string): Promise<string> {
  const { createInterface } = process.getBuiltinModule('node:readline/promises');
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return await terminal.question(question);
  } finally {
    terminal.close();
  }
}
