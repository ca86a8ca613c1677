// What the recorder and the test share. The keys of the recorded node are made up here, so the fixtures contain no key.
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { openAdminClient } from '../../../src/api/admin-client.ts';
import { must } from '../../harness/command.ts';
import { freePort } from '../../harness/free-port.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { startAgent } from '../agent/agent-process.ts';

export const root = join(import.meta.dirname, '../../..');
export const buf = join(root, 'node_modules/.bin/buf');
export const fixtures = join(import.meta.dirname, 'fixtures');

export const recorded = (build: string, name: string) => readFileSync(join(fixtures, build, name), 'utf8');

/** Reads a file with one JSON value on each line. */
export const recordedLines = <Line>(build: string, name: string): Line[] =>
  recorded(build, name)
    .trim()
    .split('\n')
    .map(line => JSON.parse(line));

export const madeUpKey = (name: string) => `${Buffer.alloc(32, name).toString('base64')}\n`;
/** The address of the recorded cluster's webhook, which is sealed in its log. */
export const recordedSecret = 'http://127.0.0.1:9/recorded';

/** Put this before an agent. As root, it would give this computer the recorded users, packages and backups. */
export const withoutMachine: readonly string[] =
  process.getuid?.() === 0 ? ['unshare', '--map-user=65534', '--map-group=65534'] : [];

/** Writes the keys to `folder`, and returns the flags for an agent that uses it. */
export async function fixtureFlags(folder: string, name = 'node-a'): Promise<readonly string[]> {
  mkdirSync(join(folder, 'data'), { recursive: true, mode: 0o700 });
  for (const file of ['key', 'data/node.key'])
    writeFileSync(join(folder, file), madeUpKey(file), { mode: 0o600 });
  const settings = [
    `admin.socket=${folder}/agent.sock`,
    'http.enabled=false',
    'integrations.slurm.enabled=false',
    'integrations.k3s.enabled=false',
  ];
  return [
    `--data-dir=${folder}/data`,
    `--cluster-key=${folder}/key`,
    `--name=${name}`,
    `--bind=127.0.0.1:${await freePort()}`,
    ...settings.map(each => `--set=${each}`),
  ];
}

/** Resolves with a folder that stands for the root of the recorded machine. */
export async function unpacked(t: TestContext, build: string): Promise<string> {
  const folder = await temporaryFolder(t);
  must('tar', ['-xzf', join(fixtures, build, 'files.tar.gz'), '--no-same-owner', '-C', folder]);
  return folder;
}

/** Resolves with a folder for {@link fixtureFlags}. It lacks the member table, which has the addresses of the recorded lab. */
export async function dataFolderOf(t: TestContext, build: string): Promise<string> {
  const folder = await unpacked(t, build);
  renameSync(join(folder, 'var/lib/clusteros'), join(folder, 'data'));
  rmSync(join(folder, 'data/members'), { recursive: true });
  return folder;
}

/** Resolves with a client once the agent leads. */
export async function startRecordedAgent(t: TestContext, folder: string, name = 'node-a') {
  await startAgent(t, await fixtureFlags(folder, name), 'agent.started', withoutMachine);
  const client = openAdminClient(`unix:${folder}/agent.sock`, 30_000);
  t.after(() => client.close());
  await waitFor(() => client.getLeader(), { what: 'a leader' });
  return client;
}
