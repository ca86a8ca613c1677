// Records what ClusterOS has done to this machine's accounts, so that it undoes exactly that.
import { z } from 'zod';
import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { accountTimeoutMs } from './limits.ts';

/** `home` is the account's former home, once it has the shared one. `groups` are those that ClusterOS has added. */
const adoptionShape = z.object({ uid: z.int(), home: z.string().optional(), groups: z.array(z.string()) });
export type Adoption = z.infer<typeof adoptionShape>;

/** `users` and `groups` have the IDs of those that ClusterOS has created. */
const recordShape = z.object({
  users: z.record(z.string(), z.int()).default(() => ({})),
  groups: z.record(z.string(), z.int()).default(() => ({})),
  adopted: z.record(z.string(), adoptionShape).default(() => ({})),
});

export const readRecord = async (host: Host, file: string) =>
  recordShape.parse(JSON.parse((await textOf(host, file)) ?? '{}'));

/** Runs a program such as useradd. @throws Error with the program's output if it fails */
export async function runAccountTool(
  host: Host,
  program: string,
  args: readonly string[],
  expected: readonly number[] = [0],
): Promise<void> {
  const { exitCode, stdout, stderr } = await host.run(program, args, { timeoutMs: accountTimeoutMs });
  if (!expected.includes(exitCode))
    throw new Error(`${stderr}${stdout}`.trim().replace(/\s+/g, ' ') || `exit code ${exitCode}`);
}
