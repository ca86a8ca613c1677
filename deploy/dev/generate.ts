// Writes the files that are derived from others: the TypeScript types of proto/, and the JSON Schema of the configuration.
// usage: generate.ts [FOLDER], where FOLDER stands for the checkout
import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { wordOf } from '../../src/api/definition-options.ts';
import { protoFilesIn } from '../../src/api/proto-files.ts';
import { configSchema } from '../../src/model/config.ts';

const root = join(import.meta.dirname, '../..');
const [out = root] = process.argv.slice(2);
const types = join(out, 'src/api/gen');

rmSync(types, { recursive: true, force: true });
const flags =
  '--longs=Number --enums=String --defaults --oneofs --grpcLib=@grpc/grpc-js --importFileExtension=.ts';
execFileSync(
  join(root, 'node_modules/.bin/proto-loader-gen-types'),
  [...flags.split(' '), '--includeDirs=proto', `--outDir=${types}`, ...protoFilesIn(join(root, 'proto'))],
  { cwd: root },
);
for (const file of globSync(`${types}/clusteros/v1/*.ts`)) {
  const text = readFileSync(file, 'utf8');
  const [, name] = /^export const (\w+) = \{/m.exec(text) ?? [];
  const words = [...text.matchAll(/^ {2}(\w+): '/gm)].map(
    ([, value = '']) => `'${wordOf(name ?? '', value)}'`,
  );
  writeFileSync(
    file,
    name
      ? `${text.split('\n')[0]}\n\nexport type ${name} = ${words.join(' | ')};\nexport type ${name}__Output = ${name};\n`
      : // A message that is sent is only read, so it may contain the model's read-only lists.
        text.replace(/'\?: (\(.*\)\[\]);/g, "'?: readonly $1;"),
  );
}

// types.proto has no service, and the generator's file for it would not compile.
rmSync(join(types, 'types.ts'));

mkdirSync(join(out, 'docs'), { recursive: true });
writeFileSync(join(out, 'docs/config.schema.json'), `${JSON.stringify(configSchema(), null, 2)}\n`);
