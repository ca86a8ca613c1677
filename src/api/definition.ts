// Loads the protobuf files from proto/. The packaged programs do not include these files, so the build replaces this module with one that
// contains the definitions (deploy/package/definitions.ts).
import { fileURLToPath } from 'node:url';
import { fromJSON, type PackageDefinition } from '@grpc/proto-loader';
import { options } from './definition-options.ts';
import { definitionsIn } from './proto-files.ts';

const protoFolder = fileURLToPath(new URL('../../proto', import.meta.url));

export const definition: PackageDefinition = fromJSON(definitionsIn(protoFolder), options);
