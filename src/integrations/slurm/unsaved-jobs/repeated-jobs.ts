// Finds the jobs that run twice because of a crash or failover. The saved queue can be seconds old, so it may list a job as pending that has
// started, or as running that has ended. SLURM starts such a job again without a word. The nodes know better: slurmd logs each launch.

import type { Host } from '../../../host/host.ts';
import { isShuttingDown } from '../../../model/drains.ts';
import type { RequestOf } from '../../../model/requests.ts';
import type { ServiceRecord } from '../../../model/state/command.ts';
import { isRecent } from '../../../model/time.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { jobRecords } from '../commands.ts';
import { launchesMax, repeatWatchMs } from '../limits.ts';
import { files } from '../names.ts';
import { formerIdIn } from '../submission/job-request.ts';
import { restoredAtS } from './guarded-start.ts';
import { repeatRecordOf } from './job-records.ts';

/** A generous estimate of what slurmd logs for one job. */
const bytesPerLaunch = 2048;

/** The IDs of the batch jobs that this node launched before a Unix time, except those that SLURM has requeued openly. */
export async function launchesBefore(
  host: Host,
  { beforeS }: RequestOf<'slurm.launches'>,
): Promise<readonly number[]> {
  // The log has local times, which is also how Date reads a time without a zone.
  const { text } = await host.readEnd(files.workerLog, launchesMax * bytesPerLaunch);
  const lines = text.matchAll(
    /^\[([\dT:.-]+)\] (?:Launching batch job (\d+) |\[(\d+)\.batch\] .* DUE TO JOB REQUEUE)/gm,
  );
  const ids = new Set<number>();
  for (const [, time = '', launched, requeued] of lines) {
    if (requeued) ids.delete(Number(requeued));
    else if (Date.parse(time) < beforeS * 1000) ids.add(Number(launched));
  }
  return [...ids].slice(-launchesMax);
}

/** Returns a maintenance step for the active controller, which records each job that had already been launched and starts again. */
export function repeatedJobs(
  counterparts: Counterparts,
  record: (records: readonly ServiceRecord[]) => Promise<boolean>,
): (host: Host, view: ClusterView) => Promise<void> {
  let watch = watchOf(0);
  return async (host, view) => {
    const { nodes, self } = view;
    const atS = await restoredAtS(host);
    if (atS === undefined || !isRecent(view, atS * 1000, repeatWatchMs)) return;
    if (watch.atS !== atS) watch = watchOf(atS);
    const { answered, launchedOn, restarted } = watch;
    const request = { beforeS: atS };
    // The jobs of a node that shuts down are just being requeued.
    const askable = nodes.filter(node => node.state === 'alive' && !isShuttingDown(node));
    for (const node of askable.filter(({ id }) => !answered.has(id))) {
      const ids = await (node.id === self.id
        ? launchesBefore(host, request)
        : counterparts.ask(node, 'slurm.launches', request));
      if (ids !== undefined) answered.add(node.id);
      for (const id of ids ?? []) launchedOn.set(id, node.name);
    }
    const { records } = await jobRecords(host, ['%A', '%u', '%T', '%V', '%S', '%k', '%j'], ['--states=all']);
    for (const [id = '', user = '', state, submittedS, startedS, comment = '', ...name] of records) {
      const formerId = formerIdIn(comment) ?? Number(id);
      // Requeueing a job resets its submission time, so later jobs cannot be excluded until all nodes have answered.
      const mayBeOld = launchedOn.has(formerId) || answered.size < nodes.length || Number(submittedS) < atS;
      if (mayBeOld && (state === 'PENDING' || Number(startedS) >= atS) && restarted.size < launchesMax)
        restarted.set(formerId, { id: Number(id), user, name: name.join(' ').trimEnd() });
    }
    await record(
      [...restarted].flatMap(([formerId, job]) => {
        const node = launchedOn.get(formerId);
        return node === undefined ? [] : [repeatRecordOf({ ...job, formerId }, node)];
      }),
    );
  };
}

function watchOf(atS: number) {
  return {
    atS,
    /** IDs of the nodes that have reported their launches. */
    answered: new Set<string>(),
    /** Job ID → name of the node that launched the job before `atS`. */
    launchedOn: new Map<number, string>(),
    /** The jobs that were pending or have started since `atS`, keyed by their first ID. SLURM forgets a job five minutes after its end. */
    restarted: new Map<number, { readonly id: number; readonly user: string; readonly name: string }>(),
  };
}
