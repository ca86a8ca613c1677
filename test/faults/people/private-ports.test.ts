// The rules for private ports on a real kernel, without agents. The journey "attacks" shows them in a cluster.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { directoryOn } from '../../../src/controllers/firewall/directory.ts';
import { portOwners } from '../../../src/controllers/firewall/owners.ts';
import { type Policy, rulesetText } from '../../../src/integrations/nftables/ruleset.ts';
import { usersMax } from '../../../src/model/limits.ts';
import { rangeOf } from '../../../src/model/subordinate-ids.ts';
import { settingsFrom, type UserSettings } from '../../../src/model/users.ts';
import { labTree } from '../../harness/cluster/cluster.ts';
import { connectByLan, sockets } from '../../harness/cluster/documented-ports.ts';
import { exec } from '../../harness/exec.ts';
import { journey } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { MemoryHost } from '../../unit/host/memory-host.ts';

const step = journey();
let lab: Lab;
/** `a` has the listeners, and `b` is the other member. `laptop` is ada's, and `stranger` is nobody's. */
let a: Host;
let b: Host;
let laptop: Host;
let stranger: Host;
let lanOfMembers: string;
let lanOfStranger: readonly string[];
let otherAddresses: readonly string[];
after(() => lab?.stop());

// ada's UID does not fit into the 16 bits of the number, in which it would be bob's.
const [root, slurm, postgres, local, bob, ada] = [0, 64_030, 105, 1000, 20_000, 20_000 + 65_536];
const others = Array.from({ length: usersMax - 2 }, (_, at) => ({ name: `user${at}`, uid: 30_000 + at }));
const users = settingsFrom({
  users: [{ name: 'ada', uid: ada }, { name: 'bob', uid: bob }, ...others],
}) as UserSettings;
const inAdasContainer = (rangeOf(users.rangeOwners, ada)?.first ?? 0) + 999;
const adasNumber = '0x1010';
/** ada's: a fixed port, a dynamic one, and the first for sharing. */
const [fixed, dynamic, shared] = ['6006', '40000', '24000'];

const as = (uid: number, command: readonly string[]) => [
  ...['setpriv', `--reuid=${uid}`, `--regid=${uid}`, '--clear-groups'],
  ...command,
];

async function listen(uid: number, ...ports: readonly string[]) {
  const listener = await a.spawn(as(uid, sockets('listen', ...ports)));
  await waitFor(() => listener.stdout.length > 0, { what: 'the listener' });
  return listener;
}

const tryAs = async (uid: number, from: Host, address: string, ports = [fixed, dynamic, shared]) =>
  (await exec(from, as(uid, sockets('try', address, ...ports)))).trim();
const [all, onlyShared, none] = ['open open open', 'refused refused open', 'refused refused refused'];

async function load(changes: Partial<Policy> = {}, ports: Partial<Policy['privatePorts']> = {}) {
  const text = rulesetText({
    device: 'eth0',
    hasTailnet: true,
    members: [a.ip, b.ip],
    otherAddresses,
    trustedNetworks: [],
    containerBridges: [],
    guarded: [],
    reserved: [],
    daemonIds: [root, slurm],
    userIds: users.users.map(({ uid }) => uid),
    kubernetes: {
      ownIp: a.ip,
      serverIp: undefined,
      apiPort: 6443,
      closed: [],
      kubeletPort: 1,
      collectors: [],
    },
    privatePorts: {
      owners: portOwners(users, [], [{ account: 'ada', ip: laptop.ip }]),
      olderMembers: [],
      isUpgrading: false,
      sharedWith: 'tailnet',
      ...ports,
    },
    ...changes,
  });
  for (const host of [a, b]) {
    host.writeFile('/run/rules.nft', text);
    await exec(host, 'nft --file /run/rules.nft');
  }
}

step('only she and root can connect, on localhost and from another member', async () => {
  lab = await Lab.start({ hosts: 4, tree: labTree() });
  [a, b, laptop, stranger] = lab.hosts as [Host, Host, Host, Host];
  [lanOfMembers] = await connectByLan(a, b);
  lanOfStranger = await connectByLan(a, stranger);
  otherAddresses = [lanOfMembers, '192.168.2.2'];
  await listen(ada, fixed, dynamic, shared);
  assert.equal(await tryAs(bob, b, a.ip), all, 'without the rules');
  await load();
  const ways = [
    [a, '127.0.0.1'],
    [a, '::1'],
    [a, a.ip],
    [b, a.ip],
    [b, lanOfMembers],
  ] as const;
  for (const [from, address] of ways) {
    for (const uid of [ada, inAdasContainer, root, slurm])
      assert.equal(await tryAs(uid, from, address), all, `${uid} from ${from.name} to ${address}`);
    for (const uid of [bob, local, postgres])
      assert.equal(await tryAs(uid, from, address), onlyShared, `${uid} from ${from.name} to ${address}`);
  }
});

step("her container's listener is hers too, and the machine's own services stay open", async () => {
  await listen(inAdasContainer, '7001');
  await listen(root, '7002');
  await listen(postgres, '7003');
  await listen(local, '7004');
  const ports = ['7001', '7002', '7003', '7004'];
  assert.equal(await tryAs(ada, b, a.ip, ports), 'open open open open');
  assert.equal(await tryAs(bob, b, a.ip, ports), 'refused open open open');
  assert.equal(await tryAs(root, stranger, lanOfStranger[0] ?? '', ports), 'refused open open open');
});

step('on a tailnet, her own device gets in, and other devices reach only what she shares', async () => {
  await listen(bob, '7010', '40010');
  await listen(root, '40011');
  assert.equal(await tryAs(local, laptop, a.ip), all);
  assert.equal(await tryAs(root, laptop, a.ip, ['7010', '40010', '40011']), 'refused refused silent');
  for (const uid of [root, ada]) assert.equal(await tryAs(uid, stranger, a.ip), onlyShared);
  for (const address of lanOfStranger) assert.equal(await tryAs(root, stranger, address), none);
});

step('the people of a directory service have private ports too', async () => {
  const [dave, erin] = [0x5000_5555, 0x5000_1555];
  const host = new MemoryHost();
  host.put('/etc/nsswitch.conf', 'passwd: files ldap\n');
  host.put('/etc/passwd', `root:x:0:0::/root:/bin/sh\nowner:x:${local}:${local}::/home/owner:/bin/sh\n`);
  host.programs.set('getent', () => ({ stdout: `dave:x:${dave}:${dave}::/:/bin/sh\n` }));
  const grants = [100_000, 150_000].map(first => ({ owner: 'owner', first, count: 65_536 }));
  await load({}, { directory: await directoryOn(host, grants, [{ account: 'dave', ip: stranger.ip }]) });
  await listen(dave, '7040', '40040', '24040');
  const ports = ['7040', '40040', '24040'];
  for (const from of [a, b]) {
    for (const uid of [dave, root]) assert.equal(await tryAs(uid, from, a.ip, ports), all);
    for (const uid of [erin, dave + 2, dave - 1, ada, local])
      assert.equal(await tryAs(uid, from, a.ip, ports), onlyShared);
  }
  assert.equal(await tryAs(root, stranger, a.ip, ports), all, 'his own device');
  assert.equal(await tryAs(root, laptop, a.ip, ports), onlyShared);
  // ada's, a service's, and that of the machine's own account.
  assert.equal(await tryAs(dave, b, a.ip, [fixed, '7003', '7004']), 'refused open open');
});

step('without a tailnet, other computers are refused until their network is allowed', async () => {
  await load({ hasTailnet: false }, { owners: portOwners(users, [], []), sharedWith: [] });
  assert.equal(await tryAs(root, stranger, a.ip), none);
  assert.equal(await tryAs(bob, b, a.ip), onlyShared);
  await load({ hasTailnet: false }, { owners: portOwners(users, [], []), sharedWith: [stranger.ip] });
  assert.equal(await tryAs(root, stranger, a.ip), onlyShared);
  assert.equal(await tryAs(root, laptop, a.ip), none);
});

step('a trusted network reaches every port, but the users of a member in it do not', async () => {
  await load({ trustedNetworks: ['100.64.0.0/24'] });
  assert.equal(await tryAs(bob, stranger, a.ip), all);
  assert.equal(await tryAs(bob, b, a.ip), onlyShared);
  await load();
});

step('her number counts only from a member, and the reset gives nothing away', async () => {
  const forge = (from: Host) => exec(from, sockets('forge', a.ip, fixed, adasNumber));
  assert.equal(await forge(stranger), 'refused, sequence 0\n');
  await exec(b, 'nft delete table inet clusteros');
  assert.equal(await forge(b), 'open\n');
  await load();
});

step("a pod is a stranger, even if it forges a number, and Docker's containers count as root", async () => {
  const forge = (space: string) => [
    'ip',
    'netns',
    'exec',
    space,
    ...sockets('forge', a.ip, fixed, adasNumber),
  ];
  for (const host of [a, b]) {
    await exec(
      host,
      `echo 1 >/proc/sys/net/ipv4/ip_forward
nft 'table ip nat { chain out { type nat hook postrouting priority srcnat; ip saddr 10.0.0.0/8 masquerade; }; }'
for each in cni0=10.42.0 docker0=10.17.0; do
  name=\${each%=*} network=\${each#*=}
  ip netns add $name; ip link add $name type veth peer name eth0 netns $name
  ip address add $network.1/24 dev $name; ip link set $name up
  ip -n $name address add $network.2/24 dev eth0; ip -n $name link set eth0 up; ip -n $name route add default via $network.1
done`,
    );
    const tryIn = (space: string) =>
      exec(host, ['ip', 'netns', 'exec', space, ...sockets('try', a.ip, fixed, shared)]);
    assert.equal(await tryIn('cni0'), 'refused open\n', host.name);
    assert.equal(await exec(host, forge('cni0')), 'refused, sequence 0\n', host.name);
    assert.equal(await tryIn('docker0'), 'open open\n', host.name);
  }
});

step("Docker's published ports stay open, whoever runs the program in the container", async () => {
  const server = await a.spawn(['ip', 'netns', 'exec', 'docker0', ...as(ada, sockets('listen', '8000'))]);
  await waitFor(() => server.stdout.length > 0, { what: 'the container' });
  await exec(
    a,
    `nft 'table ip nat { chain in { type nat hook prerouting priority dstnat; tcp dport { 8080, 40080 } dnat to 10.17.0.2:8000; }; }'`,
  );
  for (const from of [b, stranger])
    assert.equal(await tryAs(bob, from, a.ip, ['8080', '40080']), 'open open');
});

step(
  'a member with an older agent is trusted, and one that has lost its table must wait for it',
  async () => {
    await load({}, { olderMembers: [b.ip] });
    assert.equal(await tryAs(bob, b, a.ip), onlyShared, 'its new agent sends numbers already');
    await exec(b, 'nft delete table inet clusteros');
    assert.equal(await tryAs(ada, b, a.ip), all);
    await load();
    await exec(b, 'nft delete table inet clusteros');
    assert.equal(await tryAs(bob, b, a.ip), 'silent silent open');
    const waiting = await b.spawn(
      as(ada, ['bash', '-c', `echo asking; exec 3<>/dev/tcp/${a.ip}/${fixed} && echo open`]),
    );
    await waitFor(async () => (await exec(b, 'ss -Htn state syn-sent')) !== '', { what: 'her request' });
    await exec(b, 'nft --file /run/rules.nft');
    await waitFor(() => waiting.stdout.includes('open'), { what: 'her connection' });
  },
);

step("the cluster's interface is open over IPv6 only while an older agent runs", async () => {
  for (const host of [a, b]) await exec(host, `ip address add fd00::${host.port.number}/64 dev eth0 nodad`);
  await waitFor(async () => (await tryAs(root, b, 'fd00::1', ['7002'])) === 'open', { what: 'IPv6' });
  assert.equal(await tryAs(ada, b, 'fd00::1', [fixed]), 'refused');
  await load({}, { olderMembers: [b.ip], isUpgrading: true });
  assert.equal(await tryAs(ada, b, 'fd00::1', [fixed]), 'open');
  await load();
});

step('SYN cookies let nobody else in, and refused requests leave the backlog', async () => {
  await exec(a, 'echo 2 >/proc/sys/net/ipv4/tcp_syncookies');
  assert.equal(await tryAs(bob, b, a.ip), 'silent silent open');
  assert.equal(await tryAs(root, b, a.ip), all);
  await exec(a, 'echo 1 >/proc/sys/net/ipv4/tcp_syncookies');
  const listener = await listen(ada, '7020');
  const flood = await b.spawn(as(bob, sockets('flood', a.ip, '7020', '600')));
  assert.equal(await waitFor(() => flood.stdout[0], { what: 'the connections' }), '0');
  flood.kill('SIGKILL');
  // Without the reset, the kernel would repeat each answer five times.
  let repeats = 0;
  const isEmpty = async () => {
    const requests = await exec(a, 'ss -Htno state syn-recv');
    repeats = Math.max(repeats, ...[...requests.matchAll(/,(\d)\)/g)].map(([, count]) => Number(count)));
    return requests === '';
  };
  await waitFor(isEmpty, { what: 'an empty backlog', timeoutMs: 120_000 });
  assert.ok(repeats < 3, `${repeats} repeats`);
  assert.equal(await tryAs(ada, b, a.ip, ['7020']), 'open');
  await waitFor(() => listener.stdout.length > 1, { what: 'her connection' });
  assert.equal(listener.stdout.length, 2);
});

step('a listener with Multipath TCP, as in every Go program, is private too', async () => {
  for (const host of [a, b]) await exec(host, 'echo 1 >/proc/sys/net/mptcp/enabled');
  const server =
    'import socket, time; s = socket.socket(proto=262); s.bind(("", 7030)); s.listen(); print("listening", flush=True); time.sleep(600)';
  const listener = await a.spawn(as(ada, ['python3', '-c', server]));
  await waitFor(() => listener.stdout.length > 0, { what: 'the listener' });
  const client = [
    'python3',
    '-c',
    `import socket; print(socket.socket(proto=262).connect_ex(("${a.ip}", 7030)))`,
  ];
  assert.deepEqual([await exec(b, as(ada, client)), await exec(b, as(bob, client))], ['0\n', '111\n']);
});

step('other computers do not learn her number, and the other bits of a mark stay', async () => {
  const count = async (host: Host) => /packets (\d+)/.exec(await exec(host, 'nft list table inet seen'))?.[1];
  await exec(
    stranger,
    `nft 'table inet seen { chain in { type filter hook input priority 0; tcp urgptr != 0 counter; }; }'`,
  );
  assert.equal(await tryAs(ada, b, stranger.ip, ['7']), 'refused');
  assert.equal(await count(stranger), '0');
  await exec(
    a,
    `nft 'table inet seen {
  chain in { type filter hook prerouting priority 0; ct state new ct mark set 0xffff0000; }
  chain out { type filter hook postrouting priority 0; tcp flags == syn | ack ct mark & 0xffff0000 == 0xffff0000 counter; }
}'`,
  );
  assert.equal(await tryAs(ada, b, a.ip, [fixed]), 'open');
  assert.equal(await count(a), '1');
});
