// The problems of pods, namespaces and the datastore, and the reasons for which a change of Kubernetes is refused.
import { away, k3sOutage, recoveryMs, retryMs } from './causes.ts';
import type { Entries } from './entry.ts';

export const kubernetes = {
  'api-refused': {
    severity: 'error',
    text: '{what} failed: {cause}',
    afterMs: retryMs,
    explainedByAny: k3sOutage,
  },
  'api-unreachable': {
    severity: 'error',
    text: '{what} failed: {cause}',
    afterMs: recoveryMs,
    explainedByAny: k3sOutage,
  },
  'policies-off': {
    severity: 'warning',
    text: 'the network policies do not load, so pods can reach the pods of other users ({line})',
    fix: 'load the kernel modules ip_set, xt_set and xt_NFLOG, and run "systemctl restart {unit}"',
  },
  'sandbox-fails': {
    severity: 'warning',
    text: '{member} cannot start pods ({why})',
    fix: 'see "journalctl -u \'k3s*\'" there',
    explainedBy: away,
  },
  'node-pressure': {
    severity: 'warning',
    text: '{member} cannot start pods ({pressures})',
    fix: 'run "k3s kubectl describe node {member}"',
    explainedBy: away,
  },
  'dns-down': {
    severity: 'warning',
    text: 'pods have no DNS',
    fix: 'run "k3s kubectl -n kube-system describe pods -l k8s-app=kube-dns"',
    subject: '',
    afterMs: 5 * 60_000,
    explainedByAny: ['k3s-down'],
  },
  'pods-unknown': {
    severity: 'warning',
    text: '{why}',
    fix: 'run "clusterctl service show k3s"',
    afterMs: 15 * 60_000,
    explainedByAny: k3sOutage,
  },
  'pods-held': {
    severity: 'progress',
    text: 'pods stay',
    fix: 'run "clusterctl member drain {member} --deadline 10m --requeue" (ends jobs too) or "k3s kubectl delete pod -n NAMESPACE NAME" to delete the remaining pods: {pods}',
  },
  'share-exceeded': {
    severity: 'warning',
    text: 'Kubernetes still books more than its share',
    fix: 'delete the pods that use a GPU here, and write "kubelet-arg+" in your own k3s settings',
    afterMs: recoveryMs,
  },
  'share-pending': {
    severity: 'progress',
    text: 'pods get their full share of the machine when the running jobs have ended',
  },
  'cores-unconfined': { severity: 'warning', text: 'pods can use the cores of jobs: {cause}' },
  'no-gpu-runtime': {
    severity: 'warning',
    text: 'pods cannot use the GPUs yet',
    fix: 'run "clusterctl gpu enable"',
  },
  'writes-unlimited': {
    severity: 'warning',
    text: 'one user could fill the datastore of Kubernetes: {cause}',
    explainedByAny: ['k3s-down'],
  },
  'pods-gated': {
    severity: 'warning',
    text: 'new pods with volume claims do not start: {cause}',
    afterMs: retryMs,
    explainedByAny: ['k3s-down'],
  },
  'namespace-incomplete': {
    severity: 'warning',
    text: 'namespace {namespace}: {cause}',
    explainedByAny: k3sOutage,
  },
  'namespace-foreign': {
    severity: 'warning',
    text: 'it does not belong to the {kind} {owner}',
    fix: 'delete it, or hand it over with "kubectl label --overwrite namespace {namespace} {label}"',
  },
  'name-in-use': {
    severity: 'error',
    text: 'the node {name} {why}',
    fix: 'if that node no longer exists, run "k3s kubectl delete node {name}" on a server',
  },
  'former-node-runs': {
    severity: 'progress',
    text: 'the previous node {name} was removed from the cluster but is still running in Kubernetes',
    fix: 'switch it off',
  },
  'etcd-needs-member': {
    severity: 'progress',
    text: 'cannot remove {name} because etcd would lose quorum',
    fix: 'start the other servers',
  },
  'datastore-not-copied': { severity: 'error', text: 'cannot copy the datastore to {path}: {output}' },
  'no-datastore': {
    severity: 'error',
    text: 'this server has no datastore for this cluster',
    fix: 'choose another server with "clusterctl k3s recover"',
  },
  'no-snapshot': {
    severity: 'error',
    text: 'snapshot {snapshot} not found on this server',
    fix: 'run "clusterctl k3s snapshot list"',
  },
  'snapshot-of-other-cluster': {
    severity: 'error',
    text: 'snapshot {snapshot} belongs to another Kubernetes cluster, or predates "clusterctl k3s forget": its server token does not match',
  },
  'no-k3s-roles': {
    severity: 'refusal',
    text: 'the leader has not assigned any roles yet',
    fix: 'run "clusterctl operations" to see its progress',
  },
  'server-founding': {
    severity: 'refusal',
    text: '{member} is creating the Kubernetes cluster',
    fix: 'wait until "clusterctl operations" shows that it is done',
  },
  'only-datastore': {
    severity: 'refusal',
    text: '{member} is the only Kubernetes server and holds the only copy of the datastore',
    fix: 'add another server first (setting "servers" in "clusterctl config edit")',
  },
  'still-a-server': {
    severity: 'refusal',
    text: '{member} is a Kubernetes server',
    fix: 'remove that role first ("roles: {roles}" in "clusterctl config edit")',
  },
  'removal-needs-quorum': {
    severity: 'refusal',
    text: 'Kubernetes has lost quorum and cannot remove {member}',
    fix: 'start the other servers, or run "clusterctl k3s recover"',
  },
  'still-running': {
    severity: 'refusal',
    text: 'Kubernetes is still running on {names}',
    fix: 'run "clusterctl k3s forget" only if the Kubernetes cluster cannot be recovered',
  },
  'snapshot-name-invalid': {
    severity: 'refusal',
    text: 'invalid snapshot name',
    fix: 'use lowercase letters, digits and "-"',
  },
  'volumes-folder-foreign': {
    severity: 'warning',
    text: 'cannot use {folder} for Kubernetes because it belongs to another user',
    fix: 'remove the folder',
  },
} as const satisfies Entries;
