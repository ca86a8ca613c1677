// This agent's event log. The log output, `clusterctl events` and the docs all use the same event names. Only the most recent events are
// kept in memory.
import { eventsMax } from '../limits.ts';

/** All events with their default level and description. docs/reference.md lists them. */
export const events = {
  'agent.ready': ['info', 'The agent has joined a cluster and is ready.'],
  'agent.waiting': ['info', 'The agent has not joined a cluster yet; the message gives the reason.'],
  'agent.stopping': ['info', 'The agent is stopping and notifying the other machines.'],
  'agent.stalled': ['warn', 'The agent was stalled, for example because the machine is overloaded.'],
  'agent.expelled': ['error', 'This machine no longer belongs to the cluster, and its agent is stopping.'],
  'cluster.founded': ['info', 'This machine created a new cluster.'],
  'cluster.abandoned': ['info', 'This machine left its cluster to join another one.'],
  'cluster.recovered': ['warn', 'An operator recreated a lost cluster from one of its machines.'],
  'cluster.raised': ['info', 'All machines support a newer cluster version, which is now in use.'],
  'cluster.conflict': ['error', 'Another cluster with the same key is reachable.'],
  'identity.conflict': ['error', 'Two machines are using the same identity.'],
  'member.alive': ['info', 'A machine is reachable.'],
  'member.suspected': ['warn', 'A machine is not responding.'],
  'member.degraded': ['warn', 'Most packets to a machine are lost or late.'],
  'member.failed': ['warn', 'A machine failed.'],
  'member.fenced': ['warn', 'A silent machine has lost its jobs or pods, and the file servers refuse it.'],
  'members.failed-together': ['error', 'Several machines failed at the same time.'],
  'member.left': ['info', "A machine's agent was stopped."],
  'member.refuted': ['warn', 'This machine was suspected of having failed, and refuted the suspicion.'],
  'member.message-rejected': ['warn', 'This machine rejected a membership record or a Raft message.'],
  'member.too-old': ['warn', 'A machine is running an agent that is too old for the cluster.'],
  'member.log-lost': ['error', 'A machine lost log entries that it had acknowledged.'],
  'node.admitted': ['info', 'A machine joined the cluster.'],
  'node.unapproved': ['warn', 'A new machine is waiting for approval.'],
  'node.replaced': ['info', 'A reinstalled machine replaced its previous installation.'],
  'node.renamed': ['info', 'An operator gave a machine another name.'],
  'node.removed': ['info', 'An operator removed a machine.'],
  'node.drained': ['info', 'A machine stopped accepting new work; the message contains the reasons.'],
  'node.resumed': ['info', 'A drained machine is accepting work again.'],
  'leader.elected': ['info', 'A machine became the leader.'],
  'leader.lost': ['warn', 'No leader is known.'],
  'voters.changed': ['info', 'The set of voters has changed.'],
  'disk.problem': ['error', 'The data disk is slow or nearly full, so this machine cannot be the leader.'],
  'disk.recovered': ['info', 'The data disk is healthy again.'],
  'table.write-failed': [
    'warn',
    'This machine could not save the membership table and is keeping it in memory.',
  ],
  'ticket.created': ['info', 'An operator created a ticket that lets one machine join.'],
  'approval.changed': ['info', 'An operator changed whether new machines need approval.'],
  'key.replaced': ['info', 'An operator replaced the cluster key.'],
  'key.changed': ['info', 'This machine switched to the new cluster key.'],
  'secret.replaced': ['info', 'An operator replaced a key, such as the munge key.'],
  'decision.refused': ['info', 'The cluster rejected a change that this machine proposed as the leader.'],
  'upgrade.done': ['info', 'An upgrade has finished on all machines.'],
  'upgrade.failed': ['error', 'An upgrade has stopped, because a machine failed.'],
  'upgrade.not-started': [
    'warn',
    'A scheduled upgrade could not start, leaves something out, or has a risk.',
  ],
  'home.moved': [
    'info',
    'A machine has moved files into the shared folders; the message says where the originals are.',
  ],
  'home.failed-over': [
    'warn',
    'The other copy of the shared folders has taken over from a server that failed.',
  ],
  'home.copy-damaged': [
    'error',
    'A disk with a copy of the shared folders has failed, or the copies differ.',
  ],
  'backup.checked': ['info', 'The backups were read back.'],
  'backup.check-failed': ['error', 'Reading the backups back failed; the message gives the reason.'],
  'backup.done': ['info', 'The shared folders and the cluster state were backed up.'],
  'backup.password-fetched': ['info', 'An administrator has the password of the backups.'],
  'backup.placed': ['info', 'The automatic backup has begun on a machine, or has moved there.'],
  'backup.failed': ['error', 'A backup failed; the message gives the reason.'],
  'service.assigned': ['info', 'The leader assigned a service role to a machine.'],
  'service.ready': ['info', 'A service role is ready.'],
  'service.warned': ['warn', 'A service role is ready, but has a problem.'],
  'service.failed': ['warn', 'A service role is failing; the message contains the fix.'],
  'service.drained': ['info', 'A drained machine has no remaining jobs (SLURM) or pods (Kubernetes).'],
  'service.lapsed': ['warn', 'This machine paused an exclusive role because the role lease expired.'],
  'service.withdrawn': ['info', 'This machine was removed from the cluster and stopped its services.'],
  'service.stop-failed': ['error', 'This machine could not stop an exclusive role cleanly.'],
  'operation.started': ['info', 'The leader started an operation, such as setting up a service role.'],
  'operation.advanced': ['info', 'An operation completed a step.'],
  'operation.done': ['info', 'An operation finished.'],
  'operation.failed': ['error', 'An operation failed; the message gives the reason.'],
  'job.recovered': ['warn', 'ClusterOS resubmitted a job that SLURM had not saved, and put it on hold.'],
  'job.repeated': [
    'warn',
    'A job had already started before the SLURM controller failed, and is in the queue again.',
  ],
  'job.lost': ['error', 'ClusterOS could not resubmit a job that SLURM had not saved.'],
  'peer.key-refused': ['error', 'A peer has a different cluster key, an invalid ticket or a wrong clock.'],
  'peer.turned-away': ['warn', 'This machine rejected a connection.'],
  'peer.other-device': ['error', "Another tailnet device is using a machine's identity."],
  'access.failed': [
    'warn',
    'Users cannot reach this machine over the tailnet; the message gives the reason.',
  ],
  'tailnet.changed': ['info', "This machine's tailnet address or the list of tailnet devices changed."],
  'tailnet.warned': ['warn', 'Tailscale has a problem; the message contains the fix.'],
} as const satisfies Readonly<Record<string, readonly [EventLevel, string]>>;

/** Events that the agent only writes to its log, with their descriptions. docs/reference.md lists them too. */
export const logOnlyEvents: Readonly<Record<string, string>> = {
  'agent.started': 'The agent has started and is listening for peers.',
  'agent.stop-timeout': 'The agent took too long to stop, and exited before it had finished.',
  'supervisor.silent': 'The agent could not send its status to systemd.',
  'http.failed':
    'The agent could not listen on `http.bind`, and is running without the local web page and metrics.',
  'table.rebuilt':
    'The saved membership table was damaged. The agent gets the missing records from its peers.',
  'copy.failed': 'This machine could not update its copy of the SLURM queue.',
};

export type EventLevel = 'info' | 'warn' | 'error';

export type EventName = keyof typeof events;

export const isEventName = (name: string): name is EventName => Object.hasOwn(events, name);

export interface ClusterEvent {
  /** Wall-clock time, in milliseconds since 1970. */
  readonly atMs: number;
  readonly event: EventName;
  readonly level: EventLevel;
  /** Name of the member that the event is about; empty if it is not about a member. */
  readonly member: string;
  readonly message: string;
  readonly fields: Readonly<Record<string, string | number | boolean>>;
}

/** Optional event details. If `level` is omitted, the event's default level is used. */
export type EventDetails = Partial<Pick<ClusterEvent, 'member' | 'level' | 'fields'>>;

export class EventLog {
  readonly #wallMs: () => number;
  readonly #kept: ClusterEvent[] = [];
  readonly #listeners = new Set<(event: ClusterEvent) => void>();

  constructor(wallMs: () => number) {
    this.#wallMs = wallMs;
  }

  report(event: EventName, message: string, details: EventDetails = {}): void {
    const { member = '', level = events[event][0], fields = {} } = details;
    const reported = { atMs: this.#wallMs(), event, level, member, message, fields };
    this.#kept.push(reported);
    if (this.#kept.length > eventsMax) this.#kept.shift();
    for (const listener of this.#listeners) listener(reported);
  }

  recent(): readonly ClusterEvent[] {
    return [...this.#kept];
  }

  listen(listener: (event: ClusterEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
