// Gives each namespace a few of the API server's 600 seats (kubernetes.io, "API Priority and Fairness"). That bounds the memory for its
// requests, and the work of the webhook. They are its own, because a request keeps its seat for as long as its client likes. Pure.
import type { Manifest } from '../api/objects.ts';
import { manifestOf } from './manifests.ts';
import { accountsNamespace, ownName } from './names.ts';

const version = 'flowcontrol.apiserver.k8s.io/v1';
const all = ['*'];
const everything = {
  resourceRules: [{ verbs: all, apiGroups: all, resources: all, namespaces: all, clusterScope: true }],
  nonResourceRules: [{ verbs: all, nonResourceURLs: all }],
};
const limited = {
  // Kubernetes' own levels have 245 together.
  nominalConcurrencyShares: 1,
  borrowingLimitPercent: 100,
  limitResponse: { type: 'Queue', queuing: { queues: 8, handSize: 2, queueLengthLimit: 50 } },
};

/** For the user who has this namespace, and for all service accounts in it. */
export function fairnessManifests(namespace: string): readonly Manifest[] {
  const name = `${ownName}-${namespace}`;
  const subjects = [
    { kind: 'ServiceAccount', serviceAccount: { namespace: accountsNamespace, name: namespace } },
    { kind: 'ServiceAccount', serviceAccount: { namespace, name: '*' } },
  ];
  return [
    manifestOf(version, 'PriorityLevelConfiguration', name, { spec: { type: 'Limited', limited } }),
    manifestOf(version, 'FlowSchema', name, {
      spec: {
        priorityLevelConfiguration: { name },
        // The schema for all other service accounts has 9000.
        matchingPrecedence: 8000,
        distinguisherMethod: { type: 'ByUser' },
        rules: [{ subjects, ...everything }],
      },
    }),
  ];
}
