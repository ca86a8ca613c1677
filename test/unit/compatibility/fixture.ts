// What the recorder and the test share. The keys of the recorded node are made up here, so the fixtures contain no key.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../harness/free-port.ts';

export const root = join(import.meta.dirname, '../../..');
export const buf = join(root, 'node_modules/.bin/buf');
export const fixtures = join(import.meta.dirname, 'fixtures');

/** Writes the keys to `folder`, and returns the flags for an agent that uses it. */
export async function fixtureFlags(folder: string): Promise<readonly string[]> {
  mkdirSync(join(folder, 'data'), { recursive: true, mode: 0o700 });
  for (const name of ['key', 'data/node.key'])
    writeFileSync(join(folder, name), `${Buffer.alloc(32, name).toString('base64')}\n`, { mode: 0o600 });
  const settings = [
    `admin.socket=${folder}/agent.sock`,
    'http.enabled=false',
    'integrations.slurm.enabled=false',
    'integrations.k3s.enabled=false',
  ];
  return [
    `--data-dir=${folder}/data`,
    `--cluster-key=${folder}/key`,
    '--name=atlas',
    `--bind=127.0.0.1:${await freePort()}`,
    ...settings.map(each => `--set=${each}`),
  ];
}
