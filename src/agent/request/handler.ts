// Types for admin API handlers and their context.
import type { handleUnaryCall } from '@grpc/grpc-js';
import type { Workload } from '../../api/gen/clusteros/v1/Workload.ts';
import type { ApiHandlers } from '../../api/proto.ts';
import type { Host } from '../../host/host.ts';
import type { Agent } from '../agent.ts';
import type { Finding } from '../doctor/finding.ts';
import type { ClusterKeys } from '../identity/cluster-keys.ts';
import type { SignIns } from '../identity/sign-ins.ts';
import { changeFollowedMsMax, responseMarginMs } from '../limits.ts';
import type { PeerCalls } from '../peers/calls.ts';
import type { StateCopies } from '../replication/state-copies.ts';
import type { Caller } from './caller.ts';

export interface AdminContext {
  readonly agent: Agent;
  readonly peers: PeerCalls;
  readonly keys: ClusterKeys;
  readonly signIns: SignIns;
  readonly host: Host;
  readonly diagnose: () => AsyncIterable<Finding>;
  readonly copies: StateCopies;
  /** Returns the cluster's current workload. */
  readonly workload: () => Promise<Workload>;
  /** The tag of the cluster's devices; absent if this agent does not use a tailnet. */
  readonly tailnetTag?: string;
  /** Sender of the current request. */
  readonly caller: Caller;
  /** Absent for the agent's own requests, and for a caller without a timeout. */
  readonly deadline?: Deadline;
}

/** How long the sender of a request waits for the reply. */
export interface Deadline {
  /** 0 once the sender has hung up. */
  leftMs(): number;
  /** Tells the sender why the reply is late. Only the first call has an effect. */
  explain(text: string): void;
}

/**
 * How long a handler may wait for its change to take effect, so that the sender still learns what is missing.
 * @param defaultMs applies if the sender has no timeout
 */
export const waitLimitMs = ({ deadline }: Pick<AdminContext, 'deadline'>, defaultMs: number): number =>
  deadline ? Math.min(Math.max(0, deadline.leftMs() - responseMarginMs), changeFollowedMsMax) : defaultMs;

/** Admin API method names, excluding the index signature that gRPC adds. */
export type AdminMethod = keyof {
  [Method in keyof ApiHandlers as string extends Method ? never : Method]: unknown;
};

/**
 * Handles one kind of request. Streaming handlers write their replies to `call`.
 * @throws Refusal
 */
export type Handler<Method extends AdminMethod> =
  ApiHandlers[Method] extends handleUnaryCall<infer Request, infer Reply>
    ? (admin: AdminContext, request: Request) => Promise<Reply>
    : (admin: AdminContext, call: Parameters<ApiHandlers[Method]>[0]) => void;
