// Checks that the machine's GPUs work, and that none has gone. SLURM stops offering a broken card, so the others stay in use.

import { textOf } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { whyWithheld } from '../../../integrations/gpu/card.ts';
import { gpusOf, repairedFile } from '../../../integrations/gpu/inventory.ts';
import { isOurs } from '../../../integrations/slurm/config/generated-files.ts';
import { files } from '../../../integrations/slurm/names.ts';
import { ownNode } from '../../../integrations/slurm/plan/candidates.ts';
import { gresLines } from '../../../integrations/slurm/worker/gres.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem, sentenceOf } from '../../../model/problems/catalogue.ts';
import { ruleFor } from '../../../model/shares.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { HealthCheck } from '../check.ts';
import { highWaterMark } from './memory.ts';

const countFile = (dataDir: string) => `${dataDir}/gpu-count`;

async function operatorsGres(host: Host): Promise<string | undefined> {
  const text = await textOf(host, files.gresConf);
  return text && !isOurs(text) ? text : undefined;
}

export const gpusCheck = (dataDir: string): HealthCheck => ({
  name: 'gpus',
  effect: 'warn',
  async run(host, view): Promise<Problem | undefined> {
    const { gpus, integratedGpus } = ruleFor(view, ownNode(view));
    if (gpus === 'none') return undefined;
    const all = await gpusOf(host).cards(view.nowMs, 0);
    const count = all.filter(each => !each.isIntegrated).length;
    const most = await highWaterMark(host, view, countFile(dataDir), count);
    const mayDivide = gpus === 'pods' || (await operatorsGres(host)) !== undefined;
    const cards = all.filter(each => integratedGpus || !each.isIntegrated);
    const byProblem = Map.groupBy(cards, each => (mayDivide ? each.problem : whyWithheld(each, true)));
    byProblem.delete(undefined);
    const texts = [...byProblem].map(([problem, [first, ...others]]) => {
      const which = others.length > 0 ? `${others.length + 1} GPUs` : `GPU ${first?.bus || first?.file}`;
      return `${which}: ${problem}`;
    });
    const lost =
      count < most ? newProblem('gpus-lost', { count, former: most, member: view.self.name }) : undefined;
    if (texts.length === 0) return lost;
    return newProblem('gpus-broken', { cause: [...texts, ...(lost ? [sentenceOf(lost)] : [])].join('; ') });
  },
});

/** ClusterOS cannot take a broken or busy card out of an operator's gres.conf, so the whole member must stop taking jobs. */
export const gresCheck: HealthCheck = {
  name: 'gres.conf',
  effect: 'drain',
  async run(host, { self }): Promise<Problem | undefined> {
    const broken = gpusOf(host).latest.filter(
      ({ problem, outsider, file }) => (problem !== undefined || outsider) && file !== '',
    );
    const text = broken.length === 0 ? '' : ((await operatorsGres(host)) ?? '');
    const listed = gresLines(text, self.name).flatMap(each => each.files);
    const card = broken.find(({ file }) => listed.includes(file) || /^AutoDetect=(?!off)/im.test(text));
    return (
      card && newProblem('gres-offers-bad-gpu', { state: card.problem ? 'broken' : 'busy', file: card.file })
    );
  },
};

/** Makes the present number of cards the normal one, and forgets their Xid errors. */
export async function acceptGpus(host: Host, { nowMs, wallMs }: ClusterView, dataDir: string): Promise<void> {
  await host.removeFile(countFile(dataDir));
  await host.writeFile(repairedFile, String(Math.ceil(wallMs / 1000)), { mode: 0o600, isVolatile: true });
  await gpusOf(host).cards(nowMs, 0);
}
