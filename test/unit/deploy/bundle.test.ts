// Checks the contents of the packages: every program is included, the replaced modules behave like the originals, and the defaults in
// node.yaml are correct.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { architectures } from '../../../deploy/package/architectures.ts';
import { bundle } from '../../../deploy/package/bundle.ts';
import { unitsOf } from '../../../deploy/package/clusteros.ts';
import { programs } from '../../../deploy/package/program/names.ts';
import { addonName, loadAddon } from '../../../deploy/package/program/native-addon.ts';
import { schemaModule } from '../../../deploy/package/schema-module.ts';
import { loadConfig } from '../../../src/agent/config.ts';
import { schema } from '../../../src/api/schema.ts';

const root = join(import.meta.dirname, '../../..');
const files = join(root, 'deploy/package/files');

test('the executable and bin/ have the same commands', () => {
  const { bin } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    bin: Record<string, string>;
  };
  const names = Object.keys(programs).sort();
  const commands = readdirSync(join(root, 'bin')).filter(name => name !== 'launch.sh');
  assert.deepEqual(names, commands.sort());
  assert.deepEqual(names, Object.keys(bin).sort());
});

test('every program that a unit starts is in the executable', () => {
  for (const unit of unitsOf(root))
    for (const [, name = ''] of readFileSync(join(root, 'deploy/systemd', unit), 'utf8').matchAll(
      /^Exec\w+=\/usr\/bin\/(\S+)/gm,
    ))
      assert.ok(Object.hasOwn(programs, name), `${unit} starts ${name}`);
});

test('the definitions in the bundle match proto/', async () => {
  const inside = await import(`data:text/javascript,${encodeURIComponent(schemaModule(root))}`);
  assert.deepEqual(inside.schema, schema);
});

test('the bundle neither reads files of the checkout nor contains its path', async () => {
  const { modules, packages } = await bundle({ root, version: '9.8.7', addonSha256: 'ab' });
  const text = [...modules.values()].join('').replaceAll('\\\n', '');
  assert.ok(!text.includes(root), 'the bundle contains the path of the checkout');
  for (const [what, is] of [
    ['9.8.7', true],
    ['node-gyp-build', false],
    ['../../package.json', false],
    ['"PeerService":{', true],
  ] as const)
    assert.equal(text.includes(what), is, what);
  assert.ok(packages.includes('node_modules/@grpc/grpc-js'));
});

test('a native addon with a wrong hash is not loaded', () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-bundle-'));
  const folder = temporary.path;
  writeFileSync(join(folder, addonName), 'not a library');
  assert.throws(() => loadAddon('0'.repeat(64), folder), /does not match this version of the program/);
  const sha256 = createHash('sha256').update('not a library').digest('hex');
  assert.throws(() => loadAddon(sha256, folder), { code: 'ERR_DLOPEN_FAILED' });
});

test('node.yaml in the package changes no setting, and its commented lines show the defaults', async () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-bundle-'));
  const folder = temporary.path;
  const template = readFileSync(join(files, 'node.yaml'), 'utf8');
  const load = (text: string) => {
    writeFileSync(join(folder, 'node.yaml'), text);
    return loadConfig({ file: join(folder, 'node.yaml'), environment: {}, flags: [] });
  };
  const byDefault = await load('');
  assert.deepEqual((await load(template)).values, byDefault.values);
  const { values, sources } = await load(template.replace(/^#(?! \S)/gm, ''));
  // The defaults of "name" and "bind" depend on the machine, so the file contains examples.
  assert.deepEqual(values, { ...byDefault.values, name: 'atlas', bind: '100.64.0.1:7443' });
  const unnamed = Object.entries(sources).filter(([, source]) => source === 'default');
  assert.deepEqual(unnamed, []);
});

test('the package scripts are valid shell scripts and use the list of units', () => {
  for (const name of readdirSync(files).filter(each => /(^|[.])(pre|post)(inst|rm)$/.test(each))) {
    const script = readFileSync(join(files, name), 'utf8');
    assert.match(script, /^#!\/bin\/sh\n# .*\n/, name);
    assert.match(script, /^set -e$/m, name);
    // The packages of other projects have no units: the agent creates those of k3s and SLURM.
    if (!/^clusteros-(apptainer|k3s|slurm)\./.test(name)) assert.match(script, /^units='@UNITS@'$/m, name);
    const { status, stderr } = spawnSync('sh', ['-n'], { input: script, encoding: 'utf8' });
    assert.equal(status, 0, `${name}: ${stderr}`);
  }
});

test('each architecture has its own hash for Node', () => {
  const hashes = Object.values(architectures).map(({ nodeIntegrity }) => nodeIntegrity);
  assert.equal(new Set(hashes).size, hashes.length);
  for (const hash of hashes) assert.match(hash, /^sha512-[A-Za-z0-9+/]{86}==$/);
});
