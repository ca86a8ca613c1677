// Adds up what Kubernetes offers and uses on a node. Pure.
import { z } from 'zod';
import { type Share, unionOf } from '../../../model/division.ts';

const amounts = z.record(z.string(), z.string()).default({});
export const nodeResources = z.object({ status: z.object({ allocatable: amounts }) });
export const podResources = z.object({
  spec: z.object({
    containers: z.array(z.object({ resources: z.object({ requests: amounts }).prefault({}) })),
  }),
});

/** Parses a quantity such as `100m`, `1G` or `512Mi` (kubernetes.io, "Quantity"). */
export function numberFrom(quantity = '0'): number {
  const [, prefix = '', binary] = /([mkKMGTP])(i)?$/.exec(quantity) ?? [];
  const power = prefix === 'm' ? -1 : ['', 'K', 'M', 'G', 'T', 'P'].indexOf(prefix.toUpperCase());
  return Number.parseFloat(quantity) * (binary ? 1024 : 1000) ** power;
}

function shareFrom(all: readonly z.infer<typeof amounts>[]): Share {
  const sum = (name: string) => all.reduce((total, each) => total + numberFrom(each[name]), 0);
  return {
    cores: Math.ceil(Number(sum('cpu').toFixed(3))),
    memoryMib: Math.floor(sum('memory') / 2 ** 20),
    gpus: sum('nvidia.com/gpu') > 0,
  };
}

export const bookingFrom = (
  node: z.infer<typeof nodeResources>,
  pods: readonly z.infer<typeof podResources>[],
): Share =>
  unionOf(
    shareFrom([node.status.allocatable]),
    shareFrom(pods.flatMap(({ spec }) => spec.containers.map(each => each.resources.requests))),
  );
