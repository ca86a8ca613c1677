// Puts a scheduling gate on each new pod with a volume claim, and lifts it as plan.ts says (kubernetes.io, "Pod Scheduling Readiness").
import { z } from 'zod';
import { ageMsOf, type Clocks } from '../../../model/time.ts';
import { onStatus } from '../api/https.ts';
import { volumesShape } from '../api/kube-client.ts';
import { type Manifest, metadataShape, type Objects } from '../api/objects.ts';
import { hostLabel, pinAnnotation } from '../names.ts';
import { mutating, set, writes } from '../tenants/cel.ts';
import { type Claiming, type ClaimingPod, type Move, planMoves } from './plan.ts';

const gate = 'clusteros.io/volumes';
/** The scheduler tries again within seconds when room becomes free. */
const stuckMs = 30_000;

const gates = 'object.spec.?schedulingGates.orValue([])';

/** A pod that names its node cannot have a gate. Only an administrator may create one. */
export const gatePolicy = (): readonly Manifest[] =>
  mutating('volume-gates', {
    requests: [writes('', ['pods'], ['CREATE'])],
    isEverywhere: true,
    when: `object.spec.?volumes.orValue([]).exists(v, has(v.persistentVolumeClaim)) &&
      object.spec.?nodeName.orValue('') == '' && !${gates}.exists(each, each.name == '${gate}')`,
    patches: [
      `${set('/spec/schedulingGates', '[]', '!has(object.spec.schedulingGates)')} + ${set('/spec/schedulingGates/-', `{'name': '${gate}'}`)}`,
    ],
  });

const condition = z.object({
  type: z.string(),
  status: z.string(),
  reason: z.string().default(''),
});
const podShape = z.object({
  metadata: metadataShape.extend({
    creationTimestamp: z.string(),
    resourceVersion: z.string(),
    ownerReferences: z
      .array(z.object({ kind: z.string(), uid: z.string(), controller: z.boolean().default(false) }))
      .default([]),
  }),
  spec: z.object({
    volumes: volumesShape,
    nodeName: z.string().default(''),
    nodeSelector: z.record(z.string(), z.string()).default({}),
    schedulingGates: z.array(z.object({ name: z.string() })).default([]),
  }),
  status: z.object({ conditions: z.array(condition).default([]) }),
});
type Pod = z.infer<typeof podShape>;
const claimShape = z.object({
  metadata: metadataShape,
  spec: z.object({ accessModes: z.array(z.string()).default([]) }),
});
const nodeShape = z.object({
  metadata: metadataShape,
  spec: z.object({ unschedulable: z.boolean().default(false) }),
  status: z.object({ conditions: z.array(condition).default([]) }),
});

function claimingPod({ metadata, spec, status }: Pod, clocks: Clocks): ClaimingPod {
  const owner = metadata.ownerReferences.find(({ controller }) => controller);
  const isUnschedulable = status.conditions.some(({ reason }) => reason === 'Unschedulable');
  return {
    name: metadata.name,
    claims: spec.volumes.flatMap(each => each.persistentVolumeClaim?.claimName ?? []),
    node: spec.nodeName,
    isGated: spec.schedulingGates.some(({ name }) => name === gate),
    hasOtherGate: spec.schedulingGates.some(({ name }) => name !== gate),
    isLeaving: metadata.deletionTimestamp !== undefined,
    wantedNode: spec.nodeSelector[hostLabel] ?? '',
    isPinned: pinAnnotation in metadata.annotations,
    isStuck:
      spec.nodeName === '' &&
      isUnschedulable &&
      ageMsOf(clocks, Date.parse(metadata.creationTimestamp)) >= stuckMs,
    ...(owner && { owner }),
  };
}

const unended = 'status.phase!%3DSucceeded,status.phase!%3DFailed';

/** The namespaces in which a pod waits for us. Usually, this is the only request of a pass. @throws ServiceError */
export async function waitingNamespaces(objects: Objects, clocks: Clocks): Promise<readonly string[]> {
  const unscheduled = await objects.list(`/api/v1/pods?fieldSelector=spec.nodeName%3D,${unended}`, podShape);
  const waits = ({ isGated, isPinned }: ClaimingPod) => isGated || isPinned;
  const waiting = unscheduled.filter(each => waits(claimingPod(each, clocks)));
  return [...new Set(waiting.map(({ metadata }) => metadata.namespace))];
}

async function readyNodes(objects: Objects): Promise<Claiming['nodes']> {
  const isReady = ({ type, status }: z.infer<typeof condition>) => type === 'Ready' && status === 'True';
  const ready = (await objects.list('/api/v1/nodes', nodeShape)).filter(({ status }) =>
    status.conditions.some(isReady),
  );
  return new Map(
    ready.map(({ metadata, spec }) => [metadata.name, spec.unschedulable ? 'cordoned' : 'open']),
  );
}

/** @throws ServiceError */
export async function keepGates(objects: Objects, namespace: string, clocks: Clocks): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}`;
  const [pods, claims, nodes] = await Promise.all([
    objects.list(`${path}/pods?fieldSelector=${unended}`, podShape),
    objects.list(`${path}/persistentvolumeclaims`, claimShape),
    readyNodes(objects),
  ]);
  const isExclusive = (modes: readonly string[]) =>
    modes.includes('ReadWriteOnce') && !modes.includes('ReadWriteMany');
  const moves = planMoves({
    pods: pods
      .toSorted((a, b) => a.metadata.creationTimestamp.localeCompare(b.metadata.creationTimestamp))
      .map(each => claimingPod(each, clocks)),
    isExclusive: new Map(claims.map(({ metadata, spec }) => [metadata.name, isExclusive(spec.accessModes)])),
    nodes,
  });
  const byName = new Map(pods.map(each => [each.metadata.name, each]));
  for (const move of moves) {
    const pod = byName.get(move.pod);
    // The next pass sees a pod that has changed or gone meanwhile.
    if (pod)
      await carryOut(objects, pod, move).catch(onStatus(409, undefined)).catch(onStatus(404, undefined));
  }
}

async function carryOut(objects: Objects, { metadata, spec }: Pod, move: Move): Promise<void> {
  const { namespace, name, resourceVersion } = metadata;
  const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
  if (move.kind === 'replace') return await objects.remove(path);
  const pins = move.node !== '' && !(hostLabel in spec.nodeSelector);
  await objects.request(`PATCH ${path}`, {
    metadata: { resourceVersion, ...(pins && { annotations: { [pinAnnotation]: move.node } }) },
    spec: {
      schedulingGates: spec.schedulingGates.filter(each => each.name !== gate),
      ...(pins && { nodeSelector: { [hostLabel]: move.node } }),
    },
  });
}
