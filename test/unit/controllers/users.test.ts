// Tests the users integration on a fake machine, with fakes of Debian's useradd, usermod and sshd.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { usersController } from '../../../src/controllers/users/users.ts';
import { configIn } from '../../../src/model/config.ts';
import { groupsMax } from '../../../src/model/limits.ts';
import { reportText } from '../../../src/model/report.ts';
import { settingsFrom, settingsIn, type UserSettings } from '../../../src/model/users.ts';
import type { ClusterView } from '../../../src/model/view.ts';
import { MemoryHost } from '../host/memory-host.ts';

const key = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBqz ada@laptop';
const integration = usersController({
  isOnLoopback: false,
  configDir: '/var/lib/clusteros',
  view: () => assert.fail(),
  trustedMs: () => assert.fail(),
  counterparts: { ask: () => assert.fail() },
});

function complete(value: unknown): UserSettings {
  const settings = settingsFrom(value);
  if ('refused' in settings) assert.fail(settings.refused);
  return settings;
}

/** Creates a machine with the user `admin`, and with programs that edit its passwd and group files. */
function machine(): MemoryHost {
  const host = new MemoryHost();
  host.put('/etc/passwd', 'root:x:0:0::/root:/bin/bash\nadmin:x:1000:1000::/home/admin:/bin/bash\n');
  host.put('/etc/group', 'root:x:0:\nvideo:x:44:\nadmin:x:1000:\n');
  host.put('/home/admin/.profile', '');
  const edit = (path: string, change: (lines: string[]) => string[]) =>
    host.put(
      path,
      change(host.text(path).split('\n').slice(0, -1))
        .map(line => `${line}\n`)
        .join(''),
    );
  const option = (args: readonly string[], name: string) => args[args.indexOf(name) + 1] ?? '';
  const isNamed = (name: string) => (line: string) => line.startsWith(`${name}:`);
  host.programs.set('getent', ([database, ...names]) => {
    const lines = host.text(`/etc/${database}`).split('\n');
    const found = names.flatMap(name =>
      lines.filter(line => isNamed(name)(line) || line.split(':')[2] === name),
    );
    return { exitCode: found.length < names.length ? 2 : 0, stdout: found.map(line => `${line}\n`).join('') };
  });
  host.programs.set('groupadd', args => {
    edit('/etc/group', lines => [...lines, `${args.at(-1)}:x:${option(args, '--gid')}:`]);
    return {};
  });
  host.programs.set('groupdel', ([name = '']) => {
    edit('/etc/group', lines => lines.filter(line => !isNamed(name)(line)));
    return {};
  });
  host.programs.set('useradd', args => {
    const uid = option(args, '--uid');
    if (host.text('/etc/passwd').includes(`:x:${uid}:`))
      return { exitCode: 4, stderr: `useradd: UID ${uid} is not unique\n` };
    const entry = `${args.at(-1)}:x:${uid}:${uid}::${option(args, '--home-dir')}:${option(args, '--shell')}`;
    edit('/etc/passwd', lines => [...lines, entry]);
    return {};
  });
  host.programs.set('usermod', args => {
    const [name = '', groups] = [args.at(-1), option(args, '--groups').split(',')];
    edit('/etc/group', lines =>
      lines.map(line => {
        const [group = '', x, gid, members = ''] = line.split(':');
        const others = members.split(',').filter(each => each !== '' && each !== name);
        return [group, x, gid, (groups.includes(group) ? [...others, name] : others).join(',')].join(':');
      }),
    );
    return {};
  });
  host.programs.set('ps', () => ({}));
  host.programs.set('pkill', () => ({ exitCode: 1 }));
  host.programs.set('userdel', ([name = '']) => {
    edit('/etc/passwd', lines => lines.filter(line => !isNamed(name)(line)));
    return {};
  });
  const uidOf = (name = '') => new RegExp(`^${name}:x:(\\d+):`, 'm').exec(host.text('/etc/passwd'))?.[1];
  host.programs.set('stat', args => {
    const homes = args.filter(each => each.startsWith('/'));
    const lines = homes.flatMap(home => {
      const owner = host.folders.get(home)?.owner;
      return owner === undefined ? [] : [`${owner} ${owner} 41c8 1 2.3 ${home}\0`];
    });
    return { exitCode: lines.length < homes.length ? 1 : 0, stdout: lines.join('') };
  });
  host.programs.set('mkhomedir_helper', ([name]) => {
    host.folders.set(`/home/${name}`, { mode: 0o710, owner: uidOf(name) ?? '' });
    host.put(`/home/${name}/.profile`, '');
    return {};
  });
  host.programs.set('sshd', () => {
    const text = host.text('/etc/ssh/sshd_config.d/50-clusteros-users.conf');
    const [, places = '.ssh/authorized_keys'] = /^AuthorizedKeysFile (.*)$/m.exec(text) ?? [];
    return { stdout: `port 22\nauthorizedkeysfile ${places}\n` };
  });
  return host;
}

/** Runs one pass with these settings. Without `home`, the homes controller has created the local home folders. */
async function pass(host: MemoryHost, settings: unknown, home?: unknown) {
  for (const user of home === undefined
    ? settingsIn({ settings: { users: { version: 1, settings } } }).users
    : [])
    if (user.home.startsWith('/cluster/') && !host.folders.has(user.home)) {
      host.folders.set(user.home, { mode: 0o710, owner: String(user.uid) });
      host.put(`${user.home}/.profile`, '');
    }
  const others = home === undefined ? {} : { home: { version: 8, settings: home } };
  const view = {
    self: { name: 'atlas' },
    nodes: [],
    settings: { users: { version: 7, settings }, ...others },
  } as unknown as ClusterView;
  const [report] = (await integration.roleGroups[0]?.pass(host, view)) ?? [];
  assert.ok(report);
  return report;
}

const ada = { name: 'ada', sshKeys: [key], groups: ['video', 'lab'] };

test('a user is created once, with groups, SSH keys and a home folder', async () => {
  const host = machine();
  const settings = settingsFrom({ users: [ada] }, undefined, name => name === 'video');
  const report = await pass(host, settings);
  assert.deepEqual([report.state, report.settingsVersion], ['ready', 7]);
  assert.match(host.text('/etc/passwd'), /^ada:x:20000:20000::\/cluster\/home\/ada:\/bin\/bash$/m);
  assert.match(host.text('/etc/group'), /^video:x:44:ada\nadmin:x:1000:\nlab:x:20001:ada$/m);
  assert.equal(host.text('/etc/ssh/clusteros/ada'), `${key}\n`);
  assert.ok(host.files.has('/cluster/home/ada/.profile'));
  const before = host.commands.length;
  await pass(host, settings);
  const changes = host.commands.slice(before).filter(each => !/^(getent|sshd -T|stat|id )/.test(each));
  assert.deepEqual(changes, []);
});

test('the account and the keys of a removed user are deleted, but not the home folder or other accounts', async () => {
  const host = machine();
  await pass(host, complete({ users: [ada] }));
  await pass(host, complete({ users: [] }));
  assert.doesNotMatch(host.text('/etc/passwd'), /ada/);
  assert.match(host.text('/etc/passwd'), /admin/);
  assert.ok(!host.files.has('/etc/ssh/clusteros/ada'));
  assert.ok(host.files.has('/cluster/home/ada/.profile'), 'the home folder stays');
});

test('an existing account with a different UID is reported, and never changed or deleted', async () => {
  const host = machine();
  const before = host.text('/etc/passwd');
  const report = await pass(host, complete({ users: [{ name: 'admin', uid: 2000 }, { name: 'bea' }] }));
  assert.equal(report.state, 'failing');
  assert.match(reportText(report), /^user admin already exists with UID 1000 instead of 2000: /);
  assert.match(host.text('/etc/passwd'), /^bea:/m, 'the other user is created');
  assert.ok(!host.files.has('/etc/ssh/clusteros/admin'), 'nobody gets access to the existing account');
  await integration.withdraw(host);
  assert.equal(host.text('/etc/passwd'), before);
});

test('an account that cannot be created is reported, and is not deleted later', async () => {
  const host = machine();
  const report = await pass(host, complete({ users: [{ name: 'ada', uid: 1000 }] }));
  assert.match(reportText(report), /^cannot create user ada: useradd: UID 1000 is not unique$/);
  assert.equal(report.settingsVersion, undefined);
  host.put('/etc/passwd', 'ada:x:1000:1000::/home/ada:/bin/bash\n');
  await integration.withdraw(host);
  assert.match(host.text('/etc/passwd'), /^ada:/);
});

test("an account that the machine already had keeps its own home, and a home in the lab's /home is created", async () => {
  const host = machine();
  const users = [
    { name: 'admin', uid: 1000, sshKeys: [key] },
    { name: 'cem', home: '/home/cem' },
  ];
  assert.equal((await pass(host, complete({ users }))).state, 'ready');
  assert.match(host.text('/etc/passwd'), /^admin:x:1000:1000::\/home\/admin:/m);
  assert.deepEqual(
    host.commands.filter(each => each.startsWith('mkhomedir_helper')),
    ['mkhomedir_helper cem 0067'],
  );
});

test('reading the stored settings does not assign a new ID to a system group', async () => {
  const stored = settingsFrom({ users: [ada] }, undefined, name => name === 'video');
  const view = { settings: { users: { version: 7, settings: stored } } } as unknown as ClusterView;
  assert.deepEqual(settingsIn(view), stored);
});

test('a new user can log in only once a storage member has created the home folder', async () => {
  const host = machine();
  const shared = [complete({ users: [ada] }), { storage: 'replicated' }] as const;
  const waiting = await pass(host, ...shared);
  assert.deepEqual([waiting.state, waiting.step], ['starting', 'home']);
  host.put('/proc/self/mounts', '100.64.0.1:/home /cluster nfs4 rw 0 0\n');
  host.put('/etc/systemd/system/cluster.mount', '# Written by ClusterOS. Changes will be lost.');
  host.programs.set('systemctl', () => ({}));
  assert.equal((await pass(host, ...shared)).state, 'starting');
  assert.ok(!host.files.has('/etc/ssh/clusteros/ada'));
  host.folders.set('/cluster/home/ada', { mode: 0o710, owner: '20000' });
  assert.equal((await pass(host, ...shared)).state, 'ready');
  assert.ok(!host.commands.some(each => each.includes('mkhomedir_helper')));
  host.put('/proc/self/mounts', '');
  await pass(host, ...shared);
  assert.ok(
    host.files.has('/etc/ssh/clusteros/ada'),
    'the user can log in while the home folders are unavailable',
  );
});

test('a user whose home folder belongs to somebody else gets no keys, and no hint to use that UID', async () => {
  const host = machine();
  await pass(host, complete({ users: [ada] }));
  host.folders.set('/cluster/home/ada', { mode: 0o777, owner: '1000' });
  const report = await pass(host, complete({ users: [ada] }));
  assert.match(
    reportText(report),
    /^\/cluster\/home\/ada belongs to somebody else \(UID 1000\): as root, move the folder away/,
  );
  assert.doesNotMatch(reportText(report), /--uid/);
  assert.ok(!host.files.has('/etc/ssh/clusteros/ada'));
});

test('system accounts, their IDs and their groups are refused, and a group for administrators is pointed out', async () => {
  const host = machine();
  host.put('/etc/passwd', `${host.text('/etc/passwd')}games:x:5:60::/:\n`);
  host.folders.set('/cluster/home/bea', { mode: 0o777, owner: '1000' });
  const answerTo = async (user: object) => {
    const validated = await integration.settings.validate(
      host,
      { settings: {}, nodes: [] } as unknown as ClusterView,
      {
        users: [user],
      },
    );
    return 'refused' in validated ? validated.refused : validated.changes.join('; ');
  };
  for (const name of ['root', 'slurm', 'munge', 'games', 'video'])
    assert.match(await answerTo({ name }), /^the name \w+ belongs to the system/);
  for (const group of ['shadow', 'disk', 'root', 'slurm', 'munge'])
    assert.match(await answerTo({ name: 'ada', groups: [group] }), /^the group \w+ belongs to the system/);
  assert.match(await answerTo({ name: 'ada', uid: 64_030 }), /^UID 64030 is reserved/);
  assert.match(await answerTo({ name: 'ada', uid: 1000 }), /^UID 1000 belongs to the account admin/);
  assert.match(await answerTo({ name: 'bea' }), /^\/cluster\/home\/bea belongs to somebody else/);
  assert.match(await answerTo({ name: 'ada', groups: ['docker'] }), /the group docker can make ada root/);
  assert.match(await answerTo({ name: 'admin', uid: 1000 }), /^user admin is new/);
});

test('users keep their IDs, and the ID of a removed user is not used again', () => {
  const first = complete({ users: [{ name: 'ada' }, { name: 'bea' }] });
  const second = settingsFrom({ users: [{ name: 'bea' }, { name: 'cem' }] }, first);
  assert.ok(!('refused' in second));
  assert.deepEqual(
    second.users.map(({ name, uid }) => [name, uid]),
    [
      ['bea', 20_001],
      ['cem', 20_002],
    ],
  );
});

test('invalid settings are refused with the name of the field', () => {
  for (const [value, text] of [
    [{ users: [{ name: 'Ada' }] }, /^users\.0\.name: invalid name "Ada": use 1 to 32/],
    [{ users: [{ name: '-rf' }] }, /^users\.0\.name: invalid name "-rf": use 1 to 32/],
    [{ users: [{ uid: 2001 }] }, /^users\.0\.name: a value is required$/],
    [{ users: [{ name: 'ada', uid: 7 }] }, /^users\.0\.uid: must be at least 1000/],
    [{ users: [{ name: 'ada', uid: 65_534 }] }, /^users\.0\.uid: must not be .* reserved/],
    [{ users: [{ name: 'ada', shell: 'bash -i' }] }, /^users\.0\.shell: must be a path/],
    [{ users: [{ name: 'ada', sshKeys: ['AAAA'] }] }, /^users\.0\.sshKeys\.0: must be a public SSH key/],
    [{ users: [{ name: 'ada', sshKeys: [`${key}\ncommand="x" ${key}`] }] }, /^users\.0\.sshKeys\.0: /],
    [{ users: [{ name: 'ada' }, { name: 'ada' }] }, /^the name "ada" is used by more than one user or group/],
    [
      {
        users: [
          { name: 'ada', uid: 2001 },
          { name: 'bea', uid: 2001 },
        ],
      },
      /^ID 2001 is used by more than one user or group/,
    ],
    [{ users: [{ name: 'ada', sshkeys: [] }] }, /unknown setting "sshkeys"; did you mean "sshKeys"\?$/],
  ] as const) {
    const settings = settingsFrom(value);
    assert.match('refused' in settings ? settings.refused : 'accepted', text, JSON.stringify(value));
  }
});

test('settings that no member could read are refused', () => {
  const groups = Array.from({ length: groupsMax }, (_, i) => `project${i}`);
  const before = complete({ users: [{ name: 'ada', groups }] });
  const more = settingsFrom(
    { ...before, users: [...before.users, { name: 'eve', groups: ['more'] }] },
    before,
  );
  assert.match('refused' in more ? more.refused : 'accepted', /^groups: /);
  const next = complete({ users: [{ name: 'ada', uid: 65_533 }, { name: 'eve' }] });
  assert.equal(next.users[1]?.uid, 65_536, 'reserved IDs are skipped');
});

test('users cannot be changed by a member that cannot read the current settings', async () => {
  const settings = { users: { version: 7, settings: { users: [], fromTheFuture: true } } };
  const view = { settings } as unknown as ClusterView;
  assert.equal(configIn(view), undefined);
});

test('after a UID collision, the user can get another UID', async () => {
  const host = machine();
  await pass(host, complete({ users: [{ name: 'ada', uid: 1000 }] }));
  host.folders.delete('/cluster/home/ada');
  const report = await pass(host, complete({ users: [{ name: 'ada', uid: 3000 }] }));
  assert.equal(reportText(report), '');
  assert.match(host.text('/etc/passwd'), /^ada:x:3000:/m);
});

test('an account that useradd created before it timed out is managed', async () => {
  const host = machine();
  const useradd = host.programs.get('useradd');
  host.programs.set('useradd', (...call) => {
    useradd?.(...call);
    return { exitCode: 137 };
  });
  await pass(host, complete({ users: [{ name: 'ada' }] }));
  await integration.withdraw(host);
  assert.doesNotMatch(host.text('/etc/passwd'), /^ada:/m);
});
