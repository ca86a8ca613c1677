// Runs jobs on a cluster while a seeded series of faults hits it, and judges the result.
import { setTimeout as sleep } from 'node:timers/promises';
import { randomFrom } from '../../simulation/random.ts';
import { type AgentSize, sizeOfAgent } from '../cluster/agent-size.ts';
import { controllerOf, controllerStartsMs } from '../cluster/cluster.ts';
import { attempt } from '../cluster/observe.ts';
import type { Host } from '../lab/host.ts';
import { faults, plan } from './faults.ts';
import { beginLoad, endLoad, type Soaked } from './load.ts';

/** The pause between two faults. It is long enough to tell whether squeue has recovered from the first. */
const calmMs = 10_000;
/** The agents need up to 3 s to reconnect and to confirm a leader (scenario S17d), and the probes ask once a second. */
const recoveryMsMax = 5000;
/**
 * A move of the controller or a new key restarts slurmctld, but only once the fault is over. slurmctld waits for its open messages before it
 * saves, which has taken 9 s. The next one then copies the queue and starts the database. That must not be slower than a failover.
 */
const restartMsMax = 30_000;
/** An agent grows for a while after its start, as it meets each kind of work. */
const leakMinutesMin = 30;

export interface Row {
  readonly what: string;
  readonly value: number;
  /** The largest acceptable value; undefined if the row is only information. */
  readonly most?: number;
  /** Set if the value is a duration, which depends on how busy this computer is. */
  readonly isTime?: true;
}

export const hasFailed = ({ value, most = Number.POSITIVE_INFINITY }: Row) => value > most;

export async function soak(
  cluster: Soaked,
  seed: number,
  minutes: number,
  say: (line: string) => void,
): Promise<readonly Row[]> {
  const { lab, hosts, slackMs = 0 } = cluster;
  await beginLoad(cluster);
  const beganMs = Date.now();
  const faultEndsMs: number[] = [];
  const begun: { readonly title: string; readonly atMs: number }[] = [];
  const commands: Promise<unknown>[] = [];
  const sizes: (readonly AgentSize[])[] = [];
  let restartsAsked = 0;
  for (const { kind, on, seconds, strength, command } of plan(randomFrom(seed), hosts.length)) {
    if (Date.now() - beganMs > minutes * 60_000) break;
    // Only an agent that is never killed can show a leak.
    const exposed = kind === 'killed agent' && minutes >= leakMinutesMin ? hosts.slice(-2) : hosts;
    const hit = on === 'all' ? exposed : [exposed[on % exposed.length] as Host];
    const controller = await controllerOf(lab);
    const names = hit.map(host => (host === controller ? `${host.name} (controller)` : host.name));
    const during = command ? `, with "clusterctl ${command.args.join(' ')}"` : '';
    const title = `${new Date().toISOString().slice(11, 19)}  ${kind} on ${names.join(', ')} for ${seconds} s${during}`;
    begun.push({ title, atMs: Date.now() });
    say(title);
    const end = await faults[kind](lab, hit, strength);
    if (command) {
      // The command may fail, and still take effect.
      if (/move|rotate/.test(command.args.join(' '))) restartsAsked += 1;
      commands.push((hosts[command.on] as Host).run(['clusterctl', ...command.args], { timeoutMs: 120_000 }));
    }
    await sleep(seconds * 1000);
    await end();
    faultEndsMs.push(Date.now());
    await sleep(calmMs);
    sizes.push(await Promise.all(hosts.slice(0, -2).map(sizeOfAgent)));
  }
  await Promise.all(commands);
  // The probes must see the recovery from the last fault.
  await controllerOf(lab);
  await sleep(calmMs);
  say('waiting for the last jobs');
  const counts = await endLoad(cluster, faultEndsMs);
  for (const error of new Set(counts.errors)) say(error);
  const seconds = (ms: number) => Math.round(ms / 100) / 10;
  say(`squeue after each fault, s: ${counts.recoveryMs.map(seconds).join(' ')}`);
  const startsMs = (await controllerStartsMs(cluster)).filter(atMs => atMs >= beganMs);
  const slowest = { plain: 0, restart: 0 };
  for (const [at, { title, atMs }] of begun.entries()) {
    const [endMs = 0, tookMs = 0] = [faultEndsMs[at], counts.recoveryMs[at]];
    const kind = startsMs.some(each => each >= atMs && each <= endMs + tookMs) ? 'restart' : 'plain';
    slowest[kind] = Math.max(slowest[kind], tookMs);
    if (tookMs > recoveryMsMax)
      say(`${seconds(tookMs)} s${kind === 'restart' ? ', with a restart,' : ''} after ${title}`);
  }
  return [
    { what: 'faults', value: faultEndsMs.length },
    { what: 'jobs', value: counts.jobs },
    {
      what: 'jobs that ran only afterwards',
      value: counts.late,
      most: Math.floor(counts.jobs / 2),
      isTime: true,
    },
    { what: 'jobs lost', value: counts.lost, most: 0 },
    { what: 'jobs held', value: counts.held, most: 0 },
    { what: 'jobs run twice', value: counts.ranTwice, most: 0 },
    { what: 'job IDs used twice', value: counts.reusedIds, most: 0 },
    { what: 'long jobs killed', value: counts.killed, most: 0 },
    { what: 'failed writes to /cluster', value: counts.failedWrites, most: 0 },
    { what: 'refused submissions', value: counts.refused },
    { what: 'controller restarts', value: startsMs.length, most: restartsAsked },
    ...(cluster.hasK3s ? await kubernetesRows(hosts, say) : []),
    ...(minutes >= leakMinutesMin ? growthRows(sizes, say) : []),
    { what: 'time without squeue, s', value: seconds(counts.silentMs), isTime: true },
    {
      what: 'slowest squeue after a fault, s',
      value: seconds(slowest.plain),
      most: seconds(recoveryMsMax + slackMs),
      isTime: true,
    },
    {
      what: '... if slurmctld restarted, s',
      value: seconds(slowest.restart),
      most: seconds(restartMsMax + slackMs),
      isTime: true,
    },
  ];
}

async function kubernetesRows(hosts: readonly Host[], say: (line: string) => void): Promise<readonly Row[]> {
  const [first] = hosts as [Host];
  const health = await attempt(first, 'clusterctl wait --for healthy --timeout 240s');
  // Root needs a kubeconfig on a member that is no server.
  const { text } = await attempt(
    first,
    'umask 077; clusterctl k3s kubeconfig >/root/kubeconfig && kubectl --kubeconfig /root/kubeconfig get nodes',
  );
  say(`${health.text}${text}`);
  return [
    { what: 'exit code of "wait --for healthy"', value: health.exitCode, most: 0 },
    {
      what: 'Kubernetes nodes not ready',
      value: hosts.length - (text.match(/ Ready /g)?.length ?? 0),
      most: 0,
    },
  ];
}

/** Compares the second quarter of the soak with the last. The least value of each counts, because a leak raises the floor. */
function growthRows(sizes: readonly (readonly AgentSize[])[], say: (line: string) => void): readonly Row[] {
  const quarter = Math.floor(sizes.length / 4);
  const agents = (sizes[0] ?? []).map((_, at) => sizes.map(all => all[at] as AgentSize));
  const growthOf = (key: 'anonymousBytes' | 'descriptors', unit: number) => {
    const least = (some: readonly AgentSize[]) => Math.round(Math.min(...some.map(each => each[key])) / unit);
    const pairs = agents.map(
      all => [least(all.slice(quarter, 2 * quarter)), least(all.slice(-quarter))] as const,
    );
    say(`${key} of the agents, earlier and later: ${pairs.map(pair => pair.join(' -> ')).join(', ')}`);
    return Math.max(...pairs.map(([earlier, later]) => later - earlier));
  };
  const restarted = agents.filter(all => new Set(all.map(({ pid }) => pid)).size > 1);
  return [
    { what: 'agents that restarted unasked', value: restarted.length, most: 0 },
    { what: 'growth of an agent, MiB', value: growthOf('anonymousBytes', 2 ** 20), most: 10 },
    { what: 'growth of an agent, descriptors', value: growthOf('descriptors', 1), most: 5 },
  ];
}

export function tableOf(rows: readonly Row[]): string {
  const line = (what: string, value: unknown, most: unknown, mark = '') =>
    `${what.padEnd(34)}${String(value).padStart(8)}${String(most).padStart(9)}  ${mark}`.trimEnd();
  return [
    line('', 'COUNTED', 'ALLOWED'),
    ...rows.map(row => line(row.what, row.value, row.most ?? '', hasFailed(row) ? 'FAILED' : '')),
  ].join('\n');
}
