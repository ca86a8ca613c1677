// A program that writes V8's code cache beside each module that it is given. The cache is only valid with the flags of this process.
import { readFileSync, writeFileSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { SourceTextModule } from 'node:vm';
import { cacheOf } from './program/assets.ts';

for (const file of process.argv.slice(2)) {
  // V8 would otherwise compile each function only at its first call, and so leave it out of the cache.
  setFlagsFromString('--no-lazy');
  const module = new SourceTextModule(readFileSync(file, 'utf8'), { identifier: file });
  setFlagsFromString('--lazy');
  // @types/node lacks this method.
  writeFileSync(cacheOf(file), (module as unknown as { createCachedData(): Buffer }).createCachedData());
}
