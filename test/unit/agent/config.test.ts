// Tests the precedence of the sources of settings, and the errors for invalid values.
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { info, infoText } from '../../../src/agent/commands/info.ts';
import { type ConfigInputs, loadConfig, settingNames, variableOf } from '../../../src/agent/config.ts';
import { exitCode, StartError } from '../../../src/agent/start-error.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';

async function yamlFile(t: TestContext, text: string): Promise<string> {
  const path = join(await temporaryFolder(t), 'node.yaml');
  await writeFile(path, text);
  return path;
}

const none: ConfigInputs = { file: undefined, environment: {}, flags: [] };

test('flags override the environment, which overrides the file, which overrides defaults', async t => {
  const file = await yamlFile(
    t,
    'name: from-file\ndataDir: /file\nbind: 127.0.0.1:1\nadmin:\n  socket: /file.sock\n',
  );
  const { values, sources } = await loadConfig({
    file,
    environment: { CLUSTEROS_DATA_DIR: '/environment', CLUSTEROS_BIND: '127.0.0.1:2' },
    flags: [{ name: 'bind', value: '127.0.0.1:3', flag: '--bind' }],
  });
  assert.deepEqual([values.name, sources.name], ['from-file', file]);
  assert.deepEqual([values.dataDir, sources.dataDir], ['/environment', 'CLUSTEROS_DATA_DIR']);
  assert.deepEqual([values.bind, sources.bind], ['127.0.0.1:3', '--bind']);
  assert.deepEqual(
    [values['admin.socket'], values.bootstrap, sources.bootstrap],
    ['/file.sock', 'auto', 'default'],
  );
});

test('a missing settings file is an error only if it is named on the command line', async () => {
  await loadConfig(none);
  const file = '/nonexistent/node.yaml';
  await assert.rejects(
    loadConfig({ ...none, file }),
    /cannot read settings file \/nonexistent\/node.yaml \(ENOENT\)/,
  );
});

test('the error for an invalid setting names the setting, its source, the value and the reason', async t => {
  const cases: readonly [text: string, RegExp][] = [
    ['nmae: atlas', /unknown setting nmae in .*node.yaml: did you mean name\?/],
    ['bind: 100.64.0.1', /invalid value "100.64.0.1" for setting bind \(from .*\): must be HOST:PORT/],
    ['bind: 100.64.0.1:99999', /the port must be at most 65535/],
    ['peers: atlas:7443', /invalid value "atlas:7443" for setting peers/],
    ['bootstrap: expect:none', /must be auto, join or expect:N/],
    [
      'integrations: {slurm: {enabled: perhaps}}',
      /integrations.slurm.enabled .*: must be auto, true or false/,
    ],
    ['dataDir: relative', /must be an absolute path/],
    ['integrations: {tailscale: {tag: cluster}}', /must be a tag, for example tag:cluster/],
    ['tags: {Bad Key: x}', /invalid tag key "Bad Key": use 1 to 63/],
    ['tags: [a]', /setting tags .*: must be a map of KEY: VALUE/],
    ['- a\n- b', /must contain settings/],
    ['a: [', /is not valid YAML/],
  ];
  const flags = [{ name: 'admin.sockt', value: '/x', flag: '--set admin.sockt' }];
  const inputs: [Partial<ConfigInputs>, RegExp][] = [
    [{ environment: { CLUSTEROS_BINDD: 'x' } }, /unknown setting CLUSTEROS_BINDD in the environment/],
    [{ flags }, /unknown setting admin.sockt in --set admin.sockt: did you mean admin.socket\?/],
  ];
  for (const [text, expected] of cases) inputs.push([{ file: await yamlFile(t, text) }, expected]);
  for (const [input, expected] of inputs)
    await assert.rejects(loadConfig({ ...none, ...input }), (error: Error) => {
      assert.match(error.message, expected);
      assert.ok(
        error instanceof StartError && error.exitCode === exitCode.usage && !error.message.includes('\n'),
      );
      return true;
    });
});

test('every setting has its own environment variable', () => {
  assert.equal(variableOf('admin.socket'), 'CLUSTEROS_ADMIN_SOCKET');
  assert.equal(variableOf('clusterKey'), 'CLUSTEROS_CLUSTER_KEY');
  assert.equal(new Set(settingNames.map(variableOf)).size, settingNames.length);
});

test('"node-agent info" shows tags and lists in the format of the environment variables', async () => {
  const environment = { CLUSTEROS_TAGS: 'site=lab,rack=3', CLUSTEROS_DATA_DIR: '/nonexistent' };
  const text = infoText(await info(await loadConfig({ ...none, environment })));
  assert.match(text, /^tags +site=lab,rack=3 +/m);
  assert.match(text, /^peers +- +/m);
});

test('tag values such as 010 and 1.10 are not converted to numbers', async t => {
  const file = await yamlFile(t, 'tags: {rack: 010, version: 1.10, shelf: 3, gpu: true}\n');
  const { values } = await loadConfig({ ...none, file });
  assert.deepEqual(values.tags, { rack: '010', version: '1.10', shelf: '3', gpu: 'true' });
});
