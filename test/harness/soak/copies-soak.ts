// Three members write while a seeded series of trials hits the copies of the shared folders. No confirmed write may be lost.
import { setTimeout as sleep } from 'node:timers/promises';
import { randomFrom } from '../../simulation/random.ts';
import { secondsSince } from '../cluster/observe.ts';
import { rolesIn } from '../cluster/replicated.ts';
import { asRoot, waitForHealthy } from '../journey.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { checkKernels } from '../post-mortem.ts';
import type { Fault } from '../rows/faults.ts';
import { waitFor } from '../wait-for.ts';
import { Checkpointer } from './checkpointers.ts';
import { blows, type Trial, trials } from './copies-trials.ts';
import type { Soaked } from './load.ts';
import type { Row } from './soak.ts';

/** Yields the titles for ever. Each round has every trial once and every blow twice, in a random order. */
function* plan(random: () => number, wanted: RegExp): Generator<string> {
  const titles = [blows, blows, trials].flatMap(Object.keys).filter(title => wanted.test(title));
  if (titles.length === 0) throw new Error(`no fault matches FAULT=${wanted.source}`);
  for (;;) {
    const round = titles.map(title => ({ title, order: random() })).sort((a, b) => a.order - b.order);
    yield* round.map(({ title }) => title);
  }
}

/** The faults are cured in the end, but not after a failure: the logs then show the state. */
async function runTrial(trial: Trial, { lab, hosts }: Soaked, random: () => number): Promise<void> {
  const cures: (() => Promise<unknown>)[] = [];
  await trial({
    ...(await rolesIn({ hosts })),
    lab,
    hosts,
    random,
    folder: `trial-${Date.now()}`,
    linger: () => sleep(5000 + 65_000 * random()),
    async inject(fault) {
      const cure = await inject(lab, fault);
      cures.unshift(cure);
      return cure;
    },
  });
  for (const cure of cures) await cure();
}

async function inject(lab: Lab, fault: Fault): Promise<() => Promise<unknown>> {
  await fault.cause(lab);
  await waitFor(() => fault.hasHappened(lab), { what: `"${fault.name}" to happen`, timeoutMs: 120_000 });
  let cured: Promise<unknown> | undefined;
  return () => (cured ??= Promise.try(() => fault.cure?.(lab)));
}

/** `FAULT=REGEX` draws only the faults whose titles match. */
export async function soakCopies(
  cluster: Soaked,
  seed: number,
  minutes: number,
  say: (line: string) => void,
): Promise<readonly Row[]> {
  const { hosts } = cluster;
  const [first] = hosts as [Host];
  const writers = hosts.map(host => new Checkpointer(host));
  const allGoOn = () => Promise.all(writers.map(each => each.goesOn()));
  const total = (counts: readonly number[]) => counts.reduce((sum, count) => sum + count, 0);
  await allGoOn();
  const beganMs = performance.now();
  let [faults, lost] = [0, 0];
  for (const title of plan(randomFrom(seed), new RegExp(process.env.FAULT ?? ''))) {
    if (lost > 0 || performance.now() - beganMs > minutes * 60_000) break;
    const startMs = performance.now();
    say(`${new Date().toISOString().slice(11, 19)}  ${title}`);
    // A blow may hit a cluster that is still recovering from the last one.
    if (title in trials) await waitForHealthy(first);
    faults += 1;
    await runTrial(trials[title] ?? (blows[title] as Trial), cluster, randomFrom(1000 * seed + faults));
    await allGoOn();
    checkKernels();
    lost = total(await Promise.all(writers.map((each, at) => each.lostOn(hosts.at(at - 1) as Host))));
    say(`          all write again after ${secondsSince(startMs)} s`);
  }
  say('comparing the copies');
  for (const host of hosts) await asRoot(host, 'pkill --uid ada --full checkpointer');
  await waitForHealthy(first);
  const { stdout } = await first.run(['clusterctl', 'home', 'verify', '-o', 'json'], {
    timeoutMs: 1_200_000,
  });
  return [
    { what: 'faults', value: faults },
    { what: 'confirmed writes', value: total(writers.map(each => each.confirmed)) },
    { what: 'confirmed writes lost', value: lost, most: 0 },
    // A machine that was cut off has lost its locks, and its programs must hear of that.
    { what: 'writes that got an error', value: total(writers.map(each => each.errors)) },
    { what: 'bytes in which the copies differ', value: JSON.parse(stdout).differingBytes, most: 0 },
  ];
}
