// `node-agent withdraw`: stops the cluster's services on this machine and removes their settings, without a running agent.
import { realHost } from '../../host/host.ts';
import { hasSystemd } from '../../host/systemd.ts';
import { withdrawAll } from '../../reconcile/withdraw.ts';
import type { Config } from '../config.ts';
import type { StateCopies } from '../replication/state-copies.ts';
import { exitCode, StartError } from '../start-error.ts';
import { enabledControllers } from './controllers.ts';
import { status } from './status.ts';

/** Keeps the identity and the keys, so an agent that starts again is still a member. @throws StartError */
export async function withdraw(config: Config, say: (line: string) => void): Promise<void> {
  if (process.geteuid?.() !== 0) throw new StartError('only root can do that', exitCode.denied);
  if (await status(config.values['admin.socket']))
    throw new StartError('the agent is running, and would start the services again: run "clusterctl leave"');
  if (!(await hasSystemd(realHost())))
    throw new StartError(
      'systemd is not running, so nothing was stopped or removed: boot this machine, and try again',
    );
  // `Controller.withdraw` uses neither the agent nor the copies.
  const parts = {
    admin: new Promise<never>(() => {}),
    copies: {} as StateCopies,
    isOnLoopback: false,
    nowMs: () => performance.now(),
    wallMs: Date.now,
  };
  const controllers = await enabledControllers(config, parts, false);
  const failures: string[] = [];
  for await (const { name, isDone, text } of withdrawAll(controllers, realHost())) {
    if (!isDone) failures.push(`${name}: ${text}`);
    else if (text !== undefined) say(`${name}: ${text}`);
  }
  if (failures.length > 0) throw new StartError(failures.join('; '));
}
