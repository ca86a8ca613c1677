// Asks the members what people and jobs have used.
import { settingsIn } from '../../model/users.ts';
import { serviceCallTimeoutMs } from '../limits.ts';
import type { Handler } from '../request/handler.ts';
import { homeUsageOf } from './homes.ts';
import { askHolder } from './workload.ts';

const dayMs = 86_400_000;

export const pastUse: Handler<'GetUsage'> = async (admin, { sinceMs }) => {
  const problems = new Set<string>();
  const read = <Value>(answer: Promise<Value>) =>
    answer.catch(({ message }: Error) => void problems.add(message));
  const seconds = Math.ceil(Math.min(sinceMs || 30 * dayMs, 3650 * dayMs) / 1000);
  const view = admin.agent.view();
  const [hours = [], homes] = await Promise.all([
    read(askHolder(admin, 'slurm', 'slurm.hours', { seconds }, serviceCallTimeoutMs)),
    view.storage.volume ? read(homeUsageOf(admin, true)) : undefined,
  ]);
  const { users } = settingsIn(view);
  // Otherwise, our own test jobs would make root a person.
  const active = hours.filter(({ user, coreHours }) => user !== 'root' || coreHours >= 1);
  const people = [...new Set([...users.map(({ name }) => name), ...active.map(({ user }) => user)])].map(
    user => {
      const home = users.find(({ name }) => name === user)?.home;
      const homeBytes = homes?.folders.find(({ name }) => name === home)?.bytes ?? -1;
      return { user, coreHours: 0, gpuHours: 0, homeBytes, ...hours.find(each => each.user === user) };
    },
  );
  people.sort((a, b) => b.gpuHours - a.gpuHours || b.coreHours - a.coreHours);
  return { people, problems: [...problems] };
};
