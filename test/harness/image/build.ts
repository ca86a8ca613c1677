// Runs a build program. If this process dies, even by SIGKILL, the kernel also kills the program and its children, and removes their
// mounts.
import { Child } from '../lab/child.ts';
import { environment, resultOf } from '../lab/machine.ts';

/** Prefix for a command that the kernel must kill when this process ends. */
export const dieWithUs = ['setpriv', '--pdeathsig', 'KILL', '--'] as const;

/** When the first process in a PID namespace ends, the kernel kills all other processes in the namespace. */
const contained = ['unshare', '--mount', '--pid', '--fork', '--kill-child=KILL', '--mount-proc'] as const;

/** @throws Error with the program's output if it fails or takes too long */
export async function build(argv: readonly string[], timeoutMs: number): Promise<void> {
  const child = await Child.launch([...dieWithUs, ...contained, ...argv], { env: environment });
  const what = argv.slice(0, 2).join(' ');
  const { exitCode, stdout, stderr } = await resultOf(child, what, timeoutMs);
  if (exitCode !== 0) throw new Error(`"${what}" failed with exit code ${exitCode}\n${stdout}${stderr}`);
}
