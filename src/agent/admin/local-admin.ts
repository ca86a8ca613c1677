// In-process admin API client for the web server. Returns the same replies that clusterctl receives over the admin socket.
import { AdminError } from '../../api/admin-client.ts';
import type { Event__Output } from '../../api/gen/clusteros/v1/Event.ts';
import type { WorkloadReply__Output } from '../../api/gen/clusteros/v1/WorkloadReply.ts';
import type { HealthSource } from '../../api/health.ts';
import { v1 } from '../../api/proto.ts';
import { wireEvent } from './events.ts';
import type { AdminContext } from './handler.ts';
import { showLeader } from './leader.ts';
import { Refusal } from './refusal.ts';
import { membersOf, operationsOf, statusOf } from './replies.ts';

export interface LocalAdmin extends HealthSource {
  workload(): Promise<WorkloadReply__Output>;
  /** The most recent history entries, oldest first. */
  history(max: number): readonly Event__Output[];
}

const { service } = v1.AdminService;

/** Fills in default values for the fields that a reply omits, as gRPC does for a client. */
function complete<Reply, Output>(
  method: { responseSerialize(reply: Reply): Buffer; responseDeserialize(bytes: Buffer): Output },
  reply: unknown,
): Output {
  return method.responseDeserialize(method.responseSerialize(reply as Reply));
}

export function localAdmin(admin: AdminContext): LocalAdmin {
  const { agent } = admin;
  return {
    status: async () => complete(service.Status, statusOf(agent)),
    members: async () => complete(service.Members, membersOf(agent)),
    operations: async () => complete(service.Operations, operationsOf(agent)),
    leader: async () => {
      try {
        return complete(service.Leader, await showLeader(admin, {}));
      } catch (error) {
        if (error instanceof Refusal) throw new AdminError('unavailable', error.message, error.reason);
        throw error;
      }
    },
    workload: async () => complete(service.Workload, await admin.workload()),
    history: max =>
      (agent.state.history ?? []).slice(-max).map(each => complete(service.Events, wireEvent(each))),
  };
}
