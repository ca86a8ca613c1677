// Backups and restores with the real restic, on folders instead of a cluster. RESTORE_RUNS=200 tries more random trees.

import assert from 'node:assert/strict';
import { existsSync, globSync, readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import * as fc from 'fast-check';
import { escapedPath } from '../../src/host/raw-paths.ts';
import { pendingSuffix } from '../../src/model/tasks.ts';
import { makeLongPath } from '../harness/cluster/people.ts';
import { must } from '../harness/command.ts';
import { ada, Bench, bob, type Crash } from '../harness/files/bench.ts';
import { missingFor, missingForSystemd } from '../harness/lab/requirements.ts';
import { testUnless } from '../harness/test-unless.ts';

const test = testUnless(missingForSystemd() ?? missingFor({ python3: 'python3' }));
const home = '/cluster/home/ada';
const treeProgram = new URL('../harness/fixtures/tree.py', import.meta.url).pathname;

/** Runs a script in ada's home, and gives her what it has created. */
const atHome = (bench: Bench, script: string) =>
  bench.shell(`install -d -m 710 home/ada; cd home/ada; ${script}; chown -hR ${ada.uid}:${ada.uid} .`);

const describe = (bench: Bench): Record<string, { mode: string }> =>
  JSON.parse(must('python3', [treeProgram, 'describe', `${bench.top}/home/ada`]));

/** The entries of ada's home that a restore has fetched so far. */
const stagedCount = ({ top }: Bench) => globSync(`${top}/.staging/restore-*/files/ada/*`).length;

const names = [
  'a',
  'b',
  'a b',
  'a ',
  '*',
  '?',
  '[a]',
  '\\',
  '$HOME',
  '-rf',
  '#x',
  '!x',
  'x\ny',
  '\xff',
  '\xfe',
  '\xe2\x82',
  '\xc3\xa4',
  'n'.repeat(255),
];
const changeOf = (...verbs: readonly string[]) =>
  fc.record({
    verb: fc.constantFrom(...verbs),
    what: fc.constantFrom('folder', 'folder', 'file', 'file', 'link', 'holes', 'hard-link', 'pipe'),
    name: fc.constantFrom(...names),
    at: fc.nat(1000),
    number: fc.nat(100_000),
  });
const crashShape = fc.oneof(
  fc.record({ atCall: fc.integer({ min: 1, max: 25 }) }),
  fc.record({ afterMs: fc.nat(900) }),
  fc.record({ staged: fc.integer({ min: 1, max: 4 }) }),
);

test('after a restore that was killed and repeated, nothing that existed has changed, and all that was missing is back', async t => {
  const tree = fc.array(changeOf('create', 'create', 'create', 'create', 'chmod', 'acl'), {
    minLength: 15,
    maxLength: 50,
  });
  const later = fc.array(changeOf('remove', 'remove', 'replace', 'rename', 'chmod', 'acl', 'create'), {
    minLength: 4,
    maxLength: 14,
  });
  const counts = { killed: 0, restored: 0 };
  const property = fc.asyncProperty(
    tree,
    later,
    crashShape,
    fc.boolean(),
    async (first, second, point, isAdministrator) => {
      using bench = new Bench();
      const change = (all: unknown) =>
        must('python3', [treeProgram, 'change', `${bench.top}/home/ada`, String(ada.uid)], {
          input: JSON.stringify(all),
        });
      atHome(bench, 'true');
      change(first);
      const saved = describe(bench);
      const backup = (await bench.backUp()).result?.backup ?? assert.fail('no backup');
      change(second);
      const existing = describe(bench);
      const crash: Crash =
        'atCall' in point
          ? point
          : { when: ms => ('afterMs' in point ? ms > point.afterMs : stagedCount(bench) >= point.staged) };
      const account = isAdministrator ? undefined : ada;
      if ((await bench.restore(account, { path: home }, crash)).state === 'running') counts.killed += 1;
      // A restore that has ended, or was killed before its first step, has no pin, so the user names the one that she wants.
      const isPinned =
        existsSync(`${bench.top}/.staging/pins`) &&
        readdirSync(`${bench.top}/.staging/pins`).some(name => !name.includes('.'));
      assert.equal((await bench.backUp()).state, 'done');
      const { state, text } = await bench.restore(account, { path: home, backup: isPinned ? '' : backup });
      assert.deepEqual([state, text], ['done', '']);
      const isFolder = (path: string) =>
        path === '/' || (existing[path] ?? saved[path])?.mode.startsWith('0o4');
      const hasPlace = (path: string): boolean =>
        path === '/' || (isFolder(dirname(path)) === true && hasPlace(dirname(path)));
      const expected = {
        ...Object.fromEntries(Object.entries(saved).filter(([path]) => hasPlace(path))),
        ...existing,
      };
      assert.deepEqual(describe(bench), expected);
      counts.restored += Object.keys(expected).length - Object.keys(existing).length;
    },
  );
  await fc.assert(property, { numRuns: Number(process.env.RESTORE_RUNS ?? 10), endOnFailure: true });
  t.diagnostic(`${counts.killed} restores were killed, and ${counts.restored} entries came back`);
  assert.ok(counts.restored > 0);
});

test('a killed restore keeps its backup through the next night, and that backup is not deleted', async () => {
  using bench = new Bench();
  atHome(bench, 'mkdir p; for n in {1..6}; do echo $n >p/$n; done');
  const old = (time: string) =>
    `restic backup -q --no-cache --host lab --time '${time}' cluster cluster.json`;
  bench.shell(`cd ..; echo {} >cluster.json; ${old('2020-01-01 02:00:00')}; rm cluster/home/ada/p/*`);
  assert.equal((await bench.restore(ada, { path: `${home}/p` }, { atCall: 11 })).state, 'running');
  bench.shell(
    `cd ..; ${[2, 3, 4, 5, 6, 7, 8, 9].map(month => old(`2020-0${month}-01 02:00:00`)).join('; ')}`,
  );
  await bench.backUp();
  assert.equal((await bench.prune()).state, 'done');
  const times = bench.restic('snapshots', '--json').match(/(?<="time":")2020-0\d/g);
  assert.deepEqual(times?.slice(0, 2), ['2020-01', '2020-04']);
  const { result } = await bench.restore(ada, { path: `${home}/p` });
  assert.equal(result?.isResumed, true);
  assert.equal(bench.shell('cat home/ada/p/*; ls -A .staging/pins'), '1\n2\n3\n4\n5\n6\n');
});

test('a partial backup is never the default, and pushes no complete one out', async () => {
  using bench = new Bench();
  atHome(bench, 'mkdir p; echo good >p/file');
  const save = (options: string) => `restic backup -q --no-cache --host lab ${options} cluster cluster.json`;
  bench.shell(
    `cd ..; echo {} >cluster.json; ${save("--time '2020-01-01 02:00:00'")}; rm cluster/home/ada/p/file; ${save("--time '2020-01-01 03:00:00' --tag partial")}`,
  );
  // This one is killed after restic has saved it.
  await bench.backUp({
    when: () =>
      readdirSync(`${bench.repository.address}/snapshots`).filter(name => name.length === 64).length > 2,
  });
  assert.deepEqual(
    (await bench.run('list', bench.reader())).result?.map(each => each.isPartial),
    [true, true, false],
  );
  // And this one while it has locked the repository.
  const locks = () => readdirSync(`${bench.repository.address}/locks`).filter(name => name.length === 64);
  const older = locks();
  await bench.backUp({ when: () => locks().some(name => !older.includes(name)) });
  assert.notDeepEqual(locks(), []);
  assert.equal((await bench.prune()).state, 'done');
  await bench.restore(ada, { path: `${home}/p` });
  assert.equal(bench.shell('cat home/ada/p/file'), 'good\n');
});

test('files that are mostly holes or hard links are left out and named, and all others are saved', async () => {
  using bench = new Bench();
  atHome(
    bench,
    "echo kept >'x y'; truncate -s 15T 'x?y'; truncate -s 100M small; truncate -s 17G many{1..3}",
  );
  const { result } = await bench.backUp();
  assert.deepEqual(
    result?.omitted.toSorted(),
    ['many1', 'many2', 'many3', 'x?y'].map(name => `${home}/${name}`),
  );
  assert.deepEqual(bench.restic('ls', 'latest', home).match(/(?<=ada\/).*/g), ['small', 'x y']);
});

test('a file that is replaced by one of the same size and time is saved, also if an earlier release has missed that', async () => {
  using bench = new Bench();
  const replace = (text: string) => atHome(bench, `echo ${text} >new; touch -d 2020-01-01 new; mv new f`);
  const saved = () => bench.restic('dump', 'latest', `${home}/f`);
  const top = `${bench.folder}/tasks/backup/top`;
  for (const text of ['one', 'two']) {
    replace(text);
    bench.shell(`mkdir -p ${top}/{cluster,accounting,kubernetes}; cd ${top}; echo {} >cluster.json
unshare --mount sh -c 'mount --bind ${bench.top} cluster; restic backup -q --no-cache --ignore-inode --host lab *'`);
  }
  assert.equal(saved(), 'one\n');
  await bench.backUp();
  assert.equal(saved(), 'two\n');
  replace('six');
  await bench.backUp();
  assert.equal(saved(), 'six\n');
  atHome(bench, 'echo ten >f; touch -d 2020-01-01 f');
  await bench.backUp();
  assert.equal(saved(), 'ten\n');
  await bench.backUp();
  assert.equal(JSON.parse(bench.restic('snapshots', '--json', 'latest'))[0].summary.files_unmodified, 1);
});

test('a name that is not UTF-8 is restored, and one that looks the same is left alone', async () => {
  using bench = new Bench();
  const names = "$'caf\\xe9' $'caf\\xe8' $'\\xe4/sub/f' $'\\xf6/sub/f'";
  atHome(bench, `mkdir -p {$'\\xe4',$'\\xf6'}/sub; n=0; for f in ${names}; do echo $((++n)) >$f; done`);
  await bench.backUp();
  const restore = async (raw: string, more = {}) => {
    const { result, text } = await bench.restore(ada, { path: escapedPath(`${home}/${raw}`), ...more });
    return result ? [result.files, result.kept] : text;
  };
  const contents = (files = names) =>
    bench.shell(`cd home/ada; for f in ${files}; do cat $f || echo -; done`).replaceAll('\n', '');
  assert.deepEqual(await restore('caf\xe9'), [0, 1]);
  bench.shell('rm -r home/ada/*');
  assert.deepEqual(
    [await restore('caf\xe9'), await restore('\xe4/sub/f')],
    [
      [1, 0],
      [3, 0],
    ],
  );
  assert.equal(contents(), '1-3-');
  await restore('\xf6');
  atHome(bench, `for f in ${names}; do echo x >$f; done`);
  await restore('caf\xe8', { overwrite: true });
  assert.equal(contents(), 'x2xx');
  await restore('\xf6/sub/f', { to: escapedPath(`${home}/\xfc`) });
  assert.equal(contents("$'\\xfc/f'"), '4');
  assert.deepEqual(
    [await restore('caf\xe7'), await restore('\xff/sub/f', { to: `${home}/old` })],
    [
      [0, 0],
      [0, 0],
    ],
  );
});

test('caches are left out, and a restore names those that its user could see', async () => {
  using bench = new Bench();
  const tag = (...folders: readonly string[]) =>
    `for f in ${folders.join(' ')}; do mkdir -p $f; echo 'Signature: 8a477f597d28d172789f06886806bc55' >$f/CACHEDIR.TAG; touch $f/file; done`;
  atHome(bench, `${tag('.', '.cache/uv', '.cache/uv/inner')}; mkdir other; touch other/{CACHEDIR.TAG,file}`);
  bench.shell(
    `install -d -g 20002 -m 2770 projects/p; cd projects/p; mkdir -m 700 closed; ${tag('closed/secret', 'venv')}`,
  );
  await bench.backUp();
  assert.deepEqual(bench.restic('ls', 'latest').match(/(?<=^\/cluster\/).*file$/gm), [
    'home/ada/file',
    'home/ada/other/file',
  ]);
  assert.deepEqual((await bench.restore(ada, { path: home })).result?.caches, [`${home}/.cache/uv`]);
  assert.match((await bench.restore(ada, { path: `${home}/.cache/uv/file` })).text, /\.cache\/uv is a cache/);
  const project = '/cluster/projects/p';
  assert.deepEqual((await bench.restore(bob, { path: project })).result?.caches, [`${project}/venv`]);
  assert.doesNotMatch((await bench.restore(bob, { path: `${project}/closed/secret` })).text, /cache/);
});

test('a bounded backup leaves out the largest files and says so, and its oldest snapshots make room', async () => {
  using bench = new Bench();
  const bound = { bytesMax: 10 * 2 ** 20, keptFreeBytes: 0 };
  atHome(bench, 'echo thesis >small; head -c 7M /dev/urandom >large; head -c 20M /dev/urandom >huge');
  const backups = [];
  for (let night = 0; night < 4; night++) {
    atHome(bench, 'head -c 3M /dev/urandom >changing');
    const { result, text } = await bench.backUp(undefined, bound);
    assert.partialDeepStrictEqual(result?.cutoff, { files: 2, bytes: 27 * 2 ** 20 }, text);
    backups.unshift(result?.backup);
    assert.equal((await bench.prune(bound)).state, 'done');
    assert.ok(Number(bench.shell('du -sB1 ../repository | cut -f1')) <= bound.bytesMax);
  }
  const listed = async () => (await bench.run('list', bench.reader())).result?.map(({ id }) => id) ?? [];
  const kept = await listed();
  // The folders of the repository take up to a MiB.
  assert.ok([2, 3].includes(kept.length));
  assert.deepEqual(kept, backups.slice(0, kept.length));
  bench.shell('rm home/ada/*');
  assert.match(
    (await bench.restore(ada, { path: `${home}/large` })).text,
    /no room for files larger than 6\.\d MiB/,
  );
  const { result } = await bench.restore(ada, { path: home });
  assert.ok(result?.files === 2 && Number(result.fileBytesMax) > 0);
  assert.match((await bench.backUp(undefined, { bytesMax: 0, keptFreeBytes: 2 ** 52 })).text, /has no room/);
  assert.deepEqual(await listed(), backups.slice(0, 1));
});

test("a member restores a project with its group, but not a colleague's private files", async () => {
  using bench = new Bench();
  bench.shell(`install -d -g 20002 -m 2770 projects/p; cd projects/p; mkdir -m 2770 d; mkdir -m 700 d/closed
echo shared >d/f; echo secret | tee 'd/f ' >d/closed/g; chmod 660 d/f; chmod 600 'd/f '; chown -R ${ada.uid} d`);
  await bench.backUp();
  bench.shell('rm -r projects/p/d');
  const { result } = await bench.restore(bob, { path: '/cluster/projects/p/d' });
  assert.equal(result?.denied, 2);
  assert.equal(
    bench.shell("cd projects/p; find d -printf '%p %U %G %m\\n'"),
    'd 20001 20002 2770\nd/f 20001 20002 660\n',
  );
  assert.match(
    (await bench.restore(bob, { path: '/cluster/projects/p/d/closed/g' })).text,
    /could not read it then/,
  );
  await bench.restore(undefined, { path: '/cluster' });
  assert.equal(bench.shell('stat -c %u projects/p/d/closed/g'), '20000\n');
});

test('an ACL that shuts a member out of a project folder also does so in the backup', async () => {
  using bench = new Bench();
  const shutOut = (path: string) =>
    `echo "a $PWD/${path} - - - - user:${bob.uid}:---,mask::rwx" | systemd-tmpfiles --create -`;
  bench.shell(`umask 7; install -d -g 20002 -m 2770 projects/p; cd projects/p; mkdir -p d/closed; touch d/{open,private,closed/f}
chown -R ${ada.uid} d; ${shutOut('d/private')}; ${shutOut('d/closed')}`);
  await bench.backUp();
  bench.shell('rm -r projects/p/d');
  const restore = (path: string, to = '') => bench.restore(bob, { path: `/cluster/projects/p/${path}`, to });
  assert.equal((await restore('d/closed/f', '/cluster/projects/p')).result?.denied, 1);
  assert.equal((await restore('d')).result?.denied, 2);
  assert.equal(bench.shell('find projects/p -mindepth 1 -printf "%P\\n"'), 'd\nd/open\n');
});

test('a user lists the versions of a file, restores one beside it, and overwrites nothing but what she names', async () => {
  using bench = new Bench();
  for (const script of ["echo one | tee 'f ' >fx", 'true', "echo three >'f '"]) {
    atHome(bench, script);
    await bench.backUp();
  }
  const path = `${home}/f `;
  const { result: versions = [] } = await bench.run('versions', { ...bench.reader(ada), path });
  assert.deepEqual(
    versions.map(({ bytes }) => bytes),
    [6, 4],
  );
  const backup = versions[1]?.backup ?? '';
  await bench.restore(ada, { path, backup, to: `${home}/old/deep` });
  atHome(bench, 'echo mine >fx; chmod 750 .; ln -s /tmp out');
  await bench.restore(ada, { path, backup, overwrite: true });
  assert.equal(
    bench.shell("cd home/ada; cat 'old/deep/f ' 'f ' fx; ls old/deep; stat -c %a ."),
    'one\none\nmine\nf \n750\n',
  );
  assert.match((await bench.restore(ada, { path, to: `${home}/out` })).text, /without a symbolic link/);
});

test('an overwrite that failed while the repository was away does not go back to that day when it is repeated', async () => {
  using bench = new Bench();
  const request = { path: `${home}/f`, overwrite: true };
  atHome(bench, 'echo old >f');
  await bench.backUp();
  bench.shell('mv ../repository ../away');
  assert.equal((await bench.restore(ada, request)).state, 'failed');
  bench.shell('mv ../away ../repository');
  atHome(bench, 'echo newer >f');
  await bench.backUp();
  atHome(bench, 'echo broken >f');
  await bench.restore(ada, request);
  assert.equal(bench.shell('cat home/ada/f'), 'newer\n');
});

test('a move leaves out a path that is too long, names its folder, and keeps the original', async () => {
  using bench = new Bench();
  bench.shell(
    `mkdir -p ../old${pendingSuffix}/home/{ada,bob}; cd ../old*/home; echo kept | tee ada/f >bob/f; cd ada; ${makeLongPath}`,
  );
  const shared = { folder: bench.top, isMount: false };
  const { result, text } = await bench.run('move', { shared, source: `${bench.folder}/old${pendingSuffix}` });
  assert.partialDeepStrictEqual(result?.skipped, [{ area: 'home/ada', cause: 'File name too long' }], text);
  assert.equal(
    bench.shell('cat home/{ada,bob}/f; find ../old -name file -execdir cat {} +'),
    'kept\nkept\ndeep\n',
  );
});

test('a move that is killed remembers what it has left out, and its originals come back instead of empty homes', async () => {
  using bench = new Bench();
  const old = `${bench.folder}/old${pendingSuffix}`;
  const killed = async () => {
    bench.shell(
      `mkdir -p ${old}/home/{ada,bob}; cd ${old}/home; touch bob/{1..500}; cd ada; echo kept >f; ${makeLongPath}`,
    );
    const when = () => globSync(`${old}/.set-aside/home/ada`).length > 0;
    assert.equal((await bench.run('move', input, { when })).state, 'running');
  };
  const input = { shared: { folder: bench.top, isMount: false }, source: old };
  await killed();
  assert.partialDeepStrictEqual((await bench.run('move', input)).result?.skipped, [{ area: 'home/ada' }]);
  await killed();
  const folders = [{ path: home, kind: 'home' as const, id: ada.uid }];
  await bench.run('create-folders', { shared: { folder: old, isMount: false }, folders });
  assert.equal(bench.shell(`cd ${old}/home/ada; cat f; find -name file -execdir cat {} +`), 'kept\ndeep\n');
});

test('a damaged repository fails the check, and a restore brings back the other files and no broken one', async () => {
  using bench = new Bench();
  atHome(bench, 'head -c 3M /dev/urandom >big; ln big linked; echo fine >small');
  await bench.backUp();
  const check = () =>
    bench.run('check', {
      repository: bench.repository,
      cluster: 'lab',
      readsAll: false,
      scratch: `${bench.folder}/sample`,
    });
  assert.equal((await check()).state, 'done');
  bench.shell(
    'rm home/ada/*; dd if=/dev/zero of=$(ls -S ../repository/data/*/* | head -n 1) bs=1k seek=1500 count=1 conv=notrunc status=none',
  );
  assert.match((await check()).text, /the repository is damaged/);
  assert.match((await bench.restore(ada, { path: home })).text, /is damaged: 2 files are still missing/);
  assert.equal(bench.shell('ls home/ada'), 'small\n');
});

test('a backup of 0.2.0, which has /home at its top, is restored into /cluster/home', async () => {
  using bench = new Bench();
  atHome(bench, 'echo old >file');
  bench.shell(
    'echo {} >cluster.json; restic backup -q --no-cache --host lab cluster.json home; rm -r cluster.json home',
  );
  assert.equal((await bench.restore(undefined, { path: '/cluster' })).state, 'done');
  assert.equal(bench.shell('stat -c "%u %a" home home/ada; cat home/ada/file'), '0 755\n20000 710\nold\n');
});
