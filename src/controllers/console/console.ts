// The console controller: lets an administrator run a command on this member, and read its logs.

import { SerialQueue } from '../../host/serial.ts';
import { waitUntil } from '../../host/wait-until.ts';
import type { Controller } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { bundleOf, readLog } from './logs.ts';
import { runOnce } from './run.ts';

export function consoleController({
  dataDir,
  configDir,
  view,
  trustedMs,
}: Pick<Context, 'dataDir' | 'configDir' | 'view' | 'trustedMs'>) {
  const runs = new SerialQueue();
  return {
    name: 'console',
    requests: {
      async 'console.run'(host, { id }) {
        // The request can arrive before the log entry does.
        await waitUntil(host, { timeoutMs: 10_000, pollMs: 50 }, async () =>
          (await view()).runs.some(each => each.id === id),
        );
        return runs.run(async () => runOnce(host, await view(), { dataDir, trustedMs }, id));
      },
      'console.log': readLog,
      'console.bundle': async host => bundleOf(host, await view(), configDir),
    },
  } satisfies Controller;
}
