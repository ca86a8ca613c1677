// Reads the notes that note-start.c makes before each batch script runs. Every machine has a ring of its last starts on its disk. The
// controller's machine also puts its starts into the state folder, and holds each script back until a standby has copied that.
import { basename } from 'node:path';
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import type { AnswerTo } from '../../../model/requests.ts';
import { copiedStartsKept, startsKept } from '../limits.ts';
import { files, folders } from '../names.ts';

export interface Start {
  /** The ID that the owner sees, such as `12` or `12_7`. */
  readonly job: string;
  readonly uid: number;
  /** SLURM's StartTime of this run, as a Unix time. */
  readonly startS: number;
  readonly node: string;
  /** Whether the run was ended in order to requeue the job. Only its own machine knows that. */
  readonly wasRequeued?: boolean;
}

/** A generous estimate of what slurmd logs for one job. */
const logBytesPerStart = 2048;

/** `id` is the number under which slurmd has run the job. A task of an array gets it only when it starts. */
function notesIn(text: string) {
  return [...text.matchAll(/\b(\d+),(\d+(?:_\d+)?),(\d+),(\d+),([\w-]*)/g)].map(
    ([, startS, job = '', id = '', uid, node = '']) => ({
      id,
      start: { job, uid: Number(uid), startS: Number(startS), node },
    }),
  );
}

/** The last starts on this machine. */
export async function ownStarts(host: Host): Promise<AnswerTo<'slurm.starts'>> {
  const { text } = await host.readEnd(files.workerLog, startsKept * logBytesPerStart);
  const requeued = new Set<string>();
  const lines = /^\[[\dT:.-]+\] (?:Launching batch job (\d+) |\[(\d+)\.batch\] .* DUE TO JOB REQUEUE)/gm;
  for (const [, launched = '', ended] of text.matchAll(lines)) {
    if (ended) requeued.add(ended);
    else requeued.delete(launched);
  }
  const notes = notesIn(await textOrEmpty(host, files.starts));
  return notes.map(({ id, start }) => ({ ...start, wasRequeued: requeued.has(id) }));
}

/** The last starts on the machines that have been the controller. */
export async function copiedStarts(host: Host): Promise<readonly Start[]> {
  return notesIn((await host.listFolder(folders.starts)).join('\n')).map(({ start }) => start);
}

/** Tells note-start.c whether this machine has a standby to wait for. */
export async function keepStartsCopied(host: Host, isWanted: boolean): Promise<void> {
  if (isWanted === ((await host.readFile(files.hasStandby)) !== undefined)) return;
  if (!isWanted) return await host.removeFile(files.hasStandby);
  await host.ensureFolder(folders.uncopiedStarts, { mode: 0o700 });
  await host.writeFile(files.hasStandby, '', { mode: 0o600, isVolatile: true });
}

/** Lets the scripts run whose starts a standby has. @param isCopied takes a path in the state folder */
export async function releaseStarts(host: Host, isCopied: (path: string) => boolean): Promise<void> {
  for (const name of await host.listFolder(folders.uncopiedStarts))
    if (isCopied(`${basename(folders.starts)}/${name}`))
      await host.removeFile(`${folders.uncopiedStarts}/${name}`);
}

/** Creates the folder of the copied starts, and deletes the oldest. Their names begin with the time. */
export async function keepStartsFolder(host: Host): Promise<void> {
  if (!(await host.listFolder(folders.state)).includes(basename(folders.starts)))
    await host.ensureFolder(folders.starts, { mode: 0o700, owner: 'slurm' });
  for (const name of (await host.listFolder(folders.starts)).slice(0, -copiedStartsKept))
    await host.removeFile(`${folders.starts}/${name}`);
}
