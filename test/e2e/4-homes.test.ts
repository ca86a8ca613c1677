// Shared home folders with the real GlusterFS and restic: racing writers, the replacement of a storage member, a backup and a restore.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { atHome } from '../harness/cluster/cluster.ts';
import { attempt, untilOutput } from '../harness/cluster/observe.ts';
import { fillHome, homeListing } from '../harness/cluster/people.ts';
import { Guide, shellOn } from '../harness/guide.ts';
import { asRoot, joinCluster, journey, newFullLab, waitForHealthy } from '../harness/journey.ts';
import type { Host } from '../harness/lab/host.ts';
import type { Lab } from '../harness/lab/lab.ts';

const step = journey();
const guide = new Guide('e2e/4-homes.test.ts');
let lab: Lab;
/** The storage members. */
let a: Host;
let b: Host;
let c: Host;

const linesOf = (text: string) => text.trim().split('\n').sort();

/** Returns the members whose `role` is ready. */
async function holders(host: Host, role: string): Promise<readonly string[]> {
  const filter = `.parts[] | select(.role == "${role}" and .state == "ready") | .member`;
  return linesOf(await asRoot(host, `clusterctl service show home -o json | jq -r '${filter}'`));
}

/** Lets three members add records to one file, and checks that each member then sees all of them. */
async function race(kind: string, count: number, folder = '.'): Promise<void> {
  const onAll = (args: string) =>
    Promise.all([a, b, c].map(host => atHome(host, `cd ${folder}; python3 /opt/writer.py ${kind} ${args}`)));
  const confirmed = linesOf((await onAll(`write ${count}`)).join(''));
  assert.equal(confirmed.length, 3 * count);
  for (const kept of (await onAll('read')).map(linesOf))
    assert.deepEqual(kept, confirmed, `${kept.length} of ${confirmed.length} confirmed records remain`);
}

step('a file is on all members at once, and other accounts cannot read it', async () => {
  lab = await newFullLab(4);
  [a, b, c] = lab.hosts as [Host, Host, Host];
  const writer = readFileSync(new URL('../harness/fixtures/racing-writer.py', import.meta.url));
  for (const host of lab.hosts) host.writeFile('/opt/writer.py', writer);
  await atHome(b, 'echo hello >note');
  assert.equal(await atHome(a, 'cat note; stat -c %U note'), 'hello\nada\n');
  assert.match(
    (await attempt(c, 'runuser -u nobody -- cat /cluster/home/ada/note')).text,
    /Permission denied/,
  );
});

step('every member sees the writes of the others', async t => {
  await t.test('a job reads a file as it is now', async () => {
    for (const value of ['lr=0.1', 'lr=0.2', 'lr=0.3'])
      assert.equal(await atHome(a, `echo ${value} >lr; srun --mem=10 -N3 cat lr`), `${value}\n`.repeat(3));
  });
  await t.test('appends without a lock', async () => {
    // Lines of eight bytes, because the kernel splits a write at the end of a page, and another member's line can then come between.
    await Promise.all(
      [a, b, c].map(host => atHome(host, 'for i in {1..200}; do echo $HOSTNAME, >>all; done')),
    );
    assert.equal(await atHome(a, 'sort all | uniq -c | xargs'), '200 node-a, 200 node-b, 200 node-c,\n');
  });
  for (const kind of ['flock', 'posix', 'ofd', 'mmap']) await t.test(kind, () => race(kind, 140));
  for (const kind of ['sqlite', 'rename', 'mkdir', 'excl', 'link', 'symlink'])
    await t.test(kind, () => race(kind, 40));
  await t.test('a file that was last changed by a clock that is ahead', async () => {
    await atHome(a, 'mkdir ahead; touch -d tomorrow ahead/flock.data');
    await race('flock', 40, 'ahead');
  });
  await t.test("SQLite's write-ahead log, which needs a shared mapping, works on one member", async () => {
    const sql = 'pragma journal_mode=wal; create table t (n); insert into t values (7)';
    const script = `import sqlite3; db = sqlite3.connect("wal"); db.executescript("${sql}"); print(*db.execute("select * from t, pragma_journal_mode"))`;
    assert.equal(await atHome(b, `python3 -c '${script}'`), "(7, 'wal')\n");
  });
});

step('the coordinator is lost, and a new member gets its copy', async () => {
  const spare = lab.host('node-d');
  await asRoot(spare, 'useradd --create-home owner; echo mine >~owner/file');
  await joinCluster(spare, a);
  await waitForHealthy(spare);
  assert.equal(await asRoot(spare, 'ls /home; cat ~owner/file'), 'owner\nmine\n');
  const before = await homeListing(spare);
  // This is the hardest member to lose: it has created the volume, and the others first knew it by name.
  const [lost = '', ...more] = await holders(a, 'coordinator');
  assert.deepEqual(more, []);
  await lab.powerOff(lost);
  [a, b, c] = lab.hosts.filter(({ name }) => name !== lost) as [Host, Host, Host];
  // While it is only suspect, it counts as a copy, and the removal is refused as soon as the copies differ.
  const state = `clusterctl members -o json | jq -r '.[] | select(.name == "${lost}") | .state'`;
  await untilOutput(spare, state, /^dead$/m);
  await asRoot(spare, `clusterctl member remove ${lost} --yes --no-rotate --timeout 2m`);
  await waitForHealthy(spare);
  assert.deepEqual(await holders(spare, 'storage'), [a.name, b.name, c.name]);
  assert.equal(await homeListing(spare), before);
  // The cluster is not healthy before the new copy is complete.
  const sum = 'find . -type f -exec sha256sum {} + | sort | md5sum';
  assert.equal(await asRoot(spare, `cd /srv/clusteros/home/home/ada && ${sum}`), await atHome(a, sum));
  await asRoot(a, 'clusterctl user add bob; clusterctl wait --for healthy');
  assert.equal(await asRoot(spare, 'stat -c %U /cluster/home/bob'), 'bob\n');
});

const project = '/cluster/projects/vision';
const asBob = (script: string) => asRoot(c, `runuser -u bob -- sh -ec 'cd ${project}; ${script}'`);

step("the members of a project change each other's files", async () => {
  await guide.follow('Share a folder in a project', shellOn(a, '/root'));
  await atHome(b, `cd ${project}; umask 077; mkdir data; echo ada >data/list`);
  assert.equal(await asBob('echo bob >>data/list; touch data/new; cat data/list'), 'ada\nbob\n');
  assert.match((await attempt(c, `runuser -u nobody -- ls ${project}`)).text, /Permission denied/);
});

step('users restore deleted files from the backup, and keep their newer work', async () => {
  await atHome(b, `${fillHome}; mkdir -p p/{a,b,c}; touch p/{a,b,c}/file`);
  await guide.follow('Back up the home folders', shellOn(a, '/root'));
  await waitForHealthy(c);
  assert.match(
    await asRoot(c, 'clusterctl status'),
    /backup +ok +the last backup is less than an hour old; read back/,
  );
  await atHome(
    b,
    'chmod o+x data; chmod 700 p/a; rm -r p/b; echo new >p/b; mv p/c p/d; ln -s d p/c; echo new >notes',
  );
  const before = await homeListing(b);
  await atHome(b, 'rm -f thesis.tex data/* p/a/file');
  await guide.follow('Restore files', shellOn(c, '/root'));
  assert.equal(await atHome(b, 'cat old/thesis.tex; rm -r old'), 'thesis\n');
  assert.equal(await homeListing(c), before);
  assert.equal(
    await atHome(b, 'clusterctl backup restore notes --overwrite --yes >/dev/null; cat notes'),
    'old\n',
  );
  await asBob('rm -r data; clusterctl backup restore data');
  assert.equal(await atHome(b, `cd ${project}; echo again >>data/list; cat data/list`), 'ada\nbob\nagain\n');
  guide.assertFinished();
});
