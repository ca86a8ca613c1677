// Records the messages and a data folder of this version in fixtures/VERSION. Run it once for each release, and never change the result.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeMessage } from '../../../src/agent/peers/codec.ts';
import { v1 } from '../../../src/api/proto.ts';
import { version } from '../../../src/api/version.ts';
import { claimText } from '../../../src/membership/claim-codec.ts';
import { must } from '../../harness/command.ts';
import { id, messages } from '../agent/sample-messages.ts';
import { claimOf } from '../membership/records.ts';
import { fixtureFlags, fixtures } from './fixture.ts';

const out = join(fixtures, version);
// Fails if the version has been recorded already.
mkdirSync(out);
const frames = messages.map(message => ({
  message,
  bytes: v1.PeerService.service.Exchange.requestSerialize(encodeMessage(message)).toString('base64'),
}));
writeFileSync(join(out, 'frames.jsonl'), frames.map(each => `${JSON.stringify(each)}\n`).join(''));
const report = {
  service: 'slurm',
  role: 'worker',
  token: 7,
  state: 'draining',
  step: '',
  detail: '',
  keyId: 'k',
  settingsVersion: 3,
  conditions: ['idle'],
  status: { foreignDrain: 'fans' },
  drainId: 9,
} as const;
writeFileSync(join(out, 'member-record.json'), claimText(claimOf(id, { version, services: [report] })));

using work = mkdtempDisposableSync(join(tmpdir(), 'clusteros-record-'));
const agent = spawn(
  `${import.meta.dirname}/../../../bin/node-agent`,
  ['start', ...(await fixtureFlags(work.path))],
  { stdio: 'ignore' },
);
const env = { CLUSTERCTL_ENDPOINT: `unix:${work.path}/agent.sock`, USER: 'ada' };
try {
  for (const line of [
    'wait --for healthy',
    'member tag atlas site=north',
    'user access grant ada@example.com operator',
    'invite approval on',
    'invite --ticket',
    'member drain atlas --reason fans',
    `backup export ${out}/backup.json`,
  ])
    must(`${import.meta.dirname}/../../../bin/clusterctl`, line.split(' '), { env });
} finally {
  agent.kill();
  await once(agent, 'exit');
}
must('tar', [
  '-czf',
  join(out, 'data.tar.gz'),
  '--exclude=node.key',
  '--exclude=LOG*',
  '--exclude=reserve*',
  '-C',
  work.path,
  'data',
]);
