// Records the formats and the public names of this checkout in fixtures/COMMIT (README.md).
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeMessage } from '../../../src/agent/peers/codec.ts';
import { v1 } from '../../../src/api/proto.ts';
import { must } from '../../harness/command.ts';
import { messages } from '../agent/sample-messages.ts';
import { derivedValues } from './derived.ts';
import { buf, fixtures, root } from './fixture.ts';
import { publicNames } from './public-names.ts';
import { storedSchemas } from './schemas.ts';
import { storedNames } from './stored-names.ts';

const out = join(fixtures, must('git', ['rev-parse', '--short=8', 'HEAD'], { cwd: root }).trim());
mkdirSync(out, { recursive: true });

/** Fails if the file has been recorded already. */
const save = (name: string, lines: readonly string[]) =>
  writeFileSync(join(out, name), lines.map(line => `${line}\n`).join(''), { flag: 'wx' });

const { requestSerialize } = v1.PeerService.service.Exchange;
const frames = messages.map(message => ({
  message,
  bytes: requestSerialize(encodeMessage(message)).toString('base64'),
}));

save(
  'schemas.jsonl',
  Object.entries(storedSchemas()).map(each => JSON.stringify(each)),
);
save(
  'frames.jsonl',
  frames.map(each => JSON.stringify(each)),
);
save('derived.json', [JSON.stringify(await derivedValues(), null, 2)]);
save('names.txt', await publicNames());
save('stored-names.txt', storedNames());
must(buf, ['build', 'proto', '--exclude-source-info', `--output=${out}/api.binpb`], { cwd: root });
