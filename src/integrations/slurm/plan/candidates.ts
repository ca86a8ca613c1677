// Selects the nodes that can be SLURM's controller (voters and learners with slurmctld), in order of preference. Pure.
import { isEvacuating } from '../../../model/drains.ts';
import { reportOf } from '../../../model/joins.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { settingsIn, wantsAccounting } from '../../../model/slurm.ts';
import type { Assignment } from '../../../model/state/cluster-state.ts';
import { isLaptop } from '../../../model/tags.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import { controllersMax } from '../limits.ts';
import { service } from '../names.ts';
import { releaseOf, versionOf } from './versions.ts';

/** Undefined until the leader has chosen the first controller. */
export function controllerAssignment({ assignments }: ClusterView): Assignment | undefined {
  return assignments.find(assignment => assignment.service === service && assignment.role === 'controller');
}

export function controllerNode(view: ClusterView): ViewNode | undefined {
  return view.nodes.find(({ id }) => id === controllerAssignment(view)?.node);
}

/** This node's entry in the cluster view; undefined until the node is admitted. */
export function ownNode({ nodes, self }: Pick<ClusterView, 'nodes' | 'self'>): ViewNode | undefined {
  return nodes.find(({ id }) => id === self.id);
}

/** Whether the controller reports that it is ready. */
export function isControllerReady(view: ClusterView): boolean {
  const assignment = controllerAssignment(view);
  return assignment !== undefined && reportOf(view.nodes, assignment)?.state === 'ready';
}

export const canAccount = ({ capabilities }: ViewNode) => capabilities.includes('slurm-accounting');

/** The UID of the account slurm; undefined if the member has not reported one. */
export const slurmUidOf = (node: ViewNode | undefined) => node?.facts.slurmUid;

/**
 * Explains that the account slurm has another UID on `node` than on the controller; undefined if it has the same. The daemons trust only
 * messages from their own SlurmUser, so jobs on such a node would hang. Before there is a controller, the most common UID counts.
 */
export function uidProblem(view: ClusterView, node: ViewNode): Problem | undefined {
  const own = slurmUidOf(node);
  const groups = [...Map.groupBy(view.nodes.filter(slurmUidOf), slurmUidOf).values()];
  const [[common] = []] = groups.toSorted((a, b) => b.length - a.length);
  const model = controllerNode(view) ?? common;
  const wanted = slurmUidOf(model);
  if (own === undefined || wanted === undefined || own === wanted) return undefined;
  return newProblem('uid-mismatch', { own, wanted, other: model?.name ?? '' });
}

/**
 * Up to three controller candidates: the current controller, then voters, then learners. All candidates run the current controller's SLURM
 * release, because an older slurmctld cannot read the state of a newer one. If the controller has been removed from the cluster, its
 * release is unknown, so nodes with any release are eligible. If there is no controller yet, all candidates run the newest installed
 * release, because slurmctld rejects a newer slurmd.
 */
export function controllerCandidates(view: ClusterView): readonly ViewNode[] {
  const releaseIn = (node: ViewNode) => releaseOf(versionOf(node));
  const holder = controllerNode(view);
  const all = view.nodes.filter(
    ({ standing, capabilities }) => standing !== 'observer' && capabilities.includes('slurm-controller'),
  );
  const servers = all.every(isLaptop) ? all : all.filter(node => !isLaptop(node));
  // A machine with MySQL cannot get MariaDB, and the accounting would stop while it is the controller.
  const needsAccounting = wantsAccounting(settingsIn(view)) && servers.some(canAccount);
  const able = needsAccounting ? servers.filter(canAccount) : servers;
  const present = able.filter(node => node.state === 'alive' && !isEvacuating(node));
  const newest = present
    .flatMap(each => releaseIn(each) ?? [])
    .toSorted()
    .at(-1);
  const release = controllerAssignment(view) ? holder && releaseIn(holder) : newest;
  const suitsRelease = (node: ViewNode) => {
    const own = releaseIn(node);
    const isUnknown = release === undefined || own === undefined;
    return isUnknown || own === release;
  };
  const others = able
    .filter(node => node !== holder && suitsRelease(node))
    .filter(node => uidProblem(view, node) === undefined);
  return [
    ...(holder ? [holder] : []),
    ...others.filter(({ standing }) => standing === 'voter'),
    ...others.filter(({ standing }) => standing !== 'voter'),
  ]
    .filter(({ ip }) => ip !== '')
    .slice(0, controllersMax);
}
