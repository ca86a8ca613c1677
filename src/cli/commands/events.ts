// `clusterctl events`: prints the cluster history, or one agent's events, oldest first.
import type { Event__Output } from '../../api/gen/clusteros/v1/Event.ts';
import { formats, type Noun, printList, watchPrinter } from '../output.ts';
import { note } from '../shell.ts';
import { durationFrom, type Session, untilStopped, type Verb } from '../verb.ts';
import { checkNames } from './members.ts';

const eventNoun: Noun<Event__Output> = {
  columns: [
    // Print UTC, because a cluster's machines may be in different time zones.
    { title: 'TIME', widthMin: 20, cell: ({ atMs }) => new Date(atMs).toISOString().replace(/\.\d+Z$/, 'Z') },
    { title: 'EVENT', widthMin: 18, cell: ({ event }) => event },
    { title: 'MACHINE', widthMin: 8, cell: ({ member }) => member },
    { title: 'MESSAGE', cell: ({ message }) => message },
    {
      title: 'FIELDS',
      wide: true,
      cell: ({ fields }) =>
        Object.entries(fields)
          .map(([key, value]) => `${key}=${value}`)
          .join(' '),
    },
  ],
  json: ({ atMs, ...event }) => ({ at: new Date(atMs).toISOString(), ...event }),
  name: ({ event }) => event,
};

export function addEvents(program: Verb): void {
  program
    .verb('events', 'Show the cluster history, including operator actions and machine events.', formats)
    .option('-w, --watch', `print the stored events, then new events as they occur, ${untilStopped}`, false)
    .option('--since <DURATION>', 'show only events from the last DURATION, such as 10m')
    .option('--machine <NAME>', 'show only events about this machine', '')
    .option('--local', 'show detailed events recorded by the local agent since it started', false)
    .run(events);
}

interface Flags {
  readonly watch: boolean;
  readonly since?: string;
  readonly machine: string;
  readonly local: boolean;
}

async function events(session: Session, { watch, since, machine: member, local }: Flags): Promise<void> {
  const { client } = session;
  const wanted = { sinceMs: since === undefined ? 0 : durationFrom('--since', since), local };
  const isWanted = (event: Event__Output) => member === '' || event.member === member;
  if (watch) {
    if (member !== '') checkNames((await client.listMembers()).members, [member]);
    const print = await watchPrinter(session, eventNoun);
    for await (const event of client.streamEvents({ ...wanted, follow: true }))
      if (isWanted(event)) print([event]);
    return;
  }
  const rows: Event__Output[] = [];
  for await (const event of client.streamEvents(wanted)) if (isWanted(event)) rows.push(event);
  // A removed member can still appear in the history, so report an unknown name only if no events match.
  if (member !== '' && rows.length === 0) checkNames((await client.listMembers()).members, [member]);
  await printList(session, eventNoun, rows);
  if (rows.length === 0) note(session.shell, 'No events.');
}
