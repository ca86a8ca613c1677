// What the soak does to the copies of the shared folders. After each entry, copies-soak.ts cures the faults and checks the writers.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { atHome, controllerOf } from '../cluster/cluster.ts';
import { attempt, untilOutput } from '../cluster/observe.ts';
import { eventsOn, type Roles, resyncsOn, rolesIn, SyncedWriter, untilDrbd } from '../cluster/replicated.ts';
import * as storage from '../cluster/storage-faults.ts';
import { asRoot, joinCluster, waitForHealthy } from '../journey.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { cut, type Fault, isolation, powerCut, scripted, stoppedAgent } from '../rows/faults.ts';
import { untilShown as shows } from '../rows/problems.ts';

interface Stage extends Roles {
  readonly lab: Lab;
  readonly hosts: readonly Host[];
  /** A name that ada's home does not have yet. */
  readonly folder: string;
  random(): number;
  /** Waits between 5 and 70 s, so a failover may have begun, ended, or neither. */
  linger(): Promise<void>;
  /** Resolves with the cure, once the fault has happened. */
  inject(fault: Fault): Promise<() => Promise<unknown>>;
}

export type Trial = (stage: Stage) => Promise<unknown>;

const blow =
  (faultOf: (roles: Roles) => Fault): Trial =>
  async stage => {
    await stage.inject(faultOf(stage));
    await stage.linger();
  };

/** These come at any time, and last for a random time. */
export const blows: Readonly<Record<string, Trial>> = {
  'the server loses power': blow(({ server }) => powerCut(server)),
  'the standby loses power': blow(({ standby }) => powerCut(standby)),
  'the client loses power': blow(({ client }) => powerCut(client)),
  'the server is cut off': blow(({ server }) => isolation(server)),
  'the standby is cut off': blow(({ standby }) => isolation(standby)),
  'the client is cut off': blow(({ client }) => isolation(client)),
  'the copies lose their link': blow(({ server, standby }) => cut(server, standby)),
  'the client loses its link to the server': blow(({ server, client }) => cut(server, client)),
  'the server cannot send to the standby': blow(({ server, standby }) => storage.oneWayCut(server, standby)),
  'the standby cannot send to the server': blow(({ server, standby }) => storage.oneWayCut(standby, server)),
  'replication is blocked': blow(({ server }) => storage.blockedReplication(server)),
  'the server is shut down': blow(({ server }) => storage.shutdown(server)),
  'the standby is shut down': blow(({ standby }) => storage.shutdown(standby)),
  async 'all lose power, and return in any order'({ hosts, inject, linger }) {
    const cures = await Promise.all(hosts.map(host => inject(powerCut(host))));
    await Promise.all(cures.map(cure => linger().then(cure)));
  },
};

/** Lets the first machine serve from a second disk, unless it does. */
async function fromSecondDisk({ hosts }: Stage): Promise<Roles> {
  const [first] = hosts as [Host];
  const change = async (command: string) => {
    await asRoot(first, command);
    await waitForHealthy(first);
  };
  if ((await attempt(first, 'test -e /second.img')).exitCode !== 0)
    await change(
      `clusterctl home use-disk ${first.name} ${await storage.addSecondDisk(first)} --yes --timeout 10m`,
    );
  await untilOutput(first, 'cat /proc/drbd', /ds:UpToDate\/UpToDate/, 600_000);
  await waitForHealthy(first);
  const { server } = await rolesIn({ hosts });
  if (server !== first)
    await change(
      `clusterctl member drain ${server.name} --timeout 5m; clusterctl member resume ${server.name}`,
    );
  const roles = await rolesIn({ hosts });
  assert.equal(roles.server.name, first.name);
  return roles;
}

const failoversOn = async (host: Host) => (await eventsOn(host, 'home.failed-over')).length;

/** These begin on a healthy cluster, and check how it reacts. */
export const trials: Readonly<Record<string, Trial>> = {
  async 'a short gap, a killed agent and an upgrade move nothing'(stage) {
    const { server, standby, client, hosts, folder, inject, random } = stage;
    const job = await SyncedWriter.start(client, folder, `srun --mem=50 -w ${client.name}`);
    // A server keeps the lock of a silent client for as long as nobody else wants it.
    const rival = await standby.spawn(['flock', `/cluster/home/ada/${folder}/log`, 'true']);
    const silent = hosts[Math.floor(3 * random())] as Host;
    // The proof takes some seconds of the gap.
    const [heal] = await Promise.all([inject(isolation(silent)), sleep(20_000)]);
    await heal();
    await waitForHealthy(client);
    await asRoot(server, 'systemctl kill --signal=KILL --kill-whom=main node-agent');
    const startAgent = await inject(stoppedAgent(server));
    // The standby would take over after 60 s.
    await sleep(70_000);
    await job.goesOn();
    await startAgent();
    await asRoot(server, 'apt-get install --reinstall --yes /root/clusteros.deb');
    await waitForHealthy(client);
    assert.ok(rival.isRunning, 'the job has lost its lock');
    rival.kill('SIGKILL');
    await job.finish(standby);
    assert.equal((await rolesIn({ hosts })).server.name, server.name);
  },

  async 'a client stays away with a lock, and loses it'({ server, client, folder, inject }) {
    const holder = await SyncedWriter.start(client, folder);
    const heal = await inject(isolation(client));
    await atHome(server, `flock ${folder}/log sh -c 'echo rival >${folder}/log'`);
    await heal();
    assert.match(await holder.failure(), /Input\/output error/);
    assert.equal(await atHome(server, `cat ${folder}/log`), 'rival\n');
  },

  async 'the standby dies while flushes are in flight'({ server, standby, client, inject }) {
    const awaitFlushes = await inject(storage.flushes(server));
    await inject(powerCut(standby));
    await untilDrbd(server, /ro:Primary\/Unknown.* r-/);
    await awaitFlushes();
    await shows(client, 'one-copy', { member: standby.name });
  },

  async 'the standby dies while there is no leader'({ server, standby, client, folder, inject }) {
    const writer = await SyncedWriter.start(client, folder);
    const startAgent = await inject(stoppedAgent(client));
    await inject(powerCut(standby));
    await untilDrbd(server, /DUnknown C s/);
    const { confirmed } = writer;
    await shows(server, 'role-starting', { member: server.name, service: 'home' });
    assert.equal(writer.confirmed, confirmed);
    await startAgent();
    await writer.finish(server);
  },

  async 'the server dies during a resync'({ server, standby, client, inject }) {
    await inject(storage.pausedResync(server));
    const unblock = await inject(storage.blockedReplication(server));
    await shows(client, 'copy-connecting');
    await unblock();
    await untilDrbd(standby, /cs:PausedSyncT .* ds:Inconsistent/);
    await inject(powerCut(server));
    await shows(client, 'home-down', { member: server.name });
    assert.match(
      (await attempt(client, `clusterctl home use-copy ${standby.name} --yes`)).text,
      /incomplete/,
    );
    assert.match(await asRoot(standby, 'cat /proc/drbd'), /ro:Secondary/);
  },

  async 'the only current copy is away, and everything else goes on'(stage) {
    const { server, standby, client, folder, inject } = stage;
    await asRoot(
      client,
      "[ -e key ] || ssh-keygen -q -t ed25519 -N '' -f key; install -D key.pub .ssh/authorized_keys",
    );
    const job = await SyncedWriter.start(client, folder, `srun --mem=50 -w ${client.name}`);
    await inject(storage.blockedReplication(server));
    await shows(client, 'copy-connecting');
    const switchOn = await inject(powerCut(server));
    await shows(client, 'home-down', { member: server.name });
    await shows(client, 'member-unfit', { member: standby.name });
    // SLURM's controller may have to move first.
    await untilOutput(client, `sinfo -h -p main -n ${client.name} -o %T`, /^draining/, 300_000);
    await asRoot(
      client,
      `runuser -u ada -- sbatch -D /cluster/home/ada --mem=10 --wrap 'echo late >${folder}/late'`,
    );
    const login = 'ssh -q -i key -o StrictHostKeyChecking=no localhost echo in';
    assert.equal(await asRoot(client, `${login}; squeue -h -o %T | sort | xargs`), 'in\nPENDING RUNNING\n');
    // Its writer has data for the server, which must not hold up the shutdown.
    const switchStandbyOn = await inject(storage.shutdown(standby));
    await Promise.all([switchOn(), switchStandbyOn()]);
    await job.finish(client);
    await untilOutput(client, `cat /cluster/home/ada/${folder}/late`, /^late$/m, 600_000);
  },

  async 'the standby returns at a new address'({ standby, client, hosts, inject }) {
    const number = 20 + hosts.indexOf(standby);
    await inject(storage.newAddress(standby, standby.ip.endsWith(`.${number}`) ? number + 10 : number));
    await shows(client, 'one-copy', { member: standby.name });
  },

  async 'the server hands the folders and SLURM over at a shutdown'({ server, client, lab, folder, inject }) {
    if ((await controllerOf(lab)) !== server)
      await asRoot(client, `clusterctl service move slurm --to ${server.name} --timeout 3m`);
    const job = await SyncedWriter.start(client, folder, `srun --mem=50 -w ${client.name}`);
    const wrap = `--wrap "sleep 25; echo $n >${folder}/result$n"`;
    await atHome(client, `for n in 1 2 3; do sbatch --mem=10 --output=/dev/null ${wrap}; done`);
    await untilOutput(client, `squeue -h -t running -w ${server.name}`, /wrap/);
    const failovers = await failoversOn(client);
    await inject(storage.shutdown(server));
    await asRoot(client, 'squeue');
    await job.finish(client);
    await untilOutput(client, `cat /cluster/home/ada/${folder}/result{1,2,3}`, /^1\n2\n3\n$/, 600_000);
    assert.equal(await failoversOn(client), failovers);
  },

  async 'the server leaves only when the client has a copy, and joins again'({ server, client, hosts }) {
    // The first machine would lose its second disk.
    if (server === hosts[0])
      await asRoot(client, 'clusterctl member drain node-a --timeout 5m; clusterctl member resume node-a');
    await waitForHealthy(client);
    const roles = await rolesIn({ hosts });
    await asRoot(roles.server, 'pkill --uid ada; clusterctl leave --yes --keep-packages --timeout 10m');
    assert.match(await asRoot(roles.client, 'cat /proc/drbd'), /ds:UpToDate\/UpToDate/);
    await joinCluster(roles.server, roles.client);
    await waitForHealthy(roles.client);
  },

  async 'the server writes twice its memory while memory is short'({ server, standby, folder, inject }) {
    const resyncs = await resyncsOn(standby);
    await inject(storage.memoryPressure(server));
    const write = `yes | dd of=${folder} bs=1M count=384 iflag=fullblock conv=fsync status=none`;
    for (let count = 0; count < 8; count++)
      await atHome(server, `srun -w ${server.name} --mem=100 sh -c '${write}'`);
    assert.equal(await atHome(standby, `stat -c %s ${folder}; rm ${folder}`), `${384 * 2 ** 20}\n`);
    // A deadlock could also end by a timeout of DRBD, which a resync would follow.
    assert.equal(await resyncsOn(standby), resyncs);
  },

  async 'tailscaled restarts on the server, if it has one'({ server, client, inject }) {
    if ((await attempt(server, 'systemctl is-active tailscaled')).exitCode !== 0) return;
    await inject(
      scripted(server, { cause: 'systemctl restart tailscaled', proof: 'ip link show tailscale0' }),
    );
    await waitForHealthy(client);
  },

  async 'XFS shuts the volume down'({ server, client, folder, inject }) {
    const writer = await SyncedWriter.start(client, folder);
    await inject(storage.shutDownVolume(server));
    await writer.finish(server);
  },

  async "a block rots on the server, and the standby's version repairs it"({
    server,
    standby,
    folder,
    inject,
  }) {
    await atHome(standby, `seq 9000 | dd of=${folder} conv=fsync status=none`);
    const sector = await storage.sectorOf(server, folder);
    await inject(storage.rottenBlock(server, sector));
    await storage.compareBlock(server, sector);
    await shows(standby, 'copies-differ', { args: { kib: '4' } });
    await asRoot(standby, `clusterctl home use-copy ${standby.name} --yes --timeout 5m`);
    await waitForHealthy(standby);
    assert.equal(await storage.firstLineAt(server, sector), '1\n');
  },

  async "the standby's copy is deleted, and the advice cures that"({ standby, client, inject }) {
    await inject(storage.deletedCopy(standby));
    const { args } = await shows(client, 'copy-deleted', { member: standby.name });
    await asRoot(standby, `rm -r ${args.folder}`);
    await inject(storage.reboot(standby, '--force'));
  },

  async "DRBD detaches the server's disk"({ server, standby, client, folder, inject }) {
    const writer = await SyncedWriter.start(client, folder);
    await inject(storage.detachedDisk(server));
    await untilDrbd(standby, /ro:Primary/);
    await writer.finish(standby);
  },

  async "the server's disk fills"(stage) {
    const { server, client } = await fromSecondDisk(stage);
    await stage.inject(storage.fullDisk(server));
    await atHome(
      client,
      `dd if=/dev/urandom of=${stage.folder} bs=1M count=50 conv=fsync; rm ${stage.folder}`,
    );
  },

  async "the server's disk hangs"(stage) {
    const { server, standby, client } = await fromSecondDisk(stage);
    const writer = await SyncedWriter.start(client, stage.folder);
    await stage.inject(storage.hangingDisk(server));
    await untilDrbd(standby, /ro:Primary/);
    await shows(client, 'copy-offline', { member: server.name });
    await writer.finish(standby);
  },

  async "the server's disk returns errors"(stage) {
    const { server, standby, client } = await fromSecondDisk(stage);
    const writer = await SyncedWriter.start(client, stage.folder);
    await stage.inject(storage.failingDisk(server));
    await untilDrbd(standby, /ro:Primary/);
    await writer.finish(standby);
  },
};
