// `clusterctl home repair`.
import { randomUUID } from 'node:crypto';
import { CliError, exitCode } from '../exit.ts';
import { print } from '../output.ts';
import { untilDone } from '../progress.ts';
import { confirmEffects, note, plain, willText } from '../shell.ts';
import type { Session } from '../verb.ts';

const listOf = (findings: readonly string[]) => findings.map(each => `  ${plain(each)}`).join('\n');

/** Repeats a request until its answer has no progress. A large volume takes hours, so there is no time limit. */
async function lastAnswer<Answer extends { readonly progress: string }>(
  session: Session,
  doing: string,
  ask: () => Promise<Answer>,
): Promise<Answer> {
  let answer = await ask();
  await untilDone(session, Number.POSITIVE_INFINITY, async () => {
    if (answer.progress !== '') answer = await ask();
    return answer.progress === '' ? undefined : `${doing}: ${answer.progress}`;
  });
  return answer;
}

export async function repair(
  session: Session,
  flags: { readonly dryRun: boolean; readonly yes: boolean; readonly zeroLog: boolean },
): Promise<void> {
  const { client, shell } = session;
  const { zeroLog } = flags;
  const id = randomUUID();
  const plan = await lastAnswer(session, 'checking', () => client.planRepair({ id, zeroLog }));
  if (plan.findings.length > 0) shell.stderr.write(`xfs_repair finds:\n${listOf(plan.findings)}\n`);
  if (!(await confirmEffects(shell, plan.effects, plan.server, flags))) return;
  if (flags.yes) note(shell, willText(plan.effects));
  await client.repairVolume({ start: true, zeroLog });
  note(shell, 'The repair has started, and continues if you press Ctrl-C.');
  const { failure, findings, isLossy, savedIn, heldBy } = await lastAnswer(session, 'repairing', () =>
    client.repairVolume({}),
  );
  if (failure) throw new CliError(exitCode.failed, plain(failure));
  const { server } = plan;
  const lines = [
    isLossy
      ? `The file system is repaired, but files may be missing. Those that have lost their names are in /run/clusteros-home/volume/lost+found on ${server}.`
      : 'The file system is repaired, and no file was removed.',
    listOf(findings),
    savedIn &&
      `The state from before is in ${savedIn} on ${server}. Delete it when you have checked your files.`,
    heldBy &&
      `${heldBy} keeps the files from before, so there is only one current copy. To keep the repaired ones, run "clusterctl home use-copy ${server}". To go back, run "clusterctl home use-copy ${heldBy}".`,
  ];
  await print(
    session,
    { server, findings, isLossy, savedIn, heldBy },
    `${lines.filter(Boolean).join('\n')}\n`,
  );
}
