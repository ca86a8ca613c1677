// Attacks a cluster as an ordinary user, from the LAN, and from the tailnet. The three members run the built package on Debian 13, with
// shared homes and accounting. CLUSTEROS_TEST_PACKAGE names another package to test, such as an older one.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../harness/cluster/agent-service.ts';
import { controllerOf } from '../harness/cluster/cluster.ts';
import {
  connectByLan,
  documentedReachOf,
  listeningPorts,
  openPorts,
  reachOf,
  sockets,
} from '../harness/cluster/documented-ports.ts';
import { untilOutput } from '../harness/cluster/observe.ts';
import { fullLab, startCluster } from '../harness/cluster/start.ts';
import { control } from '../harness/cluster/systemd-cluster.ts';
import { configureLine } from '../harness/configure.ts';
import { exec } from '../harness/exec.ts';
import { asRoot, journey, waitForHealthy } from '../harness/journey.ts';
import type { Host } from '../harness/lab/host.ts';
import type { Lab } from '../harness/lab/lab.ts';
import { waitFor } from '../harness/wait-for.ts';

const step = journey();
let lab: Lab;
let a: Host;
let members: readonly Host[];
let outsider: Host;

const socketsProgram = 'python3 /opt/clusteros/test/harness/fixtures/sockets.py';
const listen = `${socketsProgram} listen`;

/** Runs a script in an SSH login. Resolves with all its output. */
async function login(user: string, host: Host, script: string): Promise<string> {
  const options = [
    '-i',
    '/root/key',
    '-o',
    'StrictHostKeyChecking=no',
    '-o',
    'BatchMode=yes',
    '-o',
    'LogLevel=error',
  ];
  const { stdout, stderr } = await outsider.run(['ssh', ...options, `${user}@${host.ip}`, script], {
    timeoutMs: 90_000,
  });
  return `${stdout}${stderr}`;
}

const shell = (host: Host, script: string) => exec(host, ['sh', '-ec', script], { timeoutMs: 120_000 });
const exists = async (host: Host, path: string) => (await host.run(['test', '-e', path])).exitCode === 0;

step(
  'the package forms a cluster next to another firewall, and users can run jobs on all members',
  async () => {
    lab = await startCluster({ ...fullLab, hosts: 4 });
    [a, , , outsider] = lab.hosts as [Host, Host, Host, Host];
    members = lab.hosts.slice(0, 3);
    await shell(a, 'nft add table inet own; nft add chain inet own marker');
    outsider.writeFile('/root/key', a.readFile('/root/key'), { mode: 0o600 });
    await asRoot(a, 'clusterctl user add eve --ssh-key key.pub');
    await waitForHealthy(a);
    assert.equal(await login('ada', a, 'srun --mem=10 -N3 id -un'), 'ada\nada\nada\n');
    const terminal = await login(
      'ada',
      a,
      `script -qc 'srun --mem=10 -w node-b --pty sh -c "hostname; tty"' /dev/null`,
    );
    assert.match(terminal, /node-b\s+\/dev\/pts\//);
    const ring =
      'mpicc -o ring /opt/clusteros/test/harness/fixtures/ring.c && srun --mem=10 -N3 --mpi=pmix ./ring | sort';
    assert.equal(await login('ada', a, ring), 'node-a\nnode-b\nnode-c\n');
  },
);

step("no other process has the agent's files, and no process of a user has its environment", async t => {
  const host = await controllerOf(lab);
  // The scratch cleaner runs find with eve's UID when the agent starts. This keeps one such process to look at.
  host.writeFile(
    '/usr/local/bin/find',
    '#!/bin/sh\n[ "$1" != /scratch/eve ] || [ -e /tmp/caught ] || { echo $$ >/tmp/caught; kill -STOP $$; }\nexec /usr/bin/find "$@"\n',
    { mode: 0o755 },
  );
  host.writeFile(
    '/run/systemd/system/node-agent.service.d/mark.conf',
    '[Service]\nEnvironment=AGENT_ONLY=1\n',
  );
  await shell(host, 'systemctl daemon-reload; systemctl restart node-agent');
  const cleaner = (await untilOutput(host, 'cat /tmp/caught', /^\d+\n$/)).trim();
  await waitForHealthy(host);
  const agent = (await shell(host, 'systemctl show -P MainPID node-agent')).trim();
  /** The processes whose paths in /proc a script prints. It runs twice, because a child has all descriptors for an instant after fork(2). */
  const pidsIn = async (script: string) => {
    const look = async () =>
      new Set((await host.run(['sh', '-c', script])).stdout.match(/(?<=^\/proc\/)\d+/gm));
    return [...(await look()).intersection(await sleep(1000).then(look))];
  };
  await t.test('descriptors', async () => {
    assert.deepEqual(await pidsIn("find /proc/[0-9]*/fd -lname '/var/lib/clusteros/*'"), [agent]);
  });
  await t.test('environment', async () => {
    assert.ok((await pidsIn('grep -l AGENT_ONLY /proc/[0-9]*/environ')).includes(agent));
    assert.deepEqual(
      await pidsIn('for pid in $(pgrep --inverse --uid 0); do grep -l AGENT_ONLY /proc/$pid/environ; done'),
      [],
    );
  });
  await t.test('modes', async () => {
    assert.equal(
      await shell(host, "cd /var/lib/clusteros; find log members copies -type f -printf '%m\\n' | sort -u"),
      '600\n',
    );
  });
  assert.equal(await login('eve', host, `kill -KILL ${cleaner}`), '');
});

step('a user can fill neither the scratch space nor /run', async () => {
  const fill =
    'cd /scratch/eve; for size in 1G 64M; do while fallocate -l $size file$((++n)); do :; done; done';
  assert.match(await login('eve', a, fill), /Disk quota exceeded/);
  const write = `srun --mem=10 -w ${a.name} sh -c 'head -c 50M /dev/zero >$TMPDIR/f && stat -fc %T $TMPDIR'`;
  assert.match(await login('ada', a, write), /^btrfs\n$/);
  assert.equal(await login('eve', a, 'rm /scratch/eve/file*; sync -f /scratch/eve'), '');
});

step(
  'a flood of cancelled and pipelined requests pauses nothing, and other users get their answers',
  async () => {
    const host = await controllerOf(lab);
    const troubles = () =>
      Promise.all(
        members.map(each =>
          shell(each, 'journalctl -u node-agent | grep -cE "service.lapsed|leader.elected|agent.started"'),
        ),
      );
    const before = await troubles();
    const flood = 'exec python3 /opt/clusteros/test/harness/fixtures/flood.py';
    const places = [
      'resets /run/clusteros/agent.sock.ro',
      'resets /run/clusteros/agent.sock.ro.$UID',
      'pipeline 7480',
    ];
    const floods = await Promise.all(
      places.map(place => host.spawn(['runuser', '-u', 'eve', '--', 'bash', '-c', `${flood} ${place}`])),
    );
    await waitFor(() => floods.every(({ stdout }) => stdout.length >= 30), { what: 'the floods' });
    const ask =
      'for _ in {1..5}; do clusterctl members; squeue; curl -fsS localhost:7480/metrics; done &>/dev/null';
    assert.equal(await login('ada', host, `set -e; ${ask}; srun --quiet --mem=10 echo ran`), 'ran\n');
    await shell(host, 'pkill --uid eve python3');
    assert.deepEqual(await troubles(), before);
  },
);

step('a user cannot create the home folder of somebody else', async () => {
  const output = await login(
    'eve',
    a,
    'mkdir /cluster/home/cem; ln -s /cluster/home/eve /cluster/home/dov; touch /cluster/home/x',
  );
  assert.equal(output.match(/Permission denied/g)?.length, 3, output);
  assert.match(
    await login('eve', a, 'ls /cluster/.staging /cluster/.meta'),
    /No such file.*Permission denied/s,
  );
});

step('a hostile array is refused at once, and costs the others nothing', async () => {
  const long = `printf '#!/bin/sh\\n#SBATCH --array=%01000000d\\n' 1 | sbatch`;
  assert.match(await login('eve', a, long), /array_inx must not be longer than 4096/);
  assert.match(await login('eve', a, 'sbatch --array=0-999999999 --wrap true'), /Invalid job array/);
  assert.equal(
    await login('ada', a, 'for _ in 1 2; do sbatch -QH --mem=10 --wrap true; done; scancel --me'),
    '',
  );
});

step("nobody's subordinate IDs contain a person, and such an ID cannot submit", async () => {
  const b = lab.host('node-b');
  const rangesOfEve = await Promise.all(
    members.map(each => shell(each, 'grep -h ^eve: /etc/subuid /etc/subgid')),
  );
  assert.deepEqual([...new Set(rangesOfEve)], ['eve:2046754816:65536\n'.repeat(2)]);
  const asSubordinate = ['setpriv', '--reuid=2046754817', '--regid=2046754817', '--clear-groups'];
  const { stderr } = await a.run([...asSubordinate, 'sbatch', '--chdir=/', '--wrap=true']);
  assert.match(stderr, /UID 2046754817 has no account/);
  const grant = '--add-subuids 231072-296607 --add-subgids 231072-296607';
  await shell(b, `useradd --system mal; usermod --uid 1400 ${grant} mal`);
  const refusal = (await a.run(['clusterctl', 'user', 'add', 'vic', '--uid', '261098'])).stderr;
  assert.match(refusal, /on node-b, mal has subordinate IDs with which she can act as vic/);
  await shell(b, /"(usermod .*)"/.exec(refusal)?.[1] ?? 'false');
  await control(a, 'user', 'add', 'vic', '--uid', '261098', '--ssh-key', '/root/key.pub');
  assert.equal(await login('vic', a, 'srun --quiet --mem=10 id -u'), '261098\n');
  // Without the cluster, the third account would get the range from 231072.
  assert.equal(
    await shell(b, 'for n in 1 2 3; do useradd -u 140$n own$n; done; grep ^own3: /etc/subuid'),
    'own3:261099:65536\n',
  );
  await shell(b, `usermod ${grant} mal`);
  await untilOutput(a, 'clusterctl status', /mal has subordinate IDs with which she can act as vic/);
  await shell(b, 'userdel mal');
  await waitForHealthy(a);
});

step('a user cannot become root through a container', async () => {
  // slurmstepd, which is root, reads the options. This stand-in for Apptainer shows who gets them.
  a.writeFile('/usr/local/bin/apptainer', '#!/bin/sh\nid -un\n', { mode: 0o755 });
  const output = await login(
    'eve',
    a,
    `touch './b;id>injected'
srun --mem=10 -w node-a --container-image='./b;id>injected' --container-mounts='$(id>/injected)' true`,
  );
  assert.equal(output, 'eve\n');
  await until(a, { what: 'the job to end' }, async () => (await exec(a, ['squeue', '--noheader'])) === '');
  assert.equal(await exists(a, '/injected'), false);
});

step('the account slurm cannot make root change a file', async () => {
  const host = await controllerOf(lab);
  const plant = `ln -sf /etc/target/log /var/log/slurm/slurmd.log; mv /var/lib/slurm/accounting /var/lib/slurm/mine
cd /var/lib/slurm/slurmctld; mv unrecorded former; ln -s /etc/target unrecorded`;
  await shell(host, 'mkdir /etc/target');
  const { stderr } = await host.run(['runuser', '-u', 'slurm', '--', 'sh', '-c', plant]);
  await shell(host, 'pkill -x slurmctld');
  const isRefused = async () =>
    /unrecorded is a symbolic link/.test((await a.run(['clusterctl', 'service', 'show', 'slurm'])).stdout);
  const stateOfTarget = () => exec(host, ['stat', '--format=%U %a', '/etc/target']);
  await until(
    host,
    { what: 'the agent to find the link' },
    async () => (await isRefused()) || (await stateOfTarget()) !== 'root 755\n',
  );
  await shell(host, 'rm /var/lib/slurm/slurmctld/unrecorded');
  assert.equal(await stateOfTarget(), 'root 755\n');
  assert.equal(stderr.match(/Permission denied/g)?.length, 2, stderr);
  await waitForHealthy(a);
});

step('slurmctld gets a new log file after logrotate has renamed the old one', async () => {
  const host = await controllerOf(lab);
  await shell(host, 'cd /var/log/slurm; mv slurmctld.log slurmctld.log.1; pkill -USR2 -x slurmctld');
  await until(host, { what: 'a job in the new log' }, async () => {
    await login('ada', host, 'srun --mem=10 true');
    return /JobId=/.test(host.readFile('/var/log/slurm/slurmctld.log'));
  });
});

let lanAddresses: readonly [string, string];
let target: Host;

step('every listening socket is reachable exactly as docs/security.md says', async () => {
  target = await controllerOf(lab);
  const member = members.find(each => each !== target) ?? a;
  lanAddresses = await connectByLan(target, outsider);
  // rpcbind itself would not answer the probe over UDP.
  await shell(target, 'systemctl stop rpcbind.socket rpcbind');
  // These ports are in use only on a tailnet, or with packages that the hosts do not have.
  const standIns = await target.spawn(sockets('listen', '745', '111', 'udp/111', '5355', 'udp/5355'));
  const job = login('ada', target, `srun --mem=10 --mpi=pmix -w ${target.name} sleep 100`);
  await until(target, { what: 'srun to listen' }, async () =>
    /slurmstepd/.test(await exec(target, ['ss', '-Hlntp'])),
  );
  const documented = await documentedReachOf(target);
  const ports = Object.keys(documented);
  const found = await reachOf(target, { outsider, lanAddresses, member }, ports);
  await exec(target, ['scancel', '--user=ada']);
  await job;
  standIns.kill('SIGKILL');
  assert.deepEqual(
    ['22', '111', '745', '6817', '6818', '6819', '7443'].filter(each => !ports.includes(each)),
    [],
  );
  assert.deepEqual(found, documented);
});

step('900 idle connections from the LAN do not reach slurmctld', async () => {
  const flood = await outsider.spawn(sockets('flood', lanAddresses[0], '6817', '900'));
  const accepted = await waitFor(() => flood.stdout[0], { what: 'the connections' });
  const jobs = await login('ada', a, 'squeue --noheader --states=running');
  flood.kill('SIGKILL');
  assert.deepEqual([accepted, jobs], ['0', '']);
});

step(
  "a server in ada's job accepts her and root, and refuses eve at once, unless ada shares it",
  async () => {
    const member = members.find(each => each !== target) ?? a;
    const job = login('ada', member, `srun --mem=30 -w ${target.name} ${listen} 6006 24100`);
    await untilOutput(target, 'ss -Hltn', /:24100 /);
    const attempt = (address: string) => `${socketsProgram} try ${address} 6006 24100`;
    for (const [from, address] of [
      [target, '127.0.0.1'],
      [member, target.ip],
    ] as const) {
      assert.equal(await login('ada', from, attempt(address)), 'open open\n');
      assert.equal(await shell(from, attempt(address)), 'open open\n');
      assert.equal(await login('eve', from, attempt(address)), 'refused open\n');
    }
    assert.equal(
      await login('eve', a, `srun --mem=30 -w ${member.name} ${attempt(target.ip)}`),
      'refused open\n',
    );
    assert.equal(await exec(outsider, sockets('try', target.ip, '6006', '24100')), 'refused refused\n');
    await exec(target, ['scancel', '--user=ada']);
    await job;
  },
);

step(
  "the LAN can reach the owner's own services but not those of users, unless it is a member or trusted",
  async () => {
    const member = members.find(each => each !== target) ?? a;
    const [betweenMembers] = await connectByLan(target, member);
    const own = await target.spawn(sockets('listen', '8080'));
    const users = await target.spawn(['runuser', '-u', 'ada', '--', ...sockets('listen', '8888', '40000')]);
    await waitFor(() => own.stdout.length > 0 && users.stdout.length > 0, { what: 'the listeners' });
    const ports = ['8080', '8888', '40000', '6818'];
    const fromLan = async () => String(await openPorts(outsider, lanAddresses[0], ports));
    assert.equal(await fromLan(), '8080');
    const flood = await outsider.spawn(sockets('flood', lanAddresses[0], '8888', '600'));
    assert.equal(await waitFor(() => flood.stdout[0], { what: 'the connections' }), '0', 'with SYN cookies');
    flood.kill('SIGKILL');
    assert.equal(String(await openPorts(outsider, target.ip, ports)), '8080');
    await until(target, { what: "jobs to reach each other in the members' LAN" }, async () => {
      return String(await openPorts(member, betweenMembers, ports)) === '8080,8888,40000';
    });
    const configure = (networks: string) =>
      shell(a, configureLine('firewall', `{ trustedNetworks: [ ${networks} ] }`));
    await configure('192.168.4.0/24, 192.168.4.4');
    assert.equal(await fromLan(), String(ports));
    await configure('');
    assert.equal(await fromLan(), '8080');
    own.kill('SIGKILL');
    await exec(target, ['pkill', '--uid', 'ada', 'python3']);
  },
);

step("a user's lost job does not run inside the agent's unit, and cannot keep the agent busy", async () => {
  const host = await controllerOf(lab);
  // sbatch blocks when the agent resubmits this job. The licence makes slurmctld log a line that is hard to match.
  host.writeFile('/tmp/job', '#!/bin/sh\n#SBATCH --wait\n');
  await login(
    'eve',
    host,
    `sbatch --licenses="$(yes 'cannot stat file a: retrying' | head -2000 | xargs)" --wrap true`,
  );
  const agent = () => exec(host, ['systemctl', 'show', '--value', '--property=MainPID', 'node-agent']);
  const before = await agent();
  // slurmctld saves the first job at once, and the second one up to five seconds later.
  const submit =
    "runuser -u eve -- sh -c 'cd /; sbatch --hold --wrap true; sleep 1; timeout 0.5 sbatch --hold /tmp/job; true'";
  let cgroup = '';
  for (let tries = 0; tries < 5 && cgroup === ''; tries++) {
    await shell(host, `${submit}; kill -KILL $(pidof slurmctld)`);
    const find =
      'for _ in $(seq 150); do pid=$(pgrep --newest --uid eve -x sbatch) && cat /proc/$pid/cgroup && exit; sleep 0.2; done';
    cgroup = await shell(host, find);
  }
  assert.match(cgroup, /^0::.*\/user\.slice\//m);
  await waitForHealthy(host);
  await shell(host, 'scancel --user=eve');
  assert.equal(await agent(), before);
});

step(
  'a user cannot bind a port of the cluster in a login or in a job, and cannot connect to an agent',
  async () => {
    const standby = members.find(each => each !== target) ?? a;
    const attempts = `for port in 6817 6819; do timeout 2 ${listen} $port 2>&1 | tail -n 1; done`;
    const denied = 'PermissionError: [Errno 1] Operation not permitted\n'.repeat(2);
    await shell(standby, 'systemctl daemon-reload; systemctl daemon-reload');
    // After a reload, the agent has to reserve the ports again, one unit at a time (docs/security.md, "Known limits").
    const both = `${attempts}; srun --quiet --mem=10 -w ${standby.name} sh -c '${attempts}'`;
    await until(
      standby,
      { what: 'the ports to be denied' },
      async () => (await login('eve', standby, both)) === denied.repeat(2),
    );
    // The agent limits connections by address, so a user could otherwise lock out the agent of her own machine.
    assert.match(await login('eve', standby, `exec 3<>/dev/tcp/${target.ip}/7443`), /Connection refused/);
  },
);

/** Listens as eve from outside all units of the host, where systemd cannot deny it. Starts the listener again whenever it ends. */
async function squat(host: Host, ...ports: readonly string[]) {
  const loop = `for i in $(seq 3000); do ${listen} ${ports.join(' ')} 2>/dev/null; sleep 0.1; done`;
  return await host.spawn(['setpriv', '--reuid=eve', '--regid=eve', '--clear-groups', 'sh', '-c', loop]);
}

step(
  "a user who holds SLURM's ports on both standbys neither receives a login nor prevents a failover",
  async () => {
    const former = await controllerOf(lab);
    const standbys = members.filter(each => each !== former);
    const squatters = await Promise.all(standbys.map(each => squat(each, '6817', '6819')));
    await waitFor(() => squatters.every(({ stdout }) => stdout.length > 0), { what: 'eve to listen' });
    for (const each of standbys) assert.deepEqual(await openPorts(former, each.ip, ['6817', '6819']), []);
    await shell(former, 'systemctl stop node-agent');
    const [standby = a] = standbys;
    await until(standby, { what: 'a job to run and be recorded' }, async () => {
      const job =
        'timeout 10 srun --mem=10 --job-name=after true && timeout 10 sacct --noheader --name=after';
      return /COMPLETED/.test(await login('ada', standby, job));
    });
    assert.deepEqual(
      squatters.flatMap(({ stdout }) => stdout.filter(line => line !== 'listening')),
      [],
    );
    for (const each of standbys) await each.run(['pkill', '--uid', 'eve']);
    await shell(former, 'systemctl start node-agent');
    await waitForHealthy(a);
  },
);

step("a user who takes the agent's port while two agents restart does not keep them down", async () => {
  const restarted = members.slice(1);
  for (const each of restarted) await shell(each, 'systemctl stop node-agent');
  for (const each of restarted)
    assert.match(await login('eve', each, `timeout 2 ${listen} 7443`), /not permitted/);
  const squatters = await Promise.all(restarted.map(each => squat(each, '7443', '7480')));
  await waitFor(() => squatters.every(({ stdout }) => stdout.length > 0), { what: 'eve to listen' });
  for (const each of restarted) await shell(each, 'systemctl start --no-block node-agent');
  await control(a, 'wait', '--for', 'healthy', '--timeout', '2m');
  for (const each of restarted) await each.run(['pkill', '--uid', 'eve']);
});

step(
  'the agents close folders that somebody has opened, and nobody gets a home that another user has filled',
  async () => {
    const b = lab.host('node-b');
    await shell(b, 'useradd --uid 1500 --create-home admin');
    for (const each of members) await shell(each, 'systemctl stop node-agent');
    await shell(a, 'chmod 1777 /cluster/home');
    const plant =
      'for name in admin bea; do mkdir /cluster/home/$name && echo id > /cluster/home/$name/.profile; done';
    await until(a, { what: 'eve to create the folders' }, async () => (await login('eve', a, plant)) === '');
    for (const each of members) await shell(each, 'systemctl start --no-block node-agent');
    await waitForHealthy(a);
    assert.equal(await shell(b, 'stat --format=%U ~admin ~admin/.profile'), 'admin\nadmin\n');
    assert.equal(await exec(a, ['stat', '--format=%a', '/cluster/home']), '755\n');
    const refusal = await a.run(['clusterctl', 'user', 'add', 'bea', '--dry-run']);
    assert.match(refusal.stderr, /\/cluster\/home\/bea belongs to somebody else/);
    await shell(a, 'mv /cluster/home/bea /cluster/home/bea.old');
    await control(a, 'user', 'add', 'bea', '--ssh-key', '/root/key.pub');
    assert.equal(await login('bea', b, 'stat --format="%U %a" . .profile'), 'bea 710\nbea 600\n');
  },
);

const tablesOn = (host: Host) => exec(host, ['nft', 'list', 'tables']);

step('a deleted table comes back, and status and doctor report it if that is impossible', async () => {
  await shell(a, 'nft delete table inet clusteros; mv /usr/sbin/nft /usr/sbin/nft.away');
  await until(a, { what: 'the report' }, async () => {
    const { exitCode, stdout } = await a.run(['clusterctl', 'status']);
    return exitCode !== 0 && /open to the LAN because nft is not installed/.test(stdout);
  });
  const doctor = await a.run(['node-agent', 'doctor']);
  assert.match(doctor.stdout, /firewall.*nft-missing/);
  assert.notEqual(doctor.exitCode, 0);
  await shell(a, 'mv /usr/sbin/nft.away /usr/sbin/nft');
  await waitForHealthy(a);
  assert.match(await tablesOn(a), /table inet own\ntable inet clusteros\n$/);
});

step('the table is loaded at boot, before the agent starts', async () => {
  const c = lab.host('node-c');
  await shell(c, 'systemctl disable node-agent');
  await lab.powerOff(c.name);
  await lab.powerOn(c.name);
  await until(c, { what: 'sshd and rpcbind to start' }, async () => {
    const ports = (await listeningPorts(c)).map(({ port }) => port);
    return ports.includes('22') && ports.includes('111');
  });
  assert.deepEqual(await openPorts(outsider, c.ip, ['22', '111']), ['22']);
  await shell(c, 'systemctl start node-agent');
  await waitForHealthy(c);
});

step(
  'removing a member or the package removes the table and the reservations, and a removed member is an outsider',
  async () => {
    const [, b = a, c = a] = members;
    await control(a, 'member', 'remove', c.name, '--force', '--yes', '--no-rotate');
    await until(
      c,
      { what: 'the agent to stop' },
      async () => (await c.run(['systemctl', 'is-active', 'node-agent'])).exitCode !== 0,
    );
    await until(a, { what: 'only SSH to be open to the removed machine' }, async () => {
      return (await openPorts(c, a.ip, ['22', '6818', '111'])).join() === '22';
    });
    await exec(b, ['dpkg', '--remove', 'clusteros'], { timeoutMs: 120_000 });
    for (const each of [b, c]) {
      assert.doesNotMatch(await tablesOn(each), /clusteros/);
      assert.equal(
        await exec(each, ['systemctl', 'show', '--property=SocketBindDeny', 'user.slice', 'ssh.service']),
        '\n',
      );
      assert.equal(await shell(each, 'find /etc -name "clusteros-firewall*" -o -name firewall.nft'), '');
    }
  },
);
