// Tests how files from different operating systems are recognised and decoded, and which problems are reported. A report must never contain
// the content of a file.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { readClusterKey } from '../../../../src/agent/identity/cluster-key.ts';
import {
  clusterKeyProblem,
  contentProblem,
  nodeYamlProblem,
  sorted,
  textFrom,
} from '../../../../src/boot/import/files.ts';
import { sshKeysProblem, withSshKeys } from '../../../../src/boot/import/ssh-keys.ts';
import { isInstalled } from '../../../harness/lab/requirements.ts';

const root = new URL('../../../../', import.meta.url).pathname;
const key = Buffer.alloc(32, 7).toString('base64');

test('file names may be in capital letters or end in an extra ".txt", and system files are ignored', () => {
  const { found, leftovers, unknown } = sorted([
    'CLUSTER.KEY',
    'tailscale.env.txt',
    'Node.yaml',
    '._cluster.key',
    '.DS_Store',
    'README.txt',
    'System Volume Information/',
    '.Spotlight-V100/',
    '.Trashes/',
    'TAKEN.txt',
    'PROBLEMS.txt',
    'clusteros-wipe-wifi.env',
    'cluster.key.bak',
    'settings/',
    'wifi.env/',
  ]);
  assert.deepEqual(
    [...found].map(([kind, names]) => [kind, ...names]),
    [
      ['cluster.key', 'CLUSTER.KEY'],
      ['tailscale.env', 'tailscale.env.txt'],
      ['node.yaml', 'Node.yaml'],
    ],
  );
  assert.deepEqual(leftovers, ['clusteros-wipe-wifi.env']);
  assert.deepEqual(unknown, ['cluster.key.bak', 'settings/', 'wifi.env/']);
});

test('text files may have any common encoding and any line ending', () => {
  const text = 'a=1\nb=2\n';
  const dos = text.replaceAll('\n', '\r\n');
  const big = Buffer.from(`\ufeff${dos}`, 'utf16le').swap16();
  for (const bytes of [
    Buffer.from(text),
    Buffer.from(dos),
    Buffer.from(text.replaceAll('\n', '\r')),
    Buffer.from(text.trimEnd()),
    Buffer.from(`\ufeff${dos}`),
    Buffer.from(`\ufeff${dos}`, 'utf16le'),
    big,
  ])
    assert.equal(textFrom(new Uint8Array(bytes)), text);
});

test('an empty file, a file that is too large and a wrong encoding are reported', () => {
  const why = (bytes: Uint8Array) => {
    const text = textFrom(bytes);
    return typeof text === 'string' ? text : text.why;
  };
  assert.equal(why(new Uint8Array(0)), 'is empty');
  assert.equal(why(new Uint8Array(45)), 'is empty');
  assert.equal(why(Buffer.from(' \r\n')), 'is empty');
  assert.match(
    why(new Uint8Array(65537).fill(65)),
    /is too large for a settings file \(more than 65536 bytes/,
  );
  assert.match(why(Buffer.from('key', 'utf16le')), /not UTF-8 text/);
  assert.match(why(new Uint8Array([0xc3, 0x28])), /not UTF-8 text/);
});

test("the check of a cluster key gives the same result as the agent's check", async () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-import-'));
  const folder = temporary.path;
  const file = join(folder, 'key');
  for (const text of [
    key,
    `${key}\n`,
    ` ${key} `,
    key.slice(1),
    `${key}${key}`,
    key.replace('=', ''),
    Buffer.alloc(31).toString('base64'),
    Buffer.alloc(32, 255).toString('base64url'),
    'canary',
  ]) {
    writeFileSync(file, text, { mode: 0o600 });
    const isOne = await readClusterKey(file).then(
      () => true,
      () => false,
    );
    assert.equal(clusterKeyProblem(text) === undefined, isOne, text);
  }
});

test('invalid files are rejected, and no error contains a value', () => {
  const reported = [
    contentProblem('cluster.key', 'canary'),
    contentProblem('tailscale.env', 'TAILSCALE_AUTHKEY="tskey canary"\n'),
    contentProblem('tailscale.env', 'TAILSCALE_AUTHKEY=tskey-api-canary\n'),
    contentProblem('tailscale.env', 'TAILSCALE_OAUTH_CLIENT_SECRET=canary\n'),
    contentProblem('wifi.env', 'WIFI_SSID=Lab\nWIFI_KEY=canary\n'),
    contentProblem('wifi.env', 'canary'),
    contentProblem('authorized_keys', 'ssh-ed25519 canary ada\n'),
    contentProblem('authorized_keys', '-----BEGIN OPENSSH PRIVATE KEY-----\ncanary\n'),
  ];
  for (const each of reported) {
    assert.ok(each !== undefined);
    assert.doesNotMatch(JSON.stringify(each), /canary/i);
    assert.notEqual(each.fix, '');
  }
  assert.match(reported[4]?.why ?? '', /^line 2: WIFI_KEY must be a passphrase/);
  assert.match(reported[7]?.why ?? '', /private key/);
  assert.equal(contentProblem('cluster.key', `${key}\n`), undefined);
  assert.equal(contentProblem('tailscale.env', 'TAILSCALE_AUTHKEY=tskey-auth-x-y\n'), undefined);
  assert.equal(contentProblem('wifi.env', 'WIFI_SSID=Lab\nWIFI_KEY=a passphrase\n'), undefined);
});

test('node.yaml is checked by the agent, and its errors are shown without values', () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-import-'));
  const folder = temporary.path;
  const file = join(folder, 'node.yaml');
  const wordsOn = (text: string) => {
    writeFileSync(file, text);
    const { status, stderr } = spawnSync(join(root, 'bin/node-agent'), ['info', '--config', file], {
      encoding: 'utf8',
    });
    assert.equal(status, 2, stderr);
    const { why } = nodeYamlProblem(stderr);
    assert.doesNotMatch(why, /canary/);
    return why;
  };
  const rejected = 'was rejected by the agent';
  assert.equal(wordsOn('bootstap: auto\n'), `${rejected} (unknown setting bootstap)`);
  assert.equal(wordsOn('canary7+/=: auto\n'), rejected);
  assert.equal(wordsOn('bind: canary\n'), `${rejected} (setting bind)`);
  assert.match(wordsOn('name: [a\ncanary: "\n'), /agent \(at line \d+, column \d+\)$/);
  assert.equal(wordsOn('canary\n'), rejected);
});

test(
  'public keys of all types from ssh-keygen are accepted, and duplicates are removed',
  isInstalled('ssh-keygen') ? {} : { skip: 'needs ssh-keygen (package openssh-client)' },
  () => {
    using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-import-'));
    const folder = temporary.path;
    const lines = (['ed25519', 'ecdsa', 'rsa'] as const).map(type => {
      execFileSync('ssh-keygen', ['-q', '-t', type, '-N', '', '-C', `of ${type}`, '-f', join(folder, type)]);
      return readFileSync(join(folder, `${type}.pub`), 'utf8').trim();
    });
    const optioned = `from="10.0.0.0/8",command="ls -l \\"x\\"" ${lines[0]}`;
    const text = `# ours\n\n${lines.join('\n')}\n${lines[0]} once more\n`;
    for (const each of [text, optioned]) assert.equal(sshKeysProblem(each), undefined);
    assert.equal(withSshKeys('', text), `${lines.join('\n')}\n`);
    const present = `# by hand\n${lines[1]}\n${optioned}\n`;
    assert.equal(withSshKeys(present, text), `${present}${lines[2]}\n`);
    // A truncated key that is still valid base64.
    const [type = '', blob = ''] = (lines[0] ?? '').split(' ');
    const truncated = sshKeysProblem(`${lines[1]}\n${type} ${blob.slice(0, 40)} ada\n`);
    assert.equal(truncated?.why, 'has an invalid public key on line 2');
    // sshd ignores a key without its padding.
    assert.match(lines[1] ?? '', /= /);
    assert.equal(
      sshKeysProblem(lines[1]?.replace(/=+ /, ' ') ?? '')?.why,
      'has an invalid public key on line 1',
    );
    assert.equal(sshKeysProblem(lines[1]?.replaceAll(' ', '\t') ?? ''), undefined);
    assert.equal(sshKeysProblem('# nobody\n')?.why, 'does not contain a key');
  },
);
