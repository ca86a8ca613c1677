// `node-agent recover --from-this-node`: creates a new cluster from this node's log after a majority of the voters has been permanently
// lost. The agent must be stopped. The other nodes join the new cluster automatically once the old cluster has no leader.
import { randomBytes } from 'node:crypto';
import { cp, open } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import type { LogStore } from '../../election/log-store.ts';
import { planRecovery, type RecoveryPlan } from '../../election/recovery.ts';
import type { Saved } from '../../election/replica.ts';
import type { Config } from '../config.ts';
import { peekIdentity } from '../identity/identity.ts';
import { StartError, usageError } from '../start-error.ts';
import { openLogIn } from '../storage/data-folder.ts';

/** @param print prints one line of output */
export async function recover(
  { values: { dataDir } }: Config,
  { dryRun, yes }: { readonly dryRun: boolean; readonly yes: boolean },
  print: (line: string) => void,
): Promise<void> {
  const identity = await peekIdentity(dataDir);
  if (!identity)
    throw usageError(
      `data folder ${dataDir} has no machine identity: specify the correct folder with --data-dir`,
    );
  const saved = await withLog(dataDir, log => log.load());
  const planned = planFrom(saved, identity.id);
  for (const line of textOf(planned, identity.id)) print(line);
  if (dryRun) {
    print('Nothing was changed.');
    return;
  }
  const { clusterName, clusterId } = planned.state;
  await confirm(clusterName, yes);
  print(`The old log is saved in ${await copyLog(dataDir)}.`);
  await withLog(dataDir, async log => {
    await log.load();
    await log.save(planned.save);
  });
  print(
    `Cluster ${clusterName} now has the ID ${clusterId}. Start the agent on this machine first, then on the other machines.`,
  );
  print('The other machines will leave the old cluster and join the new one automatically.');
}

async function withLog<Result>(dataDir: string, use: (log: LogStore) => Promise<Result>): Promise<Result> {
  const log = await openLogIn(dataDir);
  try {
    return await use(log);
  } finally {
    await log.close();
  }
}

function planFrom(saved: Saved, id: string): RecoveryPlan {
  try {
    return planRecovery(saved, id, randomBytes(16).toString('hex'), Date.now());
  } catch (error) {
    throw usageError((error as Error).message);
  }
}

function textOf({ state, undecided, lastIndex }: RecoveryPlan, id: string): string[] {
  const others = Object.values(state.nodes).filter(node => node.id !== id);
  const former = state.recoveries.at(-1)?.formerId ?? '';
  const running = state.operations.filter(({ outcome }) => outcome === 'running').length;
  const names = others
    .map(({ name }) => name)
    .sort()
    .join(', ');
  return [
    `Cluster ${state.clusterName} (${former}), according to the log on ${state.nodes[id]?.name ?? id}:`,
    `  Log entries: ${lastIndex} (${undecided} possibly uncommitted). The new cluster will keep all entries.`,
    `  Machines: this machine${names === '' ? '' : `, ${names}`}.`,
    `  Role assignments: ${state.assignments.length}. Running operations: ${running}. Secrets: ${Object.keys(state.secrets).length}.`,
    'This will create a new cluster from that log, with this machine as the only voter. Changes missing from',
    'the log will be lost. Do this only if a majority of the voters have been permanently lost, and only on one machine.',
  ];
}

async function confirm(clusterName: string, yes: boolean): Promise<void> {
  if (yes) return;
  if (!process.stdin.isTTY)
    throw usageError(
      'cannot ask for confirmation without a terminal: add --yes to confirm, or --dry-run to preview the changes',
    );
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await terminal.question(`Type the cluster name (${clusterName}) to continue: `);
  terminal.close();
  if (answer.trim() !== clusterName) throw new StartError('cancelled; nothing was changed');
}

/** Copies the log folder and syncs the copy to disk. Returns the path of the copy. */
async function copyLog(dataDir: string): Promise<string> {
  const kept = join(dataDir, `log.before-recovery-${new Date().toISOString().replace(/[:.]/g, '-')}`);
  try {
    await cp(join(dataDir, 'log'), kept, { recursive: true, errorOnExist: true, force: false });
    await using folder = await open(dataDir, 'r');
    await folder.sync();
  } catch (error) {
    throw new StartError(`cannot copy the log to ${kept} (${(error as Error).message}); nothing was changed`);
  }
  return kept;
}
