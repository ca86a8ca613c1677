// Generates a module that contains the definitions from proto/, so that the programs do not have to read and parse these files. The module
// replaces src/api/schema.ts in the bundle.
import { join } from 'node:path';
import { definitionsIn } from '../../src/api/proto-files.ts';

/** Returns the source text of the module. @param root path of the checkout */
export function schemaModule(root: string): string {
  const json = JSON.stringify(definitionsIn(join(root, 'proto')));
  // V8 reads JSON faster than an object literal.
  return `export const schema = JSON.parse(${JSON.stringify(json)});\n`;
}
