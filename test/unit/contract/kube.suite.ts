// Contract of `Kube`: the tests that the real Kubernetes client and the in-memory fake must both pass.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Kube, KubePod } from '../../../src/integrations/k3s/api/kube-client.ts';
import { ServiceError } from '../../../src/model/service-error.ts';
import { waitFor } from '../../harness/wait-for.ts';

export type PodKind = 'replica' | 'bare' | 'daemon' | 'static' | 'ended';

/** Real Kubernetes controllers check nodes and pods only about every 40 seconds. */
const controllersTimeoutMs = 180_000;

/** A cluster with two servers and one agent, all ready. */
export interface KubeFixture {
  readonly kube: Kube;
  /** Name of the first server, to which the client connects. */
  readonly server: string;
  readonly second: string;
  readonly worker: string;
  /**
   * Runs a pod on the worker, or adds a finished pod if `what` is `ended`. Resolves with the name of the pod, which can differ from `name`,
   * because a controller chooses the names of its pods.
   * @param budget name of a disruption budget that blocks the eviction of the pod until `allow` is called
   */
  addPod(name: string, what: PodKind, budget?: string): Promise<string>;
  /** Pod kinds that this fixture cannot create. */
  readonly lacks?: readonly PodKind[];
  allow(budget: string): Promise<void>;
  /** Returns whether the cluster has a node password for this node. */
  knows(node: string): Promise<boolean>;
  /** Adds an etcd member that never starts. Resolves with the ID of the member. */
  addMember(as: 'learner' | 'voter'): Promise<string>;
  /** Stops the worker's kubelet. */
  silence(): Promise<void>;
  /** Kills the second server, so that etcd loses its majority. */
  loseMajority(): Promise<void>;
  /** Kills the first server too. */
  loseAll(): Promise<void>;
  dispose(): Promise<void>;
}

/** Declares a test that uses the shared cluster. */
type Declare = (title: string, run: (fixture: KubeFixture) => Promise<void>) => void;

/** Declares the suite. Its tests share one cluster and run in order. @param makeFixture called once, in the first test */
export function kubeSuite(name: string, makeFixture: () => Promise<KubeFixture>): void {
  let made: Promise<KubeFixture> | undefined;
  const declare: Declare = (title, run) =>
    test(`${name}: ${title}`, async () => {
      made ??= makeFixture();
      await run(await made);
    });
  after(async () => await (await made)?.dispose());
  nodeTests(declare);
  podTests(declare);
  controlPlaneTests(declare);
  nodeRemovalTests(declare);
  outageTests(declare);
}

function nodeTests(declare: Declare): void {
  declare('nodes have a name, lease and ready state', async each => {
    const { kube, server, second, worker } = each;
    const all = await kube.nodes();
    assert.deepEqual(all.map(node => node.name).sort(), [second, server, worker].sort());
    for (const node of all) {
      assert.deepEqual([node.ready, node.why, node.unschedulable], [true, '', false]);
      assert.ok(node.leaseAgeMs >= 0 && node.leaseAgeMs < 30_000);
    }
    assert.equal((await kube.node(worker))?.name, worker);
    assert.equal(await kube.node('nobody'), undefined);
  });

  declare(
    'changeNode sets labels and annotations, removes those set to null, and keeps the others',
    async fixture => {
      const { kube, worker } = fixture;
      const before = await kube.node(worker);
      await kube.changeNode(worker, {
        labels: { 'tag.clusteros.io/site': 'north', two: '2' },
        annotations: { 'clusteros.io/drain': 'fans', own: '{"a":1}' },
      });
      await kube.changeNode(worker, {
        labels: { two: null, three: '3' },
        annotations: { own: null, never: null },
      });
      const node = await kube.node(worker);
      assert.deepEqual(node?.labels, { ...before?.labels, 'tag.clusteros.io/site': 'north', three: '3' });
      assert.deepEqual(node?.annotations, { ...before?.annotations, 'clusteros.io/drain': 'fans' });
      assert.equal(node?.unschedulable, false);
    },
  );

  declare(
    'changeNode replaces the taints, and cordons and uncordons a node independently of them',
    async fixture => {
      const { kube, worker } = fixture;
      const own = async () => (await kube.node(worker))?.taints.filter(({ key }) => key.startsWith('own'));
      const taint = { key: 'own.example/far', value: 'yes', effect: 'NoSchedule' };
      await kube.changeNode(worker, {
        taints: [taint, { key: 'own', value: '', effect: 'PreferNoSchedule' }],
      });
      assert.deepEqual(await own(), [taint, { key: 'own', value: '', effect: 'PreferNoSchedule' }]);
      await kube.changeNode(worker, { unschedulable: true });
      assert.deepEqual([(await kube.node(worker))?.unschedulable, (await own())?.length], [true, 2]);
      await kube.changeNode(worker, { taints: [taint] });
      assert.deepEqual([(await kube.node(worker))?.unschedulable, await own()], [true, [taint]]);
      await kube.changeNode(worker, { unschedulable: false, taints: [] });
      assert.deepEqual([(await kube.node(worker))?.unschedulable, await own()], [false, []]);
      assert.equal((await kube.node(worker))?.labels.three, '3', 'labels are unchanged');
    },
  );

  declare('a change of an unknown node fails with a clear message', async ({ kube }) => {
    await assert.rejects(kube.changeNode('nobody', { unschedulable: true }), (error: unknown) => {
      assert.ok(error instanceof ServiceError);
      assert.equal(error.reason, 'api-refused');
      assert.match(error.message, /nodes "nobody" not found$/);
      return true;
    });
  });
}

const podsOf = async ({ kube, worker }: KubeFixture) =>
  new Map(
    (await kube.podsOn(worker))
      .filter(({ namespace }) => namespace === 'default')
      .map(each => [each.name, each]),
  );
const podOf = async (fixture: KubeFixture, pod: string): Promise<KubePod> => {
  const found = (await podsOf(fixture)).get(pod);
  assert.ok(found, `${pod} is there`);
  return found;
};
const untilGone = async (fixture: KubeFixture, { uid, name: pod }: KubePod) =>
  await waitFor(async () => ![...(await podsOf(fixture)).values()].some(each => each.uid === uid), {
    what: `${pod} to be gone`,
    timeoutMs: controllersTimeoutMs,
  });

function podTests(declare: Declare): void {
  let web = '';
  declare('podsOn classifies pods by what a drain does to them', async fixture => {
    const { kube, server } = fixture;
    const wanted: [string, string, boolean][] = [];
    for (const [name, what, kind, budget] of [
      ['web', 'replica', 'movable', 'web'],
      ['lone', 'bare', 'bare', undefined],
      ['log', 'daemon', 'bound', undefined],
      ['fixed', 'static', 'bound', undefined],
      ['over', 'ended', 'ended', undefined],
    ] as const)
      if (!fixture.lacks?.includes(what))
        wanted.push([await fixture.addPod(name, what, budget), kind, false]);
    web = wanted[0]?.[0] ?? '';
    const kinds = [...(await podsOf(fixture)).values()].map(pod => [pod.name, pod.kind, pod.leaving]).sort();
    assert.deepEqual(kinds, wanted.sort());
    assert.ok((await kube.podsOn(server)).every(({ namespace }) => namespace !== 'default'));
    assert.deepEqual(await kube.podsOn('nobody'), []);
  });

  declare('a disruption budget blocks an eviction but not a deletion', async fixture => {
    const { kube } = fixture;
    const pod = await podOf(fixture, web);
    // Cordon the node, so that the pod's controller does not create the replacement on this node.
    await kube.changeNode(fixture.worker, { unschedulable: true });
    assert.equal(await kube.evict(pod), false);
    assert.deepEqual(await podOf(fixture, web), pod);
    await fixture.allow('web');
    assert.equal(await kube.evict(pod), true);
    await untilGone(fixture, pod);
    assert.equal(await kube.evict(pod), true, 'the eviction of a missing pod succeeds');
    const db = await podOf(fixture, await fixture.addPod('db', 'bare', 'db'));
    assert.equal(await kube.evict(db), false);
    await kube.deletePod(db);
    await untilGone(fixture, db);
    await kube.deletePod(db);
  });
}

function controlPlaneTests(declare: Declare): void {
  declare('readyz returns no problem when the API is ready', async ({ kube }) => {
    assert.equal(await kube.readyz(), undefined);
  });

  declare('etcdMembers lists the members, named after their nodes', async ({ kube, server, second }) => {
    const members = await kube.etcdMembers();
    assert.equal(members.length, 2);
    for (const node of [server, second]) {
      const own = members.find(({ name }) => new RegExp(`^${node}-[0-9a-f]{8}$`).test(name));
      assert.equal(own?.isLearner, false);
      assert.match(own?.id ?? '', /^\d{1,20}$/);
    }
    assert.equal(new Set(members.map(({ id }) => id)).size, 2);
  });

  declare(
    'a learner that never started is listed and can be removed, and removing it twice is not an error',
    async each => {
      const { kube } = each;
      const before = await kube.etcdMembers();
      const id = await each.addMember('learner');
      assert.deepEqual(
        (await kube.etcdMembers()).filter(member => !before.some(known => known.id === member.id)),
        [{ id, name: '', isLearner: true }],
      );
      await kube.removeEtcdMember(id);
      assert.deepEqual(await kube.etcdMembers(), before);
      await kube.removeEtcdMember(id);
      await kube.removeEtcdMember('1');
      assert.deepEqual(await kube.etcdMembers(), before);
    },
  );

  declare(
    'if one voter has never started, etcd removes this voter, but refuses to remove a working member',
    async each => {
      const { kube, second } = each;
      const before = await kube.etcdMembers();
      const id = await each.addMember('voter');
      const working = before.find(({ name }) => name.startsWith(`${second}-`));
      await assert.rejects(kube.removeEtcdMember(working?.id ?? ''), (error: unknown) => {
        assert.ok(error instanceof ServiceError);
        assert.match(error.message, /etcdserver: re-configuration failed due to not enough started members$/);
        assert.deepEqual([error.reason, error.isPermanent, error.hasWaited], ['api-refused', false, true]);
        return true;
      });
      assert.equal((await kube.etcdMembers()).length, 3);
      await kube.removeEtcdMember(id);
      assert.deepEqual(await kube.etcdMembers(), before);
    },
  );
}

function nodeRemovalTests(declare: Declare): void {
  declare(
    'after the kubelet of a node has stopped, the node is no longer ready, and its lease gets older',
    async fixture => {
      const { kube, worker } = fixture;
      await fixture.silence();
      await waitFor(async () => (await kube.node(worker))?.ready === false, {
        what: 'the node to be not ready',
        timeoutMs: controllersTimeoutMs,
      });
      const node = await kube.node(worker);
      assert.match(node?.why ?? '', /Kubelet stopped posting/i);
      assert.ok((node?.leaseAgeMs ?? 0) > 2000, `${node?.leaseAgeMs} ms`);
      const listed = (await kube.nodes()).find(each => each.name === worker);
      assert.ok((listed?.leaseAgeMs ?? 0) > 2000);
    },
  );

  declare('deleteNodePassword deletes the password of a node and ignores a missing one', async fixture => {
    const { kube, worker } = fixture;
    assert.equal(await fixture.knows(worker), true);
    await kube.deleteNodePassword(worker);
    assert.equal(await fixture.knows(worker), false);
    await kube.deleteNodePassword(worker);
    await kube.deleteNodePassword('nobody');
    assert.equal((await kube.node(worker))?.name, worker, 'the node still exists');
  });

  declare('deleteNode deletes a node with its pods and ignores a missing node', async fixture => {
    const { kube, worker, server } = fixture;
    await kube.deleteNode(worker);
    await kube.deleteNode(worker);
    // k3s sets a finalizer, so the node exists until k3s has cleaned up.
    await waitFor(async () => (await kube.node(worker)) === undefined, {
      what: 'the node to be deleted',
      timeoutMs: controllersTimeoutMs,
    });
    await kube.deleteNode(worker);
    await waitFor(async () => (await kube.podsOn(worker)).length === 0, {
      what: 'its pods to be deleted',
      timeoutMs: controllersTimeoutMs,
    });
    assert.ok((await kube.nodes()).some(each => each.name === server));
  });
}

const everything = (kube: Kube, node: string): Readonly<Record<string, () => Promise<unknown>>> => {
  const pod = { namespace: 'default', name: 'x', uid: 'x', kind: 'bare', leaving: false } as const;
  return {
    nodes: () => kube.nodes(),
    node: () => kube.node(node),
    podsOn: () => kube.podsOn(node),
    evict: () => kube.evict(pod),
    deletePod: () => kube.deletePod(pod),
    changeNode: () => kube.changeNode(node, { labels: { late: 'yes' } }),
    deleteNode: () => kube.deleteNode('nobody'),
    deleteNodePassword: () => kube.deleteNodePassword('nobody'),
    etcdMembers: () => kube.etcdMembers(),
    removeEtcdMember: () => kube.removeEtcdMember('1'),
  };
};
const isUnreachable = (what: string) => (error: unknown) => {
  assert.ok(error instanceof ServiceError, `${what}: ${error}`);
  assert.deepEqual(
    [error.reason, error.isPermanent, error.hasWaited],
    ['api-unreachable', false, true],
    `${what}: ${error.message}`,
  );
  assert.ok(!error.message.includes('\n'));
  return true;
};

function outageTests(declare: Declare): void {
  declare('without an etcd majority, calls fail instead of returning stale data', async fixture => {
    const { kube, server } = fixture;
    await fixture.loseMajority();
    const { etcdMembers, removeEtcdMember, changeNode, nodes } = everything(kube, server);
    const asked = Object.entries({ etcdMembers, removeEtcdMember, changeNode, nodes });
    await Promise.all(
      asked.map(async ([what, ask]) => await assert.rejects(ask ?? assert.fail, isUnreachable(what))),
    );
  });

  declare('without any server, every call fails with the reason api-unreachable', async fixture => {
    const { kube, server } = fixture;
    await fixture.loseAll();
    const asked = Object.entries({ ...everything(kube, server), readyz: () => kube.readyz() });
    for (const [what, ask] of asked) await assert.rejects(ask, isUnreachable(what));
  });
}
