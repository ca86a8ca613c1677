// Runs apt with sources and lists of its own, so that it verifies downloads without changing this machine.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ArchitectureName } from './architectures.ts';
import { run } from './tools.ts';

/**
 * Downloads the package lists, and returns a function that runs apt-get in the folder `cwd`.
 * @param sources lines of sources.list(5)
 * @throws BuildError
 */
export function privateApt(cwd: string, sources: readonly string[], architecture: ArchitectureName) {
  mkdirSync(join(cwd, 'lists/partial'), { recursive: true });
  writeFileSync(join(cwd, 'sources.list'), `${sources.join('\n')}\n`);
  const places = [
    `Etc::SourceList=${cwd}/sources.list`,
    'Etc::SourceParts=-',
    `State::Lists=${cwd}/lists`,
    'State::Status=/dev/null',
    `Cache=${cwd}`,
  ];
  const options = [
    ...places.map(each => `-oDir::${each}`),
    `-oAPT::Architecture=${architecture}`,
    `-oAPT::Architectures=${architecture}`,
    '-oAPT::Sandbox::User=root',
    '-oAcquire::Languages=none',
  ];
  const aptGet = (...args: readonly string[]) => run('apt-get', [...args, ...options], { cwd });
  aptGet('update', '--error-on=any');
  return aptGet;
}
