// Starts the operations with which a member leaves the cluster, or gives up its name.

import { foldersOn, pathOf } from '../../model/data.ts';
import { isEvacuating, isHere } from '../../model/drains.ts';
import { storageMembers } from '../../model/home.ts';
import { runningOperations } from '../../model/operations.ts';
import { removalDisruption } from '../../model/placement.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { nodeNameFrom } from '../../model/state/command.ts';
import { isLaptop } from '../../model/tags.ts';
import { countText } from '../../model/text.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import { leavesSingleVoter } from '../../model/voters.ts';
import { kubernetesObstacle, StepFailure } from '../../operations/operation.ts';
import { removeMember } from '../../operations/remove-member.ts';
import { renameMember as renaming } from '../../operations/rename-member.ts';
import { onlineMember } from '../request/ask.ts';
import { openOperation, refuseConflict } from '../request/decide.ts';
import type { Handler } from '../request/handler.ts';
import { invalid, rejected } from '../request/refusal.ts';

/** The effect on Kubernetes, if there is one. @throws Refusal if no member can take over */
function kubernetesEffects(view: ClusterView, node: ViewNode): readonly string[] {
  try {
    return kubernetesObstacle(view, node)
      ? [`move the pods of ${node.name}, without the volumes on its own disk`]
      : [];
  } catch (error) {
    throw error instanceof StepFailure ? rejected(error.reason, error.message) : error;
  }
}

function votersEffects({ nodes }: ClusterView, leaving: ViewNode): readonly string[] {
  const voters = nodes.filter(({ standing }) => standing === 'voter');
  const others = nodes.filter(each => each !== leaving && !isLaptop(each));
  return leavesSingleVoter(voters.length, others.length) ? [problemText('single-voter')] : [];
}

export const leaveCluster: Handler<'LeaveCluster'> = async (admin, { dryRun }) => {
  const { agent } = admin;
  const view = agent.view();
  const node = view.nodes.find(({ id }) => id === view.self.id);
  const others = view.nodes.filter(each => each !== node);
  if (!node || others.length === 0) {
    const { jobs = [] } = await admin.workload();
    return {
      isLast: true,
      effects: [`end the cluster${jobs.length > 0 ? ` and its ${countText(jobs.length, 'job')}` : ''}`],
    };
  }
  const [running] = runningOperations(view, 'remove').filter(each => each.node === node.id);
  if (running) return { operation: running.id, effects: [`wait for the removal of ${node.name}`] };
  if (!others.some(each => isHere(each) && !isEvacuating(each)))
    throw rejected(
      'needed',
      'no other machine can take over: start or resume one, remove those that are lost, or add --force',
    );
  const effects = [
    ...votersEffects(view, node),
    `wait for the running jobs of ${node.name}, and remove it from the cluster`,
    ...kubernetesEffects(view, node),
    ...foldersOn(view, node.name).map(
      each =>
        `make programs that use ${pathOf(each)} wait, until you run "clusterctl home data remove ${each.name}"`,
    ),
  ];
  const disruption = removalDisruption(view, node.id);
  if (disruption?.isPermanent)
    throw rejected('needed', 'no other machine can store the shared folders: let the others leave first');
  if (storageMembers(view).includes(node))
    effects.push(
      disruption
        ? 'move its copy of the shared folders to another machine'
        : 'leave the shared folders with one copy',
    );
  const spec = { name: node.name, waits: true, rotate: [], leaves: true };
  refuseConflict(admin, { kind: 'remove', node: node.id, spec });
  return { effects, operation: dryRun ? 0 : await openOperation(admin, removeMember, node.id, spec) };
};

export const renameMember: Handler<'RenameMember'> = async (admin, { member, name, dryRun }) => {
  const view = admin.agent.view();
  const node = onlineMember(admin, member);
  if (nodeNameFrom(name) !== name || name === 'localhost' || name === 'all')
    throw invalid(
      'bad-name',
      `invalid name "${name}": use up to 63 lowercase letters, digits and "-", as in a host name`,
    );
  const isTaken =
    view.nodes.some(each => each.name === name) ||
    runningOperations(view, 'rename').some(each => each.node !== node.id && each.spec.name === name);
  if (isTaken) throw rejected('name-taken', `a machine is named ${name} already`);
  const isRepeated = runningOperations(view, 'rename').some(
    each => each.node === node.id && each.spec.name === name,
  );
  if (!isRepeated) refuseConflict(admin, { kind: 'rename', node: node.id, spec: { name } });
  const effects = [
    `wait for the running jobs of ${node.name}, and rename it to ${name}. Jobs that ask for the old name cannot start any more`,
    ...kubernetesEffects(view, node),
  ];
  return { effects, operation: dryRun ? 0 : await openOperation(admin, renaming, node.id, { name }) };
};
