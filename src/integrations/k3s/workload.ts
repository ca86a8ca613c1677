// Lists the pods and the services for the page and `clusterctl top`. Everybody sees them, so they have no text that a program in a pod wrote.
import { z } from 'zod';
import { oneLine } from '../../model/one-line.ts';
import type { Pod, Service, Workload } from '../../model/workload.ts';
import type { Kube, KubeNode } from './api/kube-client.ts';
import { metadataShape, objectShape } from './api/objects.ts';
import { userNamespacesLabel } from './names.ts';
import { nameAnnotation } from './tenants/names.ts';

const rowsMax = 300;

const text = z.string().default('');
const cause = z.object({ reason: text, exitCode: z.number().optional() });
const containers = z
  .array(
    z.object({
      ready: z.boolean(),
      restartCount: z.number(),
      state: z.object({ waiting: cause.optional(), terminated: cause.optional() }).prefault({}),
      lastState: z.object({ terminated: cause.optional() }).prefault({}),
    }),
  )
  .default([]);
export const podShape = z.object({
  metadata: metadataShape,
  spec: z.object({ nodeName: text }),
  status: z.object({
    phase: text,
    message: text,
    conditions: z.array(z.object({ type: z.string(), status: z.string(), message: text })).default([]),
    initContainerStatuses: containers,
    containerStatuses: containers,
  }),
});
const warningShape = z.object({
  metadata: z.object({ namespace: text }),
  involvedObject: z.object({ uid: text, name: text }),
  reason: text,
  message: text,
  lastTimestamp: z.string().nullish(),
});
const serviceShape = z.object({
  metadata: metadataShape,
  spec: z.object({
    clusterIP: text,
    ports: z.array(z.object({ port: z.number(), nodePort: z.number().optional() })).default([]),
  }),
});
type Warning = z.infer<typeof warningShape>;

/** A controller tries again at least this often. An older refusal has been fixed, or the controller is gone. */
const refusalLifeMs = 17 * 60_000;
/** The other events quote probes and hooks. */
const harmless = /^(FailedMount|FailedCreatePodSandBox|Failed)$/;

/** The state as kubectl shows it, and why the pod is not running. Pure. */
export function stateOf(
  { metadata, status }: z.infer<typeof podShape>,
  warnings: readonly Warning[],
): Pick<Pod, 'state' | 'why'> {
  const failing = (type: string) =>
    status.conditions.find(each => each.type === type && each.status !== 'True');
  const stuck = [...status.initContainerStatuses, ...status.containerStatuses].find(({ ready }) => !ready);
  const event = warnings.findLast(
    each => each.involvedObject.uid === metadata.uid && harmless.test(each.reason),
  );
  const end = stuck?.state.terminated ?? stuck?.lastState.terminated;
  const ending =
    end && (end.reason === 'OOMKilled' ? 'it ran out of memory' : `it exited with code ${end.exitCode}`);
  if (metadata.deletionTimestamp !== undefined) return { state: 'Terminating', why: '' };
  if (status.phase === 'Running' && !stuck)
    return failing('Ready')
      ? { state: 'NotReady', why: 'its machine does not answer' }
      : { state: 'Running', why: '' };
  const state = stuck?.state.waiting?.reason || (status.phase === 'Running' ? 'NotReady' : status.phase);
  const probe = state === 'NotReady' ? 'its readiness probe fails' : '';
  return {
    state,
    why: oneLine(
      failing('PodScheduled')?.message || status.message || ending || probe || event?.message || '',
    ),
  };
}

/** Names the nodes on which no pod can be root; empty if there are none. Pure. */
export function kernelRemark(nodes: readonly Pick<KubeNode, 'name' | 'labels'>[]): string {
  const old = nodes.filter(({ labels }) => !(userNamespacesLabel in labels)).map(({ name }) => name);
  if (old.length === 0) return '';
  return `Only pods with their owner's IDs run on ${old.join(', ')}: root in a pod needs Linux 6.3 or later.`;
}

/** @throws ServiceError when the Kubernetes API does not respond */
export async function workloadOf(kube: Kube, nowMs: number): Promise<Partial<Workload>> {
  const { list } = kube.objects;
  const [nodes, namespaces, present, events, services] = await Promise.all([
    kube.nodes(),
    list('/api/v1/namespaces', objectShape),
    list('/api/v1/pods?fieldSelector=status.phase!%3DSucceeded', podShape),
    list('/api/v1/events?fieldSelector=type%3DWarning', warningShape),
    list('/api/v1/services', serviceShape),
  ]);
  const warnings = events.toSorted((a, b) => (a.lastTimestamp ?? '').localeCompare(b.lastTimestamp ?? ''));
  const owners = new Map(
    namespaces.map(({ metadata }) => [metadata.name, metadata.annotations[nameAnnotation]]),
  );
  const row = (namespace: string, name: string) => ({
    namespace,
    name: oneLine(name),
    owner: owners.get(namespace) ?? '',
  });
  const pods = present.map((pod): Pod => {
    const restarts = pod.status.containerStatuses.reduce((sum, each) => sum + each.restartCount, 0);
    return {
      ...row(pod.metadata.namespace, pod.metadata.name),
      ...stateOf(pod, warnings),
      node: pod.spec.nodeName,
      restarts,
    };
  });
  // A pod that a policy refuses never exists, and "kubectl apply" of its deployment has reported no error.
  const refusals = warnings
    .filter(
      ({ reason, lastTimestamp }) =>
        reason === 'FailedCreate' && nowMs - Date.parse(lastTimestamp ?? '') < refusalLifeMs,
    )
    .filter(({ metadata, involvedObject }) =>
      pods.every(
        each => each.namespace !== metadata.namespace || !each.name.startsWith(`${involvedObject.name}-`),
      ),
    )
    .map(({ metadata, involvedObject, message }): [string, Pod] => {
      const why = oneLine(message.replace(/^.*(denied request|is forbidden): /s, ''));
      return [
        involvedObject.uid,
        { ...row(metadata.namespace, involvedObject.name), state: 'Refused', why, node: '', restarts: 0 },
      ];
    });
  const host = nodes.find(({ ready }) => ready)?.name;
  const published = services.map(({ metadata, spec }): Service => {
    const inside = /^\d/.test(spec.clusterIP) ? spec.clusterIP : `${metadata.name}.${metadata.namespace}`;
    const addresses = spec.ports
      .slice(0, 8)
      .map(({ port, nodePort }) => (nodePort && host ? `${host}:${nodePort}` : `${inside}:${port}`));
    return {
      ...row(metadata.namespace, metadata.name),
      addresses,
      isOnTailnet: spec.ports.some(each => each.nodePort),
    };
  });
  const isSystem = ({ namespace, name }: Pod | Service) =>
    namespace === 'kube-system' || `${namespace}/${name}` === 'default/kubernetes';
  return {
    problem: kernelRemark(nodes),
    kubernetesNodes: nodes.map(({ name, ready }) => {
      const own = pods.filter(({ node, state }) => node === name && state !== 'Failed');
      return { name, ready, pods: own.map(each => `${each.namespace}/${each.name}`).sort() };
    }),
    pods: [...new Map(refusals).values(), ...pods]
      .filter(each => !isSystem(each) || each.state !== 'Running')
      .toSorted((a, b) => Number(a.state === 'Running') - Number(b.state === 'Running'))
      .slice(0, rowsMax),
    services: published.filter(each => !isSystem(each)).slice(0, rowsMax),
  };
}
