// Adds events to the cluster history, so that they survive restarts. Only the leader records events, to avoid duplicates. Operator commands
// are not recorded here, because they are added to the history when they are applied (model/state/history.ts).
import { randomUUID } from 'node:crypto';
import { recordedEventsMax } from '../../model/limits.ts';
import type { RecordedEvent } from '../../model/state/command.ts';
import type { Agent } from '../agent.ts';
import { historyDelayMs, historyMessageMax } from '../limits.ts';
import type { EventName } from '../runtime/event-log.ts';

/** Cluster-wide events. All other events are local to the node that reports them. */
const recorded: ReadonlySet<EventName> = new Set<EventName>([
  'cluster.founded',
  'cluster.recovered',
  'cluster.raised',
  'cluster.conflict',
  'identity.conflict',
  'leader.elected',
  'voters.changed',
  'member.alive',
  'member.failed',
  'member.fenced',
  'members.failed-together',
  'member.left',
  'member.degraded',
  'member.too-old',
  'member.log-lost',
  'home.moved',
  'home.failed-over',
  'home.copy-damaged',
  'backup.placed',
  'backup.failed',
  'backup.check-failed',
  'node.admitted',
  'node.unapproved',
  'node.replaced',
  'node.drained',
  'node.resumed',
  'service.assigned',
  'service.ready',
  'service.warned',
  'service.failed',
  'service.drained',
  'operation.failed',
  'upgrade.done',
  'upgrade.failed',
  'upgrade.not-started',
  'job.recovered',
  'job.lost',
  'job.repeated',
]);

/**
 * Starts recording the events that this node reports while it is the leader. Waits briefly before each write, so that all events from one
 * failure are batched together.
 */
export function recordHistory(agent: Agent): void {
  const client = randomUUID();
  let seq = 0;
  const waiting: RecordedEvent[] = [];
  let isSending = false;
  const isLeader = () => agent.leadership.role === 'leader';
  const pause = () => agent.until(() => false, historyDelayMs);
  const send = async (): Promise<void> => {
    isSending = true;
    while (waiting.length > 0) {
      await pause();
      const command = { kind: 'record-events', events: waiting.splice(0) } as const;
      // Retrying is safe even if the outcome is unknown, because `client` and `seq` prevent the events from being recorded twice.
      while ((await agent.consensus.decide(command, { client, seq })) !== undefined && isLeader())
        await pause();
      seq += 1;
    }
    isSending = false;
  };
  agent.events.listen(({ atMs, event, level, member, message, fields }) => {
    if (!isLeader() || !recorded.has(event)) return;
    // A removed member stops without a word, because nobody listens to it any more.
    if (event === 'member.failed' && !Object.values(agent.state.nodes).some(({ name }) => name === member))
      return;
    const text = message.slice(0, historyMessageMax);
    waiting.push({
      atMs: Math.round(atMs),
      event,
      level,
      member,
      message: text,
      ...(typeof fields.service === 'string' && { service: fields.service }),
    });
    waiting.splice(0, waiting.length - recordedEventsMax);
    if (!isSending) send().catch(agent.options.onFatal);
  });
}
