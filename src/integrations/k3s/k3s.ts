// The Kubernetes integration: wires up its components and handles requests from other members.

import { service } from '../../model/k3s.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import type { Datastore, Integration } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { fenceIn } from '../../reconcile/fencing.ts';
import type { Kube } from './api/kube-client.ts';
import { hasRole } from './api/member-requests.ts';
import { backupRequests } from './backup/objects.ts';
import { idleReason, k3sCapabilities } from './capabilities.ts';
import { settingsValidator } from './config/settings-check.ts';
import { Coordinator } from './coordinator/coordinator.ts';
import { withdrawK3s } from './datastore/release-role.ts';
import { k3sContinuity, k3sDisruptions, k3sWork } from './leader/availability.ts';
import { decideK3s, forgetRefusal, removalRefusal } from './leader/decide.ts';
import { caSecret, recoverParts, roles, serverToken } from './names.ts';
import { PodShare } from './node/pod-share.ts';
import { Restarts } from './node/restarts.ts';
import { NodeRoles } from './node-roles.ts';
import { operatorRequests } from './operator-requests.ts';
import { holdersOf } from './view.ts';
import { workloadOf } from './workload.ts';

const datastore: Datastore = {
  idleReason,
  forgetRefusal,
  recoverable(view, node) {
    const assignment = holdersOf(view, roles.server).find(each => each.node === node);
    return assignment && { assignment, steps: recoverParts };
  },
};

/** @param kube client for the Kubernetes API on this machine */
export function k3sIntegration(
  {
    dataDir,
    retry,
    counterparts,
    nowMs,
    wallMs,
  }: Pick<Context, 'dataDir' | 'retry' | 'counterparts' | 'nowMs' | 'wallMs'>,
  kube: Kube,
): Integration {
  // Path of this machine's installation record.
  const markFile = `${dataDir}/k3s.json`;
  const fence = fenceIn(`${dataDir}/fencing-k3s.json`);
  const coordinator = new Coordinator(kube, fence, nowMs);
  const nodeRoles = new NodeRoles(
    { counterparts, markFile, restarts: new Restarts(), podShare: new PodShare(dataDir, markFile) },
    kube,
    fence,
    retry,
  );
  return {
    name: service,

    // These secrets are tied to the running cluster. A datastore can be decrypted only with the token that encrypted it, and every server
    // would stop if the certificate authority changed.
    boundSecrets: [serverToken.name, caSecret],
    settings: settingsValidator,
    capabilities: host => k3sCapabilities(host, markFile),
    decide: decideK3s,
    removalDisruption(view, node) {
      const text = removalRefusal(view, node);
      return text === undefined ? undefined : { text, isPermanent: true };
    },
    continuity: k3sContinuity,
    workLeft: k3sWork,
    disruptions: k3sDisruptions,
    datastore,
    withdraw: host => withdrawK3s(host, markFile, wallMs()),
    requests: {
      'k3s.workload': () => workloadOf(kube, wallMs()),
      'k3s.node': (_host, _request, asker) => coordinator.statusOf(asker),
      'k3s.booking': (_host, { name }) => kube.bookingOn(name),
      'k3s.admit': (host, { role }, asker) => coordinator.admit(host, asker, role),
      'k3s.hasRole': async (_host, { token }, asker) => hasRole(nodeRoles.lastView, asker, token),
      ...backupRequests(kube.objects, counterparts),
      ...operatorRequests(markFile, kube.objects, () => {
        if (!nodeRoles.lastView) throw new Error(problemText('agent-starting'));
        return { ...nodeRoles.lastView, nowMs: nowMs(), wallMs: wallMs() };
      }),
    },
    roleGroups: [nodeRoles, coordinator],
  };
}
