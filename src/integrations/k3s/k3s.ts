// The Kubernetes integration: wires up its components and handles requests from other members.

import { service } from '../../model/k3s.ts';
import { type Workload, workloadQuestion } from '../../model/workload.ts';
import type { Integration } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { fenceIn } from '../../reconcile/fencing.ts';
import type { ServiceCommands } from '../../reconcile/service-commands.ts';
import type { Kube } from './api/kube-client.ts';
import { hasRole } from './api/member-requests.ts';
import { idleReason, k3sCapabilities } from './capabilities.ts';
import { settingsChecker } from './config/settings-check.ts';
import { Coordinator } from './coordinator/coordinator.ts';
import { withdrawK3s } from './datastore/release-role.ts';
import { k3sHarms, k3sWork } from './leader/availability.ts';
import { decideK3s, forgetHarm, removalHarm } from './leader/decide.ts';
import { caSecret, recoverParts, roles, serverToken } from './names.ts';
import { PodShare } from './node/pod-share.ts';
import { Restarts } from './node/restarts.ts';
import { NodeRoles } from './node-roles.ts';
import { calleesOf, operatorAnswer } from './operator-requests.ts';
import { holdersOf } from './view.ts';

const commands: ServiceCommands = {
  idleReason,
  forgetHarm,
  callees(view, verb, argument) {
    const nodes = calleesOf(view, verb);
    return nodes && { nodes, question: `operator ${verb} ${argument}` };
  },
  recoverable(view, node) {
    const assignment = holdersOf(view, roles.server).find(each => each.node === node);
    return assignment && { assignment, steps: recoverParts };
  },
};

/** @param kube client for the Kubernetes API on this machine */
export function k3sIntegration(
  { dataDir, retry, counterparts, wallMs }: Pick<Context, 'dataDir' | 'retry' | 'counterparts' | 'wallMs'>,
  kube: Kube,
): Integration {
  // Path of this machine's installation record.
  const markFile = `${dataDir}/k3s.json`;
  const fence = fenceIn(`${dataDir}/fencing-k3s.json`);
  const coordinator = new Coordinator(kube, fence, wallMs);
  const nodeRoles = new NodeRoles(
    { counterparts, markFile, restarts: new Restarts(), podShare: new PodShare(dataDir) },
    kube,
    fence,
    retry,
  );
  return {
    name: service,
    keys: [serverToken],
    // These secrets are tied to the running cluster. A datastore can be decrypted only with the token that encrypted it, and every server
    // would stop if the certificate authority changed.
    boundSecrets: [serverToken.name, caSecret],
    settings: settingsChecker,
    capabilities: host => k3sCapabilities(host, markFile),
    decide: decideK3s,
    removalHarm,
    workLeft: k3sWork,
    stopHarms: k3sHarms,
    commands,
    withdraw: host => withdrawK3s(host, markFile, wallMs()),
    async answer(host, question, asker) {
      const view = nodeRoles.lastView;
      const [verb, argument = '', ...rest] = question.split(' ');
      switch (verb) {
        case workloadQuestion:
          return JSON.stringify(await workloadOf(kube));
        case 'node':
          return JSON.stringify(await coordinator.statusOf(asker));
        case 'booking':
          return JSON.stringify(await kube.bookingOn(argument));
        case 'admit':
          return JSON.stringify(await coordinator.admit(host, asker, argument));
        case 'role':
          return JSON.stringify(hasRole(view, asker, Number(argument)));
        case 'operator':
          if (!view) throw new Error('the agent has just started: try again in a moment');
          return JSON.stringify(
            await operatorAnswer(host, { ...view, wallMs: wallMs() }, markFile, [argument, rest.join(' ')]),
          );
        default:
          throw new Error(
            `unknown request "${question}": the member that sent it may be running a newer version of ClusterOS`,
          );
      }
    },
    roleGroups: [nodeRoles, coordinator],
  };
}

/** Lists the Kubernetes nodes and their pods. @throws ServiceError when the Kubernetes API does not respond */
async function workloadOf(kube: Kube): Promise<Partial<Workload>> {
  const nodes = await kube.nodes();
  const kubernetesNodes = await Promise.all(
    nodes.map(async ({ name, ready }) => {
      const pods = (await kube.podsOn(name)).filter(({ kind }) => kind !== 'ended');
      return { name, ready, pods: pods.map(each => `${each.namespace}/${each.name}`).sort() };
    }),
  );
  return { kubernetesNodes };
}
