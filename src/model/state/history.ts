// The cluster history: a record of operator actions and of events that the leader observed. It is part of the cluster state, so it survives
// restarts, and every node shows the same history.

import { historyMax } from '../limits.ts';
import type { ClusterState, HistoryEntry } from './cluster-state.ts';
import type { Command, CommandOf } from './command.ts';
import type { Session } from './sessions.ts';

/**
 * Adds an operator's command to the history. Takes the state from before the command, so that the name of a removed node is still
 * available.
 */
export function withAction(
  state: ClusterState,
  command: Command,
  { by = '', atMs = 0 }: Session,
): Partial<ClusterState> {
  const id = 'node' in command ? command.node : '';
  const member = state.nodes[id]?.name ?? id;
  const targets =
    command.kind === 'run'
      ? command.run.nodes
          .map(each => state.nodes[each]?.name ?? each)
          .sort()
          .join(', ')
      : member;
  const what = by === '' ? '' : actionText(command, targets);
  if (what === '') return {};
  const entry = {
    atMs,
    event: `operator.${command.kind}`,
    level: 'info',
    member,
    message: `${by} ${what}`,
    by,
  } as const;
  return withEntries(state, [entry]);
}

export function withEvents(
  state: ClusterState,
  { events }: CommandOf<'record-events'>,
): Partial<ClusterState> {
  return withEntries(
    state,
    events.map(event => ({ ...event, by: '' })),
  );
}

/** The entry's message without the command of `clusterctl run`, which can contain a password. Also fits the entries of earlier releases. */
export function withoutCommand({ event, message, by }: HistoryEntry): string {
  if (event !== 'operator.run') return message;
  const [machines = ''] = /(?<=^ ran as root) on [^:]*/.exec(message.slice(by.length)) ?? [];
  return `${by} ran a command as root${machines}`;
}

function withEntries({ history }: ClusterState, entries: readonly HistoryEntry[]): Partial<ClusterState> {
  return { history: [...history, ...entries].slice(-historyMax) };
}

/** Describes an operator's command. The caller prepends the operator's name. Returns an empty string for non-operator commands. */
function actionText(command: Command, member: string): string {
  switch (command.kind) {
    case 'drain':
      return `drained ${member}: ${command.reason}`;
    case 'resume':
      return `resumed ${member}`;
    case 'remove':
      return `removed ${member}`;
    case 'approve':
      return `approved the new machine ${member}`;
    case 'override-voter':
      return `set voting for ${member} to ${command.override === 'none' ? 'automatic' : command.override}`;
    case 'want-voters':
      return `set the number of voters to ${command.count}`;
    case 'require-approval':
      return `turned ${command.required ? 'on' : 'off'} approval for new machines`;
    case 'configure':
      return `changed the configuration${command.summary ? `: ${command.summary}` : ''}`;
    case 'move':
      return `moved the ${command.service} ${command.role} to ${member}`;
    case 'change-storage':
      return command.change.kind === 'accept-loss' ? 'chose an older copy of the shared folders' : '';
    case 'forget-service':
      return `discarded all ${command.service} data`;
    case 'open-operation':
      return {
        recover: `started recovering ${command.service} from ${member}`,
        reboot: `requested a reboot of ${member}`,
        remove: `requested the removal of ${member}`,
        'move-disk': `started moving the home folders on ${member} to another disk`,
        backup: 'started a backup',
        'check-backup': 'started reading the backups back',
        'restore-files': command.token === 0 ? 'started restoring files' : '',
        'move-storage': '',
        rename: `started renaming ${member}`,
        restore: 'started restoring the cluster from a backup',
        join: '',
        leave: '',
      }[command.operation];
    case 'stop-operation':
      return `cancelled operation ${command.id}`;
    case 'run':
      return `ran as root on ${member}: ${JSON.stringify(command.run.script)}`;
    case 'start-upgrade':
      return 'started an upgrade';
    case 'steer-upgrade':
      return `${command.state === 'running' ? 'resumed' : command.state} the upgrade`;

    case 'secret':
      return `added the secret ${command.name}`;
    case 'replace-secret':
      return `replaced the secret ${command.name}`;
    case 'replace-cluster-key':
      return 'replaced the cluster key';
    case 'create-ticket':
      return 'created a ticket for a new machine';
    default:
      return '';
  }
}
