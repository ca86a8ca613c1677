// The offer to close a machine's own homes, on real folders with the real stat, setpriv and chmod.
import assert from 'node:assert/strict';
import { chmodSync, chownSync, mkdirSync, statSync, symlinkSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { offerToCloseHomes } from '../../../src/cli/commands/open-homes.ts';
import { type Host, realHost } from '../../../src/host/host.ts';
import { reopenHomes } from '../../../src/setup/open-homes.ts';
import { isRoot } from '../../harness/lab/requirements.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(isRoot() ? undefined : 'needs root to give folders to other accounts', 60_000);

/** The name, the owner and the mode of each folder. The home of `linked` is a link, and `ldap` is not in /etc/passwd. */
const folders = [
  ['open', 3001, 0o755],
  ['passable', 3002, 0o711],
  ['linked-disk', 3003, 0o2775],
  ['ldap', 3004, 0o755],
  ['closed', 3005, 0o750],
  ['shared', 3001, 0o777],
  ['daemon', 101, 0o755],
] as const;
const before = '755 711 2775 755 750 777 755';
const closed = '750 710 2770 750 750 777 755';

async function usedMachine(t: TestContext) {
  const root = await temporaryFolder(t);
  chmodSync(root, 0o755);
  for (const [name, uid, mode] of folders) {
    mkdirSync(`${root}/${name}`);
    chownSync(`${root}/${name}`, uid, uid);
    chmodSync(`${root}/${name}`, mode);
  }
  symlinkSync('linked-disk', `${root}/linked`);
  const entries = (accounts: Record<string, number>) =>
    Object.entries(accounts)
      .map(([name, uid]) => `${name}:x:${uid}:${uid}::${root}/${name}:/bin/sh\n`)
      .join('');
  const passwd = entries({ open: 3001, passable: 3002, linked: 3003, closed: 3005, gone: 3006, daemon: 101 });
  const real = realHost();
  const host: Host = {
    ...real,
    readFile: async path => (path === '/etc/passwd' ? Buffer.from(passwd) : real.readFile(path)),
    run: (program, args, options) =>
      program === 'getent'
        ? real.run('echo', [passwd + entries({ ldap: 3004 })], options)
        : real.run(
            program,
            args.map(each => (each === '/home/' ? root : each)),
            options,
          ),
  };
  const modes = () =>
    folders.map(([name]) => (statSync(`${root}/${name}`).mode & 0o7777).toString(8)).join(' ');
  const offer = async (flags: object, answer?: string) => {
    let said = '';
    const stream = { write: (text: string) => (said += text) };
    const shell = {
      env: {},
      stdout: stream,
      stderr: stream,
      nowMs: () => 0,
      ...(answer !== undefined && { ask: async () => answer }),
    };
    await offerToCloseHomes(shell, root, { dryRun: false, yes: false, keepHomesOpen: false, ...flags }, host);
    return said.replaceAll(root, '');
  };
  return { root, host, modes, offer };
}

test('the setup names the open homes, and changes none without consent', async t => {
  const { modes, offer } = await usedMachine(t);
  for (const said of [
    await offer({}),
    await offer({}, 'n'),
    await offer({ yes: true, keepHomesOpen: true }, 'y'),
  ])
    assert.match(
      said,
      /^warning: every user of the cluster .*\nhint: .* chmod o= \/ldap \/linked \/open \/passable\n$/,
    );
  assert.match(await offer({ dryRun: true, yes: true }), /\/open \(mode 755\).*\nThis will close them/);
  assert.equal(modes(), before);
});

test('Enter and --yes close them, and leaving opens those whose mode nobody has changed', async t => {
  const { root, host, modes, offer } = await usedMachine(t);
  await offer({}, '');
  assert.equal(modes(), closed);
  assert.equal(await offer({}), '');
  await reopenHomes(host, root);
  assert.equal(modes(), before);
  await offer({ yes: true });
  assert.equal(modes(), closed);
  chmodSync(`${root}/open`, 0o700);
  await reopenHomes(host, root);
  assert.equal(modes(), before.replace('755', '700'));
});
