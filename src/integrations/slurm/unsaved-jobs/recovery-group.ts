// The part of job recovery that runs on every member: hands in the jobs of a former controller.

import { newProblem } from '../../../model/problems/catalogue.ts';
import { messageOf } from '../../../model/service-error.ts';
import type { RoleGroup } from '../../../reconcile/controller.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { readyReport } from '../../../reconcile/reconciler.ts';
import { service } from '../names.ts';
import { controllerNode, isControllerReady } from '../plan/candidates.ts';
import { acceptJob, handInJobs, takeoverAfter } from './former-state.ts';

export function recoveryGroup({
  counterparts,
  takenFile,
}: {
  readonly counterparts: Counterparts;
  readonly takenFile: string;
}): RoleGroup {
  let isDone = true;
  return {
    name: 'recovery',
    needsPassSoon: () => !isDone,
    async pass(host, view) {
      const controller = controllerNode(view);
      try {
        if (controller && isControllerReady(view))
          isDone = await handInJobs(
            host,
            takenFile,
            controller.id === view.self.id
              ? {
                  takeoverAfter: token => takeoverAfter(host, takenFile, token).catch(() => undefined),
                  acceptJob: job =>
                    acceptJob(host, takenFile, job).then(
                      () => null,
                      () => undefined,
                    ),
                }
              : {
                  takeoverAfter: token => counterparts.ask(controller, 'slurm.takeover', { token }),
                  acceptJob: job => counterparts.ask(controller, 'slurm.handInJob', job),
                },
          );
        return [];
      } catch (error) {
        const problem = newProblem('recovery-failed', { cause: messageOf(error) });
        return [{ ...readyReport(service, 'recovery'), state: 'failing', problems: [problem] }];
      }
    },
  };
}
