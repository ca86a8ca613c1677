// What was removed returns only if the request names it: from a file, through the API, or from a backup.
// A removal says what it cannot end.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getConfig } from '../../../src/agent/handlers/config.ts';
import { restoreCluster } from '../../../src/agent/handlers/restores.ts';
import { removeUser } from '../../../src/agent/handlers/users.ts';
import { reinstatementsBy } from '../../../src/model/removals.ts';
import { newCluster } from './config-cluster.ts';

type Cluster = Awaited<ReturnType<typeof newCluster>>;

const key = (letter: string, comment: string) =>
  `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${letter.repeat(43)} ${comment}`;
const bob = { name: 'bob', groups: ['sudo'], sshKeys: [key('A', 'bob@laptop'), key('B', 'bob@desk')] };
const entry = { who: 'bob@example.com', role: 'administrator', account: 'bob' };
const vision = { name: 'vision', members: ['bob'], public: true };
const lastWeek = {
  users: [bob],
  projects: [vision],
  access: [entry, { who: '*@example.com', role: 'viewer' }],
  pageNetworks: ['192.168.1.0/24'],
  firewall: { trustedNetworks: ['10.1.0.0/24'] },
  aptSources: [{ name: 'tools', url: 'https://apt.example', suite: 'trixie', key: 'a2V5' }],
};
const allOfBob = [
  'the account',
  'the group sudo',
  'the project vision',
  'the SSH key bob@laptop',
  'the SSH key bob@desk',
  'the role administrator of bob@example.com',
  'the login bob@example.com',
];

const apply = (cluster: Cluster, change: object = {}, more = {}) =>
  cluster.apply(JSON.stringify({ ...lastWeek, ...change }), { force: true, ...more });
const removeBob = ({ admin }: Cluster) => removeUser(admin, { name: 'bob', dryRun: false, force: true });
const refusal = { reason: 'reinstates' };

async function lab(clusterId = 'lab'): Promise<Cluster> {
  const cluster = await newCluster();
  cluster.agent.state = { ...cluster.agent.state, clusterId };
  await apply(cluster);
  return cluster;
}

/** Leaves the state as a release without the record would have. */
function forgetRemovals({ agent }: Cluster): void {
  const { removals: _removals, ...settings } = agent.state.settings;
  agent.state = { ...agent.state, settings };
}

test('a removed user returns from an old file only by name', async () => {
  const cluster = await lab();
  const file = await cluster.show();
  await removeBob(cluster);
  const without = await cluster.show();
  assert.deepEqual((await cluster.apply(file, { dryRun: true })).reinstatements, [
    { name: 'bob', rights: allOfBob },
  ]);
  for (const more of [{}, { force: true }, { force: true, reinstate: ['ada', '*', ''] }, { fileName: '' }])
    await assert.rejects(cluster.apply(file, more), {
      ...refusal,
      message: /bob \(the account, the group sudo/,
    });
  assert.equal(await cluster.show(), without);
  await cluster.apply(file, { reinstate: ['bob'] });
  assert.equal(await cluster.show(), file);
});

const removals: readonly (readonly [change: object, name: string, right: string])[] = [
  [{ users: [{ ...bob, sshKeys: bob.sshKeys.slice(1) }] }, 'bob', 'the SSH key bob@laptop'],
  [{ users: [{ ...bob, groups: [] }] }, 'bob', 'the group sudo'],
  [{ users: [{ ...bob, expires: '2099-01-01' }] }, 'bob', 'no expiry date'],
  [{ projects: [{ ...vision, members: [] }] }, 'bob', 'the project vision'],
  [{ projects: [{ ...vision, public: false }] }, 'vision', 'read access for everybody'],
  [{ access: [entry] }, '*@example.com', 'the role viewer of *@example.com'],
  [
    { access: lastWeek.access.with(0, { ...entry, role: 'viewer' }) },
    'bob',
    'the role administrator of bob@example.com',
  ],
  [
    { access: lastWeek.access.with(0, { who: entry.who, role: entry.role }) },
    'bob',
    'the login bob@example.com',
  ],
  [{ pageNetworks: [] }, '192.168.1.0/24', 'access to the page'],
  [{ firewall: {} }, '10.1.0.0/24', 'access to all ports'],
  [{ aptSources: [] }, 'tools', 'the apt source https://apt.example'],
];

for (const [change, name, right] of removals)
  test(`${right} returns only by name, from a file and from a backup`, async () => {
    const cluster = await lab();
    const backup = cluster.backup();
    const ways = [
      (more: object) => apply(cluster, {}, more),
      (more: object) => cluster.restore(backup, more),
    ];
    for (const bringBack of ways) {
      await apply(cluster, change);
      assert.deepEqual((await bringBack({ dryRun: true })).reinstatements, [{ name, rights: [right] }]);
      await assert.rejects(bringBack({}), refusal);
      await bringBack({ reinstate: [name] });
      assert.deepEqual((await apply(cluster)).changes, []);
    }
  });

test('what is new needs no name, and another comment does not make a key new', async () => {
  const cluster = await lab();
  await apply(cluster, { users: [{ ...bob, sshKeys: [] }] });
  const users = [
    { ...bob, groups: ['sudo', 'video'], sshKeys: [key('C', 'bob@laptop')] },
    { name: 'eve', groups: ['sudo'] },
  ];
  await apply(cluster, { users, access: [entry, { who: '*@example.com', role: 'operator' }] });
  await assert.rejects(apply(cluster, { users: [{ ...bob, sshKeys: [key('A', 'new')] }] }), refusal);
});

test('each name confirms only its own, and a login does so in any case', async () => {
  const cluster = await lab();
  await apply(cluster, { access: [] });
  await assert.rejects(apply(cluster, {}, { reinstate: ['bob'] }), {
    message: /removed: \*@example.com \([^(]*$/,
  });
  await apply(cluster, {}, { reinstate: ['Bob@Example.com', '*@example.com'] });
});

test('an expired account gets a later date only by name', async () => {
  const cluster = await lab();
  const until = (expires: string) => ({ users: [{ ...bob, expires }] });
  const { view } = cluster.agent;
  cluster.agent.view = () => ({ ...view(), wallMs: Date.parse('2027-06-01') });
  for (const date of ['2027-07-01', '2027-08-01', '2027-05-01']) await apply(cluster, until(date));
  await assert.rejects(apply(cluster, until('2027-08-01')), /bob \(the expired account\)/);
});

test("neither a new cluster's backup nor an entry without her account undoes an expiry", () => {
  const wallMs = Date.parse('2027-06-01');
  const state = (expires: string, account?: string) => ({
    settings: {
      users: { version: 1, settings: { users: [{ name: 'bob', uid: 20_000, expires }] } },
      access: {
        version: 1,
        settings: { entries: [{ who: 'bob@example.com', role: 'administrator', account }] },
      },
    },
  });
  const expired = state('2027-05-01', 'bob');
  const restore = { before: { settings: {} }, after: state('2028-01-01', 'bob'), later: expired, wallMs };
  assert.deepEqual(reinstatementsBy(restore, []), [{ name: 'bob', rights: ['the expired account'] }]);
  const file = { before: expired, after: state('2027-05-01'), wallMs };
  assert.deepEqual(reinstatementsBy(file, []), [
    { name: 'bob', rights: ['the role administrator of bob@example.com'] },
  ]);
  assert.deepEqual(reinstatementsBy(file, ['bob']), []);
});

test('"user add" names the user, but not the keys and rights that she had', async () => {
  const cluster = await lab();
  await removeBob(cluster);
  await cluster.add('bob');
  await assert.rejects(apply(cluster), /bob \(the group sudo, the project vision, the SSH key/);
});

test('an edit that is based on a version records its removals', async () => {
  const cluster = await lab();
  for (const change of [{ pageNetworks: [] }, { pageNetworks: [], firewall: {} }])
    await apply(cluster, change, { version: (await getConfig(cluster.admin, {})).version });
  assert.equal((await apply(cluster, {}, { dryRun: true })).reinstatements?.length, 2);
});

test('of what an earlier release has removed, a file cannot bring back a user, and a backup nothing', async () => {
  const cluster = await lab();
  const backup = cluster.backup();
  await apply(cluster, { users: [{ ...bob, groups: [] }] });
  forgetRemovals(cluster);
  await assert.rejects(cluster.restore(backup), /bob \(the group sudo\)/);
  await removeBob(cluster);
  forgetRemovals(cluster);
  assert.deepEqual((await apply(cluster, {}, { dryRun: true })).reinstatements, [
    { name: 'bob', rights: allOfBob },
  ]);
});

test("a new cluster restores a backup without names, and learns the lost one's removals", async () => {
  const [lost, cluster] = [await lab(), await newCluster()];
  await apply(lost, { users: [{ ...bob, groups: [] }] });
  assert.deepEqual((await cluster.restore(lost.backup(), { isNewCluster: true })).skipped, []);
  await assert.rejects(apply(cluster), /bob \(the group sudo\)/);
});

test('a new cluster needs the name of a user whom a later backup lacks, or says that it cannot tell', async () => {
  const [lost, cluster] = [await lab(), await newCluster()];
  const older = lost.backup();
  await removeBob(lost);
  const states: Record<string, string> = { newer: lost.backup(), older };
  const backup = { repository: 'sftp:nas:backup', member: 'atlas' };
  cluster.commit({ kind: 'configure', from: { backup: 0 }, sections: { backup } });
  const list = Object.keys(states).map(id => ({ id, cluster: 'lab', hasHomes: false }));
  Object.assign(cluster.peers, {
    ask: async (_node: unknown, name: string, request: { backup: string }) =>
      name === 'backup.list' ? list : states[request.backup],
  });
  const restore = (more: object) =>
    restoreCluster(cluster.admin, {
      backup: 'older',
      dryRun: false,
      onlyKubernetes: false,
      reinstate: [],
      ...more,
    });
  await assert.rejects(restore({}), /bob \(the account, /);
  assert.deepEqual((await restore({ backup: 'newer', dryRun: true })).reinstatements, []);
  await restore({ reinstate: ['bob'] });
  assert.partialDeepStrictEqual(cluster.agent.state.operations, [{ spec: { reinstate: ['bob'] } }]);
  states.newer = 'damaged';
  assert.match((await restore({ dryRun: true })).changes?.at(-1) ?? '', /cannot read the newer backup/);
});

test('a removal and an expiry name what they cannot end', async () => {
  const cluster = await lab();
  const unlinked = { who: 'robert@example.com', role: 'administrator' };
  const rest = {
    users: [bob, { name: 'ada', sshKeys: [key('B', 'shared')] }],
    access: [...lastWeek.access, unlinked],
  };
  await apply(cluster, rest);
  cluster.host.put('/root/.ssh/authorized_keys', `# ${key('B', 'old')}\n`);
  const expiry = async () =>
    (
      await apply(
        cluster,
        { ...rest, users: rest.users.with(0, { ...bob, expires: '2099-01-01' } as typeof bob) },
        { dryRun: true },
      )
    ).changes?.join('\n') ?? '';
  assert.doesNotMatch(await expiry(), /root keeps/);
  cluster.host.put('/root/.ssh/authorized_keys', `from="10.*" ${key('A', 'another comment')}\n`);
  for (const said of [await expiry(), (await removeBob(cluster)).changes?.join('\n') ?? '']) {
    assert.match(
      said,
      /and stay: robert@example.com \(administrator\), \*@example.com \(viewer\)\. If one lets bob in/,
    );
    assert.match(said, /^ada keeps an SSH key of bob/m);
    assert.match(said, /^root keeps an SSH key of bob on atlas/m);
  }
});

test('a machine that does not answer is named, and does not hold up a removal', async () => {
  const cluster = await lab();
  cluster.peers.ask = () => Promise.reject(new Error('unknown request'));
  assert.match((await removeBob(cluster)).changes?.join() ?? '', /atlas did not answer/);
});

test('the entry that a file has left behind does not go to the next user of that name', async () => {
  const cluster = await lab();
  await apply(cluster, { users: [], projects: [] });
  await cluster.add('bob');
  assert.doesNotMatch(await cluster.show(), /bob@example.com/);
});
