// Decides which pods with volume claims may be scheduled. Kubernetes enforces ReadWriteOnce only for volumes that it attaches, and a folder
// is never attached. So each such pod begins with a scheduling gate, which is lifted by these rules. Pure.

export interface ClaimingPod {
  readonly name: string;
  readonly claims: readonly string[];
  /** Empty until the pod is scheduled. */
  readonly node: string;
  readonly isGated: boolean;
  /** Whether somebody else, such as a queue, also holds it back. If it were released, it would hold its volumes without ever starting. */
  readonly hasOtherGate: boolean;
  readonly isLeaving: boolean;
  /** The only node that its nodeSelector admits; empty if there is none. */
  readonly wantedNode: string;
  /** Whether that is our choice. */
  readonly isPinned: boolean;
  /** Whether the scheduler has found no node for it for a while. */
  readonly isStuck: boolean;
  /** The controller that would replace it. */
  readonly owner?: { readonly kind: string; readonly uid: string };
}

/** One namespace. */
export interface Claiming {
  /** Those that have not ended, the oldest first. */
  readonly pods: readonly ClaimingPod[];
  /** For each claim that exists, whether only one machine may use it. */
  readonly isExclusive: ReadonlyMap<string, boolean>;
  /** `cordoned` is ready, but takes no new pod. A node that is not ready is absent. */
  readonly nodes: ReadonlyMap<string, 'open' | 'cordoned'>;
}

export type Move =
  /** `node` is empty if the scheduler may choose. */
  | { readonly kind: 'release'; readonly pod: string; readonly node: string }
  /** Deletes a pod that has never started. Its controller makes a new one, which waits for its turn. */
  | { readonly kind: 'replace'; readonly pod: string };

export function planMoves({ pods, isExclusive, nodes }: Claiming): readonly Move[] {
  const admitted = pods.filter(({ isGated }) => !isGated);
  const sharing = (pod: ClaimingPod, claims: readonly string[]) =>
    admitted.filter(each => each !== pod && each.claims.some(claim => claims.includes(claim)));
  const holdersFor = (pod: ClaimingPod) =>
    sharing(
      pod,
      pod.claims.filter(claim => isExclusive.get(claim)),
    );

  /** The node to which the pod is released; undefined if it must wait. */
  function placeOf(pod: ClaimingPod): string | undefined {
    if (!pod.claims.every(claim => isExclusive.has(claim))) return undefined;
    // Kubernetes has given such a pod up, but it may still run. It stays in the list until its machine is fenced.
    const isStranded = ({ isLeaving, node }: ClaimingPod) => isLeaving && node !== '' && !nodes.has(node);
    if (sharing(pod, pod.claims).some(isStranded)) return undefined;
    const holders = holdersFor(pod);
    if (holders.length === 0) return '';
    const node = holders[0]?.node ?? '';
    const isTogether = holders.every(each => each.node === node && !each.isLeaving);
    const mayJoin = nodes.get(node) === 'open' && ['', node].includes(pod.wantedNode);
    return isTogether && mayJoin ? node : undefined;
  }

  const moves: Move[] = [];
  const waiting: ClaimingPod[] = [];
  for (const pod of pods.filter(each => each.isGated && !each.isLeaving && !each.hasOtherGate)) {
    const node = placeOf(pod);
    if (node === undefined) waiting.push(pod);
    else {
      moves.push({ kind: 'release', pod: pod.name, node });
      admitted.push(pod);
    }
  }

  /** The pod that it was to join has ended, so any machine would do now. */
  const hasStalePin = (pod: ClaimingPod) => pod.isPinned && holdersFor(pod).every(({ node }) => node === '');
  /** A Deployment keeps a pod that fits nowhere until the corrected one runs. Deleting the pod of a Job would count as its failure. */
  const blocksUpdate = (pod: ClaimingPod) =>
    pod.owner?.kind === 'ReplicaSet' &&
    !pod.isPinned &&
    waiting.some(each => each.owner?.uid !== pod.owner?.uid && holdersFor(each).includes(pod));
  const replaceable = admitted.filter(({ isStuck, isLeaving, owner }) => isStuck && !isLeaving && owner);
  const inTheWay = replaceable.filter(pod => hasStalePin(pod) || blocksUpdate(pod));
  return [...moves, ...inTheWay.map(({ name }): Move => ({ kind: 'replace', pod: name }))];
}
