// Adapts an agent to changes in its tailnet. The agent listens on the machine's tailnet address, dials the cluster's other devices, and
// publishes its own device ID.
import { SerialQueue } from '../../host/serial.ts';
import { addressOf } from '../address.ts';
import type { Agent } from '../agent.ts';
import { moveRetryMs } from '../limits.ts';
import type { EventLevel } from '../runtime/event-log.ts';
import { StartError } from '../start-error.ts';
import type { TailnetWatcher } from './tailnet-watcher.ts';

/**
 * Adapts `agent` to changes in the tailnet until `link` is closed.
 * @param follows whether the agent moves to a new tailnet address; false if an operator has set `bind`
 */
export function followTailnet(link: TailnetWatcher, agent: Agent, follows: boolean, port: number): void {
  const moves = new SerialQueue();
  const move = async (ip: string): Promise<void> => {
    if (ip !== link.ip) return;
    const address = addressOf(ip, port);
    try {
      await agent.relocate(address);
    } catch (error) {
      if (!(error instanceof StartError)) throw error;
      const fields = { code: 'cannot-listen', address };
      agent.events.report('tailnet.warned', error.message, { level: 'error', fields });
      await agent.until(() => ip !== link.ip, moveRetryMs);
      await move(ip);
    }
  };
  const levels = { error: 'error', warning: 'warn' } as const satisfies Record<string, EventLevel>;
  link.listen(({ stage, ip, device, peers, warnings }, former) => {
    if (stage && stage.text !== former.stage?.text) {
      const message = stage.fix === '' ? stage.text : `${stage.text}: ${stage.fix}`;
      const level = stage.name === 'ready' ? 'info' : 'warn';
      agent.events.report('tailnet.changed', message, { level, fields: { stage: stage.name } });
    }
    if (follows && ip !== former.ip) void moves.run(() => move(ip));
    if (device !== former.device) {
      const { tailnetDevice: _former, ...facts } = agent.membership.self().facts;
      agent.describe({ facts: { ...facts, ...(device && { tailnetDevice: device }) } });
    }
    if (peers.join() !== former.peers.join()) agent.seek(peers);
    for (const { code, severity, text, fix } of warnings)
      if (!former.warnings.some(each => each.text === text))
        agent.events.report('tailnet.warned', `${text}: ${fix}`, {
          level: levels[severity],
          fields: { code },
        });
  });
}
