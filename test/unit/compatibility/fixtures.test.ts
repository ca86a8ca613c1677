// This version opens what earlier builds have really stored (README.md), and tolerates what a later one adds.

import assert from 'node:assert/strict';
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { backupFrom } from '../../../src/agent/handlers/state-backup.ts';
import { keyIdOf } from '../../../src/agent/identity/cluster-keys.ts';
import { invitationFrom } from '../../../src/agent/identity/invitation.ts';
import { sealerFrom } from '../../../src/agent/identity/sealing.ts';
import { decodeFrame } from '../../../src/agent/peers/codec.ts';
import { v1 } from '../../../src/api/proto.ts';
import { ownReplicas } from '../../../src/controllers/homes/replica.ts';
import { openLogStore } from '../../../src/election/log-store.ts';
import { snapshotContent } from '../../../src/election/snapshot.ts';
import { claimFrom } from '../../../src/membership/claim-codec.ts';
import { openTableStore } from '../../../src/membership/table-store.ts';
import { accountsInBackup, stateInBackup } from '../../../src/model/backup.ts';
import { configIn, sectionProblem, sections } from '../../../src/model/config.ts';
import { secretName as webhookSecret } from '../../../src/model/notify.ts';
import { rebootsIn } from '../../../src/model/operations.ts';
import { applyCommand } from '../../../src/model/state/apply-command.ts';
import { type ClusterState, emptyState } from '../../../src/model/state/cluster-state.ts';
import { topIn } from '../../../src/tasks/catalogue.ts';
import { must } from '../../harness/command.ts';
import { buildsWithBackups, buildsWithState, releases } from '../../harness/release/former-builds.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { clusterView } from '../model/views.ts';
import { derivedValues } from './derived.ts';
import {
  dataFolderOf,
  fixtures,
  recorded,
  recordedLines,
  recordedSecret,
  startRecordedAgent,
  unpacked,
} from './fixture.ts';
import type { Schema } from './schemas.ts';
import { dataFolder, storedAt } from './stored.ts';

const filesIn = (folder: string) =>
  globSync('**', { cwd: folder }).filter(path => statSync(join(folder, path)).isFile());

test('no fixture was edited, added or deleted without its checksum', () => {
  const pinned = must('sha256sum', ['--check', '--strict', '../fixtures.sha256'], { cwd: fixtures });
  assert.deepEqual(pinned.match(/^.*(?=: OK$)/gm)?.sort(), filesIn(fixtures).sort());
});

/** The state that the old build has exported at the end of its log. */
function exportOf(build: string): { index: number; state: ClusterState; stored: ClusterState } {
  const { index, decided } = JSON.parse(recorded(build, 'export.json'));
  return { index, state: snapshotContent(JSON.stringify(decided)).state, stored: decided.state };
}

async function logOf(t: TestContext, build: string) {
  const store = await openLogStore(join(await unpacked(t, build), dataFolder, 'log'));
  const { entries, snapshot } = await store.load().finally(() => store.close());
  const replay = (state: ClusterState, after: number, until: number) =>
    entries.reduce((each, { index, payload }) => {
      const isDue = payload.kind === 'command' && index > after && index <= until;
      return isDue ? applyCommand(each, payload.command, index, payload.session).state : each;
    }, state);
  return { entries, snapshot: snapshot ?? assert.fail('the log has no snapshot'), replay };
}

for (const build of buildsWithState) {
  test(`the snapshot of ${build} and the entries after it give the state that it has exported`, async t => {
    const { snapshot, replay } = await logOf(t, build);
    const { index, state } = exportOf(build);
    assert.deepEqual(replay(snapshotContent(snapshot.text).state, snapshot.index, index), state);
  });

  test(`an agent starts from the data folder of ${build}, with all its settings and secrets`, async t => {
    const client = await startRecordedAgent(t, await dataFolderOf(t, build));
    const { content } = await client.exportState();
    const lasting = ({ clusterId, nodes, settings, secrets, clusterKey, storage }: ClusterState) =>
      [clusterId, nodes, settings, secrets, clusterKey, storage] as const;
    assert.deepEqual(lasting(JSON.parse(content.toString()).decided.state), lasting(exportOf(build).state));
    assert.equal((await client.getPassword()).password, 'recorded');
  });

  test(`the sealed secrets of ${build} open`, () => {
    const { secrets, clusterKey } = exportOf(build).state;
    const key = Buffer.alloc(32, 'next');
    const sealer = sealerFrom(key);
    assert.equal(keyIdOf(key), clusterKey?.id);
    assert.equal(new TextDecoder().decode(sealer.open(secrets[webhookSecret] ?? '')), recordedSecret);
    assert.deepEqual(
      Object.keys(secrets).filter(name => !sealer.open(secrets[name] ?? '')),
      [],
    );
  });

  test(`each file of ${build} is in the list, and its JSON is read without loss`, async t => {
    const folder = await unpacked(t, build);
    const files = filesIn(folder).map(path => `/${path}`);
    assert.deepEqual(
      files.filter(path => !storedAt(path)),
      [],
    );
    const jsonFiles = files.filter(path => /\.(json|keys)$/.test(path));
    assert.ok(jsonFiles.length >= 5);
    for (const path of jsonFiles) {
      const read = storedAt(path)?.shape?.safeParse(JSON.parse(readFileSync(folder + path, 'utf8')));
      assert.ok(read?.success, `${path}: ${read?.error}`);
    }
    const table = await openTableStore(join(folder, dataFolder, 'members'), assert.fail);
    const records = await table.load().finally(() => table.close());
    assert.ok(records.length > 0);
    for (const { signed } of records) assert.equal(typeof claimFrom(signed.body), 'object');
    assert.equal(
      invitationFrom(recorded(build, 'invitation.txt').trim())?.cluster.id,
      exportOf(build).state.clusterId,
    );
  });

  test(`the copy of the shared folders of ${build} is found, with its stamp and its device`, async t => {
    const folder = await unpacked(t, build);
    const host = new MemoryHost();
    for (const path of filesIn(folder).filter(each => /^(srv|run)\//.test(each)))
      host.put(`/${path}`, readFileSync(join(folder, path), 'utf8'));
    const { storage, founder, clusterId } = exportOf(build).state;
    const view = clusterView({
      nodes: [],
      storage: storage ?? assert.fail(),
      self: { id: founder, name: '', ip: '' },
    });
    const [{ image, resource, copy } = assert.fail('the machine has no copy')] = ownReplicas(host, view);
    assert.ok(await image.hasData());
    assert.equal(await image.creator(), `${founder} ${clusterId}`);
    assert.deepEqual(await image.stamps(), [copy.stamp]);
    await resource.migrate();
    assert.partialDeepStrictEqual(await resource.note(), {
      folder: image.folder,
      stamp: copy.stamp,
      link: {},
    });
  });
}

for (const { version, commit } of releases) {
  test(`the log of ${version} has every kind of command and every section, and each command still does the same`, async t => {
    const { entries, replay } = await logOf(t, commit);
    const { index, stored } = exportOf(commit);
    const schemas = Object.fromEntries(recordedLines<[string, Schema]>(commit, 'schemas.jsonl'));
    const { configuration: _, session: __, ...commands } = schemas.log?.properties ?? {};
    const kinds = entries.flatMap(({ payload }) => (payload.kind === 'command' ? payload.command.kind : []));
    assert.deepEqual(new Set(kinds), new Set(Object.keys(commands)));
    assert.deepEqual(
      new Set(Object.keys(stored.settings)),
      new Set(Object.keys(schemas.sections?.properties ?? {})),
    );
    assert.deepEqual(replay(emptyState, 0, index), exportOf(commit).state);
  });

  test(`the messages of ${version} still mean the same`, () => {
    const { requestDeserialize } = v1.PeerService.service.Exchange;
    for (const { bytes, message } of recordedLines<{ bytes: string; message: object }>(
      commit,
      'frames.jsonl',
    )) {
      const decoded = decodeFrame(requestDeserialize(Buffer.from(bytes, 'base64')));
      assert.partialDeepStrictEqual(JSON.parse(JSON.stringify(decoded)), message);
    }
  });

  test(`a key gives the same IDs, certificates and ciphertexts as in ${version}`, async () => {
    assert.partialDeepStrictEqual(await derivedValues(), JSON.parse(recorded(commit, 'derived.json')));
  });
}

test('the stamps in the log of 03553de0 and its snapshot give the same copies, which keep their flushes and their files', async t => {
  const { replay } = await logOf(t, '03553de0');
  const { index, state, stored } = exportOf('03553de0');
  const { slot, ...standby } = Object(stored.storage?.volume?.standby);
  const expected = { ...standby, deviceIndex: slot, isSynchronous: false, hasFiles: true };
  assert.deepEqual(state.storage?.volume?.standby, expected);
  assert.deepEqual({ ...replay(emptyState, 0, index), operations: [] }, { ...state, operations: [] });
});

// That build has ended it at once. Now the leader does, and no machine begins a reboot that is stopped.
test('a reboot that was cancelled in 03553de0 is replayed as one that is stopped', async t => {
  const { entries, replay } = await logOf(t, '03553de0');
  const cancel = entries.find(
    ({ payload }) => payload.kind === 'command' && payload.command.kind === 'stop-operation',
  );
  const reboots = rebootsIn(replay(emptyState, 0, cancel?.index ?? 0));
  assert.deepEqual(
    reboots.map(({ stop }) => stop?.reason),
    ['cancelled'],
  );
});

for (const build of buildsWithBackups) {
  test(`the backup of ${build} has its files where a restore looks for them`, () => {
    const [snapshot, ...nodes] = recordedLines<{ path: string }>(build, 'backup.jsonl');
    const paths = nodes.map(({ path }) => path);
    const dumps = build === '40cd1f5b' ? [] : [accountsInBackup];
    for (const path of [`${topIn(snapshot as never)}/home/ada/thesis.tex`, stateInBackup, ...dumps])
      assert.ok(paths.includes(path), path);
  });

  test(`the backup of ${build} has all its settings`, () => {
    const backup = backupFrom(recorded(build, 'cluster.json'));
    assert.deepEqual(
      sections.flatMap(section => sectionProblem(backup, section) ?? []),
      [],
    );
    assert.partialDeepStrictEqual(configIn(backup), {
      users: [{ name: 'ada', uid: 20_000, home: '/cluster/home/ada', shares: 3 }, { name: 'bob' }],
      packages: [{ name: 'jq' }],
      slurm: { partitions: [{ name: 'short', maxTime: '60' }], accounting: { enabled: true } },
      k3s: { clusterCidr: '10.50.0.0/16' },
      home: { storage: 'replicated' },
      access: [{ who: 'ada@example.com', role: 'operator' }],
      firewall: { trustedNetworks: ['10.1.0.0/24'] },
    });
  });
}

test('the small data folder of an early 0.3.0 opens, and takes its own export and one of 0.2.0', async t => {
  const folder = await temporaryFolder(t);
  must('tar', ['-xzf', join(fixtures, '0.3.0/data.tar.gz'), '--no-same-owner', '-C', folder]);
  const client = await startRecordedAgent(t, folder, 'atlas');
  const { clusterVersion: _raised, ...stored } = JSON.parse(recorded('0.3.0', 'backup.json')).decided.state;
  assert.partialDeepStrictEqual(
    JSON.parse((await client.exportState()).content.toString()).decided.state,
    stored,
  );
  for (const build of ['0.3.0', '0.2.0']) {
    const { changes } = await client.importState({ content: Buffer.from(recorded(build, 'backup.json')) });
    assert.doesNotMatch(changes.join(), /not restored:/);
  }
  assert.deepEqual(JSON.parse((await client.getConfig()).json).access, [
    { who: 'ada@example.com', role: 'operator' },
  ]);
});
