// Answers the page and the metrics inside the agent, with the same replies that a client of the API gets.

import type { Workload__Output } from '../../api/gen/clusteros/v1/Workload.ts';
import type { Health } from '../../api/health.ts';
import { apiMethods } from '../../api/proto.ts';
import { healthOf } from '../handlers/health.ts';
import type { AdminContext } from '../request/handler.ts';
import { complete } from '../request/replies.ts';

export interface LocalAdmin {
  getHealth(): Promise<Health>;
  getWorkload(): Promise<Workload__Output>;
}

export const localAdmin = (admin: AdminContext): LocalAdmin => ({
  getHealth: () => healthOf(admin),
  getWorkload: async () => complete(apiMethods.GetWorkload, await admin.workload()),
});
