// The checks of `make test` that run no code of the product.
import { execFile, spawnSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { count, results } from './runner.ts';

const bin = 'node_modules/.bin';

async function check(name: string, program: string, ...args: readonly string[]): Promise<void> {
  const failure = await promisify(execFile)(program, args).then(
    () => undefined,
    error => `${error.stdout}${error.message}`,
  );
  count(name, failure);
}

export async function runStaticChecks(): Promise<void> {
  await check('format and lint (biome)', `${bin}/biome`, 'check', '--error-on-warnings');
  await check('type check (tsc)', `${bin}/tsc`);
  await check('type check of the web page (tsc)', `${bin}/tsc`, '--project', 'src/page');
  await check('protobuf lint (buf)', `${bin}/buf`, 'lint', 'proto');
  const lacking = ['shellcheck', 'luacheck', 'pyflakes3'].find(each => spawnSync(each, ['--version']).error);
  if (lacking) results.skipped.push(`scripts: ${lacking} is not installed`);
  else await check('scripts (shellcheck, luacheck, pyflakes)', 'deploy/dev/check-scripts');
  using fresh = mkdtempDisposableSync(join(tmpdir(), 'clusteros-gen-'));
  await check('the generator runs', process.execPath, 'deploy/dev/generate.ts', fresh.path);
  for (const path of ['src/api/gen', 'docs/config.schema.json'])
    await check(`${path} is up to date (npm run gen)`, 'diff', '-r', join(fresh.path, path), path);
}
