// Tests which role the settings give to a person or device on the tailnet.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { accessController } from '../../../src/controllers/access/access.ts';
import { realHost } from '../../../src/host/host.ts';
import { type AccessEntry, currentAccessIn, grantFor, settingsFrom } from '../../../src/model/access.ts';
import { clusterView } from '../model/views.ts';

const entries: AccessEntry[] = [
  { who: '*@example.com', role: 'viewer' },
  { who: 'ada@example.com', role: 'administrator', account: 'ada' },
  { who: 'tag:monitoring', role: 'viewer' },
];
const roleOf = (login: string, ...tags: readonly string[]) =>
  grantFor({ entries }, { login, tags, isShared: false });

test('the highest matching role applies', () => {
  assert.deepEqual(roleOf('Ada@example.com'), { role: 'administrator', account: 'ada' });
  assert.deepEqual(roleOf('bob@example.com'), { role: 'viewer', account: undefined });
  assert.deepEqual(roleOf('', 'tag:monitoring', 'tag:other'), { role: 'viewer', account: undefined });
});

test('other people, domains and devices have no role', () => {
  for (const login of ['', 'eve@evil-example.com', 'eve@example.com.evil', 'example.com', 'tag:monitoring'])
    assert.equal(roleOf(login), undefined, login);
  // A device with tags has no owner, whatever tailscaled reports.
  assert.equal(roleOf('ada@example.com', 'tag:cluster'), undefined);
});

test('a login that only looks like another one does not get its role', () => {
  const granted = {
    entries: [
      { who: 'kim@kth.se', role: 'administrator' },
      { who: '*@kit.edu', role: 'viewer' },
    ],
  } as const;
  const grantOf = (login: string) =>
    grantFor({ entries: [...granted.entries] }, { login, tags: [], isShared: false });
  assert.equal(grantOf('Kim@KTH.se')?.role, 'administrator');
  for (const login of ['\u212Aim@kth.se', 'eve@\u212Ait.edu']) assert.equal(grantOf(login), undefined, login);
  const read = settingsFrom({ entries: [{ who: '\u212Aim@kth.se', role: 'viewer' }] });
  assert.deepEqual(read, { entries: [{ who: '\u212Aim@kth.se', role: 'viewer' }], networks: [] });
});

test('an account counts only for one person, because it lets her run programs', () => {
  for (const who of ['*@example.com', 'tag:ci']) {
    const identity = { login: 'eve@example.com', tags: who === 'tag:ci' ? [who] : [], isShared: false };
    const grant = grantFor({ entries: [{ who, role: 'viewer', account: 'ada' }] }, identity);
    assert.deepEqual(grant, { role: 'viewer', account: undefined });
  }
});

test('a device from another tailnet gets a role only by its full login', () => {
  const sharedRole = (login: string, ...tags: readonly string[]) =>
    grantFor({ entries }, { login, tags, isShared: true })?.role;
  assert.equal(sharedRole('bob@example.com'), undefined);
  assert.equal(sharedRole('', 'tag:monitoring'), undefined);
  assert.equal(sharedRole('ada@example.com'), 'administrator');
});

test('an entry ends with its account, and only with an account of the cluster', () => {
  const names = ['ada', 'bob', 'dana', 'ldap'];
  const access = {
    entries: names.map(account => ({ who: `${account}@example.com`, role: 'administrator', account })),
  };
  const users = {
    users: [
      { name: 'ada', uid: 20_000 },
      { name: 'dana', uid: 20_002, expires: '2027-09-30' },
    ],
    issued: { 20001: 'bob' },
  };
  const accountsAt = (time: string, stored: Record<string, unknown> = users) => {
    const settings = { access: { version: 1, settings: access }, users: { version: 1, settings: stored } };
    return currentAccessIn({ settings, wallMs: Date.parse(time) }).entries.map(({ account }) => account);
  };
  assert.deepEqual(accountsAt('2027-09-29T23:59:59Z'), ['ada', 'dana', 'ldap']);
  assert.deepEqual(accountsAt('2027-09-30T00:00:00Z'), ['ada', 'ldap']);
  assert.deepEqual(accountsAt('2027-01-01', { users: 'unreadable' }), []);
});

test('invalid settings are refused with the reason', () => {
  const refusalOf = (...given: readonly object[]) => {
    const read = settingsFrom({ entries: given });
    return 'refused' in read ? read.refused : '';
  };
  assert.equal(refusalOf({ who: 'ada@example.com', role: 'viewer' }), '');
  assert.match(refusalOf({ who: 'ada@example.com', role: 'root' }), /viewer/);
  assert.match(refusalOf({ who: '*', role: 'viewer' }), /Tailscale login/);
  const ada = { who: 'ada@example.com', role: 'viewer' };
  assert.match(refusalOf(ada, { ...ada, who: 'Ada@Example.com' }), /listed twice/);
});

test('the reply says if an account does not exist on this member', async () => {
  const view = clusterView({ self: { id: 'a', name: 'a', ip: '100.64.0.1' }, nodes: [] });
  const changesFor = async (account: string) => {
    const wanted = { entries: [{ who: 'ada@example.com', role: 'viewer', account }] };
    const validated = await accessController.settings.validate(realHost(), view, wanted);
    return 'refused' in validated ? validated.refused : validated.changes.join();
  };
  assert.equal(await changesFor('root'), 'ada@example.com is now a viewer with the account root');
  assert.match(
    await changesFor('no-such-user'),
    /account no-such-user, which does not exist on this machine$/,
  );
});
