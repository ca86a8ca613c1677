// The part of job recovery that runs on every member: hands in the jobs of a former controller, and publishes the list of recovered jobs.
import type { Counterparts } from '../../counterparts.ts';
import { textOrEmpty } from '../../file-text.ts';
import type { RoleGroup } from '../../integration.ts';
import { oneLine, serviceErrorFrom } from '../../service-error.ts';
import { files, service } from '../names.ts';
import { controllerNode, isServing } from '../plan/candidates.ts';
import { handInAnswer, handInJobs } from './former-state.ts';
import { recoveredJobsIn } from './job-records.ts';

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
    isRestless: () => !isDone,
    async pass(host, view) {
      const controller = controllerNode(view);
      try {
        // squeue shows the same details to every user.
        const jobs = recoveredJobsIn(view.serviceRecords.filter(each => each.service === service));
        const text = `${JSON.stringify(jobs)}\n`;
        if (controller && (await textOrEmpty(host, files.recoveredJobs)) !== text)
          await host.writeFile(files.recoveredJobs, text, { mode: 0o644, isVolatile: true });
        if (controller && isServing(view))
          isDone = await handInJobs(host, takenFile, question =>
            controller.id === view.self.id
              ? handInAnswer(host, question, takenFile).catch(() => undefined)
              : counterparts.ask(controller, question),
          );
        return [];
      } catch (error) {
        const { reason, message } = serviceErrorFrom(error);
        const detail = oneLine(`cannot recover the jobs of the last failover: ${message}`);
        return [{ service, role: 'recovery', token: 0, state: 'failing', step: '', reason, detail }];
      }
    },
  };
}
