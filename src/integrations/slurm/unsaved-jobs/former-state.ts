// Recovers the jobs that only a former controller has. The standby nodes copy the state folder with a delay, so a controller that fails can
// take acknowledged jobs with it. Each takeover therefore notes which job IDs it knew. When the former controller returns, it hands in the
// files of all later jobs, and the active controller resubmits them like any other lost job (resubmit.ts).
import { z } from 'zod';
import { textOf, textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { handedInBytesMax, jobIdMax, takeoversKept } from '../limits.ts';
import { folders } from '../names.ts';
import { lostJobs, nextSavedId, unrecordedFile, unrecordedMutex } from './set-aside.ts';

const takeoversFile = `${folders.unrecorded}/takeovers.json`;
const owned = { mode: 0o600, owner: 'slurm' };

/** The queue of the assignment `to` continues a copy from the assignment `from`. It has the jobs below `firstUnknown`, and those in `known`. */
const takeover = z.object({ from: z.int(), to: z.int(), firstUnknown: z.int(), known: z.array(z.int()) });
type Takeover = z.infer<typeof takeover>;

/** The files of a job, in base64. A file is absent if it is missing or too large. */
const handedIn = z.object({
  token: z.int(),
  id: z.int().min(1).max(jobIdMax),
  files: z.partialRecord(z.enum(['request', 'environment', 'script']), z.base64()),
});

/** Returns the value of a JSON text, or undefined if the text is not JSON or the value does not fit. */
function parsed<Value>(shape: z.ZodType<Value>, text: string): Value | undefined {
  try {
    return shape.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

async function takeovers(host: Host): Promise<Takeover[]> {
  return parsed(z.array(takeover), await textOrEmpty(host, takeoversFile)) ?? [];
}

/** Notes which jobs are in the state folder. Call this after the folder has been replaced with a copy, before slurmctld starts. */
export async function noteTakeover(host: Host, from: number, to: number): Promise<void> {
  const firstUnknown = await nextSavedId(host);
  if (firstUnknown === undefined) return;
  // These jobs are about to be set aside. If the copy lacks one of their files, the former controller may still have it.
  const lost = await lostJobs(host, folders.state, firstUnknown);
  const known = [...lost].filter(([, paths]) => Object.keys(paths).length === 3).map(([id]) => id);
  const all = [...(await takeovers(host)), { from, to, firstUnknown, known }].slice(-takeoversKept);
  await host.ensureFolder(folders.unrecorded, { mode: 0o700, owner: 'slurm' });
  await host.writeFile(takeoversFile, JSON.stringify(all), owned);
}

const markFile = (takenFile: string) => `${takenFile}-former`;

/** Remembers that this machine's state folder belonged to the assignment `token`, and has not been compared with the queue yet. */
export async function markFormer(host: Host, takenFile: string, token: number): Promise<void> {
  if (token > 0) await host.writeFile(markFile(takenFile), `${token}\n`, { mode: 0o600 });
}

const takeoverQuestion = 'takeover-of ';
const jobQuestion = 'lost-job ';

/**
 * Runs on the active controller, and answers the questions of `handInJobs`.
 * @returns undefined for any other question
 * @throws Error if this machine does not have the current state folder, or the question is invalid
 */
export async function handInAnswer(
  host: Host,
  question: string,
  takenFile: string,
): Promise<string | undefined> {
  if (!question.startsWith(takeoverQuestion) && !question.startsWith(jobQuestion)) return undefined;
  return unrecordedMutex.run(async () => {
    const job = parsed(handedIn, question.slice(jobQuestion.length));
    const token = job?.token ?? Number(question.slice(takeoverQuestion.length));
    if (!(Number(await textOrEmpty(host, takenFile)) > token))
      throw new Error('this node has not taken over the queue');
    const all = await takeovers(host);
    const after = all.findLast(({ from, to }) => from <= token && token < to);
    if (!job) return JSON.stringify(after ?? null);
    if (!after || after.known.includes(job.id)) return '';
    for (const part of ['request', 'environment', 'script'] as const)
      if (job.files[part] !== undefined)
        await host.writeFile(unrecordedFile(job.id, part), Buffer.from(job.files[part], 'base64'), owned);
    // The job may have been refused because the copy was incomplete.
    if (Object.keys(job.files).length === 3) await host.removeFile(unrecordedFile(job.id, 'refused'));
    after.known.push(job.id);
    await host.writeFile(takeoversFile, JSON.stringify(all), owned);
    return '';
  });
}

/**
 * Runs on a former controller, and sends the active controller the jobs that it lacks.
 * @param ask asks the active controller; resolves with undefined if it does not answer
 * @returns false if the next pass must try again
 */
export async function handInJobs(
  host: Host,
  takenFile: string,
  ask: (question: string) => Promise<string | undefined>,
): Promise<boolean> {
  const token = Number(await textOrEmpty(host, markFile(takenFile)));
  if (!token) return true;
  const after = parsed(takeover.nullable(), (await ask(`${takeoverQuestion}${token}`)) ?? '');
  if (after === undefined) return false;
  const folder = await formerFolder(host, takenFile);
  for (const [id, paths] of after ? await lostJobs(host, folder, after.firstUnknown) : []) {
    if (after?.known.includes(id)) continue;
    const files: Record<string, string> = {};
    let bytes = 0;
    for (const [part, path] of Object.entries(paths)) {
      const content = (await host.readFile(path)) ?? new Uint8Array();
      bytes += content.length;
      if (bytes <= handedInBytesMax) files[part] = Buffer.from(content).toString('base64');
    }
    if ((await ask(`${jobQuestion}${JSON.stringify({ token, id, files })}`)) === undefined) return false;
  }
  await host.removeFile(markFile(takenFile));
  return true;
}

/** The former state folder. If this machine has become the controller again, the folder has been renamed (state-copy/placement.ts). */
async function formerFolder(host: Host, takenFile: string): Promise<string> {
  if ((await textOf(host, takenFile)) === undefined) return folders.state;
  const name = (await host.listFolder(folders.stateParent)).findLast(each =>
    each.startsWith('slurmctld.before-'),
  );
  return `${folders.stateParent}/${name ?? 'slurmctld.before'}`;
}
