// Writes the cluster's apt sources (sources.list(5)). Each key is trusted only for its own source.
import { randomUUID } from 'node:crypto';
import { confMark, isGenerated, textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { keepOriginal } from '../../host/originals.ts';
import type { Source } from '../../model/packages.ts';
import { messageOf } from '../../model/service-error.ts';
import { ask, refresh } from './apt.ts';

const prefix = 'clusteros-added-';
const system = { sources: '/etc/apt/sources.list.d', keys: '/etc/apt/keyrings' };

/** Resolves with true if anything has changed. */
async function writeSource(host: Host, folders: typeof system, source: Source): Promise<boolean> {
  const { name, url, suite, components } = source;
  const key = Buffer.from(source.key, 'base64');
  const keyFile = `${folders.keys}/${prefix}${name}.${key.includes('-----BEGIN PGP') ? 'asc' : 'gpg'}`;
  const parts = components.length === 0 ? '' : `Components: ${components.join(' ')}\n`;
  const text = `${confMark}\nTypes: deb\nURIs: ${url}\nSuites: ${suite}\n${parts}Signed-By: ${keyFile}\n`;
  const file = `${folders.sources}/${prefix}${name}.sources`;
  if ((await textOf(host, file)) === text && key.equals((await host.readFile(keyFile)) ?? Buffer.alloc(0)))
    return false;
  await host.ensureFolder(folders.keys, { mode: 0o755 });
  await host.writeFile(keyFile, key, { mode: 0o644 });
  if (!(await isGenerated(host, file))) await keepOriginal(host, file);
  await host.writeFile(file, text, { mode: 0o644 });
  return true;
}

/** Makes this machine's added sources match `sources`. Resolves with one message for each problem. */
export async function matchSources(host: Host, sources: readonly Source[]): Promise<readonly string[]> {
  for (const folder of [system.sources, system.keys])
    for (const file of await host.listFolder(folder)) {
      const [, name] = new RegExp(`^${prefix}([a-z0-9-]+)\\.(sources|asc|gpg)$`).exec(file) ?? [];
      if (name && !sources.some(each => each.name === name)) await host.removeFile(`${folder}/${file}`);
    }
  const problems: string[] = [];
  for (const source of sources) {
    if (!(await writeSource(host, system, source))) continue;
    // If the machine already has this source with another key file, every apt command would fail.
    await ask(host, 'apt-get', 'indextargets').catch(error => {
      problems.push(`cannot add the source ${source.name}: ${messageOf(error)}`);
      return host.removeFile(`${system.sources}/${prefix}${source.name}.sources`);
    });
  }
  return problems;
}

/** Downloads and verifies the index of a source, without changing this machine. Resolves with the problem; undefined if there is none. */
export async function sourceProblem(host: Host, source: Source): Promise<string | undefined> {
  const folder = `/var/cache/apt/clusteros-${randomUUID()}`;
  try {
    await host.ensureFolder(`${folder}/lists/partial`, { mode: 0o755 });
    await writeSource(host, { sources: folder, keys: folder }, source);
    const places = [
      'Etc::SourceList=/dev/null',
      `Etc::SourceParts=${folder}`,
      `State::Lists=${folder}/lists`,
      `Cache=${folder}`,
    ];
    return (await refresh(host, ...places.map(each => `-oDir::${each}`)))?.message;
  } finally {
    await ask(host, 'rm', '-rf', '--', folder);
  }
}
