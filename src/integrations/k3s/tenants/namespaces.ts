// Keeps a namespace for each user and each project. Runs on the coordinator.
import { z } from 'zod';
import { storageInUse } from '../../../model/home.ts';
import { settingsIn } from '../../../model/k3s.ts';
import type { Tenant } from '../../../model/namespaces.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { messageOf, ServiceError } from '../../../model/service-error.ts';
import { settingsIn as usersIn } from '../../../model/users.ts';
import type { ClusterView } from '../../../model/view.ts';
import { Waiting } from '../../../reconcile/reconciler.ts';
import { nodeResources } from '../api/booking.ts';
import { onStatus } from '../api/https.ts';
import {
  collectionOf,
  type KubeObject,
  type Manifest,
  metadataShape,
  type Objects,
  objectShape,
} from '../api/objects.ts';
import { userNamespacesLabel } from '../names.ts';
import { accountsPath } from './credentials.ts';
import { tenantsToKeep } from './expiry.ts';
import { fairnessManifests } from './fairness.ts';
import { keepLocalClass } from './local-class.ts';
import {
  accessManifest,
  accountManifests,
  administratorManifests,
  claimManifests,
  namespaceManifest,
  networkManifest,
  viewerManifests,
  volumeNameOf,
} from './manifests.ts';
import {
  administratorAccount,
  managedSelector,
  membersAnnotation,
  nameAnnotation,
  ownerLabel,
  sudoLabel,
} from './names.ts';
import { policyManifests } from './policies.ts';
import { type Allocatable, limitManifests } from './quotas.ts';
import { hasHostIds, isService, mounts, revokeTokens, stopPods } from './revocation.ts';
import { webhookManifest } from './throttle.ts';

/** After this time, all objects are applied again, in case an administrator has changed one. */
const resyncMs = 600_000;

const claimShape = z.object({
  metadata: metadataShape,
  spec: z.object({ volumeName: z.string().default('') }),
});
const nodeShape = nodeResources.extend({
  metadata: metadataShape,
  spec: z.object({ podCIDR: z.string().optional() }),
});

interface Observation {
  readonly namespaces: ReadonlyMap<string, KubeObject['metadata']>;
  readonly accounts: readonly string[];
  readonly claims: readonly z.infer<typeof claimShape>[];
  readonly nodeRanges: readonly string[];
  readonly allocatable: readonly Allocatable[];
  readonly hasUserNamespaces: boolean;
}

export class Namespaces {
  readonly #objects: Objects;
  /** What was applied since the last resync, by path. */
  readonly #applied = new Map<string, string>();
  #resyncAtMs = Number.NEGATIVE_INFINITY;
  #arePoliciesProven = false;

  constructor(objects: Objects) {
    this.#objects = objects;
  }

  /**
   * Resolves with a message for each namespace that has a problem.
   * @param authority the certificate of the servers' CA, in base64
   * @throws Waiting, ServiceError
   */
  async keep(
    view: ClusterView,
    authority: string,
    trustedMs: () => Promise<number | undefined>,
  ): Promise<readonly Problem[]> {
    if (view.nowMs - this.#resyncAtMs >= resyncMs) {
      this.#applied.clear();
      this.#arePoliciesProven = false;
      this.#resyncAtMs = view.nowMs;
    }
    // This throws if the users are unreadable, which matters more than an API server that is down.
    usersIn(view);
    const seen = await this.#observe();
    const tenants = await tenantsToKeep(view, seen.accounts, trustedMs);
    const users = tenants.filter(({ kind }) => kind === 'user');
    for (const name of seen.accounts)
      if (name !== administratorAccount && !users.some(({ namespace }) => namespace === name))
        await this.#objects.remove(`${accountsPath}/${name}`);
    const hasSharedFolders = storageInUse(view) !== 'none';
    await this.#apply([
      ...administratorManifests,
      ...viewerManifests(users),
      ...policyManifests({ hasUserNamespaces: seen.hasUserNamespaces, hasSharedFolders }),
      webhookManifest(authority),
    ]);
    await keepLocalClass(this.#objects, hasSharedFolders);
    const problems: Problem[] = [];
    let waiting: Waiting | undefined;
    // What one user has done to her namespace must not hold up the others.
    const attempt = (namespace: string, work: Promise<void>) =>
      work.catch(error => {
        if (error instanceof Waiting) waiting = error;
        else if (!(error instanceof ServiceError)) throw error;
        else problems.push(newProblem('namespace-incomplete', { namespace, cause: error.message }));
      });
    for (const each of seen.namespaces.values())
      if (ownerLabel in each.labels && !tenants.some(tenant => isOf(tenant, each)))
        await attempt(each.name, this.#close(each));
    for (const tenant of tenants) await attempt(tenant.namespace, this.#open(view, tenant, seen));
    for (const claim of seen.claims) await attempt(claim.metadata.namespace, this.#withdraw(claim, tenants));
    if (waiting) throw waiting;
    return problems;
  }

  async #observe(): Promise<Observation> {
    const { list } = this.#objects;
    const [namespaces, accounts, claims, nodes] = await Promise.all([
      list('/api/v1/namespaces', objectShape),
      list(`${accountsPath}?${managedSelector}`, objectShape),
      list(`/api/v1/persistentvolumeclaims?${managedSelector}`, claimShape),
      list('/api/v1/nodes', nodeShape),
    ]);
    return {
      namespaces: new Map(namespaces.map(({ metadata }) => [metadata.name, metadata])),
      accounts: accounts.map(({ metadata }) => metadata.name),
      claims: claims.filter(({ metadata }) => /^(home$|project-)/.test(metadata.name)),
      nodeRanges: nodes.flatMap(({ spec }) => spec.podCIDR ?? []).sort(),
      allocatable: nodes.map(({ status }) => status.allocatable),
      hasUserNamespaces: nodes.some(({ metadata }) => userNamespacesLabel in metadata.labels),
    };
  }

  /** @param isMissing applies the objects even if they have not changed */
  async #apply(manifests: readonly Manifest[], isMissing = false): Promise<void> {
    for (const each of manifests) {
      const path = `${collectionOf(each)}/${each.metadata.name}`;
      const text = JSON.stringify(each);
      if (!isMissing && this.#applied.get(path) === text) continue;
      await this.#objects.apply(each);
      this.#applied.set(path, text);
    }
  }

  async #open(view: ClusterView, tenant: Tenant, seen: Observation): Promise<void> {
    const { namespace, id, kind } = tenant;
    const present = seen.namespaces.get(namespace);
    if (present && !isOf(tenant, present)) {
      const label = `${ownerLabel}=${id}`;
      throw new ServiceError(newProblem('namespace-foreign', { kind, owner: tenant.name, namespace, label }));
    }
    const members = tenant.members.map(({ uid }) => uid);
    const before = present ? membersOf(present) : [];
    const hasLostSudo = !tenant.hasSudo && present?.labels[sudoLabel] !== undefined;
    if (before.some(uid => !members.includes(uid))) {
      await this.#apply([namespaceManifest(tenant, 'locked', before, hasLostSudo), accessManifest(tenant)]);
      await revokeTokens(this.#objects, namespace);
      // They need new tokens, and she may have a shell in them.
      await stopPods(this.#objects, namespace, isService);
    }
    if (hasLostSudo) {
      await this.#apply([namespaceManifest(tenant, 'open', members, hasLostSudo)]);
      // Even one in a user namespace may have a folder of the machine.
      await stopPods(this.#objects, namespace, () => true);
    }
    const network = networkManifest(tenant, settingsIn(view).clusterCidr, seen.nodeRanges);
    await this.#apply(
      [
        namespaceManifest(tenant, 'open', members),
        ...limitManifests(tenant, seen.allocatable),
        network,
        ...fairnessManifests(namespace),
      ],
      !present,
    );
    if (!tenant.hasSudo) await this.#provePolicies(namespace);
    await this.#apply([accessManifest(tenant)], !present);
    if (kind === 'user') await this.#apply(accountManifests(tenant), !seen.accounts.includes(namespace));
    for (const claim of tenant.claims) {
      if (
        seen.claims.some(({ metadata }) => metadata.namespace === namespace && metadata.name === claim.name)
      )
        continue;
      // A volume still names the UID of an earlier claim.
      const volume = `/api/v1/persistentvolumes/${volumeNameOf(namespace, claim)}`;
      await this.#objects
        .request(`PATCH ${volume}`, { spec: { claimRef: { uid: null } } })
        .catch(onStatus(404, undefined));
      await this.#apply(claimManifests(tenant, claim), true);
    }
  }

  /** Nobody gets a namespace until the API server has accepted an ordinary pod, and refused a dangerous one. @throws Waiting */
  async #provePolicies(namespace: string): Promise<void> {
    if (this.#arePoliciesProven) return;
    const refusalOf = (volumes: readonly object[]) =>
      this.#objects
        .request(`POST /api/v1/namespaces/${namespace}/pods?dryRun=All`, {
          metadata: { generateName: 'probe-' },
          spec: { containers: [{ name: 'probe', image: 'probe' }], volumes },
        })
        .then(() => '', messageOf);
    const dangerous = await refusalOf([{ name: 'files', nfs: { server: 'probe', path: '/' } }]);
    // Her quota or her budget of writes may be used up, but those are checked last.
    const ordinary = (
      await refusalOf([{ name: 'files', persistentVolumeClaim: { claimName: 'probe' } }])
    ).replace(/.*(quota|too much is).*/, '');
    this.#arePoliciesProven = dangerous.includes('ValidatingAdmissionPolicy') && ordinary === '';
    if (!this.#arePoliciesProven)
      throw new Waiting('policies', `waiting for the admission policies. ${ordinary}`);
  }

  /** Stops the pods of a removed user or project. Their objects and volumes stay, and work again if the owner returns. */
  async #close(present: KubeObject['metadata']): Promise<void> {
    const { name: namespace, labels, annotations, deletionTimestamp } = present;
    if (deletionTimestamp !== undefined) return;
    const id = Number(labels[ownerLabel]);
    const name = annotations[nameAnnotation] ?? '';
    const nobody: Tenant = {
      kind: 'user',
      name,
      namespace,
      id,
      gids: [id],
      members: [],
      claims: [],
      hasSudo: false,
      quotaBytes: 0,
    };
    const before = membersOf(present);
    await this.#apply([namespaceManifest(nobody, 'closed', before), accessManifest(nobody)]);
    if (before.length > 0) await revokeTokens(this.#objects, namespace);
    await stopPods(this.#objects, namespace, () => true);
    await this.#apply([namespaceManifest(nobody, 'closed', [])]);
  }

  /** Takes away a folder that the namespace's owner may no longer use. */
  async #withdraw(
    { metadata, spec }: Observation['claims'][number],
    tenants: readonly Tenant[],
  ): Promise<void> {
    const { namespace, name } = metadata;
    const wanted = tenants.find(each => each.namespace === namespace)?.claims ?? [];
    if (wanted.some(each => volumeNameOf(namespace, each) === spec.volumeName)) return;
    // These have the project's group, even if they do not mount its folder.
    if (metadata.deletionTimestamp === undefined) await stopPods(this.#objects, namespace, hasHostIds);
    await this.#objects.remove(`/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`);
    await stopPods(this.#objects, namespace, mounts(name));
  }
}

const isOf = ({ namespace, id }: Tenant, { name, labels }: KubeObject['metadata']) =>
  name === namespace && labels[ownerLabel] === String(id);

const membersOf = ({ annotations }: KubeObject['metadata']) =>
  (annotations[membersAnnotation]?.match(/\d+/g) ?? []).map(Number);
