// Tests that a lossy disk only loses unsynced data, and that agents on three lossy disks lose no acknowledged write. If the disks ignore
// syncs, the checker must detect lost writes.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { fileURLToPath } from 'node:url';
import { LabCluster } from '../../harness/agents/lab-cluster.ts';
import { Child } from '../../harness/lab/child.ts';
import { environment } from '../../harness/lab/machine.ts';
import { missingForLab } from '../../harness/lab/requirements.ts';
import { compileShim, missingForShim } from '../../harness/lab/shim.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';
import {
  byChance,
  bytesOnly,
  everything,
  type Loss,
  LossyDisk,
  lossyDiskEnvironment,
} from '../../harness/writes/lossy-disk.ts';
import { WriteTrial } from '../../harness/writes/write-trial.ts';

const missingHere = missingForShim();
const testHere = testUnless(missingHere, 60_000);
const missing = missingForLab() ?? missingHere;
const test = testUnless(missing, 200_000);
const powerCuts = 4;

const program = fileURLToPath(new URL('../../harness/fixtures/lossy-writer.ts', import.meta.url));
const compiled = missingHere === undefined ? compileShim('lossy-disk') : undefined;
/** The data folder and the journal must be on the same mount. */
const dataDir = '/var/lib/clusteros/data';
const journal = '/var/lib/clusteros/journal';
const cluster = new LabCluster({ 'integrations.slurm.enabled': false, dataDir }, environmentOf(false));
const trial = new WriteTrial(cluster, { dataDir });
const disks = new Map<string, LossyDisk>();
after(async () => {
  await trial.pause();
  await cluster.stop();
  compiled?.remove();
});

const names = () => cluster.hosts.map(({ name }) => name);

function environmentOf(lies: boolean): Record<string, string> {
  return lossyDiskEnvironment(compiled?.shim ?? '', dataDir, journal, { lies });
}

/** Returns the content of all files in a folder and its subfolders, keyed by path. */
function contents(folder: string): Record<string, string> {
  const paths = readdirSync(folder, { recursive: true }).map(String).sort();
  const files = paths.filter(path => statSync(join(folder, path)).isFile());
  return Object.fromEntries(files.map(path => [path, readFileSync(join(folder, path), 'utf8')]));
}

/** Returns the content of a folder after a program has written to it and a power cut has destroyed all unsynced data. */
async function leftBehind(lies: boolean): Promise<Record<string, string>> {
  const root = mkdtempSync(join(tmpdir(), 'clusteros-lossy-'));
  try {
    const folder = join(root, 'data');
    const disk = new LossyDisk({ folder, outside: folder, journal: join(root, 'journal') });
    for (const name of ['before', 'removed']) writeFileSync(join(folder, name), `${name} the start`);
    disk.settle();
    const shim = lossyDiskEnvironment(compiled?.shim ?? '', folder, join(root, 'journal'), { lies });
    const child = await Child.launch([process.execPath, program, folder], {
      env: { ...environment, ...shim },
    });
    await waitFor(() => child.stdout.includes('done'), {
      what: 'the program to write its files',
      explain: () => child.stderr.join('\n'),
    });
    child.kill('SIGKILL');
    await child.exited;
    disk.losePower(everything);
    return contents(folder);
  } finally {
    rmSync(root, { recursive: true });
  }
}

testHere('a lossy disk keeps synced data, and the file names at the time of the last sync', async () => {
  assert.deepEqual(await leftBehind(false), {
    before: 'before the start',
    'before.new': 'new',
    'inner/synced': 'kept',
    'never-synced': '',
    removed: 'removed the start',
  });
});

testHere('a lossy disk that ignores syncs loses all changes in a power cut', async () => {
  assert.deepEqual(await leftBehind(true), {
    before: 'before the start',
    removed: 'removed the start',
  });
});

test('agents on lossy disks lose no acknowledged write in a power cut', async t => {
  await cluster.start(3, async lab => {
    for (const host of lab.hosts)
      disks.set(
        host.name,
        new LossyDisk({
          folder: dataDir,
          outside: host.outside(dataDir),
          journal: host.outside(journal),
        }),
      );
  });
  await trial.begin();
  let bytes = 0;
  for (let cut = 0; cut < powerCuts; cut++) {
    await trial.progress(5 + Math.floor(trial.random() * 40));
    bytes += await losePower(byChance(trial.random));
    await trial.restart(names());
  }
  await trial.assertNothingLost();
  t.diagnostic(`${trial.account()}; ${bytes} bytes were lost`);
  assert.ok(bytes > 0, 'no unsynced data was lost, so the test proves nothing');
});

test('the checker detects lost writes if all disks ignore syncs', async () => {
  await trial.restart(names(), environmentOf(true));
  trial.resume();
  await trial.progress(20);
  await losePower(everything);
  await trial.restart(names());
  const violations = await trial.end();
  assert.ok(
    violations.some(text => /is not in the log|is expected there/.test(text)),
    `the checker did not detect a lost write: ${trial.account()}\n${violations.join('\n')}`,
  );
});

test('an agent does not start if the files of its log have lost their content, and explains the fix', async () => {
  const [host] = cluster.hosts;
  assert.ok(host);
  await trial.restart([host.name], environmentOf(true));
  await cluster.agentOn(host.name).crash();
  disks.get(host.name)?.losePower(bytesOnly);
  const { exitCode, stderr } = await host.run(['node-agent', 'start', '--config', host.paths.config]);
  assert.equal(exitCode, 1, stderr);
  assert.match(
    stderr,
    /^error: cannot open the log in .* this machine must not vote with an incomplete log\. Stop the agent, move the data folder/,
  );
});

/** Kills all agents at once, removes unsynced data from their disks, and reads their logs. @returns the number of lost bytes */
async function losePower(loss: Loss): Promise<number> {
  const agents = names().map(name => cluster.agentOn(name));
  for (const agent of agents) agent.kill('SIGKILL');
  await Promise.all(agents.map(({ child }) => child.exited));
  const lost = [...disks.values()].map(disk => disk.losePower(loss));
  await trial.recordLogs(names());
  return lost.reduce((sum, { bytes }) => sum + bytes, 0);
}
