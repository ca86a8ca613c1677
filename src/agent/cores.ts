// Loads the membership core and the election core from disk. The cores must load before the agent starts, because the agent's cluster keys
// and transport are created from their state.

import { Election } from '../election/election.ts';
import { strangerTrustMs } from '../election/limits.ts';
import type { MemberDescription, MemberRecord } from '../membership/member.ts';
import { Membership } from '../membership/membership.ts';
import { type ClusterState, clusterVersionMax } from '../model/state/cluster-state.ts';
import { nodeNameFrom } from '../model/state/command.ts';
import { clusterDescription } from './effects/election-effects.ts';
import { machineFacts } from './machine.ts';
import type { AgentOptions } from './runtime/context.ts';
import type { Environment } from './runtime/environment.ts';
import { usageError } from './start-error.ts';

export type CoreOptions = Omit<AgentOptions, 'sealer'>;

export class Cores {
  readonly membership: Membership;
  readonly election: Election;
  readonly #nowMs: () => number;

  private constructor(membership: Membership, election: Election, nowMs: () => number) {
    this.#nowMs = nowMs;
    this.membership = membership;
    this.election = election;
  }

  /**
   * Loads the Raft log and the member table. The cores' timeouts start running immediately, so the caller must start the agent without
   * delay.
   * @throws StartError if the configured name conflicts with the saved one; LogStoreError if the log is damaged
   */
  static async load(options: CoreOptions, environment: Omit<Environment, 'transport'>): Promise<Cores> {
    const { id, epoch, name, version, address, tags, clusterVersion = clusterVersionMax } = options;
    const saved = await environment.logStore.load();
    const known = await environment.tableStore.load();
    const detected = await detectMachine(options, environment);
    const nowMs = environment.nowMs();
    const random = () => environment.random();
    const election = new Election({ ...options, clusterVersion, saved, random, nowMs });
    checkName(options, election.state);
    const description = {
      name,
      address,
      version,
      tags,
      services: [],
      ...(options.controllers.length > 0 && { observedGeneration: 0 }),
      ...detected,
      ...clusterDescription(election.state),
      clusterId: election.raft.clusterId,
      clusterVersion,
      problems: [],
    };
    const boot = Buffer.from(environment.secretBytes(8)).toString('hex');
    const { seal } = environment;
    const membership = new Membership({ id, epoch, boot, description, known, seal, random, nowMs });
    return new Cores(membership, election, () => environment.nowMs());
  }

  get state(): ClusterState {
    return this.election.state;
  }
  record(id: string): MemberRecord | undefined {
    return this.membership.record(id);
  }
  isAdmitted(id: string): boolean {
    return Object.hasOwn(this.state.nodes, id);
  }
  isRemoved(id: string): boolean {
    return Object.hasOwn(this.state.removed, id);
  }
  /** A node that has missed its leader for long cannot tell. Its vote may be needed by members that it has never heard of. */
  mayBeInvited(id: string): boolean {
    return (
      this.state.approval.nodes.includes(id) ||
      this.election.leaderlessForMs(this.#nowMs()) >= strangerTrustMs
    );
  }
}

/** Detects this machine's hardware and software. */
export async function detectMachine(
  { controllers }: CoreOptions,
  { host }: Pick<Environment, 'host'>,
): Promise<Pick<MemberDescription, 'capabilities' | 'facts'>> {
  const [capabilities, facts] = await Promise.all([
    Promise.all(controllers.map(each => each.capabilities?.(host) ?? [])),
    Promise.all([machineFacts(host), ...controllers.map(each => each.facts?.(host))]),
  ]);
  return { capabilities: capabilities.flat().sort(), facts: Object.assign({}, ...facts) };
}

/** @throws StartError if somebody has changed the configured name, which counts only until the member is admitted */
function checkName({ id, name, nameIsSet = false }: CoreOptions, { nodes }: ClusterState): void {
  const present = nodes[id]?.isRenamed ? undefined : nodes[id]?.name;
  // Ignore a numeric suffix, because the leader appends one if a name is already taken.
  if (!nameIsSet || !present || [present, present.replace(/-\d+$/, '')].includes(nodeNameFrom(name))) return;
  throw usageError(
    `the setting "name" is ${name}, but this machine is already named ${present}. Change the setting back, start the agent, and run "clusterctl member rename ${present} ${nodeNameFrom(name)}"`,
  );
}
