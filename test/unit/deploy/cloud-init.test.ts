// Checks the cloud-init templates. Unedited templates change nothing and contain no secrets. With all lines uncommented, the
// boot programs accept them.
import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { z } from 'zod';
import { imagePackages } from '../../../deploy/image/packages.ts';
import { imageSettings } from '../../../deploy/image/settings.ts';
import { unitsOf } from '../../../deploy/package/clusteros.ts';
import { loadConfig } from '../../../src/agent/config.ts';
import { contentProblem, type ImportedFile, importedFiles, targets } from '../../../src/boot/import/files.ts';
import { templates, text, whole } from '../../harness/cloud-init.ts';

const root = join(import.meta.dirname, '../../..');

const shape = z.strictObject({
  ssh_pwauth: z.literal(false),
  ssh_authorized_keys: z.array(z.string()).optional(),
  package_update: z.boolean().optional(),
  packages: z.array(z.string()).optional(),
  write_files: z.array(
    z.strictObject({
      path: z.string(),
      owner: z.literal('root:root'),
      permissions: z.literal('0600'),
      content: z.string(),
    }),
  ),
  runcmd: z.array(z.array(z.string())),
});

test('unedited templates change nothing', () => {
  assert.deepEqual(templates, ['debian.user-data.yaml', 'image.user-data.yaml']);
  for (const name of templates) {
    assert.match(text(name), /^#cloud-config\n/);
    assert.deepEqual(parse(text(name)), { ssh_pwauth: false });
  }
  assert.deepEqual(Object.keys(parse(text('meta-data'))), ['instance-id']);
});

/** Patterns for values that somebody might commit by mistake. */
const secrets = {
  'a key of the tailnet': /[th]skey-/,
  'a cluster key': /[A-Za-z0-9+/]{43}=/,
  'a public key, which names its owner': /(ssh|ecdsa)-\S+ AAAA/,
  'a private key': /PRIVATE KEY/,
  'a password, or its hash': /passw(or)?d\w*:\s*\S|\$[1-7y]\$/i,
  'a network': /WIFI_SSID=(?!\.\.\.$)|WIFI_KEY=(?!\.\.\.$)/m,
  'a secret value': /(KEY|SECRET|PASSWORD)=(?!\.\.\.$)/m,
  'an address': /\b\d+\.\d+\.\d+\.\d+\b|https?:\/\/(?!\.\.\.)/,
};

test('no template contains a secret, a network or an address', () => {
  for (const name of templates)
    for (const [what, pattern] of Object.entries(secrets))
      assert.doesNotMatch(text(name), pattern, `${name}: ${what}`);
  // Check that the patterns work.
  for (const slip of [
    '  TAILSCALE_AUTHKEY=tskey-auth-x',
    'WIFI_SSID=Home',
    `      ${Buffer.alloc(32, 7).toString('base64')}`,
    'passwd: $6$x',
    '- ssh-ed25519 AAAAC3 ada',
    'https://files.example.org/',
  ])
    assert.ok(
      Object.values(secrets).some(pattern => pattern.test(slip)),
      slip,
    );
});

/** Example values for the "..." in the templates. */
const samples: Readonly<Record<string, string>> = {
  'cluster.key': Buffer.alloc(32, 7).toString('base64'),
  'tailscale.env': 'tskey-auth-x-y',
  'wifi.env': 'a passphrase',
};

for (const name of templates)
  test(`the boot programs accept ${name} with all lines uncommented`, async () => {
    using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-cloud-init-'));
    const own = temporary.path;
    const { write_files: files, runcmd, packages } = shape.parse(parse(whole(name)));
    for (const { path, content } of files) {
      const kind = importedFiles.find(each => targets[each] === path);
      assert.ok(kind !== undefined && kind !== 'authorized_keys', path);
      const filled = content.replaceAll('...', samples[kind] ?? '...');
      if (kind !== 'node.yaml') {
        assert.equal(contentProblem(kind, filled), undefined, path);
        continue;
      }
      const file = join(own, kind);
      writeFileSync(file, filled);
      await loadConfig({ file, environment: {}, flags: [] });
    }
    const kinds = files.map(({ path }) => path.split('/').at(-1) as ImportedFile);
    for (const each of ['cluster.key', 'tailscale.env', 'node.yaml'] as const)
      assert.ok(kinds.includes(each), each);
    for (const unit of runcmd.flat().filter(word => word.endsWith('.service')))
      assert.ok(unitsOf(root).includes(unit), unit);
    for (const each of packages ?? []) assert.ok(imagePackages(imageSettings(root, {})).includes(each), each);
  });
