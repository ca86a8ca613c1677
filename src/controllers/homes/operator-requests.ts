// Handles `clusterctl home usage` and `clusterctl home use-disk` on a member.

import { CostlyAnswers } from '../../host/costly-answers.ts';
import { spaceInHome } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { checkDisk, moveStatus, startMove } from '../../integrations/gluster/disk.ts';
import { files } from '../../integrations/gluster/names.ts';
import { homeHarms } from '../../integrations/gluster/placement.ts';
import { usageOn } from '../../integrations/gluster/space.ts';
import { isHere } from '../../model/drains.ts';
import { hasMark, marks, settingsIn, storageMembers } from '../../model/home.ts';
import type { ClusterView } from '../../model/view.ts';
import { workloadQuestion } from '../../model/workload.ts';
import type { ServiceCommands } from '../../reconcile/service-commands.ts';

export const commands: ServiceCommands = {
  callees(view, verb, argument) {
    const question = `${verb} ${argument}`;
    const holders = storageMembers(view).filter(each => isHere(each) && hasMark(each, marks.copy));
    if (verb === 'usage' || verb === 'recent-usage') return { nodes: holders.map(({ id }) => id), question };
    if (!['check-disk', 'use-disk', 'force-disk', 'disk-status'].includes(verb)) return undefined;
    return { nodes: view.nodes.map(({ id }) => id), question };
  },
  idleReason: view =>
    settingsIn(view)?.storage === 'replicated'
      ? ''
      : 'the home folders are not stored on the members: run "clusterctl home set replicated"',
};

const recent = new CostlyAnswers();

/** Answers a question from `commands` with JSON. `view` is that of the last pass. @throws Error for the operator */
export async function operatorAnswer(
  host: Host,
  view: ClusterView | undefined,
  question: string,
): Promise<string> {
  // An older agent asks the holder of every exclusive role.
  if (question === workloadQuestion) return '{}';
  const [verb, ...rest] = question.split(' ');
  if (verb === 'usage') return JSON.stringify(await usageOn(host, (await spaceInHome(host)).freeBytes));
  if (verb === 'recent-usage') return recent.get(verb, async () => JSON.stringify(await usageOn(host, 0)));
  if (verb === 'disk-status') return JSON.stringify(await moveStatus(host));
  if (verb !== 'check-disk' && verb !== 'use-disk' && verb !== 'force-disk')
    throw new Error(
      `unknown request "${question}": the member that sent it may be running a newer version of ClusterOS`,
    );
  const own = view?.nodes.find(each => each.id === view.self.id);
  if (!view || !own) throw new Error('the agent has just started: try again in a moment');
  const { id } = own;
  const path = rest.join(' ');
  const hasCopy = (await host.listFolder(files.copy)).length > 0;
  // If the copy is too large to measure, a disk that is too small fails during the move, which changes nothing.
  const usedBytes =
    hasCopy && verb === 'check-disk'
      ? await usageOn(host, 0).then(
          each => each.usedBytes,
          () => 0,
        )
      : 0;
  const disk = await checkDisk(host, id, path, usedBytes);
  if (verb !== 'check-disk')
    await startMove(host, id, path, verb === 'force-disk' || !storageMembers(view).includes(own));
  return JSON.stringify({
    disk,
    hasCopy,
    harm: homeHarms(view, own)
      .map(({ text }) => text)
      .join('; '),
  });
}
