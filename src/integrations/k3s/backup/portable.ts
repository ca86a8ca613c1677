// Decides which objects belong into a backup, and removes what ties them to one cluster. Pure.
import { z } from 'zod';
import type { KubeObject, Manifest } from '../api/objects.ts';
import { hostLabel, pinAnnotation } from '../names.ts';
import { accountsNamespace, managedBy } from '../tenants/names.ts';

const transient =
  `nodes events endpoints leases csinodes csistoragecapacities volumeattachments ipaddresses servicecidrs
  certificatesigningrequests resourceslices flowschemas prioritylevelconfigurations`.split(/\s+/);

/** Whether a kind describes the machines or the moment. @param group empty for the core group */
export const isTransient = (group: string, resource: string): boolean =>
  group === 'k3s.cattle.io' || (/^$|\.k8s\.io$/.test(group) && transient.includes(resource));

const fields = z.record(z.string(), z.unknown());
const fieldsIn = (value: unknown) => fields.safeParse(value).data ?? {};
const without = (value: unknown, keys: RegExp) =>
  Object.fromEntries(Object.entries(fieldsIn(value)).filter(([key]) => !keys.test(key)));

const localProvisioner = 'rancher.io/local-path';

/** Whether k3s, ClusterOS or a controller creates the object again, or must not. */
function isLeftOut(kind: string, { metadata, status }: KubeObject): boolean {
  const { name, namespace, labels, annotations, ownerReferences, deletionTimestamp } = metadata;
  const controller = ownerReferences.find(each => each.controller)?.kind;
  const { phase, conditions } = fieldsIn(status);
  const hasEnded =
    (kind === 'Pod' && (phase === 'Succeeded' || phase === 'Failed')) ||
    (kind === 'Job' &&
      Array.isArray(conditions) &&
      conditions.some(each => /^(Complete|Failed)$/.test(each.type)));
  return [
    hasEnded,
    deletionTimestamp !== undefined,
    // A claim has data, even if a StatefulSet owns it.
    controller !== undefined && (kind !== 'PersistentVolumeClaim' || controller === 'Pod'),
    Object.entries(managedBy).every(([key, value]) => labels[key] === value),
    [
      'objectset.rio.cattle.io/hash',
      'kubernetes.io/bootstrapping',
      'kube-aggregator.kubernetes.io/automanaged',
    ].some(key => key in labels),
    namespace === accountsNamespace,
    kind === 'ConfigMap' && name === 'kube-root-ca.crt',
    kind === 'EndpointSlice' && namespace === 'default' && name === 'kubernetes',
    namespace === 'kube-system' && /^(k3s|bootstrap-token-|helper-pod-|home-helper-)|\.k3s$/.test(name),
    // Its files are on one machine's disk, and in no backup.
    annotations['pv.kubernetes.io/provisioned-by'] === localProvisioner,
  ].includes(true);
}

const jobLabels = /controller-uid$/;

/** The changes that a kind needs. `spec` is the object's own. */
const adapters: Readonly<Record<string, (spec: Record<string, unknown>, object: KubeObject) => object>> = {
  Pod(spec, { metadata }) {
    const { [hostLabel]: _pin, ...ownSelector } = fieldsIn(spec.nodeSelector);
    const unpinned = pinAnnotation in metadata.annotations && { nodeSelector: ownSelector };
    return { spec: { ...without(spec, /^(nodeName|ephemeralContainers)$/), ...unpinned } };
  },
  // The node ports stay, because people have bookmarked them.
  Service: spec => ({ spec: spec.clusterIP === 'None' ? spec : without(spec, /^clusterIPs?$/) }),
  Secret: (_spec, { type }) => (type === 'kubernetes.io/service-account-token' ? { data: {} } : {}),
  PersistentVolume: spec => ({
    spec: { ...spec, claimRef: spec.claimRef && without(spec.claimRef, /^(uid|resourceVersion)$/) },
  }),
  PersistentVolumeClaim: (spec, { metadata }) =>
    metadata.annotations['volume.kubernetes.io/storage-provisioner'] === localProvisioner
      ? { spec: without(spec, /^volumeName$/) }
      : {},
  Job(spec) {
    if (spec.manualSelector) return {};
    const template = fieldsIn(spec.template);
    const metadata = {
      ...fieldsIn(template.metadata),
      labels: without(fieldsIn(template.metadata).labels, jobLabels),
    };
    return { spec: { ...without(spec, /^selector$/), template: { ...template, metadata } } };
  },
};

/** Returns the object as another cluster can create it; undefined if it does not belong into a backup. */
export function portable(apiVersion: string, kind: string, object: KubeObject): Manifest | undefined {
  if (isLeftOut(kind, object)) return undefined;
  const { name, namespace, labels, annotations, managedFields } = object.metadata;
  const binding =
    /^(pv\.kubernetes\.io\/b(ind|ound)-.*|volume\.kubernetes\.io\/selected-node|kubernetes\.io\/service-account\.uid|clusteros\.io\/follows-volume)$/;
  return {
    ...without(object, /^status$/),
    ...adapters[kind]?.(fieldsIn(object.spec), object),
    apiVersion,
    kind,
    metadata: {
      name,
      ...(namespace && { namespace }),
      labels: kind === 'Job' ? without(labels, jobLabels) : labels,
      annotations: without(annotations, binding),
      managedFields,
    },
  };
}

/** Each kind comes before those that refer to it. A volume must be there before its claim, which would otherwise get an empty one. */
const first =
  `CustomResourceDefinition Namespace PriorityClass RuntimeClass StorageClass PersistentVolume PersistentVolumeClaim
  ServiceAccount Secret ConfigMap ClusterRole Role ClusterRoleBinding RoleBinding NetworkPolicy Service`.split(
    /\s+/,
  );

/** A webhook would refuse everything until its own pod runs. */
export function rankOf({ kind }: Manifest): number {
  if (first.includes(kind)) return first.indexOf(kind);
  return first.length + Number(kind.endsWith('WebhookConfiguration'));
}
