// Notes how much each job uses its GPUs. SLURM measures that only if it is built with the vendor's library.
import { z } from 'zod';
import { textOf } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { type GpuUse, gpuUseShape } from '../../../model/jobs.ts';
import type { RoleGroup } from '../../../reconcile/controller.ts';
import { gpusOf } from '../../gpu/inventory.ts';
import { folders } from '../names.ts';
import { gpuUsage } from '../worker/gpu-usage.ts';

/** As often as SLURM measures cores and memory. */
const intervalMs = 10_000;
const jobsMax = 1000;
export const fileShape = z.array(z.tuple([z.string(), gpuUseShape]));

export class GpuUses implements RoleGroup {
  readonly name = 'gpu-use';
  readonly isBackground = true;
  readonly #file: string;
  #hasCards = true;

  constructor(file: string) {
    this.#file = file;
  }

  restMs = () => (this.#hasCards ? intervalMs : 6 * intervalMs);

  pass: RoleGroup['pass'] = async (host, view) => {
    this.#hasCards = gpusOf(host).latest.length > 0;
    // The sooner the scan finds a card that somebody uses outside SLURM, the fewer jobs get it.
    if (this.#hasCards) await gpusOf(host).cards(view.nowMs, intervalMs / 2);
    if (!this.#hasCards || (await host.listFolder(folders.gpuJobs)).length === 0) return [];
    const uses = await this.#read(host);
    const cards = (await gpuUsage(host, view)).filter(({ busyPercent }) => busyPercent >= 0);
    for (const { jobs, busyPercent, usedMib } of cards)
      for (const job of jobs) {
        const before = uses.get(job) ?? { samples: 0, busySum: 0, memoryMib: 0 };
        const memoryMib = Math.max(before.memoryMib, usedMib);
        uses.delete(job);
        uses.set(job, { samples: before.samples + 1, busySum: before.busySum + busyPercent, memoryMib });
      }
    await host.writeFile(this.#file, JSON.stringify([...uses].slice(-jobsMax)), {
      mode: 0o600,
      isVolatile: true,
    });
    return [];
  };

  async of(host: Host, job: string): Promise<GpuUse | null> {
    return (await this.#read(host)).get(job) ?? null;
  }

  /** A power cut can damage the file, which costs only these figures. */
  async #read(host: Host): Promise<Map<string, GpuUse>> {
    const text = (await textOf(host, this.#file)) ?? '[]';
    return new Map(await Promise.try(() => fileShape.parse(JSON.parse(text))).catch(() => []));
  }
}
