// The path by which the configuration changes, with the real validators and the real state machine.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { getConfig, presentConfig } from '../../../src/agent/handlers/config.ts';
import { restoreState } from '../../../src/agent/handlers/state-backup.ts';
import { removeUser } from '../../../src/agent/handlers/users.ts';
import { tagsIn } from '../../../src/model/members.ts';
import { emptyState } from '../../../src/model/state/cluster-state.ts';
import { secretText } from '../../../src/model/view.ts';
import { newCluster } from './config-cluster.ts';

const onNas = 'home: { storage: "nas:/lab", moveFiles: false }';
const withBackup = `packages: [restic]\nbackup: { repository: "sftp:nas:backup" }\n${onNas}`;

// The setup has installed these on a real machine.
const installed = ['slurmdbd', 'mariadb-server', 'conntrack', 'drbd-utils', 'nfs-kernel-server', 'xfsprogs'];
const example = readFileSync(new URL('../../../examples/cluster.yaml', import.meta.url), 'utf8').replace(
  '  - htop',
  installed.map(name => `  - ${name}`).join('\n'),
);
const everything = `${example.replace(/^# backup:/m, 'backup:').replace('  - xfsprogs', '$&\n  - restic')}
k3s: { servers: 3, serviceCidr: 10.96.0.0/16, roles: { borea: none } }
notify: { format: slack }
firewall: { trustedNetworks: [192.168.1.0/24] }
`;

test('the document of one cluster gives the same document in a new one, and applying it again changes nothing', async () => {
  for (const file of [example, everything]) {
    const [first, second] = [await newCluster(), await newCluster()];
    await first.apply(file, { force: true });
    const commits = ({ log }: typeof first) => log.filter(({ kind }) => kind === 'configure').length;
    assert.equal(commits(first), 1, 'one entry commits all sections');
    const document = await first.show();
    assert.match(document, /name: bob\n +uid: 20001/);
    await second.apply(document, { force: true });
    assert.equal(await second.show(), document);
    for (const again of [file, document]) assert.deepEqual((await second.apply(again)).changes, []);
    assert.equal(commits(second), 1);
  }
});

test('the document contains no secret', async () => {
  const cluster = await newCluster();
  await cluster.apply(withBackup, { force: true, webhook: 'https://ntfy.example/canary' });
  const password = secretText(cluster.agent.view(), 'backup/password');
  assert.equal(password.length, 32);
  for (const secret of [password, 'canary'])
    assert.ok(!`${await cluster.show()}${JSON.stringify(cluster.log)}`.includes(secret));
  await assert.rejects(cluster.apply('backup: { password: x }'), /unknown setting "password"/);
});

test('a file with one mistake changes nothing, and the error names its line', async () => {
  const cluster = await newCluster();
  const good = 'users:\n  - name: ada\npackages: [htop]\n';
  for (const [rest, error] of [
    [
      'slurm:\n  partitions:\n    - name: a\n      default: true\n      maxtime: 5\n',
      /^lab.yaml:8: .*unknown setting "maxtime"; did you mean "maxTime"/,
    ],
    ['upgrade:\n  hours: 4\n  schedule: Sunday\n', /^lab.yaml:6: upgrade.schedule: use a day and a time/],
    ['acess: []\n', /^lab.yaml:4: .*did you mean "access"/],
    ['members:\n  atlas:\n    tags: { Site: north }\n', /^lab.yaml:6: .*invalid tag key "Site"/],
    ['k3s:\n  servers: 3\n  clusterCidr: 100.64.0.0/16\n', /^lab.yaml:6: k3s.clusterCidr: .* overlaps/],
    [
      'slurm:\n  failoverSeconds: 9\n  accounting: { enabled: true }\n  extra: [ClusterName=x]\n',
      /^lab.yaml:7: slurm.extra: .*managed by ClusterOS/,
    ],
    ['\nhome: { storage: replicated }\n', /^lab.yaml:5: home: no machine can store/],
    ['backup:\n  repository: /mnt/backup\n', /^lab.yaml:5: backup.repository: the machines do not share/],
    [
      `backup:\n  repository: sftp:nas:backup\n${onNas}`,
      /^lab.yaml:5: backup.repository: no machine has restic/,
    ],
    [
      'groups:\n  - { name: a, gid: 3000 }\n  - { name: b, gid: 3000 }\n',
      /^lab.yaml:6: groups.1.gid: ID 3000 is used by more/,
    ],
    ['groups:\n  - name: lab\n  - name: ada\n', /^lab.yaml:6: groups.1: the name "ada"/],
    ['users: []\n', /^lab.yaml:4: invalid YAML: Map keys must be unique/],
  ] as const)
    await assert.rejects(cluster.apply(good + rest, { force: true }), { message: error });
  await assert.rejects(cluster.apply('users:\n  - name: ada\n  - name: root\n'), {
    message: /^lab.yaml:3: users.1: the name root belongs/,
  });
  await assert.rejects(cluster.apply('# nothing\n'), /the document is empty/);
  assert.equal(cluster.log.length, 1);
});

test('omitted fields have defaults', async () => {
  const cluster = await newCluster();
  await cluster.apply('users:\nslurm: { accounting: { enabled: true } }');
  assert.partialDeepStrictEqual(presentConfig(cluster.agent.state).slurm, {
    partitions: [{ name: 'main', default: true }],
    accounting: { enabled: true },
  });
});

test('a file that leaves out what is on needs a confirmation', async () => {
  const cluster = await newCluster();
  const full = {
    users: [{ name: 'ada', maxGpus: 2 }],
    slurm: { accounting: { enabled: true }, extra: ['KillWait=60'] },
    members: { atlas: { tags: { site: 'north' } } },
    upgrade: { schedule: 'Sun 03:00' },
  };
  await cluster.apply(JSON.stringify(full), { force: true });
  const askedFor = async (change: object) =>
    (await cluster.apply(JSON.stringify({ ...full, ...change }), { dryRun: true })).disruptions;
  const accounting =
    'turn off the accounting, and with it the history of jobs, fair share and the limits of users';
  const reset = 'reset what the file leaves out:';
  assert.deepEqual(await askedFor({ slurm: undefined }), [
    accounting,
    `${reset} slurm.extra, slurm.accounting.enabled`,
  ]);
  assert.deepEqual(await askedFor({ slurm: { accounting: { enabled: false }, extra: [] } }), [accounting]);
  assert.deepEqual(await askedFor({ users: [{ name: 'ada' }], members: null, upgrade: {} }), [
    `${reset} users.ada.maxGpus, members.atlas, upgrade.schedule`,
  ]);
  assert.deepEqual(
    await askedFor({ users: [{ name: 'ada', maxGpus: 3 }, { name: 'bob' }], upgrade: { schedule: 'off' } }),
    [],
  );
  await assert.rejects(cluster.apply(JSON.stringify({ ...full, slurm: {} })), { reason: 'disruptive' });
  assert.equal(presentConfig(cluster.agent.state).slurm.accounting.enabled, true);
});

test('a change that removes a user needs a confirmation', async () => {
  const cluster = await newCluster();
  await cluster.add('ada');
  await assert.rejects(cluster.apply('packages: [htop]'), {
    reason: 'disruptive',
    message: /would remove ada from all machines/,
  });
  assert.deepEqual(presentConfig(cluster.agent.state).packages, []);
  await cluster.apply('packages: [htop]', { force: true });
  assert.equal(cluster.uidOf('ada'), undefined);
});

test('an edit is refused if any part of the configuration has changed since it began', async () => {
  const cluster = await newCluster();
  const { version } = await getConfig(cluster.admin, {});
  await cluster.add('ada');
  await assert.rejects(cluster.apply('packages: [htop]', { version, force: true }), {
    reason: 'settings-changed-meanwhile',
  });
});

test('users who are added at the same time all get a UID of their own', async () => {
  const cluster = await newCluster();
  const names = ['ada', 'bob', 'eve', 'gil'];
  await Promise.all(names.map(name => cluster.add(name)));
  assert.deepEqual(names.map(cluster.uidOf).sort(), [20_000, 20_001, 20_002, 20_003]);
});

test('no UID is given out twice: not after a restore, an older file, a removal, or on request', async () => {
  const cluster = await newCluster();
  await cluster.add('ada');
  const [backup, file] = [cluster.backup(), await cluster.show()];
  const undo = {
    bob: () => cluster.restore(backup),
    eve: () => cluster.apply(file, { force: true }),
    gil: () => removeUser(cluster.admin, { name: 'gil', dryRun: false, force: true }),
    hal: async () => {},
  };
  const uids = [];
  for (const [name, remove] of Object.entries(undo)) {
    await cluster.add(name);
    uids.push(cluster.uidOf(name));
    await remove();
  }
  assert.deepEqual(uids, [20_001, 20_002, 20_003, 20_004]);
  await assert.rejects(async () => cluster.add('ida', 20_001), /ID 20001 was given to bob/);
  await assert.rejects(
    cluster.apply('groups: [{ name: lab, gid: 20002 }]', { force: true }),
    /ID 20002 was given to eve/,
  );
  await cluster.add('bob', 20_001);
});

test('a new cluster that restores a backup does not give out the UID of a user who was removed before it', async () => {
  const [lost, cluster] = [await newCluster(), await newCluster()];
  await lost.add('ada');
  await removeUser(lost.admin, { name: 'ada', dryRun: false, force: true });
  await cluster.restore(lost.backup());
  await cluster.add('eve');
  assert.equal(cluster.uidOf('eve'), 20_001);
});

test('a restore brings back the tags, keeps settings that cannot change now, and says why', async () => {
  const [lost, cluster] = [await newCluster(), await newCluster()];
  await lost.apply('members: { atlas: { tags: { site: north } } }\nk3s: { clusterCidr: 10.50.0.0/16 }');
  const view = cluster.agent.view;
  cluster.agent.view = () => ({ ...view(), secretNames: ['k3s/ca'] });
  const { skipped } = await cluster.restore(lost.backup());
  assert.match(skipped.join(), /^k3s.clusterCidr: not restored: cannot be changed once/);
  assert.deepEqual(Object.keys(cluster.agent.state.settings), ['members']);
  assert.deepEqual(tagsIn(cluster.agent.state, 'atlas'), { site: 'north' });
  assert.deepEqual((await cluster.restore(lost.backup())).changes, skipped);
});

test('a machine brings its tags along once, a reinstalled one gets them back, and a removal deletes them', async () => {
  const { agent, commit } = await newCluster();
  commit({ kind: 'admit', node: 'b', name: 'borea', tags: { site: 'north' } });
  commit({ kind: 'admit', node: 'c', name: 'borea', replaces: 'b', tags: { site: 'south', kind: 'laptop' } });
  assert.deepEqual(tagsIn(agent.state, 'borea'), { site: 'north', kind: 'laptop' });
  commit({ kind: 'remove', node: 'c', atMs: 0 });
  assert.deepEqual(presentConfig(agent.state).members, {});
});

test('a new SSH key with the comment of the old one is a change', async () => {
  const cluster = await newCluster();
  const withKey = (last: string) =>
    `users: [{ name: ada, sshKeys: ["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${last.repeat(43)} ada@laptop"] }]`;
  await cluster.apply(withKey('A'));
  await cluster.apply(withKey('B'));
  assert.match(await cluster.show(), /BBBB ada@laptop/);
});

test('a configuration that a newer version has written cannot be edited', async () => {
  const cluster = await newCluster();
  cluster.commit({
    kind: 'configure',
    from: { users: 0 },
    sections: { users: { users: [], fromTheFuture: true } },
  });
  await assert.rejects(cluster.add('ada'), /newer version of ClusterOS/);
});

test('the document keeps a new cluster from giving out the UID of a removed user', async () => {
  const [old, cluster] = [await newCluster(), await newCluster()];
  await old.add('ada');
  await removeUser(old.admin, { name: 'ada', dryRun: false, force: true });
  await cluster.apply(await old.show());
  assert.deepEqual((await cluster.apply('users: []')).changes, []);
  await cluster.add('eve');
  assert.equal(cluster.uidOf('eve'), 20_001);
});

test('the backup of another cluster says whose files its users would get, and undoes no change that came after its preview', async () => {
  const [other, cluster] = [await newCluster(), await newCluster()];
  await other.add('bob');
  await cluster.add('eve');
  const restore = (options: object) =>
    restoreState(cluster.admin, other.backup(), { dryRun: false, isNewCluster: false, ...options });
  const { changes, version } = await restore({ dryRun: true });
  assert.ok(changes.includes('this will give bob the ID 20000, which owns the files of eve'), changes.join());
  await cluster.add('gil');
  await assert.rejects(restore({ version }), { reason: 'settings-changed-meanwhile' });
  await restore({ isNewCluster: true, keepsAfter: version });
  assert.deepEqual(['gil', 'bob'].map(cluster.uidOf), [20_001, undefined]);
});

test('a file that drops the kind of a laptop needs a confirmation', async () => {
  const cluster = await newCluster();
  await cluster.apply('members: { atlas: { tags: { kind: laptop } } }', { force: true });
  await assert.rejects(cluster.apply('users: []'), /would treat atlas as a server/);
});

test('a new repository in a file starts the first backup, once', async () => {
  const cluster = await newCluster();
  assert.match((await cluster.apply(withBackup, { force: true })).changes?.join() ?? '', /create a password/);
  await cluster.apply(`${withBackup}\nupgrade: { hours: 2 }`);
  assert.deepEqual(
    cluster.agent.state.operations.map(({ kind }) => kind),
    ['backup'],
  );
});

test('a machine that is not a member neither shows nor changes a configuration', async () => {
  const cluster = await newCluster();
  cluster.agent.state = emptyState;
  await assert.rejects(cluster.show(), { reason: 'not-member' });
  await assert.rejects(cluster.apply('packages: [htop]'), { reason: 'not-member' });
});
