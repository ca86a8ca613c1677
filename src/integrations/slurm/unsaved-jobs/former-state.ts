// Recovers the jobs that only a former controller has. The standby nodes copy the state folder with a delay, so a controller that fails can
// take acknowledged jobs with it. Each takeover therefore notes which job IDs it knew. When the former controller returns, it hands in the
// files of all later jobs, and the active controller resubmits them like any other lost job (resubmit.ts).
import { z } from 'zod';
import { textOf, textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import type { RequestOf } from '../../../model/requests.ts';
import { takeover } from '../../../model/requests.ts';
import { handedInBytesMax, takeoversKept } from '../limits.ts';
import { folders } from '../names.ts';
import { lostJobs, nextSavedId, unrecordedFile, unrecordedMutex } from './set-aside.ts';

const takeoversFile = `${folders.unrecorded}/takeovers.json`;
const owned = { mode: 0o600, owner: 'slurm' };

type Takeover = z.infer<typeof takeover>;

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

/** @throws Error if this machine does not have the current state folder */
async function takeoversSince(host: Host, takenFile: string, token: number) {
  if (!(Number(await textOrEmpty(host, takenFile)) > token))
    throw new Error('this machine has not taken over the queue');
  const all = await takeovers(host);
  return { all, after: all.findLast(({ from, to }) => from <= token && token < to) };
}

/** Runs on the active controller, and tells `handInJobs` which jobs the queue has. @throws Error */
export const takeoverAfter = (host: Host, takenFile: string, token: number): Promise<Takeover | null> =>
  unrecordedMutex.run(async () => (await takeoversSince(host, takenFile, token)).after ?? null);

/** Runs on the active controller, and saves a job from `handInJobs`. @throws Error */
export function acceptJob(host: Host, takenFile: string, job: RequestOf<'slurm.handInJob'>): Promise<void> {
  return unrecordedMutex.run(async () => {
    const { all, after } = await takeoversSince(host, takenFile, job.token);
    if (!after || after.known.includes(job.id)) return;
    for (const part of ['request', 'environment', 'script'] as const)
      if (job.files[part] !== undefined)
        await host.writeFile(unrecordedFile(job.id, part), Buffer.from(job.files[part], 'base64'), owned);
    // The job may have been refused because the copy was incomplete.
    if (Object.keys(job.files).length === 3) await host.removeFile(unrecordedFile(job.id, 'refused'));
    after.known.push(job.id);
    await host.writeFile(takeoversFile, JSON.stringify(all), owned);
  });
}

/** The active controller. Both methods resolve with undefined if it does not answer. */
export interface ActiveController {
  takeoverAfter(token: number): Promise<Takeover | null | undefined>;
  acceptJob(job: RequestOf<'slurm.handInJob'>): Promise<null | undefined>;
}

/**
 * Runs on a former controller, and sends the active controller the jobs that it lacks.
 * @returns false if the next pass must try again
 */
export async function handInJobs(host: Host, takenFile: string, active: ActiveController): Promise<boolean> {
  const token = Number(await textOrEmpty(host, markFile(takenFile)));
  if (!token) return true;
  const after = await active.takeoverAfter(token);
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
    if ((await active.acceptJob({ token, id, files })) === undefined) return false;
  }
  await host.removeFile(markFile(takenFile));
  return true;
}

/** The former state folder. If this machine has become the controller again, the folder has been renamed (agent/replication/placement.ts). */
async function formerFolder(host: Host, takenFile: string): Promise<string> {
  if ((await textOf(host, takenFile)) === undefined) return folders.state;
  const name = (await host.listFolder(folders.stateParent)).findLast(each =>
    each.startsWith('slurmctld.before-'),
  );
  return `${folders.stateParent}/${name ?? 'slurmctld.before'}`;
}
