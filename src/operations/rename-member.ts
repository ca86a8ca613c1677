// Renames a member. SLURM and Kubernetes know a node only by its name, so it leaves both while it is idle, and joins them again.
import { workLeft } from '../model/availability.ts';
import { keepReason } from '../model/drains.ts';
import { runningOperations } from '../model/operations.ts';
import type { ClusterView, Decision } from '../model/view.ts';
import { hourMs, jobsLimitMs, kubernetesObstacle, type Sequence, StepFailure } from './operation.ts';

export const renameMember: Sequence<'rename'> = {
  kind: 'rename',
  service: 'machine',
  steps: [
    {
      name: 'drain',
      limitMs: jobsLimitMs,
      async run({ view, services }, { node: id }) {
        const node = view().nodes.find(each => each.id === id);
        if (!node?.drain) return 'draining the machine';
        return kubernetesObstacle(view(), node) ?? workLeft(view(), services, node)[0]?.text;
      },
    },
    {
      name: 'rename',
      limitMs: hourMs,
      async run({ view, commit }, { node, spec: { name } }) {
        const holder = view().nodes.find(each => each.name === name);
        if (holder && holder.id !== node)
          throw new StepFailure('name-taken', `another machine is named ${name} now`);
        if (!holder) await commit({ kind: 'rename', node, name });
      },
    },
    {
      name: 'register',
      limitMs: hourMs,
      async run({ view, poll }, { node: id, spec: { name } }) {
        const { nodes, assignments } = view();
        const node = nodes.find(each => each.id === id);
        const isWorker = assignments.some(
          each => each.node === id && each.service === 'slurm' && each.role === 'worker',
        );
        const isKnown = !node || !isWorker || (await poll(node, 'slurm.knowsNode', { node: name }));
        return isKnown ? undefined : `waiting for SLURM to register ${name}`;
      },
    },
  ],
  whyIrreversible: ({ nodes }, { node, spec: { name } }) =>
    nodes.some(each => each.id === node && each.name === name)
      ? 'the machine has its new name already. Rename it again afterwards'
      : undefined,
};

/** Keeps new work away from the members that are being renamed, or are leaving. Pure. */
export function decideDepartures(view: ClusterView): Decision[] {
  return view.nodes.flatMap(node => {
    const renaming = runningOperations(view, 'rename').some(each => each.node === node.id);
    const leaving = runningOperations(view, 'remove').some(each => each.node === node.id && each.spec.leaves);
    return [
      ...keepReason(node, 'rename', renaming ? 'it is being renamed' : undefined),
      ...keepReason(node, 'leave', leaving ? 'it is leaving the cluster' : undefined),
    ];
  });
}
