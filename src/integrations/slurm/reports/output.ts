// Reads the end of a job's output, with the rights of its owner.
import { entriesOf } from '../../../host/getent.ts';
import type { Host } from '../../../host/host.ts';
import { readScript } from '../../../host/scripts.ts';
import { runAsUser } from '../../../host/systemd.ts';
import type { AnswerTo, RequestOf } from '../../../model/requests.ts';

/** Twenty lines get this much, because a progress bar needs a lot for one. More lines get up to four times as much. */
const usualBytes = 16_384;
const script = readScript(new URL('./output.sh', import.meta.url));

/** A progress bar rewrites its line after a carriage return, and colours are escape sequences (ECMA-48, section 5.4). Pure. */
export function lastLines(text: string, linesMax = 20): string {
  const lines = text
    .replace(/\p{Cc}\[[\d;?]*[a-zA-Z]/gu, '')
    .trimEnd()
    .split('\n');
  return lines
    .slice(-linesMax)
    .map(line => (line.trimEnd().split('\r').at(-1) ?? '').replace(/[^\P{Cc}\t]/gu, '?'))
    .join('\n');
}

export async function jobOutput(
  host: Host,
  { uid, path, lines, skippedBytes }: RequestOf<'slurm.jobOutput'>,
): Promise<AnswerTo<'slurm.jobOutput'>> {
  const [[, , , gid] = []] = await entriesOf(host, 'passwd', [String(uid)]);
  if (gid === undefined) return { text: '', problem: "the job's owner no longer has an account" };
  const owner = [`--reuid=${uid}`, `--regid=${gid}`, '--init-groups'];
  const bytesMax = usualBytes * Math.min(4, Math.ceil(lines / 20));
  const command = [...owner, 'bash', '-s', '--', path, String(bytesMax), String(skippedBytes)];
  const { exitCode, stdout, stderr } = await runAsUser(host, command, { input: script, timeoutMs: 10_000 });
  if (exitCode === 0) return { text: lastLines(stdout, lines), problem: '' };
  return { text: '', problem: lastLines(stderr) || 'its disk does not answer' };
}
