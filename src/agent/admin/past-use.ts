// Combines the accounting and the sizes of the home folders, for `clusterctl usage` and the web page.
import { z } from 'zod';
import { finishedShape, hoursShape } from '../../integrations/slurm/accounting/history.ts';
import { settingsIn } from '../../model/users.ts';
import { peerNamed } from './decide.ts';
import type { AdminContext, Handler } from './handler.ts';
import { callService, exclusiveOf } from './services.ts';

const dayMs = 86_400_000;
const foldersShape = z.object({ folders: z.array(z.object({ name: z.string(), bytes: z.number() })) });

async function askController({ agent, peers }: AdminContext, question: string): Promise<string> {
  const holder = exclusiveOf(agent, 'slurm');
  if (!holder) throw new Error('SLURM is not running');
  return await peers.callService(peerNamed(agent, holder.node), 'slurm', question);
}

export const pastUse: Handler<'PastUse'> = async (admin, { sinceMs }) => {
  const problems = new Set<string>();
  const read = <Value>(shape: z.ZodType<Value>, answer: Promise<string>) =>
    answer
      .then(text => shape.parse(JSON.parse(text)))
      .catch(({ message }: Error) => void problems.add(message));
  const seconds = Math.ceil(Math.min(sinceMs || 30 * dayMs, 3650 * dayMs) / 1000);
  const homeRequest = { service: 'home', verb: 'recent-usage', argument: '', member: '' };
  const view = admin.agent.view();
  const [hours = [], finished = [], homes] = await Promise.all([
    read(hoursShape, askController(admin, `hours ${seconds}`)),
    read(finishedShape, askController(admin, 'finished')),
    view.assignments.some(({ service }) => service === 'home')
      ? read(
          foldersShape,
          callService(admin, homeRequest).then(({ answer = '' }) => answer),
        )
      : undefined,
  ]);
  const users = settingsIn(view)?.users ?? [];
  const people = [...new Set([...users.map(({ name }) => name), ...hours.map(({ user }) => user)])].map(
    user => {
      const home = users.find(({ name }) => name === user)?.home;
      const homeBytes = homes?.folders.find(({ name }) => `/home/${name}` === home)?.bytes ?? -1;
      return { user, coreHours: 0, gpuHours: 0, homeBytes, ...hours.find(each => each.user === user) };
    },
  );
  people.sort((a, b) => b.gpuHours - a.gpuHours || b.coreHours - a.coreHours);
  return { people, finished, problems: [...problems] };
};
