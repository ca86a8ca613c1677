// Describes this machine's GPUs for `clusterctl gpu list` and the web page.

import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { numbersIn } from '../../../host/processors.ts';
import { ruleFor } from '../../../model/shares.ts';
import type { ClusterView } from '../../../model/view.ts';
import { typeOf, whyWithheld } from '../../gpu/card.ts';
import { gpusOf } from '../../gpu/inventory.ts';
import { files, folders } from '../names.ts';
import { ownNode } from '../plan/candidates.ts';
import { gresLines } from './gres.ts';

/** An open page asks every two seconds. */
const ageMsMax = 5000;
/** The member that asks waits for two seconds. A slower scan serves the next request. */
const scanWaitMs = 800;

export async function gpuUsage(host: Host, view: ClusterView) {
  const inventory = gpusOf(host);
  if (inventory.latest.length === 0) return [];
  await Promise.race([inventory.cards(view.nowMs, ageMsMax), host.pause(scanWaitMs)]);
  const { gpus = 'jobs', integratedGpus } = ruleFor(view, ownNode(view));
  const lines = gresLines(await textOrEmpty(host, files.gresConf), view.self.name).filter(
    ({ name }) => name === 'gpu',
  );
  const offered = lines.flatMap(each => each.files);
  const held: { job: string; files: readonly (string | undefined)[] }[] = [];
  for (const job of await host.listFolder(folders.gpuJobs))
    held.push({
      job,
      files: numbersIn(await textOrEmpty(host, `${folders.gpuJobs}/${job}`)).map(at => offered[at]),
    });
  return inventory.latest.map(card => {
    const why = whyWithheld(card, integratedGpus);
    const taken = card.outsider && `${card.outsider} uses it outside SLURM`;
    const isBroken = why !== undefined && why === card.problem && gpus !== 'none';
    return {
      device: card.bus || card.file,
      model: card.model || card.vendor,
      type:
        lines.find(each => each.files.includes(card.file))?.type ??
        (isBroken ? '' : typeOf(card, inventory.latest)),
      memoryMib: card.memoryMib ?? -1,
      usedMib: card.usedMib ?? -1,
      busyPercent: card.busyPercent ?? -1,
      celsius: card.celsius ?? -1,
      jobs: held.filter(each => each.files.includes(card.file)).map(({ job }) => job),
      health: isBroken
        ? ('failing' as const)
        : why !== undefined || taken || gpus === 'none'
          ? ('unused' as const)
          : ('ok' as const),
      detail: why || taken || (gpus === 'pods' ? 'belongs to Kubernetes' : ''),
    };
  });
}
