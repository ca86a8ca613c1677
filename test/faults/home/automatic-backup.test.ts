// The backup that nobody has asked for, from its first night until `backup set` replaces it.
import assert from 'node:assert/strict';
import { automaticFolder } from '../../../src/model/backup.ts';
import { atHome } from '../../harness/cluster/cluster.ts';
import { attempt, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { bareLab, startCluster } from '../../harness/cluster/start.ts';
import { configureLine } from '../../harness/configure.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey();
let hosts: readonly Host[];
let admin: Host;

const status = () => asRoot(admin, 'clusterctl status');
const failing = (script: string) => atHome(admin, `{ ${script}; } 2>&1 || echo "exit $?"`);
const repositoriesOn = (host: Host) => asRoot(host, `ls ${automaticFolder} 2>/dev/null || true`);

async function holder(): Promise<Host> {
  const [, name] = /it is on (node-\w)/.exec(await status()) ?? [];
  return hosts.find(each => each.name === name) ?? assert.fail('no machine has the backup');
}

const untilIdle = () => untilOutput(admin, 'clusterctl operations --no-headers | grep -c running', /^0/);

step('in a new cluster, a deleted file comes back from the backup of the last night', async t => {
  ({ hosts } = await startCluster({ ...bareLab, homes: 'path' }));
  [admin] = hosts as [Host];
  assert.match(await status(), /^backup +ok +there is no backup yet; .*mistakes, not against a fire$/m);
  await atHome(
    admin,
    "echo thesis >thesis.tex; mkdir $'\\xe4'; echo latin >$'\\xe4/caf\\xe9'; head -c 20M /dev/urandom >data",
  );
  // Only the night comes sooner.
  await asRoot(admin, configureLine('backup', "{ at: '$(date -d '+65 seconds' +%H:%M)' }"));
  await waitFor(async () => /read back less than an hour ago; it is on/.test(await status()), {
    what: 'the first backup',
    timeoutMs: 300_000,
  });
  await untilIdle();
  t.diagnostic(await status());
  assert.equal(
    await atHome(admin, 'rm thesis.tex; clusterctl backup restore thesis.tex >/dev/null; cat thesis.tex'),
    'thesis\n',
  );
  assert.match(await atHome(await holder(), `ls ${automaticFolder} 2>&1 || true`), /Permission denied/);
});

step('a name in Latin-1 is restored, and a restore of nothing fails', async () => {
  const restore = "clusterctl backup restore $'caf\\xe9'";
  assert.equal(await atHome(admin, `cd $'\\xe4'; rm caf*; ${restore} >/dev/null; cat caf*`), 'latin\n');
  assert.match(
    await failing(`cd $'\\xe4'; ${restore}`),
    /Kept 1 existing file.*nothing was restored\nexit 1/s,
  );
});

step('a file that does not fit is left out, and the status and a restore say so', async t => {
  // The backup goes by a file's size, so the holes spare the test from writing it. Each machine is left with 1 GiB to spare.
  await atHome(admin, 'truncate -s 15G large');
  const fillers = hosts.map(host =>
    asRoot(
      host,
      'size=$(df -B1 --output=size / | tail -1); kept=$((size / 10 > 2**32 ? size / 10 : 2**32)); fallocate -l $(($(df -B1 --output=avail / | tail -1) - kept - 2**30)) /filler',
    ),
  );
  await Promise.all(fillers);
  assert.match(await asRoot(admin, 'clusterctl backup now'), /no room for 1 file larger than/);
  t.diagnostic(await untilStatus(admin, /HEALTHY.*no room for 1 file larger than .*\(15\.0 GiB in all\)/s));
  assert.match(
    await failing('rm large; clusterctl backup restore large'),
    /no room for files larger than.*exit 1/s,
  );
});

step('the backups move to another machine when theirs is removed', async t => {
  const former = await holder();
  hosts = hosts.filter(each => each !== former);
  [admin] = hosts as [Host];
  const before = await atHome(admin, 'sha256sum data; rm data');
  await asRoot(admin, `clusterctl member remove ${former.name} --force --yes --timeout 5m`);
  await untilIdle();
  await waitForHealthy(admin);
  t.diagnostic(`from ${former.name} to ${(await holder()).name}`);
  assert.equal(await atHome(admin, 'clusterctl backup restore data >/dev/null; sha256sum data'), before);
  await asRoot(admin, 'clusterctl backup check --all');
  await waitFor(async () => (await repositoriesOn(former)) === '', { what: 'the deletion' });
});

step('a backup whose deletion was interrupted begins again by itself', async () => {
  await asRoot(await holder(), `rm ${automaticFolder}/*/config`);
  await waitFor(async () => (await attempt(admin, 'clusterctl backup list -o name')).exitCode === 0, {
    what: 'a new repository',
    timeoutMs: 300_000,
  });
  await untilIdle();
  assert.match(await asRoot(admin, 'clusterctl backup list -o name'), /^\w+\n$/);
  await untilOutput(admin, 'clusterctl events', /begins again, without the earlier ones/);
});

step(
  '"backup set" asks about the system disk, shows the password, and replaces the automatic backup',
  async () => {
    const former = await holder();
    for (const { name } of hosts) {
      const { exitCode, text } = await attempt(admin, `clusterctl backup set /mnt/lab --machine ${name}`);
      assert.match(
        `${exitCode} ${text}`,
        new RegExp(`^2 .*system disk of ${name}. They cannot protect against`, 's'),
      );
    }
    await asRoot(admin, 'mkdir /mnt/usb; mount -t tmpfs -o mode=700 none /mnt/usb');
    const shown = await asRoot(admin, 'clusterctl backup set /mnt/usb/lab');
    await untilStatus(admin, /backup +ok +only this cluster knows the password/);
    assert.ok(shown.includes(` is ${await asRoot(admin, 'clusterctl backup password')}`));
    await untilStatus(admin, /backup +ok +the last backup is/);
    assert.notEqual(await repositoriesOn(former), '');
    await asRoot(admin, 'clusterctl backup set auto --yes');
    assert.match(await asRoot(admin, 'clusterctl backup list -o name'), /^\w+\n\w+\n$/);
  },
);

step('one command turns it off, and frees the room', async () => {
  const former = await holder();
  assert.match((await attempt(admin, 'clusterctl backup set none')).text, /delete the automatic backups on/);
  await followDocs('The automatic backup', shellOn(admin, '/root'), {
    async before(line) {
      if (!line.includes('auto')) return;
      await waitFor(async () => (await repositoriesOn(former)) === '', { what: 'the deletion' });
      assert.match(await failing('clusterctl backup list'), /there are no backups/);
    },
  });
  assert.match(await asRoot(admin, 'clusterctl backup list -o name'), /^\w+\n$/);
});
