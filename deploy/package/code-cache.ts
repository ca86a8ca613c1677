// A program that writes V8's code cache beside each module that it is given. The cache is only valid with the flags of this process.
// With --eager, it has all functions, which V8 otherwise compiles at their first call. That is quicker to run, but takes more memory.
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { SourceTextModule } from 'node:vm';
import { cacheOf } from './program/assets.ts';

const { values, positionals } = parseArgs({
  options: { eager: { type: 'boolean' } },
  allowPositionals: true,
});
for (const file of positionals) {
  if (values.eager) setFlagsFromString('--no-lazy');
  const module = new SourceTextModule(readFileSync(file, 'utf8'), { identifier: file });
  if (values.eager) setFlagsFromString('--lazy');
  // @types/node lacks this method.
  writeFileSync(cacheOf(file), (module as unknown as { createCachedData(): Buffer }).createCachedData());
}
