// Checks the invariants about voters, removed nodes and role holders (I11, I12, I13, I16).
import assert from 'node:assert/strict';
import type { Entry } from '../../src/election/entry.ts';
import { type Configuration, isQuorum } from '../../src/election/quorum.ts';
import type { Assignment, ClusterState } from '../../src/model/state/cluster-state.ts';
import type { Watched } from './checkers.ts';

export class DecisionChecker {
  /** I11: cluster → the last committed configuration. */
  readonly #configurations = new Map<string, Configuration>();
  /** I13: cluster → the nodes removed from it. */
  readonly #removed = new Map<string, Set<string>>();
  /** I16: cluster, service and role → the newest token, and the entry after which it was seen. */
  readonly #newest = new Map<string, { readonly token: number; readonly index: number }>();
  /** I16: cluster, service, role and token → the holder. */
  readonly #holders = new Map<string, string>();

  /** Call this when a node becomes the leader of a term. @param votes the nodes that have saved a vote for this node */
  led(node: Watched, term: number, votes: ReadonlySet<string>): void {
    const { clusterId } = node.disk.saved;
    const configuration = configurationOf(node);
    assert.ok(
      !this.#removed.get(clusterId)?.has(node.id),
      `I13: ${node.name} leads term ${term} although it was removed`,
    );
    // The founder of a cluster needs no votes.
    if (term === 1) return;
    assert.ok(
      isQuorum(configuration, votes),
      `I12: ${node.name} leads term ${term} with the votes of ${[...votes]}, but the voters are ${configuration.voters}`,
    );
  }

  /** Call this when a node first reports an entry as committed. @param all all nodes, including those that are off */
  committed(clusterId: string, entry: Entry, all: readonly Watched[]): void {
    const holders = all.filter(
      ({ disk }) =>
        disk.saved.clusterId === clusterId &&
        (disk.saved.base.index >= entry.index ||
          disk.saved.entries[entry.index - 1 - disk.saved.base.index]?.term === entry.term),
    );
    const former = this.#configurations.get(clusterId);
    // A configuration applies as soon as it is in the log, so uncommitted configurations count too.
    const inForce = holders.flatMap(({ disk }) =>
      disk.saved.entries
        .slice(Math.max(0, entry.index - 1 - disk.saved.base.index))
        .flatMap(({ payload }) => (payload.kind === 'configuration' ? [payload.configuration] : [])),
    );
    const ids = new Set(holders.map(({ id }) => id));
    // A recovered cluster starts with the configuration of the snapshot it was recovered from. Once a joint configuration is committed, the
    // leader uses the new configuration from memory, before it is on any disk.
    const first = former
      ? [former, { ...former, outgoing: [] }]
      : holders.map(({ disk }) => disk.saved.base.configuration);
    const isHeld = [...first, ...inForce].some(each => isQuorum(each, ids));
    assert.ok(
      isHeld,
      `I12: entry ${entry.index} counts as committed, but only ${holders.map(({ name }) => name)} hold it`,
    );
    if (entry.payload.kind !== 'configuration') return;
    const next = entry.payload.configuration;
    if (former) this.#follows(former, next, entry.index);
    this.#configurations.set(clusterId, next);
  }

  /**
   * Call this when a node first reaches the state after entry `index`. Later calls can have a lower index, because some nodes are behind.
   */
  state(clusterId: string, index: number, { removed, assignments }: ClusterState): void {
    const gone = this.#removed.get(clusterId) ?? new Set();
    this.#removed.set(clusterId, gone);
    for (const id of Object.keys(removed)) gone.add(id);
    const exclusive = assignments.filter(each => each.exclusive);
    for (const assignment of exclusive) {
      const name = `${assignment.service} ${assignment.role}`;
      const count = exclusive.filter(
        ({ service, role }) => service === assignment.service && role === assignment.role,
      ).length;
      assert.equal(count, 1, `I16: ${name} has ${count} holders`);
      this.#holdsToken(`${clusterId}/${name}`, index, assignment);
    }
  }

  #holdsToken(key: string, index: number, { service, role, token, node }: Assignment): void {
    const name = `${service} ${role}`;
    const holder = this.#holders.get(`${key}/${token}`) ?? node;
    assert.equal(node, holder, `I16: token ${token} of ${name} has two holders`);
    this.#holders.set(`${key}/${token}`, node);
    const newest = this.#newest.get(key) ?? { token, index };
    const grows = index >= newest.index ? token >= newest.token : token <= newest.token;
    assert.ok(
      grows,
      `I16: the token of ${name} is ${token} after entry ${index}, but ${newest.token} after entry ${newest.index}`,
    );
    if (index >= newest.index) this.#newest.set(key, { token, index });
  }

  /** I11: the log of a leader contains at most one uncommitted configuration change. */
  changing({ name, disk }: Watched, applied: number): void {
    const { base, entries } = disk.saved;
    const open = entries
      .slice(Math.max(0, applied - base.index))
      .filter(({ payload }) => payload.kind === 'configuration');
    assert.ok(open.length <= 1, `I11: ${name} has ${open.length} configuration changes under way`);
  }

  /** I11: every quorum of one configuration overlaps with every quorum of the next. */
  #follows(former: Configuration, next: Configuration, index: number): void {
    const same = (a: readonly string[], b: readonly string[]) =>
      a.length === b.length && a.every(id => b.includes(id));
    const enters = former.outgoing.length === 0 && same(next.outgoing, former.voters);
    const ends = next.outgoing.length === 0 && same(next.voters, former.voters);
    const repeats = same(next.voters, former.voters) && same(next.outgoing, former.outgoing);
    assert.ok(
      enters || ends || repeats,
      `I11: voters changed from ${former.voters} to ${next.voters} (outgoing: ${next.outgoing}) without a joint configuration, at entry ${index}`,
    );
  }
}

/** The configuration in force on a node, according to its disk. */
function configurationOf({ disk }: Watched): Configuration {
  const last = disk.saved.entries.findLast(({ payload }) => payload.kind === 'configuration');
  return last?.payload.kind === 'configuration' ? last.payload.configuration : disk.saved.base.configuration;
}
