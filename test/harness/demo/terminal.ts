// What the demo prints: its steps with their times, and commands as they would look in a terminal.
import type { Machine } from '../lab/machine.ts';

const progressMs = 5000;
/** Longer than the timeouts of clusterctl, so that a command can report why it failed. */
const commandTimeoutMs = 360_000;

const say = (text: string) => console.log(`${(performance.now() / 1000).toFixed(0).padStart(4)} s  ${text}`);

/** Names a step, and shows that it is still going on. */
export async function step<Result>(text: string, work: () => Promise<Result>): Promise<Result> {
  say(text);
  const timer = setInterval(() => say('...'), progressMs);
  return await work().finally(() => clearInterval(timer));
}

/** Runs a command line, as root unless `user` is given, and resolves with its output. @throws Error with the output if it fails */
export async function run(machine: Machine, line: string, user?: string): Promise<string> {
  const argv = user ? ['runuser', '--login', user, '--command', line] : ['sh', '-c', line];
  const env = { CLUSTERCTL_ENDPOINT: `unix:${machine.paths.socket}` };
  const { exitCode, stdout, stderr } = await machine.run(argv, { env, timeoutMs: commandTimeoutMs });
  if (exitCode === 0) return stdout;
  // The line that joins a machine has a ticket.
  const name = line.split(' ', 2).join(' ');
  throw new Error(`"${name}" failed on ${machine.name} with exit code ${exitCode}\n${stdout}${stderr}`);
}

/** Like {@link run}, and prints the line and its output. */
export async function show(machine: Machine, line: string, user?: string): Promise<string> {
  const output = await run(machine, line, user);
  console.log(`\n${user ? `${user}@` : ''}${machine.name}$ ${line}\n${output}`);
  return output;
}
