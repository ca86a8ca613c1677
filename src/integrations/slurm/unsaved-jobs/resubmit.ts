// Resubmits the lost jobs that set-aside.ts has preserved. Runs on the active controller. Each job is resubmitted once, under its owner's
// account, and is initially on hold. A crash can interrupt any step, so the agent identifies a resubmitted job by the job's comment field.
// The agent deletes the lost job's files only after slurmctld has saved the new job.
import { textOf } from '../../../host/file-text.ts';
import { entriesOf } from '../../../host/getent.ts';
import type { Host } from '../../../host/host.ts';
import { runAsUser } from '../../../host/systemd.ts';
import { openModeVariable } from '../../../model/containers.ts';
import { oneLine } from '../../../model/one-line.ts';
import { jobRecords, squeue } from '../commands.ts';
import { errorFrom, missingProgram } from '../errors.ts';
import { jobNameLengthMax, offerAttemptsMax, offerTimeoutMs } from '../limits.ts';
import { folders } from '../names.ts';
import {
  formerIdIn,
  type JobRequest,
  type NewIds,
  resubmitBlocker,
  sbatchOptions,
} from '../submission/job-request.ts';
import { requestVariable, restoreMark } from '../submission/job-submit.ts';
import { startProblem } from './guarded-start.ts';
import type { RecoveredJob } from './job-records.ts';
import { nextSavedId, requestAside, unrecordedFile, unrecordedIds } from './set-aside.ts';
import { environmentFrom } from './state-files.ts';

/** The ID, the UID and the comment of each job. */
type Queue = readonly (readonly string[])[];

type Submission =
  /** `note` says how the new job differs from the original. */
  | { readonly kind: 'offered'; readonly id: number; readonly note: string }
  | { readonly kind: 'refused'; readonly why: string };

/** Adds lost jobs to the cluster state, unless they are already listed there. Resolves with true when all of them are listed. */
type Remember = (jobs: readonly RecoveredJob[]) => Promise<boolean>;

/**
 * Resubmits the lost jobs. Runs on the active controller in every pass until no jobs are left. Resolves with a message for the operator, or
 * undefined if there is nothing to report.
 * @throws ServiceError when slurmctld rejects a job for a temporary reason; the next pass resumes with that job
 */
export async function offerUnrecorded(host: Host, remember: Remember): Promise<string | undefined> {
  const jobs: RecoveredJob[] = [];
  let areKnown = false;
  const queues = new Map<string, Promise<Queue>>();
  // Ask for one user's jobs, because other users can make the output too long to be read.
  const queueOf = (userId: string) =>
    queues.getOrInsertComputed(
      userId,
      async () => (await jobRecords(host, ['%A', '%U', '%k'], ['--states=all', `--user=${userId}`])).records,
    );
  try {
    for (const id of await unrecordedIds(host)) {
      const newIds = new Map(jobs.map(job => [job.formerId, job.id]));
      const result = (await resultOf(host, id)) ?? (await resubmit(host, id, newIds, queueOf));
      jobs.push(await recovered(host, id, result));
    }
  } finally {
    for (const path of Object.values(offerFiles)) await host.removeFile(path);
    // If slurmctld has temporarily rejected a job, record the jobs that were already processed anyway.
    areKnown = jobs.length > 0 && (await remember(jobs));
  }
  const next = areKnown ? ((await nextSavedId(host)) ?? 0) : 0;
  for (const { formerId } of jobs.filter(({ id }) => id > 0 && id < next))
    for (const part of ['script', 'environment', 'request', 'offered'] as const)
      await host.removeFile(unrecordedFile(formerId, part));
  return startProblem(host);
}

/** The saved result of resubmitting a job in an earlier pass; undefined if the job has not been handled yet. */
async function resultOf(host: Host, formerId: number): Promise<Submission | undefined> {
  for (const kind of ['offered', 'refused'] as const) {
    const saved = await textOf(host, unrecordedFile(formerId, kind));
    if (saved === undefined) continue;
    const [id, text = ''] = saved.split('\n');
    return kind === 'offered' ? { kind, id: Number(id), note: text } : { kind, why: text };
  }
  return undefined;
}

/** The file has two lines: the new ID, which is 0 for a refusal, and the text. */
async function saveResult(host: Host, formerId: number, result: Submission): Promise<void> {
  const lines = result.kind === 'offered' ? [result.id, result.note] : [0, result.why];
  await host.writeFile(unrecordedFile(formerId, result.kind), lines.join('\n'), {
    mode: 0o600,
    owner: 'slurm',
  });
}

/** Resubmits a job, or determines why it cannot be resubmitted. Saves and returns the result. */
async function resubmit(
  host: Host,
  formerId: number,
  newIds: NewIds,
  queueOf: (userId: string) => Promise<Queue>,
): Promise<Submission> {
  const request = await requestAside(host, formerId);
  // After a crash, the job may already be in the queue even though its result was never saved.
  // Check the UID, because users can set any comment on their own jobs, and squeue lists all jobs if it does not know the user.
  const queue = request ? await queueOf(request.userId) : [];
  const [present] =
    queue.find(([, uid, comment = '']) => uid === request?.userId && formerIdIn(comment) === formerId) ?? [];
  const result: Submission =
    present === undefined
      ? await offer(host, formerId, request, newIds)
      : { kind: 'offered', id: Number(present), note: '' };
  await saveResult(host, formerId, result);
  return result;
}

async function recovered(host: Host, formerId: number, result: Submission): Promise<RecoveredJob> {
  const request = await requestAside(host, formerId);
  const { id, note } = result.kind === 'offered' ? result : { id: 0, note: result.why };
  const reported = (text = '') => text.replace(/\p{Cc}/gu, ' ').slice(0, jobNameLengthMax);
  return { formerId, id, note, user: reported(request?.user), name: reported(request?.name) };
}

async function offer(
  host: Host,
  formerId: number,
  request: JobRequest | undefined,
  newIds: NewIds,
): Promise<Submission> {
  const script = await host.readFile(unrecordedFile(formerId, 'script'));
  const bytes = await host.readFile(unrecordedFile(formerId, 'environment'));
  const environment = bytes && environmentFrom(bytes);
  const refused = (why: string): Submission => ({
    kind: 'refused',
    why: oneLine(`${why} (the script is ${unrecordedFile(formerId, 'script')})`),
  });
  // Do not trust a user name in the environment, because the user can change it. Only slurmctld knows who submitted the job.
  if (!request) return refused('the owner and options of the job are unknown');
  if (!script || !environment)
    return { kind: 'refused', why: "the job's script or environment was not copied in time" };
  const blocker = resubmitBlocker(request);
  if (blocker !== undefined) return refused(blocker);
  // A failed lookup throws, so the next pass tries again. A refusal would be final.
  const users = await entriesOf(host, 'passwd', [request.userId]);
  if (!users.some(([, , uid]) => uid === request.userId))
    return refused(`this machine has no user with UID ${request.userId}`);
  const owned = { mode: 0o400, owner: request.userId };
  await host.ensureFolder(folders.offer, { mode: 0o711 });
  await host.writeFile(offerFiles.environment, exportFileText(environment), owned);
  // slurmctld stores a script with a trailing zero byte, which sbatch rejects.
  await host.writeFile(offerFiles.script, script.at(-1) === 0 ? script.subarray(0, -1) : script, owned);
  const submitWith = async (keepsDependency: boolean) => {
    const { options, leftOut } = sbatchOptions(request, formerId, newIds, keepsDependency);
    const mode = environment.get(openModeVariable) ?? environment.get('SLURM_OPEN_MODE') ?? 'default';
    const openMode = mode === 'default' ? [] : [`--open-mode=${mode === 'a' ? 'append' : 'truncate'}`];
    const result = await submit(host, request, [...options, ...openMode]);
    return result.kind === 'offered' ? { ...result, note: leftOut } : result;
  };
  let result = await submitWith(true);
  if (result.kind === 'refused' && /dependency/i.test(result.why)) result = await submitWith(false);
  return result.kind === 'offered' ? result : refused(`SLURM rejected the job: ${result.why}`);
}

/** The files that sbatch reads. */
const offerFiles = { environment: `${folders.offer}/environment`, script: `${folders.offer}/script` };

/**
 * Builds the file for `sbatch --export-file`. sbatch overwrites some SLURM_* variables with values from this machine. The file therefore
 * also includes the original values, which job_submit.lua restores.
 */
export function exportFileText(environment: ReadonlyMap<string, string>): Uint8Array {
  const kept = [...environment].filter(([name]) => name !== requestVariable && name !== '');
  const own = kept.filter(([name, value]) => name.startsWith('SLURM_') && !value.includes('\n'));
  const restored = `${restoreMark.trimEnd()}${own.map(([name, value]) => `\n${name}=${value}`).join('')}`;
  const all = [...kept, [requestVariable, restored]];
  return Buffer.from(all.map(([name, value]) => `${name}=${value}\0`).join(''), 'latin1');
}

/**
 * Runs sbatch as the job's owner. If run as root, sbatch would read any file that the script's #SBATCH lines name, and the submission would
 * have root privileges in SLURM. Resolves with the new ID, or with the reason (`why`) if SLURM has rejected the job permanently.
 * @throws ServiceError if the failure is temporary
 */
async function submit(
  host: Host,
  { userId, groupId, scriptArguments }: JobRequest,
  options: readonly string[],
): Promise<Submission> {
  const sbatch = await host.which('sbatch');
  if (sbatch === undefined) throw missingProgram('sbatch', 'slurm-client');
  // Do not pass the agent's environment to the job.
  const asUser = [`--reuid=${userId}`, `--regid=${groupId}`, '--init-groups', 'env', '-i', sbatch];
  const held = ['--parsable', '--hold', '--export=ALL', `--export-file=${offerFiles.environment}`];
  const args = [...asUser, ...held, ...options, offerFiles.script, ...scriptArguments];
  const { exitCode, stdout, stderr } = await runAsUser(host, args, { timeoutMs: offerTimeoutMs });
  const id = /^(\d+)(;|$)/m.exec(stdout)?.[1];
  if (id !== undefined) {
    failures.delete(userId);
    return { kind: 'offered', id: Number(id), note: '' };
  }
  // Do not retry after an error about the job itself, because the error would occur again.
  if (exitCode > 0 && !temporary.test(stderr))
    return { kind: 'refused', why: oneLine(stderr.replaceAll(/^sbatch: (error: )?/gm, '')) };
  // The script itself can make sbatch hang, or print any message. Do not let it hold up the jobs of other users for ever.
  await squeue(host, '--user', userId);
  failures.set(userId, (failures.get(userId) ?? 0) + 1);
  if ((failures.get(userId) ?? 0) < offerAttemptsMax) throw errorFrom('resubmitting a job', stderr);
  return { kind: 'refused', why: oneLine(stderr) };
}

/** UID → how often in a row sbatch has failed for that user although slurmctld was responding. */
const failures = new Map<string, number>();

/** Error messages from SLURM's commands that indicate a temporary problem. */
const temporary =
  /temporarily|unable to contact|timed? ?out|zero bytes|authentication|munge|try again|socket|connect|slurmctld/i;
