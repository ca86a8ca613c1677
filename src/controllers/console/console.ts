// The console integration: lets an administrator run a command on this member, and read its logs.

import type { Host } from '../../host/host.ts';
import { SerialQueue } from '../../host/serial.ts';
import { waitUntil } from '../../host/wait-until.ts';
import { isHere } from '../../model/drains.ts';
import type { Integration } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { bundleOf, logRequest, readLog } from './logs.ts';
import { runOnce } from './run.ts';

export function consoleIntegration({
  dataDir,
  configDir,
  view,
}: Pick<Context, 'dataDir' | 'configDir' | 'view'>): Integration {
  const runs = new SerialQueue();
  const verbs = new Map<string, (host: Host, argument: string) => Promise<object>>();
  verbs.set('run', async (host, id) => {
    // The request can arrive before the log entry does.
    await waitUntil(
      host,
      { timeoutMs: 10_000, pollMs: 50 },
      async () => (await view()).runs?.some(each => each.id === id) === true,
    );
    return runs.run(async () => runOnce(host, await view(), dataDir, id));
  });
  verbs.set('logs', (host, json) => {
    const { data } = logRequest.safeParse(JSON.parse(json));
    if (!data) throw new Error('invalid request: name a systemd unit, and 1 to 2000 lines');
    return readLog(host, data);
  });
  verbs.set('bundle', async host => bundleOf(host, await view(), configDir));
  return {
    name: 'console',
    keys: [],
    settings: { inForce: () => ({}), judge: async () => ({ refused: 'console has no settings' }) },
    capabilities: async () => [],
    decide: () => [],
    withdraw: async () => '',
    commands: {
      callees: ({ nodes }, verb, argument) =>
        verbs.has(verb)
          ? { nodes: nodes.filter(isHere).map(({ id }) => id), question: `${verb} ${argument}` }
          : undefined,
      idleReason: () => '',
    },
    async answer(host, question) {
      const [verb = '', ...rest] = question.split(' ');
      const handle = verbs.get(verb);
      if (!handle) throw new Error(`unknown request "${verb}"`);
      return JSON.stringify(await handle(host, rest.join(' ')));
    },
    roleGroups: [],
  };
}
