// Identifies a user of this machine by a credential from munge(1), as SLURM does. munged accepts each credential only once.
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { type SignedRequest, signedText } from '../../model/signed-request.ts';
import { denied } from './refusal.ts';

/** Resolves with the UID of the user who has signed `request`. @throws Refusal */
export async function signerOf(host: Host, credential: string, request: SignedRequest): Promise<number> {
  const options = { input: credential, timeoutMs: commandTimeoutMs };
  const { exitCode, stdout, stderr } = await host.run('unmunge', ['--numeric', '--keys=UID'], options);
  const [, uid, signed = ''] = /^UID:\s+(\d+)\n\n(.*)$/s.exec(stdout) ?? [];
  if (exitCode !== 0 || uid === undefined) throw denied(`cannot tell who you are: ${stderr.trim()}`);
  if (signed !== signedText(request)) throw denied('the credential is for another request');
  return Number(uid);
}
