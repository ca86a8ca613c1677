// Streams the cluster state and events to watching clients.
import type { ServerWritableStream } from '@grpc/grpc-js';
import type { Event } from '../../api/gen/clusteros/v1/Event.ts';
import type { HistoryEntry } from '../../model/state/cluster-state.ts';
import { withoutCommand } from '../../model/state/history.ts';
import type { Agent } from '../agent.ts';
import type { Caller } from '../request/caller.ts';
import type { Handler } from '../request/handler.ts';
import type { ClusterEvent } from '../runtime/event-log.ts';

/** Calls `send` immediately, and again whenever `source` changes or a slow client is ready for more data. */
function follow<Request, Reply>(
  call: ServerWritableStream<Request, Reply>,
  source: { listen(listener: () => void): () => void },
  send: () => void,
): void {
  const stop = source.listen(send);
  for (const end of ['cancelled', 'error', 'close']) call.on(end, stop);
  call.on('drain', send);
  send();
}

/** Sends the result of `answer` now and after each change. A slow client misses intermediate states. */
export function watch<Request, Reply>(
  agent: Agent,
  call: ServerWritableStream<Request, Reply>,
  answer: (agent: Agent) => Reply,
): void {
  // Last-seen times, round-trip times and packet loss change constantly, so a change in these values alone does not trigger an update.
  const ignored = ['rttMs', 'seenMs', 'loss'];
  let last = '';
  follow(call, agent, () => {
    const reply = answer(agent);
    const text = JSON.stringify(reply, (key, value) => (ignored.includes(key) ? undefined : value));
    if (text === last || call.writableNeedDrain) return;
    last = text;
    call.write(reply);
  });
}

/** Sends the cluster history or, with `local`, this agent's recent events. */
export const sendEvents: Handler<'StreamEvents'> = ({ agent, caller }, call) => {
  const { request } = call;
  let last: ClusterEvent | HistoryEntry | undefined;
  let fromMs = request.sinceMs > 0 ? agent.wallMs - request.sinceMs : 0;
  const send = () => {
    const stored: readonly (ClusterEvent | HistoryEntry)[] = request.local
      ? agent.events.recent()
      : (agent.state.history ?? []);
    if (call.writableNeedDrain || stored.at(-1) === last) return;
    // If a snapshot from another node has replaced the state, `last` is no longer in the list. In that case, compare timestamps.
    const at = last ? stored.lastIndexOf(last) : -1;
    for (const event of stored.slice(at + 1))
      if (at >= 0 || event.atMs >= fromMs) call.write(wireEvent(event, caller));
    last = stored.at(-1);
    fromMs = (last?.atMs ?? 0) + 1;
  };
  if (request.follow) follow(call, request.local ? agent.events : agent, send);
  else {
    send();
    call.end();
  }
};

/** Converts an event to its admin API representation, with only what the caller may read. */
export function wireEvent(entry: ClusterEvent | HistoryEntry, { role }: Pick<Caller, 'role'>): Event {
  const { atMs, event, level, member } = entry;
  const message = 'by' in entry && role !== 'administrator' ? withoutCommand(entry) : entry.message;
  const fields = 'fields' in entry ? entry.fields : { ...(entry.service && { service: entry.service }) };
  return {
    atMs,
    event,
    level,
    member,
    message,
    by: 'by' in entry ? entry.by : '',
    fields: Object.fromEntries(Object.entries(fields).map(([key, value]) => [key, String(value)])),
  };
}
