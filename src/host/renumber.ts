// Gives accounts of this machine other IDs, one at a time. The plan is on disk, so that it continues after a power cut.

import { z } from 'zod';
import { idText, type Renumbering, renumberingShape } from '../model/accounts.ts';
import { type Place, surveyBudgetS, surveyTimeoutS } from '../model/file-plan.ts';
import { newProblem } from '../model/problems/catalogue.ts';
import { ServiceError } from '../model/service-error.ts';
import { parseStored } from '../model/stored.ts';
import { textOf } from './file-text.ts';
import { localEntries } from './getent.ts';
import type { Host } from './host.ts';
import { hasNoProcess } from './pgrep.ts';
import { Task } from './tasks.ts';

/** The plan that must be complete before a new machine gets the cluster's files and keys. */
export const joinPlanIn = (configDir: string) => `${configDir}/renumber-before-joining.json`;

/** `attempt` counts the failures of the first change. */
export const planShape = z.object({ changes: z.array(renumberingShape), attempt: z.int() });

export const savePlan = (host: Host, file: string, changes: readonly Renumbering[], attempt = 0) =>
  changes.length === 0
    ? host.removeFile(file)
    : host.writeFile(file, JSON.stringify({ changes, attempt }), { mode: 0o600 });

/** Whether a change has to wait, because its user has processes, or pgrep cannot tell. They would keep the old UID. */
export async function isInUse(host: Host, { database, name, from }: Renumbering): Promise<boolean> {
  if (database !== 'passwd') return false;
  const isDue = (await localEntries(host, database)).some(
    ([its, , id]) => its === name && Number(id) === from,
  );
  return isDue && !(await hasNoProcess(host, '--uid', String(from)));
}

/** Counts the files that the changes of one account affect. @throws Error */
export async function placesOf(
  host: Host,
  changes: readonly Renumbering[],
  member = '',
): Promise<readonly Place[]> {
  // A second change of the same account starts from a spare ID, which no file has yet.
  const first = changes.filter(
    (each, at) => changes.findIndex(({ database }) => database === each.database) === at,
  );
  if (first.length === 0) return [];
  const found = await new Task(host, 'find-owned').answer(
    { changes: first, budgetS: surveyBudgetS },
    surveyTimeoutS.task,
  );
  return found.map(({ changes: isChanged, ...place }) => ({
    ...place,
    member,
    effect: isChanged ? 'reown' : 'keep',
  }));
}

const attemptsMax = 3;

/**
 * Starts or follows the next change. Resolves with what the plan waits for, and its progress; undefined once it is complete.
 * @throws Error if a change keeps failing
 */
export async function advancePlan(
  host: Host,
  file: string,
): Promise<{ text: string; progress?: string } | undefined> {
  const text = await textOf(host, file);
  const { changes, attempt } = text ? parseStored(planShape, text, file) : { changes: [], attempt: 0 };
  const [next, ...rest] = changes;
  if (!next) return undefined;
  const what = `the ${idText(next)} of ${next.name}`;
  if (await isInUse(host, next)) return { text: `waiting for ${next.name} to log out, to change ${what}` };
  const status = await new Task(host, 'renumber').ensure(JSON.stringify([next, attempt]), async () => next);
  if (status.state === 'running') return { text: `changing ${what}`, progress: status.text };
  if (status.state !== 'done' && attempt >= attemptsMax)
    throw new ServiceError(newProblem('renumbering-failed', { what, why: status.text, file }));
  await (status.state === 'done' ? savePlan(host, file, rest) : savePlan(host, file, changes, attempt + 1));
  return await advancePlan(host, file);
}
