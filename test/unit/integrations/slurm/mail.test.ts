// Runs SLURM's MailProg in a real shell, with a mail(1) that prints its arguments.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

const script = readFileSync(
  new URL('../../../../src/integrations/slurm/config/mail.sh', import.meta.url),
  'utf8',
);

function send(subject: string, recipients: string, { hasWebhook = false } = {}) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'clusteros-mail-'));
  const { path } = folder;
  writeFileSync(join(path, 'mail'), '#!/bin/sh\nprintf "<%s>" "$@"\n', { mode: 0o755 });
  const env = {
    webhook_file: hasWebhook ? path : join(path, 'none'),
    mail_folder: path,
    SLURM_JOB_ID: '7',
    SLURM_JOB_USER: 'ada',
  };
  const text = script.replace('PATH=', `PATH=${path}:`);
  const args = ['-c', text, 'mail.sh', '-s', subject, recipients];
  const { status, stdout, stderr } = spawnSync('/bin/sh', args, { env, encoding: 'utf8' });
  const notifications = globSync(join(path, 'mail.*')).map(file => readFileSync(file, 'utf8'));
  return { status, mailed: stdout, stderr, notifications };
}

test('each address is one argument of mail', () => {
  assert.equal(send('Slurm Name=größe', 'ada').mailed, '<-s><Slurm Name=größe><ada>');
  assert.equal(send('Slurm', 'a.b+jobs@x-y.example,_bob').mailed, '<-s><Slurm><a.b+jobs@x-y.example><_bob>');
});

test('what mail could take for an option, a command or a file gets no mail, also among addresses', () => {
  const others = [
    '-v',
    '--exec=x',
    '|x',
    '/tmp/x',
    './x',
    'x/y',
    '+x',
    '~x',
    '<x>',
    '"x"',
    ':include:x',
    '*',
    '',
  ];
  for (const other of others)
    for (const recipients of [other, `ada,${other}`, `${other},ada`, `ada ${other}`, `ada\n${other}`]) {
      const { status, mailed, stderr } = send('Slurm', recipients);
      assert.deepEqual([status, mailed], [1, ''], recipients);
      assert.match(stderr, /^job 7 gets no mail: --mail-user must be addresses/);
    }
});

test("a job's name stays in one line of the subject", () => {
  const subject = 'Slurm Name=a\r\nBcc: b';
  assert.equal(send(subject, 'ada').mailed, '<-s><Slurm Name=a  Bcc: b><ada>');
  assert.deepEqual(send(subject, 'ada', { hasWebhook: true }).notifications, ['ada: Name=a  Bcc: b\n']);
});

test('with a webhook, the recipient does not matter', () => {
  const { mailed, notifications } = send('Slurm Ended', '|x', { hasWebhook: true });
  assert.deepEqual([mailed, notifications], ['', ['ada: Ended\n']]);
});
