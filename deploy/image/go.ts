// Runs the Go compiler and reports its progress, because compiling with an empty cache takes minutes.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { compilerProgressMs } from './limits.ts';

/** Path to the Go binary; undefined if Go is not installed. */
export function goProgram(): string | undefined {
  return ['/usr/local/go/bin/go', '/usr/lib/go/bin/go', '/usr/bin/go'].find(existsSync);
}

export interface GoOptions {
  /** Name of the program being compiled, for progress messages. */
  readonly what: string;
  readonly cwd: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Called with a progress line every ten seconds. */
  readonly report: (line: string) => void;
}

/** Runs Go. Resolves with the output. @throws Error with the tail of stderr on failure */
export async function runGo(args: readonly string[], { what, cwd, env, report }: GoOptions): Promise<string> {
  const options = { cwd, env: { ...process.env, ...env } };
  const child = spawn(goProgram() ?? 'go', args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  let [output, log] = ['', ''];
  child.stdout.on('data', piece => {
    output += piece;
  });
  child.stderr.on('data', piece => {
    log += piece;
  });
  // With -v, Go prints each package as it is compiled.
  const timer = setInterval(
    () => report(`building ${what}: ${log.split('\n').length - 1} packages compiled`),
    compilerProgressMs,
  );
  const [code] = await once(child, 'close').finally(() => clearInterval(timer));
  if (code === 0) return output;
  throw new Error(`"go ${args[0]}" failed with exit code ${code}:\n${log.slice(-4000)}`);
}
