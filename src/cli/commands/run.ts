// `clusterctl run`: runs a shell command as root on members, and groups identical outputs like `clush -b`.

import { setTimeout as sleep } from 'node:timers/promises';
import { AdminError } from '../../api/admin-client.ts';
import { listed, spanText } from '../../model/text.ts';
import { exitCode } from '../exit.ts';
import { detailFormats, print } from '../output.ts';
import { withProgress } from '../progress.ts';
import { quoted } from '../quoted.ts';
import { note, plain, plainLines } from '../shell.ts';
import { collected, type Session, tagsFrom, type Verb } from '../verb.ts';

const examples = `Examples:
  clusterctl run -- uname -r
  clusterctl run --tag gpu=yes --timeout 5m -- 'nvidia-smi -L | wc -l'   # one word is a shell script

The exit code is 0 only if the command succeeded on every chosen machine.
The cluster's history keeps the command. Only administrators can read it there.
`;
const limitMsDefault = 60_000;
/** How long after the time limit a silent member is given up. */
const graceMs = 30_000;

interface Flags {
  readonly tag?: readonly string[];
  readonly machine?: readonly string[];
  readonly dryRun: boolean;
}
interface Result {
  readonly member: string;
  /** Null if the command did not run, or its result is unknown. */
  readonly exitCode: number | null;
  readonly output: string;
  readonly note: string;
}

export function addRun(program: Verb): void {
  program
    .verb('run', 'Run a command as root on all machines, or on some.', detailFormats, limitMsDefault)
    .argument('<COMMAND...>', 'the command and its arguments, after --')
    .passThroughOptions()
    .option('--tag <KEY=VALUE>', 'only machines with this tag; repeatable', collected)
    .option('--machine <NAME>', 'only this machine; repeatable', collected)
    .option('--dry-run', 'show the machines, without running anything', false)
    .addHelpText('before', examples)
    .run(run);
}

async function run(
  session: Session,
  { tag, machine = [], dryRun }: Flags,
  words: readonly string[],
): Promise<number> {
  const script = (words.length === 1 ? words : words.map(quoted)).join(' ');
  const request = {
    script,
    members: machine.flatMap(each => each.split(',')),
    tags: tagsFrom(tag),
    timeoutS: Math.ceil(session.timeoutMs / 1000),
    dryRun,
  };
  const { id, members, offline } = await session.client.startRun(request);
  if (dryRun) {
    await print(
      session,
      { script, members, offline },
      `Would run on ${members.join(', ') || 'no machine'}: ${script}\n`,
    );
    if (offline.length > 0) note(session.shell, `Offline: ${listed(offline)}.`);
    return exitCode.done;
  }
  const awaited = new Set(members);
  const all = Promise.all(
    members.map(name => resultOn(session, id, name).finally(() => awaited.delete(name))),
  );
  const results = [
    ...(await withProgress(session, all, async () => `waiting for ${listed([...awaited])}`)),
    ...offline.map(name => ({
      member: name,
      exitCode: null,
      output: '',
      note: 'offline, so the command did not run',
    })),
  ];
  const groups = Map.groupBy(
    results,
    each => `${each.note && `: ${plain(each.note)}`}\n${plainLines(each.output)}`,
  );
  await print(
    session,
    results,
    [...groups]
      .map(
        ([text, same]) =>
          `--- ${same.map(each => each.member).join(', ')} (${same.length})${text.replace(/\n?$/, '\n')}`,
      )
      .join(''),
  );
  return results.every(each => each.exitCode === 0) ? exitCode.done : exitCode.failed;
}

async function resultOn({ client, timeoutMs }: Session, id: string, member: string): Promise<Result> {
  const startMs = performance.now();
  for (
    let pauseMs = 100;
    performance.now() - startMs < timeoutMs + graceMs;
    pauseMs = Math.min(2000, pauseMs * 1.5)
  ) {
    try {
      const { exitCode: code, output, isCut } = await client.getRunResult({ id, member });
      const isLate = (code === 124 || code === 137) && performance.now() - startMs >= timeoutMs;
      const notes = [
        isLate ? `stopped after ${spanText(timeoutMs)}` : code !== 0 && `exit code ${code}`,
        isCut && 'output cut',
      ];
      if (code !== undefined)
        return { member, exitCode: code, output, note: notes.filter(Boolean).join(', ') };
    } catch (error) {
      if (!(error instanceof AdminError)) throw error;
      // Otherwise, an agent is restarting or the network has a gap. Asking again never runs the command twice.
      if (!isTemporary(error))
        return { member, exitCode: null, output: '', note: error.detail.replace(`${member}: `, '') };
    }
    await sleep(pauseMs);
  }
  return { member, exitCode: null, output: '', note: 'no response, so the result is unknown' };
}

export const isTemporary = ({ reason, detail }: AdminError): boolean =>
  ['no-agent', 'timed-out', 'unavailable'].includes(reason) || /Call cancelled$/.test(detail);
