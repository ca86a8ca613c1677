// What does and what does not move the server of the shared folders. e2e/4-homes.test.ts cuts its power.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { atHome } from '../../harness/cluster/cluster.ts';
import { installDeb } from '../../harness/cluster/installed-package.ts';
import { attempt, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { blockReplication, boot, rolesIn, SyncedWriter } from '../../harness/cluster/replicated.ts';
import { formCluster, startCluster, storageLab, storageMachines } from '../../harness/cluster/start.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Lab } from '../../harness/lab/lab.ts';

const step = journey(missingForKernel());
let lab: Lab;

step(
  'three machines keep the folders, although a user has taken the names of the locks of DRBD',
  async () => {
    lab = await startCluster({ ...storageMachines, hosts: 3, ownKernels: { memoryMib: 1536 } });
    for (const host of lab.hosts)
      await asRoot(host, 'runuser -u nobody -- mkdir /run/lock/drbd-147-{140,141,142}');
    await formCluster(lab.hosts, storageLab);
  },
);

step('gaps of 20 s, and an agent that is killed or upgraded, cause only a pause', async t => {
  const { server, standby, client } = await rolesIn(lab);
  const job = await SyncedWriter.start(client, 'gaps', 'srun --mem=50 -w node-c');
  // A server keeps the lock of a silent client for as long as nobody else wants it.
  const rival = await standby.spawn(['flock', '/cluster/home/ada/gaps/log', 'true']);
  const fullResyncs = () => asRoot(server, 'dmesg | grep -ci "full sync"');
  const before = await fullResyncs();
  for (const hosts of [[server], [standby], [client], lab.hosts]) {
    for (const { name } of hosts) await lab.isolate(name);
    await sleep(20_000);
    await lab.heal();
    await job.goesOn();
    await waitForHealthy(client);
  }
  await asRoot(
    server,
    'kill -KILL $(systemctl show --value --property=MainPID node-agent); systemctl stop node-agent',
  );
  await sleep(70_000);
  await job.goesOn();
  await asRoot(server, 'systemctl start node-agent; apt-get install --reinstall --yes /root/clusteros.deb');
  await waitForHealthy(client);
  assert.ok(rival.isRunning, 'the job has lost its lock');
  rival.kill('SIGKILL');
  t.diagnostic(await job.finish(standby));
  assert.doesNotMatch(await asRoot(standby, 'dmesg'), /Secondary -> Primary/);
  assert.equal(await fullResyncs(), before);
});

step(
  'a server that is cut off confirms nothing, and rejoins. Its jobs go on, or are requeued if they had a lock',
  async t => {
    const { server, standby, client } = await rolesIn(lab);
    const writer = await SyncedWriter.start(client, 'cut');
    // Both jobs share the only processor.
    await asRoot(client, 'scontrol update PartitionName=main OverSubscribe=FORCE:2');
    const loop =
      'for n in {1..40}; do echo $n | dd of=count oflag=append conv=notrunc,fsync status=none; sleep 1; done';
    await atHome(
      client,
      `touch count; sbatch --mem=50 -w ${server.name} --wrap 'bash -ec "${loop.replace('$', '\\$')}"'`,
    );
    await untilOutput(client, 'cat /cluster/home/ada/count', /3/);
    await atHome(
      client,
      `sbatch -J locking --mem=50 -w ${server.name} --wrap 'python3 /opt/synced-writer.py locking'`,
    );
    await untilOutput(client, 'ls /cluster/home/ada/locking', /^3$/m);
    await lab.isolate(server.name);
    await untilOutput(standby, 'cat /proc/drbd', /ro:Primary/);
    assert.match(await asRoot(server, 'cat /proc/drbd'), /ro:Primary.* s-----/);
    await writer.goesOn();
    await lab.heal();
    await waitForHealthy(client);
    assert.equal((await rolesIn(lab)).standby, server);
    await untilOutput(client, 'tail -n 1 /cluster/home/ada/count', /^40$/m);
    await untilOutput(client, 'squeue -h -n locking --states all -O RestartCnt', /^1/);
    await atHome(client, 'scancel --me');
    t.diagnostic(await writer.finish(server));
    assert.match(
      await asRoot(client, 'clusterctl events'),
      /home.failed-over .*node-b serves .* because node-a/,
    );
  },
);

step('without the link between the copies, one of them goes on, even if the standby leads', async t => {
  const { server, standby, client } = await rolesIn(lab);
  await asRoot(client, `clusterctl cluster leader transfer ${standby.name} --timeout 1m`);
  const writer = await SyncedWriter.start(client, 'link');
  await lab.cut(server.name, standby.name);
  await untilOutput(server, 'cat /proc/drbd', /DUnknown/);
  await writer.goesOn();
  const states = await Promise.all([server, standby].map(host => asRoot(host, 'cat /proc/drbd')));
  assert.equal(states.filter(each => /ro:Primary.* r-----/.test(each)).length, 1, states.join(''));
  await lab.heal();
  await waitForHealthy(client);
  t.diagnostic(await writer.finish(server));
});

step('all lose power, and the server returns last, with an earlier image of its disk', async () => {
  const { server, standby, client } = await rolesIn(lab);
  await asRoot(server, 'cp --archive --sparse=always /srv/clusteros /srv/image');
  await asRoot(server, 'sync');
  await lab.powerOff(server.name);
  await boot(lab, server);
  await waitForHealthy(client);
  const writer = await SyncedWriter.start(client, 'power');
  await asRoot(server, 'systemctl disable node-agent; sync');
  await Promise.all(lab.hosts.map(({ name }) => lab.powerOff(name)));
  await boot(lab, standby, client);
  await untilOutput(client, 'timeout -s KILL 10 ls /cluster/home/ada', /power/);
  await writer.assertKept(client);
  await boot(lab, server);
  await asRoot(
    server,
    'chattr -a /srv/clusteros/*; rm -r /srv/clusteros; mv /srv/image /srv/clusteros; systemctl enable --now node-agent',
  );
  await waitForHealthy(client);
  assert.match(await asRoot(server, 'dmesg'), /full sync/i);
  await asRoot(
    client,
    `clusterctl member drain ${standby.name} --timeout 5m; clusterctl member resume ${standby.name}`,
  );
  await waitForHealthy(client);
  assert.equal((await rolesIn(lab)).server, server);
  await writer.assertKept(server);
});

step('a copy whose server dies during the resync never serves', async () => {
  const { server, standby, client } = await rolesIn(lab);
  await asRoot(server, 'rm -rf /run/lock/drbd-*; drbdsetup pause-sync /dev/drbd14?');
  await lab.isolate(standby.name);
  await atHome(client, 'echo newest | dd of=note conv=fsync status=none');
  await lab.heal();
  await untilOutput(standby, 'cat /proc/drbd', /cs:PausedSyncT .* ds:Inconsistent/);
  await lab.powerOff(server.name);
  await untilStatus(client, /is off, because it has the only current copy/);
  await sleep(45_000);
  assert.match(
    (await attempt(client, `clusterctl home use-copy ${standby.name} --yes`)).text,
    /is incomplete/,
  );
  assert.match(await asRoot(standby, 'cat /proc/drbd'), /ro:Secondary/);
  await boot(lab, server);
  await waitForHealthy(client);
  assert.equal(await atHome(standby, 'cat note'), 'newest\n');
});

step('one command lets a stale copy serve, and the newer one stays as it is', async t => {
  const { server, standby, client } = await rolesIn(lab);
  await atHome(client, 'echo kept | dd of=note conv=fsync status=none');
  await blockReplication(server);
  await untilStatus(client, /only one current copy/);
  await atHome(client, 'echo lost | dd of=note conv=fsync status=none');
  await lab.powerOff(server.name);
  await untilStatus(
    client,
    new RegExp(`If ${server.name} is lost, run "clusterctl home use-copy ${standby.name}"`),
  );
  const output = await followDocs('When a copy is lost', shellOn(client, '/root'), {
    values: { atlas: standby.name },
  });
  t.diagnostic(output);
  assert.match(output, /give up all changes after \d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC/);
  assert.equal(await atHome(standby, 'cat note'), 'kept\n');
  await boot(lab, server);
  await waitForHealthy(client);
  const [, folder] = /keeps its copy .* in (\S+):/.exec(await asRoot(client, 'clusterctl events')) ?? [];
  assert.equal(
    await asRoot(server, `mount ${folder}/files.img /media; cat /media/files/home/ada/note`),
    'lost\n',
  );
});

step('the server is reinstalled, and its empty disk is not taken for a copy', async t => {
  const { server, standby, client } = await rolesIn(lab);
  const writer = await SyncedWriter.start(client, 'reinstalled');
  await lab.powerOff(server.name);
  await server.erase();
  await boot(lab, server);
  await installDeb(server);
  await joinCluster(server, client);
  await waitForHealthy(client);
  assert.equal((await rolesIn(lab)).server, standby);
  t.diagnostic(await writer.finish(server));
});
