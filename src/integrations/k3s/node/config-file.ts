// Renders a machine's k3s configuration file, 10-clusteros.yaml. Settings that must be the same on all servers (docs.k3s.io, cli/server)
// come from the cluster state. k3s reads this file first, and then any files that the operator has added to the same folder. Pure.

import { stringify } from 'yaml';
import type { Share } from '../../../model/division.ts';
import type { K3sSettings, TaintRule } from '../../../model/k3s.ts';
import { hasTags } from '../../../model/tags.ts';
import type { ViewNode } from '../../../model/view.ts';
import { podPidsMax, unreachableToleranceS } from '../limits.ts';
import {
  apiPort,
  files,
  folders,
  memberLabel,
  podGpusComment,
  tagPrefix,
  userNamespacesLabel,
  zoneLabel,
} from '../names.ts';
import { hasUserNamespaces } from '../versions.ts';

export const configMark =
  '# Written by ClusterOS. Changes will be lost. Put your own settings into another file in this folder, such as 90-site.yaml.\n';

/** This member, and the network interface that the member's address is assigned to. */
export interface Place {
  readonly member: ViewNode;
  readonly device: string;
  /** What pods may use; undefined for the whole machine. */
  readonly share?: Share | undefined;
}

export const apiServerFlags: readonly string[] = [
  'feature-gates=MutatingAdmissionPolicy=true',
  'runtime-config=admissionregistration.k8s.io/v1beta1=true',
  `default-unreachable-toleration-seconds=${unreachableToleranceS}`,
  // etcd keeps old versions for up to two intervals. The default is five minutes.
  'etcd-compaction-interval=1m',
];

/** @param joins URL of a server to join, or `cluster-init` for the first server, which creates the cluster */
export function serverConfig(place: Place, settings: K3sSettings, joins: string): string {
  const { ip, name } = place.member;
  return textOf(place, {
    ...(joins === 'cluster-init' ? { 'cluster-init': true } : { server: joins }),
    'token-file': files.serverToken,
    ...common(place, settings),
    'advertise-address': ip,
    'tls-san': [...new Set([ip, name, ...settings.tlsSans])],
    'cluster-cidr': settings.clusterCidr,
    'service-cidr': settings.serviceCidr,
    'cluster-dns': settings.clusterDns,
    'cluster-domain': settings.clusterDomain,
    'flannel-backend': settings.flannelBackend,
    disable: settings.disable,
    'secrets-encryption': settings.secretsEncryption,
    'embedded-registry': settings.embeddedRegistry,
    // /etc/rancher/k3s/k3s.yaml becomes a link into this closed folder. If users could see the file, kubectl would ignore their own.
    'write-kubeconfig': `${folders.data}/server/etc/k3s.yaml`,
    'write-kubeconfig-mode': '0600',
    'kube-apiserver-arg+': apiServerFlags,
    'etcd-snapshot-dir': folders.snapshots,
    'etcd-snapshot-schedule-cron': settings.snapshots.schedule,
    'etcd-snapshot-retention': settings.snapshots.keep,
  });
}

export function agentConfig(place: Place, settings: K3sSettings, server: string): string {
  return textOf(place, { server, 'token-file': files.joinToken, ...common(place, settings) });
}

function common({ member, device }: Place, settings: K3sSettings): Record<string, unknown> {
  const taints = taintsOf(member, settings.taints).map(
    ({ key, value, effect }) => `${key}=${value}:${effect}`,
  );
  return {
    'node-name': member.name,
    'node-ip': member.ip,
    'flannel-iface': device,
    // k3s applies labels and taints only when the node registers. After that, the coordinator updates them.
    'node-label': Object.entries(labelsOf(member)).map(([key, value]) => `${key}=${value}`),
    ...(taints.length === 0 ? {} : { 'node-taint': taints }),
  };
}

const textOf = (place: Place, values: Record<string, unknown>) =>
  configMark + stringify(values) + shareLine(place);

/** "+" adds to the operator's list. The comment is there to restart k3s when the GPUs change sides. */
function shareLine({ member, share }: Place): string {
  if (!share) return '';
  const cores = Math.max(0, (member.facts.cores ?? 0) + (member.facts.spareThreads ?? 0) - share.cores);
  const mib = (member.facts.memoryMib ?? 0) - share.memoryMib;
  return `kubelet-arg+: ["system-reserved=cpu=${cores},memory=${mib}Mi", "pod-max-pids=${podPidsMax}"]${share.gpus ? ` # ${podGpusComment}` : ''}\n`;
}

/** The line of config.yaml that limits the pods to their share of the machine; undefined if there is none. */
export const shareLineOf = (text: string): string | undefined => /^kubelet-arg\+: .*/m.exec(text)?.[0];

/** The URL of the Kubernetes API on a server. */
export const urlOf = (ip: string) => `https://${ip}:${apiPort}`;

/**
 * Returns the URL of the server to join, or `cluster-init` if the configuration tells k3s to create the cluster. Once the server is an etcd
 * member, k3s ignores both settings.
 */
export function joinLineOf(text: string): string | undefined {
  return /^cluster-init: true$/m.test(text) ? 'cluster-init' : /^server: (\S+)$/m.exec(text)?.[1];
}

/**
 * Returns only the settings that require a k3s restart when they change. Omits the server to join and the node's labels and taints, because
 * k3s uses them only once.
 */
export function restartSettingsOf(text: string): string {
  // List entries follow their key on indented lines.
  return text.replace(/^(server|cluster-init|node-label|node-taint):.*\n( .*\n)*/gm, '');
}

/** Returns the labels for a member's Node: its ID, hardware and tags. Omits labels whose key or value Kubernetes would reject. */
export function labelsOf({
  id,
  facts,
  tags,
}: Pick<ViewNode, 'id' | 'facts' | 'tags'>): Readonly<Record<string, string>> {
  const labels = [
    [memberLabel, id],
    [zoneLabel, tags.site],
    [userNamespacesLabel, hasUserNamespaces(facts.kernel) ? 'true' : undefined],
    ['clusteros.io/gpus', facts.gpuCount?.toString()],
    ...(facts.gpus ?? []).map(({ vendor }) => [`clusteros.io/gpu-${vendor}`, 'true']),
    ...Object.entries(tags).map(([key, value]) => [`${tagPrefix}${key}`, value]),
  ];
  const valid = /^([A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$/;
  return Object.fromEntries(
    // A missing value counts as invalid.
    labels.filter(([key = '', value = '-']) => valid.test(key.replace(/^[^/]+\//, '')) && valid.test(value)),
  );
}

/** The taint rules that match a member's tags. */
export function taintsOf(
  { tags }: Pick<ViewNode, 'tags'>,
  rules: readonly TaintRule[],
): readonly TaintRule[] {
  return rules.filter(rule => hasTags({ tags }, rule.tags));
}
