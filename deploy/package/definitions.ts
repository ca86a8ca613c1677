// Generates a module that contains the definitions from proto/, so that the programs do not have to read and parse these files. The module
// replaces src/api/definition.ts in the bundle.
import { join } from 'node:path';
import { definitionsIn } from '../../src/api/proto-files.ts';

/** Returns the source text of the module. @param root path of the checkout */
export function definitionModule(root: string): string {
  const json = JSON.stringify(definitionsIn(join(root, 'proto')));
  return `import { fromJSON } from '@grpc/proto-loader';
import { options } from './definition-options.ts';
export const definition = fromJSON(${json}, options);
`;
}
