// Tests that `clusterctl k3s kubeconfig --merge` adds a cluster to the user's kubeconfig file, and keeps everything else.
import assert from 'node:assert/strict';
import { chown, mkdir, open, readdir, readFile, readlink, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse, stringify } from 'yaml';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { clusterctlWith } from './clusterctl.ts';

const kubeconfig = (authority = 'bGFi', name = 'lab') =>
  stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { 'certificate-authority-data': authority } }],
    users: [{ name, user: { 'client-key-data': 'a2V5' } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  });

const merge = (env: Readonly<Record<string, string>>) => {
  const createKubeconfig = { kubeconfig: kubeconfig(), member: 'atlas' };
  return clusterctlWith({ createKubeconfig }, 'k3s kubeconfig --merge', { env });
};
const modeOf = async (path: string) => (await stat(path)).mode & 0o777;

test('--merge creates a missing file with mode 0600', async t => {
  const HOME = await temporaryFolder(t);
  const file = join(HOME, '.kube/config');
  const { code, stdout, stderr } = await merge({ HOME });
  assert.deepEqual([code, stdout], [0, '']);
  assert.equal(
    stderr,
    `Added context lab to ${file}. The context connects to atlas and grants administrator access for 30d.\nhint: run "kubectl --context lab get nodes"\n`,
  );
  assert.deepEqual(parse(await readFile(file, 'utf8')), parse(kubeconfig()));
  assert.deepEqual([await modeOf(file), await modeOf(join(HOME, '.kube'))], [0o600, 0o700]);
  assert.deepEqual(await readdir(join(HOME, '.kube')), ['config']);
});

test('--merge keeps the entries of other clusters, and saves the previous file', async t => {
  const file = join(await temporaryFolder(t), 'config');
  const before = stringify({ ...parse(kubeconfig('b3RoZXI=', 'work')), preferences: { colors: true } });
  await writeFile(file, before, { mode: 0o644 });
  const { code } = await merge({ KUBECONFIG: file });
  assert.equal(code, 0);
  const merged = parse(await readFile(file, 'utf8'));
  const [old, added] = [parse(before), parse(kubeconfig())];
  const joined = (key: string) => [...old[key], ...added[key]];
  const lists = { clusters: joined('clusters'), users: joined('users'), contexts: joined('contexts') };
  assert.deepEqual(merged, { ...old, ...lists });
  assert.equal(await readFile(`${file}.before`, 'utf8'), before);
  assert.deepEqual([await modeOf(file), await modeOf(`${file}.before`)], [0o600, 0o600]);
  // A new credential replaces the old one.
  assert.doesNotMatch((await merge({ KUBECONFIG: file })).stderr, /an existing cluster/);
  assert.deepEqual(parse(await readFile(file, 'utf8')), merged);
});

test('--merge replaces a different cluster with the same name, and prints a message', async t => {
  const KUBECONFIG = join(await temporaryFolder(t), 'config');
  await writeFile(KUBECONFIG, kubeconfig('b3RoZXI='));
  const { stderr } = await merge({ KUBECONFIG });
  assert.match(stderr, /^Replaced an existing cluster named lab.*Saved the previous file as .*\.before\.$/m);
  assert.deepEqual(parse(await readFile(KUBECONFIG, 'utf8')), parse(kubeconfig()));
});

test('--merge accepts a file without a current context', async t => {
  const KUBECONFIG = join(await temporaryFolder(t), 'config');
  await writeFile(KUBECONFIG, 'clusters: null\ncurrent-context:\n');
  assert.equal((await merge({ KUBECONFIG })).code, 0);
  assert.deepEqual(parse(await readFile(KUBECONFIG, 'utf8')), parse(kubeconfig()));
});

test('--merge writes to the first file in KUBECONFIG and keeps a symbolic link', async t => {
  const HOME = await temporaryFolder(t);
  await mkdir(join(HOME, 'real'));
  await writeFile(join(HOME, 'real/config'), '');
  await symlink('real/config', join(HOME, 'link'));
  const { code } = await merge({ HOME, KUBECONFIG: `${join(HOME, 'link')}:${join(HOME, 'second')}` });
  assert.equal(code, 0);
  assert.equal(await readlink(join(HOME, 'link')), 'real/config');
  assert.deepEqual(parse(await readFile(join(HOME, 'real/config'), 'utf8')), parse(kubeconfig()));
  assert.deepEqual((await readdir(HOME)).sort(), ['link', 'link.before', 'real']);
});

test('--merge replaces the file in one step, and keeps its owner', async t => {
  const KUBECONFIG = join(await temporaryFolder(t), 'config');
  const before = kubeconfig('b3RoZXI=', 'work');
  await writeFile(KUBECONFIG, before);
  const owner = process.getuid?.() === 0 ? 1234 : (await stat(KUBECONFIG)).uid;
  await chown(KUBECONFIG, owner, -1);
  await using reader = await open(KUBECONFIG);
  assert.equal((await merge({ KUBECONFIG })).code, 0);
  // If the file were overwritten, an interruption could leave only a part of it.
  assert.equal(await reader.readFile('utf8'), before);
  for (const file of [KUBECONFIG, `${KUBECONFIG}.before`]) assert.equal((await stat(file)).uid, owner);
});

test('--merge rejects an invalid file before it creates a credential', async t => {
  const folder = await temporaryFolder(t);
  const KUBECONFIG = join(folder, 'config');
  for (const broken of [
    'clusters: [\nusers: secret-of-mine',
    'just words',
    '- a list',
    'clusters: lab\n',
    'users: [null]\n',
    'contexts: [{ context: {} }]\n',
  ]) {
    await writeFile(KUBECONFIG, broken);
    const { code, stdout, stderr, requests } = await merge({ KUBECONFIG });
    assert.deepEqual([code, stdout, requests], [1, '', []], broken);
    assert.match(stderr, /^error: \S+\/config.* is unreadable .*\nhint: fix the file, or omit --merge .*\n$/);
    assert.doesNotMatch(stderr, /secret-of-mine/);
    assert.equal(await readFile(KUBECONFIG, 'utf8'), broken);
  }
  assert.deepEqual(await readdir(folder), ['config']);
  const homeless = await merge({});
  assert.equal(homeless.code, 2);
  assert.match(homeless.stderr, /HOME is not set\nhint: set KUBECONFIG to/);
});
