// Loads the protobuf files from proto/. The packaged programs do not include these files, so the build replaces this module with one that
// contains the result (deploy/package/schema-module.ts).
import { fileURLToPath } from 'node:url';
import { definitionsIn } from './proto-files.ts';

/** All services and messages, in the JSON format of protobufjs. */
export const schema = definitionsIn(fileURLToPath(new URL('../../proto', import.meta.url)));
