// Reads the protobuf files in proto/.
import { globSync } from 'node:fs';
import { join } from 'node:path';
import protobuf from 'protobufjs';
import { options, wordOf } from './definition-options.ts';

export const protoFilesIn = (folder: string) => globSync('clusteros/v1/*.proto', { cwd: folder }).sort();

/** Returns the definitions in the JSON format of protobufjs, with words for the enum values. */
export function definitionsIn(folder: string): protobuf.INamespace {
  const root = new protobuf.Root();
  root.resolvePath = (_origin, target) => join(folder, target);
  const json = root.loadSync(protoFilesIn(folder), options).resolveAll().toJSON();
  return JSON.parse(JSON.stringify(json), (name, value) => {
    // Only an enum has `values` and no `fields`.
    if (!/^[A-Z]/.test(name) || !value?.values) return value;
    const words = Object.entries(value.values).map(([each, number]) => [wordOf(name, each), number]);
    return { ...value, values: Object.fromEntries(words) };
  });
}
