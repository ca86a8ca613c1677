// `clusterctl service recovered-jobs`: lists the jobs that SLURM lost when its controller failed, with their new IDs.
import { userInfo } from 'node:os';
import type { RecoveredJob__Output } from '../../api/gen/clusteros/v1/RecoveredJob.ts';
import { ageText, countText } from '../../model/text.ts';
import { formats, isTable, type Noun, printList } from '../output.ts';
import { hint, note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

const labelOf = (id: number, task: string) => (task === '' ? String(id) : `${id}_${task}`);

/** @param nowMs the current time on this machine, whereas job timestamps come from the member that recovered the jobs */
const jobNoun = (nowMs: number): Noun<RecoveredJob__Output> => ({
  columns: [
    { title: 'OLD ID', widthMin: 6, cell: ({ formerId, task }) => labelOf(formerId, task) },
    { title: 'NEW ID', widthMin: 6, cell: ({ id, task }) => (id === 0 ? '' : labelOf(id, task)) },
    { title: 'USER', widthMin: 8, cell: ({ user }) => user },
    { title: 'NAME', widthMin: 8, cell: ({ name }) => name },
    { title: 'FOUND', widthMin: 7, cell: ({ atMs }) => `${ageText(nowMs - atMs)} ago` },
    { title: 'NOTE', cell: ({ note }) => note },
  ],
  json: ({ atMs, ...job }) => ({
    ...job,
    id: job.id || null,
    task: job.task === '' ? null : Number(job.task),
    foundAt: new Date(atMs).toISOString(),
  }),
});

export function addRecovered(service: Verb): void {
  service
    .verb(
      'recovered-jobs',
      'List the jobs that were lost or ran twice because the controller failed.',
      formats,
    )
    .run(recovered);
}

async function recovered(session: Session): Promise<void> {
  const { client, shell, isLocalUser } = session;
  const all = await client.listRecoveredJobs();
  // A job whose owner was lost with it may be this user's.
  const jobs = all.jobs.filter(({ user }) => !isLocalUser || user === '' || user === userInfo().username);
  await printList(session, jobNoun(shell.nowMs()), jobs);
  if (!isTable(session)) return;
  const held = jobs.filter(({ id, formerId, task }) => id !== 0 && id !== formerId && task === '').length;
  const lost = jobs.filter(({ id }) => id === 0).length;
  note(
    shell,
    `ClusterOS resubmitted ${countText(held, 'job')} in the held state, and could not recover ${countText(lost, 'job')}.`,
  );
  if (held > 0) hint(shell, 'to start a held job, run "scontrol release NEW_ID" as root or as the job owner');
}
