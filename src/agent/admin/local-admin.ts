// In-process admin API client for the web server. Returns the same replies that clusterctl receives over the admin socket.
import { AdminError } from '../../api/admin-client.ts';
import type { Workload__Output } from '../../api/gen/clusteros/v1/Workload.ts';
import { apiMethods } from '../../api/proto.ts';
import { showLeader } from '../handlers/leader.ts';
import type { HealthSource } from '../health/checks.ts';
import type { AdminContext } from '../request/handler.ts';
import { Refusal } from '../request/refusal.ts';
import { membersOf, operationsOf, statusOf } from '../request/replies.ts';

export interface LocalAdmin extends HealthSource {
  getWorkload(): Promise<Workload__Output>;
}

const service = apiMethods;

/** Fills in default values for the fields that a reply omits, as gRPC does for a client. */
export function complete<Reply, Output>(
  method: { responseSerialize(reply: Reply): Buffer; responseDeserialize(bytes: Buffer): Output },
  reply: unknown,
): Output {
  return method.responseDeserialize(method.responseSerialize(reply as Reply));
}

export function localAdmin(admin: AdminContext): LocalAdmin {
  const { agent } = admin;
  return {
    getStatus: async () => complete(service.GetStatus, statusOf(agent)),
    listMembers: async () => complete(service.ListMembers, membersOf(agent)),
    listOperations: async () => complete(service.ListOperations, operationsOf(agent)),
    getLeader: async () => {
      try {
        return complete(service.GetLeader, await showLeader(admin, {}));
      } catch (error) {
        if (error instanceof Refusal) throw new AdminError('unavailable', error.message, error.reason);
        throw error;
      }
    },
    getWorkload: async () => complete(service.GetWorkload, await admin.workload()),
  };
}
