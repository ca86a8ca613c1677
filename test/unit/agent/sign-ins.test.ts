// When a link and a session of the page work, and what ends them.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { codeLifeMs, SignIns } from '../../../src/agent/identity/sign-ins.ts';
import { settingsIn, type User } from '../../../src/model/users.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';

const ada = { name: 'ada', uid: 20_000, sshKeys: ['ssh-ed25519 AAAA'] };
const usual = { users: { users: [ada] }, access: { networks: ['10.0.0.0/8'] } };

async function signedIn(t: TestContext) {
  const listeners: (() => void)[] = [];
  const agent = {
    state: { settings: {} },
    nowMs: 0,
    wallMs: Date.parse('2027-01-01'),
    listen: (listener: () => void) => listeners.push(listener),
    events: { report: (_event: string, text: string) => t.diagnostic(text) },
  };
  let version = 0;
  const configure = (change: object) => {
    const sections = Object.entries({ ...usual, ...change });
    agent.state = {
      settings: Object.fromEntries(
        sections.map(([name, settings]) => [name, { version: ++version, settings }]),
      ),
    };
    for (const listener of listeners) listener();
  };
  configure({});
  const folder = await temporaryFolder(t);
  const signIns = await SignIns.open(agent, folder);
  const newCode = () => signIns.createCode(settingsIn(agent.state)?.users[0] as User);
  const session = (await signIns.signIn('ada', newCode())) ?? assert.fail();
  return { agent, folder, signIns, session, newCode, configure };
}

test('a code works once and briefly, and neither kind of secret works as the other', async t => {
  const { agent, signIns, session, newCode } = await signedIn(t);
  const [first, second] = [newCode(), newCode()];
  assert.equal(signIns.userOf(first), undefined);
  for (const wrong of ['', session]) assert.equal(await signIns.signIn('ada', wrong), undefined);
  const attempts = await Promise.all([signIns.signIn('ada', first), signIns.signIn('ada', first)]);
  assert.equal(attempts.filter(Boolean).length, 1);
  agent.nowMs += codeLifeMs;
  assert.equal(await signIns.signIn('ada', second), undefined);
});

test('a session survives a restart for 30 days, and the disk has only its hash', async t => {
  const { agent, folder, session } = await signedIn(t);
  const file = `${folder}/sessions.json`;
  assert.deepEqual(
    [readFileSync(file, 'utf8').includes(session), statSync(file).mode & 0o777],
    [false, 0o600],
  );
  const restarted = await SignIns.open(agent, folder);
  assert.equal(restarted.userOf(session)?.name, 'ada');
  agent.wallMs += 30 * 86_400_000;
  assert.equal(restarted.userOf(session), undefined);
  writeFileSync(file, '[{');
  assert.equal((await SignIns.open(agent, folder)).userOf(session), undefined);
});

for (const [what, change] of Object.entries({
  'removing the user': { users: { users: [] } },
  'replacing her key': { users: { users: [{ ...ada, sshKeys: ['ssh-ed25519 BBBB'] }] } },
  'closing the page': { access: {} },
}))
  test(`${what} ends her sessions and codes, even if it is undone`, async t => {
    const { signIns, session, newCode, configure } = await signedIn(t);
    const code = newCode();
    configure(change);
    configure({});
    assert.deepEqual([signIns.userOf(session), await signIns.signIn('ada', code)], [undefined, undefined]);
    // This waits for the writes, so the folder can be deleted.
    await signIns.signIn('ada', newCode());
  });

test('an expired account is signed out, and a user has at most ten sessions', async t => {
  const { signIns, session, newCode, configure } = await signedIn(t);
  configure({ users: { users: [{ ...ada, expires: '2027-01-01' }] } });
  assert.equal(signIns.userOf(session), undefined);
  configure({});
  for (let count = 1; count <= 10; count++) {
    assert.equal(signIns.userOf(session)?.name, 'ada');
    await signIns.signIn('ada', newCode());
  }
  assert.equal(signIns.userOf(session), undefined);
});

test('a session ends if the clock was far ahead, and an unreadable file does not stop the agent', async t => {
  const { agent, signIns, session } = await signedIn(t);
  agent.wallMs -= 60_000;
  assert.equal(signIns.userOf(session)?.name, 'ada');
  agent.wallMs -= 365 * 86_400_000;
  assert.equal(signIns.userOf(session), undefined);
  const other = await temporaryFolder(t);
  mkdirSync(`${other}/sessions.json`);
  assert.equal((await SignIns.open(agent, other)).userOf(session), undefined);
});
