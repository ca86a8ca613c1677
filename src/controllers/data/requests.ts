// Looks at a folder before it is shared, and at its users before it is taken away.
import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { processesWith } from '../../host/port-holders.ts';
import { Task } from '../../host/tasks.ts';
import { exportAt } from '../../integrations/nfs/client.ts';
import { type Contents, type Inspection, pathOf, sourceOf } from '../../model/data.ts';
import { surveyTimeoutS } from '../../model/file-plan.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { messageOf, ServiceError } from '../../model/service-error.ts';
import type { Mountable } from '../../model/tasks.ts';
import type { RequestHandlers } from '../../reconcile/counterparts.ts';
import { withoutMountPoint } from './keeper.ts';
import { needPrograms } from './programs.ts';
import { checkSource, remarksOn } from './source.ts';

/** Somebody waits, and the first files of a large disk tell enough. */
const countBudgetS = 30;
const processesMax = 200;

type Count = (place: Mountable, key: string) => Promise<Contents>;

export function dataRequests(): RequestHandlers {
  /** The count of a dry run does for the change that follows it. */
  const counted = new Map<string, Contents>();
  return {
    async 'data.inspect'(host, { source, isOwn, isRecent }) {
      const count: Count = async (place, key) => {
        const known = isRecent ? counted.get(key) : undefined;
        counted.delete(key);
        if (known) return known;
        const input = { place, budgetS: countBudgetS };
        const contents = await new Task(host, 'count-owners').answer(input, surveyTimeoutS.task);
        if (!isRecent && !contents.isEmpty) counted.set(key, contents);
        return contents;
      };
      const inspect = isOwn ? inspectOwn : inspectNas;
      return await inspect(host, source, count).catch(error => ({
        refused: withoutMountPoint(messageOf(error)),
      }));
    },
    async 'data.users'(host, folder) {
      const path = pathOf(folder);
      const pids = (await processesWith(host, [path, `${path}/*`])).slice(0, processesMax);
      if (pids.length === 0) return [];
      // ps fails if all of them have ended meanwhile.
      const { stdout } = await host.run('ps', ['-o', 'user:32=', '-p', pids.join()], {
        timeoutMs: commandTimeoutMs,
      });
      return [...new Set(stdout.match(/\S+/g))].sort();
    },
  };
}

/** @throws Error with a message for the operator */
async function inspectOwn(host: Host, source: string, count: Count): Promise<Inspection> {
  const { path } = sourceOf({ source });
  const disk = await checkSource(host, path);
  const isContainer = (await textOf(host, '/run/systemd/container')) !== undefined;
  if (isContainer) throw new Error('this machine has no kernel of its own, so it cannot serve a folder');
  await needPrograms(host, 'server');
  const contents = await count({ what: path, type: 'none', options: ['bind'] }, `${source} ${disk.id}`);
  if (contents.isEmpty && disk.mountPoint === '/')
    throw new ServiceError(newProblem('data-maybe-unmounted', { path }));
  return { contents, disk, remarks: await remarksOn(host, path, disk) };
}

/** @throws Error with a message for the operator */
async function inspectNas(host: Host, source: string, count: Count): Promise<Inspection> {
  await needPrograms(host, 'client of a NAS');
  const place = exportAt(source);
  const options = [...place.options, 'nosharecache', 'retry=0'];
  return { contents: await count({ ...place, options }, source), remarks: [] };
}
