// What decides how a machine with a past fits into the cluster: its release, its accounts, and the settings of its sshd.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loginObstacle } from '../../../src/controllers/users/sshd-rules.ts';
import { type Account, clashOf, planRenumbering, uidsOf } from '../../../src/model/accounts.ts';
import { newProblem } from '../../../src/model/problems/catalogue.ts';
import { accountingPackages, localNames, systemFrom } from '../../../src/model/releases.ts';
import { ServiceError } from '../../../src/model/service-error.ts';
import { installFix } from '../../../src/setup/software.ts';

test('a derivative gets the row of its base, and a later release the nearest one', () => {
  for (const [osRelease, name, row] of [
    ['ID=debian VERSION_ID="12" VERSION_CODENAME=bookworm', 'debian 12', 'debian 12'],
    ['ID=linuxmint VERSION_CODENAME=wilma UBUNTU_CODENAME=noble', 'ubuntu 24.04', 'ubuntu 24.04'],
    ['ID=linuxmint VERSION_CODENAME=faye DEBIAN_CODENAME=bookworm', 'debian 12', 'debian 12'],
    ['ID=pop VERSION_CODENAME=jammy', 'ubuntu 22.04', 'ubuntu 22.04'],
    ['ID=ubuntu VERSION_ID="25.04" VERSION_CODENAME=plucky', 'ubuntu 25.04', 'ubuntu 24.04'],
    ['ID=debian VERSION_CODENAME=forky', 'debian forky', 'debian 13'],
    ['ID=ubuntu VERSION_ID="20.04" VERSION_CODENAME=focal', 'ubuntu 20.04', undefined],
    ['ID=linuxmint ID_LIKE=ubuntu VERSION_ID="20" UBUNTU_CODENAME=focal', 'linuxmint 20', undefined],
    ['ID=fedora VERSION_ID=42', 'fedora 42', undefined],
  ] as const) {
    const system = systemFrom(osRelease.replaceAll(' ', '\n'));
    assert.deepEqual([system.name, system.release?.name], [name, row]);
  }
});

test("packages get the release's names, and our SLURM stands for the distribution's", () => {
  assert.deepEqual(localNames(accountingPackages, systemFrom('VERSION_CODENAME=jammy'), true), [
    'mariadb-server-core-10.6',
    'mariadb-client',
  ]);
});

const user = (name: string, id: number, isLocal = true): Account => ({
  database: 'passwd',
  name,
  id,
  isLocal,
});
const steps = (...args: Parameters<typeof planRenumbering>) =>
  planRenumbering(...args).changes.map(({ name, from, to }) => `${name} ${from} ${to}`);

test("two people who have each other's UID never hold the same one while they are renumbered", () => {
  const wanted = [
    { name: 'ada', uid: 1001 },
    { name: 'bob', uid: 1000 },
  ];
  assert.deepEqual(steps([user('ada', 1000), user('bob', 1001), user('eve', 10_000)], wanted), [
    'ada 1000 10001',
    'bob 1001 10002',
    'ada 10001 1001',
    'bob 10002 1000',
  ]);
  assert.deepEqual(steps([user('ada', 1001), user('eve', 1002)], wanted), []);
});

test('an account of the system or of a directory service is never renumbered', () => {
  const accounts = [user('backup', 34), user('dave', 30_001, false)];
  const wanted = [
    { name: 'backup', uid: 20_000 },
    { name: 'ada', uid: 30_001 },
  ];
  assert.deepEqual(planRenumbering(accounts, wanted), { changes: [], fixed: accounts });
});

test('an adopted person keeps the UID that needs the fewest changes, and a shared UID is named', () => {
  const survey = new Map([
    ['atlas', [user('carol', 1000)]],
    ['borea', [user('bob', 1000), user('carol', 1001)]],
    ['ceres', [user('carol', 1001)]],
  ]);
  assert.deepEqual(uidsOf(survey, 'carol'), [1001, 1000]);
  assert.equal(clashOf(survey, 1000), 'UID 1000 is bob on borea, but carol on atlas');
  assert.equal(clashOf(survey, 1001), undefined);
  assert.equal(uidsOf(survey.set('dione', [user('carol', 30_001, false)]), 'carol')[0], 30_001);
});

test('each setting of sshd that refuses a key is named', () => {
  for (const [settings, fix] of [
    ['pubkeyauthentication yes\nauthenticationmethods any', undefined],
    ['allowusers root\nallowusers a?a', undefined],
    ['allowusers ada@10.*', undefined],
    ['denyusers ada@10.*', undefined],
    ['allowusers a.a', 'add ada to AllowUsers'],
    ['denyusers *', 'remove ada from DenyUsers'],
    ['allowgroups lab', undefined],
    ['allowgroups sudo', 'add the group ada to AllowGroups'],
    ['allowgroups ssh', 'add the group ada to AllowGroups, or run "clusterctl user set ada --group ssh"'],
    ['denygroups lab', 'remove the groups of ada from DenyGroups'],
    ['pubkeyauthentication no', 'set PubkeyAuthentication yes'],
    ['authenticationmethods publickey,password', 'add publickey to AuthenticationMethods'],
  ] as const)
    assert.equal(loginObstacle(settings, 'ada', ['ada', 'lab']), fix, settings);
});

test('if the release lacks Apptainer, the fix is to build it again, and not only to install it', () => {
  const names = ['clusteros-apptainer'];
  const unknown = new ServiceError(newProblem('unknown-package', { name: 'clusteros-apptainer' }));
  assert.match(installFix(unknown, names), /^run "make serve" again/);
  assert.match(installFix(new Error('the disk is full'), names), /^run "apt-get install/);
});
