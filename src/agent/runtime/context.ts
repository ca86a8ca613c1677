// Agent options, and the context shared by the agent's components.
import type { FoundingPolicy } from '../../election/bootstrap.ts';
import type { ElectionInput } from '../../election/messages.ts';
import type { Membership } from '../../membership/membership.ts';
import type { MembershipInput } from '../../membership/messages.ts';
import type { Tags } from '../../model/members.ts';
import type { Controller } from '../../reconcile/controller.ts';
import type { Sealer } from '../identity/sealing.ts';
import type { Changes } from './changes.ts';
import type { Consensus } from './consensus.ts';
import type { Environment } from './environment.ts';
import type { EventLog } from './event-log.ts';
import type { WorkQueue } from './work-queue.ts';

export interface AgentOptions {
  readonly id: string;
  /** Boot epoch. The caller must increment the epoch on disk before it creates the agent. */
  readonly epoch: number;
  readonly name: string;
  /** True if an operator set the name; false if it is the host name. */
  readonly nameIsSet?: boolean;
  readonly clusterName: string;
  readonly version: string;
  /** HOST:PORT on which this node listens for peers. */
  readonly address: string;
  readonly tags: Tags;
  readonly peers: readonly string[];
  readonly bootstrap: FoundingPolicy;
  /** Highest cluster version that this agent supports. Only the simulator sets this option. */
  readonly clusterVersion?: number;
  readonly controllers: readonly Controller[];
  readonly sealer: Sealer;
  /** Called at most once, when the agent cannot continue and the process must exit. */
  readonly onFatal: (error: unknown) => void;
}

export interface AgentContext {
  readonly options: AgentOptions;
  readonly environment: Environment;
  readonly log: EventLog;
  readonly changes: Changes;
  readonly membership: Membership;
  readonly membershipQueue: WorkQueue<MembershipInput>;
  readonly electionQueue: WorkQueue<ElectionInput>;
  readonly consensus: Consensus;
  readonly nameOf: (id: string) => string;
  /** Stops the agent after an unrecoverable error. */
  readonly onFatal: (error: unknown) => void;
}
