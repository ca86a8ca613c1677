// Users restore their own files from a repository on node-a.
import assert from 'node:assert/strict';
import { atHome } from '../../harness/cluster/cluster.ts';
import { attempt } from '../../harness/cluster/observe.ts';
import { homeListing } from '../../harness/cluster/people.ts';
import { as, backUpOn, backupDetail, refillHome, refused, repository } from '../../harness/files/commands.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot } from '../../harness/journey.ts';
import { scripted } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

export function restoreRows(row: Row): void {
  row('the documented commands restore deleted files, and keep newer work', async tools => {
    const { a, b, c, shows, stopsShowing } = tools;
    await refillHome(b);
    await atHome(b, 'mkdir -p p/{a,b,c}; touch p/{a,b,c}/file');
    const output = await followDocs('Back up the home folders', shellOn(a, '/root'), {
      before: line => (line.endsWith('password') ? shows(c, 'password-unsaved') : undefined),
    });
    const [, shown] = /password of the backups is (\S+)/.exec(output) ?? [];
    assert.ok(output.includes(`backup password\n${shown}\n`), 'the two commands show different passwords');
    await stopsShowing(c, 'password-unsaved');
    assert.match(await backupDetail(c), /less than an hour old; read back/);

    await atHome(
      b,
      'chmod o+x data; chmod 700 p/a; rm -r p/b; echo new >p/b; mv p/c p/d; ln -s d p/c; echo new >notes',
    );
    const before = await homeListing(b);
    await atHome(b, 'rm -f thesis.tex data/* p/a/file');
    await followDocs('Restore files', shellOn(c, '/root'));
    assert.equal(await atHome(b, 'cat old/thesis.tex; rm -r old'), 'thesis\n');
    assert.equal(await homeListing(c), before);
    await atHome(b, 'clusterctl backup restore notes --overwrite --yes');
    assert.equal(await atHome(b, 'cat notes'), 'old\n');
  });

  row("a user's links lead neither the backup nor the restore out of her home", async ({ a, b }) => {
    await refillHome(b);
    a.writeFile('/root/password', await backUpOn(a), { mode: 0o600 });
    const saved = await asRoot(a, `restic --no-cache -r ${repository} -p password ls -l latest`);
    assert.match(saved, /shadow -> \/etc\/shadow/);
    assert.doesNotMatch(saved, /passwd|\.clusteros-shared|\.staging/);
    for (const what of ['../bob', '--user bob', '--all', 'notes --to ../bob'])
      await refused(b, as('ada', `clusterctl backup restore ${what}`), /only files in \/cluster\/home\/ada/);
    await asRoot(a, 'mkdir -p /opt/victim; echo safe >/opt/victim/file');
    const state = () => asRoot(a, 'find /opt/victim ~bob -printf "%p %U %m %s %T@\\n"');
    const before = await state();
    for (const target of ['/opt/victim', '../bob']) {
      await atHome(b, `rm -rf data; ln -s ${target} data; ln -sf /opt/victim/file notes`);
      await refused(b, as('ada', 'clusterctl backup restore data/planted'), /link|nothing was restored/, 1);
      await atHome(b, 'clusterctl backup restore . --overwrite --yes');
      assert.equal(await atHome(b, 'cat data/planted notes; rm data.conflict-*'), 'code\nold\n');
      assert.equal(await state(), before);
    }
  });

  repeatedRestoreRow(row);
}

function repeatedRestoreRow(row: Row): void {
  row(
    'a restore can be repeated after a damage and a kill, and keeps its secrets from its user',
    async tools => {
      const { a, b, inject } = tools;
      await refillHome(b);
      await backUpOn(a);
      const before = await homeListing(b);
      const packs = `${repository}/data`;
      const repair = await inject(
        scripted(a, {
          cause: `cp -aT ${packs} /root/packs
find ${packs} -size +400k -exec dd if=/dev/zero of={} bs=1k seek=200 count=1 conv=notrunc ';'`,
          proof: `! diff -rq ${packs} /root/packs`,
          cure: `cp -aT /root/packs ${packs}; rm -r /root/packs`,
        }),
      );
      await refused(b, as('ada', 'rm -rf data; clusterctl backup restore data'), /is damaged/, 1);
      await repair();

      const restoring = attempt(b, as('ada', 'clusterctl backup restore data'));
      const find = 'for _ in {1..3000}; do pgrep --uid ada -x restic && break; sleep 0.02; done';
      const pid = (await asRoot(a, `pid=$(${find}); kill -STOP $pid; echo $pid`)).trim();
      await atHome(a, `kill -0 ${pid}`);
      // /proc hides exactly the processes that she may not attach to.
      for (const look of [`cat /proc/${pid}/environ`, `ls /proc/${pid}/cwd/`, `timeout 5 strace -p ${pid}`])
        await refused(a, as('ada', look), /No such file|not permitted/);
      await inject(
        scripted(a, {
          cause: 'systemctl kill --signal=KILL "clusteros-task-restore-*"',
          proof: `! test -e /proc/${pid}`,
        }),
      );
      const { exitCode, text } = await restoring;
      assert.equal(exitCode, 1, text);
      assert.match(text, /interrupted/);
      assert.equal(JSON.parse(await atHome(b, 'clusterctl backup restore data -o json')).isResumed, true);
      assert.equal(await homeListing(b), before);
    },
  );
}
