// Entry point of `clusterctl`. Runs the requested command and exits only after all output has been written.
import { createInterface } from 'node:readline/promises';
import { endProcess } from '../api/end-process.ts';
import { exitCode } from './exit.ts';
import { run } from './program.ts';

let code: number = exitCode.failed;

process.on('SIGINT', () => process.exit(exitCode.interrupted));
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    // A program such as `head` may close the pipe early. This is not an error.
    if (error.code === 'EPIPE') process.exit(exitCode.done);
    throw error;
  });
}

code = await run(process.argv.slice(2), {
  env: process.env,
  stdout: process.stdout,
  stderr: process.stderr,
  nowMs: Date.now,
  ...(process.stdin.isTTY ? { ask } : {}),
});
// Exit explicitly, because a half-open connection to the agent would keep the process alive.
await endProcess(code);

async function ask(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return await terminal.question(question);
  } finally {
    terminal.close();
  }
}
