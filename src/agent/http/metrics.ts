// This agent's Prometheus metrics. cluster-metrics.ts adds the cluster-wide ones.
import { version } from '../../api/version.ts';
import { type Counters, probeTimeBoundsMs } from '../../membership/counters.ts';
import type { MemberState } from '../../membership/member.ts';
import type { Rejection } from '../../membership/messages.ts';
import type { Agent } from '../agent.ts';
import type { GrpcPeerTransport } from '../peers/transport.ts';
import { isNewer } from '../replication/manifest.ts';
import type { StateCopies } from '../replication/state-copies.ts';

/** @param suffix appended to the metric name for histogram samples */
type Sample = readonly [labels: Readonly<Record<string, string>>, value: number, suffix?: string];

/** Names that end with `_total` are counters. A metric has one value, or one per label combination. */
export type Metric = readonly [name: string, help: string, value: number | readonly Sample[]];

/** Formats metrics for Prometheus (text format 0.0.4). */
export function metricsText(metrics: readonly Metric[]): string {
  return metrics.map(metricText).join('');
}

function metricText([shortName, help, value]: Metric): string {
  // Process metrics have standard names, without a prefix.
  const name = shortName.startsWith('process_') ? shortName : `clusteros_${shortName}`;
  const samples: readonly Sample[] = typeof value === 'number' ? [[{}, value]] : value;
  const type = name.endsWith('_total') ? 'counter' : 'gauge';
  const lines = samples.map(([labels, number, suffix = '']) => {
    const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`);
    return `${name}${suffix}${pairs.length > 0 ? `{${pairs}}` : ''} ${number}\n`;
  });
  const isHistogram = samples.some(([, , suffix]) => suffix !== undefined);
  return `# HELP ${name} ${help}\n# TYPE ${name} ${isHistogram ? 'histogram' : type}\n${lines.join('')}`;
}

const escaped = (text: string) => text.replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n');

export interface Measured {
  readonly agent: Pick<Agent, 'records' | 'membership' | 'leadership' | 'inputsDropped'> & {
    readonly consensus: Pick<Agent['consensus'], 'logIndexes'>;
  };
  readonly transport: Pick<GrpcPeerTransport, 'shed' | 'dropped'>;
  readonly copies: Pick<StateCopies, 'served' | 'standbys'>;
}

/** Reads all values in one turn of the event loop, so they are consistent. */
export function agentMetrics({ agent, transport, copies }: Measured): readonly Metric[] {
  const { leadership, consensus, membership } = agent;
  const { counters, probes, health } = membership;
  const { user, system } = process.cpuUsage();
  return [
    ['member_suspicions_total', 'Number of times a machine became suspect.', counters.suspicions],
    ['member_deaths_total', 'Number of times a machine was declared dead.', counters.deaths],
    ['false_suspicions_total', 'Number of false suspicions.', counters.falseSuspicions],
    ['false_deaths_total', 'Number of times a machine was wrongly declared dead.', counters.falseDeaths],
    ['refutations_total', 'Number of suspicions that this machine refuted.', counters.refutations],
    ['probes_total', 'Number of probes sent.', probes.sent],
    ['probe_failures_total', 'Number of probes that timed out.', probes.late],
    ['membership_messages_sent_total', 'Membership messages sent.', counters.messagesSent],
    ['membership_messages_received_total', 'Membership messages received.', counters.messagesReceived],
    ['dials_total', 'Number of attempts to open a stream to a peer.', counters.dials],
    ['tcp_probes_total', 'Number of TCP probes to unresponsive machines.', counters.tcpProbes],
    ['table_repairs_total', 'Number of membership table synchronisations with a peer.', counters.repairs],
    ['handshakes_shed_total', 'Handshakes rejected because of the rate limit.', transport.shed],
    ['stream_messages_dropped_total', 'Messages dropped because a buffer was full.', transport.dropped],
    ['inputs_dropped_total', 'Received messages dropped because a queue was full.', agent.inputsDropped],
    ['stalls_total', 'Number of times this process was stalled.', health.lapses],
    ['stall_seconds_total', 'Total time this process was stalled, in seconds.', health.lapseMs / 1000],
    ['streams', 'Number of open streams to peers.', membership.connected().size],
    ['own_health_score', 'Local health score of this machine. 0 means healthy.', health.score],
    ['is_leader', '1 if this machine is the leader, 0 otherwise.', Number(leadership.role === 'leader')],
    ['election_term', 'Current Raft term.', leadership.term],
    ['log_index', 'Index of the last entry in the Raft log.', consensus.logIndexes.last],
    ['applied_index', 'Index of the last log entry applied to the state.', consensus.logIndexes.applied],
    ...copyMetrics(copies),
    [
      'build_info',
      'Version information. The value is always 1.',
      [[{ version, nodejs: process.version }, 1]],
    ],
    ['members', 'Number of machines by state, including this machine.', memberCounts(agent)],
    ['records_rejected_total', 'Rejected membership records by reason.', rejections(counters)],
    ['probe_duration_seconds', 'Round-trip time of answered probes in seconds.', probeTimes(counters)],
    ['process_cpu_seconds_total', 'User and system CPU time spent in seconds.', (user + system) / 1e6],
    ['process_resident_memory_bytes', 'Resident memory size in bytes.', process.memoryUsage.rss()],
  ];
}

function copyMetrics(copies: Measured['copies']): readonly Metric[] {
  const { served } = copies;
  const standbys = served ? copies.standbys() : [];
  const current = standbys.filter(held => served && !isNewer(served, held));
  // Generation numbers are timestamps in milliseconds, so their difference is the lag. Ignore standbys that have no copy.
  const lagsMs = standbys.map(({ generation }) =>
    generation > 0 ? (served?.generation ?? 0) - generation : 0,
  );
  const lagS = Math.max(0, ...lagsMs) / 1000;
  return [
    ['state_copy_followers', "Number of standbys that copy this machine's service state.", standbys.length],
    ['state_copies_current', "Number of current copies of this machine's service state.", current.length],
    ['state_copy_lag_seconds', 'How far the oldest copy lags behind the state.', lagS],
  ];
}

/** Export every label value from the start, with a count of zero. Otherwise, Prometheus's rate() would miss the first increase. */
const states = { alive: 0, suspect: 0, degraded: 0, dead: 0, left: 0 } satisfies Record<MemberState, 0>;
const reasons = {
  oversized: 0,
  malformed: 0,
  absurd: 0,
  forgotten: 0,
  'table-full': 0,
  'wrong-key': 0,
  'bad-signature': 0,
  'forged-accusation': 0,
} satisfies Record<Rejection, 0>;

function memberCounts(agent: Measured['agent']): readonly Sample[] {
  const members: Record<MemberState, number> = { ...states };
  for (const { state } of agent.records()) members[state] += 1;
  return Object.entries(members).map(([state, count]) => [{ state }, count]);
}

const rejections = ({ rejected }: Counters): readonly Sample[] =>
  Object.entries({ ...reasons, ...Object.fromEntries(rejected) }).map(([reason, count]) => [
    { reason },
    count,
  ]);

function probeTimes(counters: Counters): readonly Sample[] {
  const { buckets, sumMs } = counters.probeTimes();
  let count = 0;
  const samples = buckets.map((inBucket, at): Sample => {
    count += inBucket;
    const boundMs = probeTimeBoundsMs[at];
    return [{ le: boundMs === undefined ? '+Inf' : String(boundMs / 1000) }, count, '_bucket'];
  });
  return [...samples, [{}, sumMs / 1000, '_sum'], [{}, count, '_count']];
}
