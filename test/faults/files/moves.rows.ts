// The users' files follow a change of the storage.
import assert from 'node:assert/strict';
import { asUser, atHome, sharedPath } from '../../harness/cluster/cluster.ts';
import { attempt, runJobOn, untilOutput } from '../../harness/cluster/observe.ts';
import { homeListing, leaveFuseMount, makeLongPath } from '../../harness/cluster/people.ts';
import { backUpOn, operationIds, refillHome, refused } from '../../harness/files/commands.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted } from '../../harness/rows/faults.ts';
import { untilShown } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';

const setStorage = (storage: string) => `clusterctl home set ${storage} --yes --timeout 4m`;
const untilMoveWaits = (host: Host, progress: RegExp) =>
  untilShown(host, 'operation-running', { args: { progress } });
const runningMove = async (host: Host) => String(await operationIds(host, 'move-storage', 'running'));

async function startJob(host: Host, script: string): Promise<void> {
  await atHome(host, `sbatch --mem=10 -w ${host.name} -D / -o /dev/null --wrap '${script}'`);
  await untilOutput(host, 'squeue -h -o %T', /RUNNING/);
}

async function succeeded(command: ReturnType<typeof attempt>): Promise<void> {
  const { exitCode, text } = await command;
  assert.equal(exitCode, 0, text);
}

/** Resolves with the one member that has got the files. */
async function moveOut(members: readonly Host[]): Promise<Host> {
  const [a, b] = members as [Host, Host];
  const before = await homeListing(a);
  await atHome(a, makeLongPath);
  for (const host of members) await leaveFuseMount(host, 'bob');
  assert.match(await asRoot(a, 'clusterctl home set none --dry-run'), /home\/ada: .* paths are too long/);
  const login = await b.spawn(asUser('cd; exec sleep 600'));
  const moved = attempt(a, setStorage('none'));
  await untilMoveWaits(a, /node-b: process \d+ of ada/);
  await asRoot(b, 'kill $(pgrep --uid ada -x sleep)');
  await login.exited;
  await succeeded(moved);
  await waitForHealthy(a);
  assert.match(await asRoot(a, 'clusterctl events'), /home\/ada.*File name too long/);
  const keepers = [];
  for (const host of members) {
    await atHome(host, 'rm -rf 000*; ls -d ~bob');
    if ((await homeListing(host)) === before) keepers.push(host);
  }
  assert.equal(keepers.length, 1);
  return keepers[0] as Host;
}

export function moveRows(row: Row): void {
  row('a folder that is not shared, or that users can change, is refused', async ({ a }) => {
    await refused(a, setStorage('/srv'), /on node-[bc], \/srv is not the folder/);
    await refused(a, setStorage('/tmp'), /users can change/);
    await refused(a, setStorage('/missing'), /does not exist/);
    await refused(a, setStorage('replicated'), /no kernel of its own/);
    await asRoot(a, `mkdir ${sharedPath}/new; clusterctl home set ${sharedPath}/new --dry-run`);
    assert.equal(
      await asRoot(a, `find /srv ${sharedPath}/new -maxdepth 1 -name '.*'; rmdir ${sharedPath}/new`),
      '',
    );
  });

  row('files move out past a long path and a FUSE mount, and back without losing a version', async tools => {
    const { a, c, members, undo } = tools;
    undo(() => asRoot(a, setStorage(sharedPath)));
    await refillHome(a);
    await asRoot(a, 'install -o bob /dev/null ~bob/his');
    const before = await homeListing(a);
    const keeper = await moveOut(members);
    await asRoot(keeper, 'ls ~bob/his');

    await atHome(keeper, 'echo older >both');
    await atHome(members.find(each => each !== keeper) as Host, 'echo newer >both; truncate -s 10M sparse');
    await startJob(c, 'until [ -e /run/go ]; do sleep 1; done; echo late >~/result');
    const moved = attempt(a, setStorage(sharedPath));
    await untilMoveWaits(a, /\(drain\): node-c: SLURM/);
    await untilOutput(a, 'sinfo -hN -p main -o %T | grep -c drain', /^3$/m);
    await atHome(a, "sbatch --mem=10 -o /dev/null --wrap 'cat thesis.tex >queued'");
    await asRoot(c, 'touch /run/go');
    undo(() => asRoot(c, 'rm /run/go'));
    await succeeded(moved);
    await untilOutput(a, 'squeue -h; echo end', /^end/);
    const added = 'both both.conflict-1 result queued';
    assert.equal(await atHome(c, `cat ${added}`), 'newer\nolder\nlate\nthesis\n');
    assert.ok(Number(await atHome(c, `du -k sparse | cut -f1; rm sparse ${added}`)) < 100);
    assert.equal(await homeListing(c), before);
    assert.match(await asRoot(a, 'clusterctl events'), /originals are in \/cluster.old/);
  });

  row('a member whose file system is not mounted does not use the folder below it', async tools => {
    const { a, c, inject, shows } = tools;
    await inject(
      scripted(c, {
        cause: `systemctl stop node-agent cluster.mount; mount -t tmpfs -o mode=755 none ${sharedPath}; systemctl start node-agent`,
        proof: `findmnt -t tmpfs ${sharedPath}`,
        cure: `umount ${sharedPath}`,
      }),
    );
    await shows(a, 'home-unavailable', { reporter: c.name, args: { cause: /is not the folder/ } });
    await refused(c, 'systemctl start cluster.mount', /Assertion failed/);
  });

  abandonedMoveRows(row);
}

function abandonedMoveRows(row: Row): void {
  row('a server that cannot be mounted stops no job, and the operator can turn back', async ({ a, b, d }) => {
    const command = await a.spawn(['clusterctl', 'home', 'set', `${d.ip}:/export`, '--yes']);
    await waitFor(() => command.stderr.some(line => /\(prepare\): node-.: mount\.nfs/.test(line)), {
      what: 'the command to say why it waits',
      timeoutMs: 120_000,
      explain: () => command.stderr.join('\n'),
    });
    command.kill('SIGINT');
    await runJobOn(b);
    await asRoot(a, `clusterctl operations cancel ${await runningMove(a)}`);
    await waitForHealthy(a);
    await followDocs('clusterctl home set /lustre/lab', shellOn(a, '/root'));
  });

  row('a move that waits for a job excludes a removal, and can be cancelled', async ({ a, b, c }) => {
    await startJob(c, 'sleep 600');
    const moved = refused(a, setStorage('none'), /has cancelled it/, 1);
    const cancel = async () => {
      await untilMoveWaits(a, /\(drain\): node-c: SLURM/);
      await refused(b, 'clusterctl leave --yes', /\(move-storage\) holds/);
      await followDocs('Cancel an operation', shellOn(b, '/root'), { values: { ID: await runningMove(a) } });
    };
    await Promise.all([moved, cancel()]);
    await waitForHealthy(a);
    assert.equal(await asRoot(c, 'squeue -h -o %T; findmnt -no target /cluster'), 'RUNNING\n/cluster\n');
  });

  row('a lost storage is given up, and a new one is filled from the backup', async ({ a, c }) => {
    await refillHome(a);
    await backUpOn(a);
    await asRoot(a, `${setStorage('none --no-move')}; rm -r ${sharedPath}/{home,projects}`);
    await asRoot(a, setStorage(sharedPath));
    await refused(c, 'cat ~ada/thesis.tex', /No such file/);
    await asRoot(a, 'clusterctl backup restore /cluster --yes');
    assert.equal(await atHome(c, 'cat thesis.tex data/planted'), 'thesis\ncode\n');
  });
}
