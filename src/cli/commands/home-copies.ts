// `clusterctl home use-copy` and `clusterctl home verify`.
import { AdminError } from '../../api/admin-client.ts';
import type { UseCopyResponse__Output } from '../../api/gen/clusteros/v1/UseCopyResponse.ts';
import { sizeText } from '../../model/text.ts';
import { CliError, exitCode, withSetupErrors } from '../exit.ts';
import { print } from '../output.ts';
import { untilDone, withProgress } from '../progress.ts';
import { confirmEffects, note, plain, willText } from '../shell.ts';
import type { Session } from '../verb.ts';
import { memberNamed } from './members.ts';

export async function useCopy(
  session: Session,
  flags: { readonly dryRun: boolean; readonly yes: boolean },
  wanted: string,
): Promise<void> {
  const { client, shell } = session;
  const { members } = await client.listMembers();
  const { id, name } = memberNamed(members, wanted);
  const plan = await client.useCopy({ member: id, dryRun: true });
  if (plan.effects.length > 0) {
    if (!(await confirmEffects(shell, plan.effects, name, flags))) return;
    if (flags.yes) note(shell, willText(plan.effects));
    if (plan.needsRecovery) await recoverCluster(session, id);
    const { needsRecovery } = await client.useCopy({ member: id, confirmed: plan.effects });
    if (needsRecovery)
      throw new CliError(exitCode.failed, 'the cluster has lost its leader', 'run the command again');
  }
  const server = members.find(each => each.id === plan.server) ?? { id, name };
  await untilPlan(
    session,
    server.id,
    `waiting for ${server.name} to serve the shared folders`,
    ({ isServed, hasTwoVersions }) => isServed && (plan.server === '' || !hasTwoVersions),
  );
  const version = server.id === id ? '' : `, with the version of ${name}`;
  await print(session, { id, name }, `${server.name} serves the shared folders${version}.\n`);
}

async function recoverCluster(session: Session, member: string): Promise<void> {
  if (process.geteuid?.() !== 0)
    throw new CliError(exitCode.denied, 'only root can recover the cluster', 'run the command with sudo');
  note(session.shell, 'Recovering the cluster.');
  const { recoverHere } = await import('../../setup/recover.ts');
  await withSetupErrors(recoverHere());
  await untilPlan(session, member, 'waiting for the agent to start', ({ needsRecovery }) => !needsRecovery);
}

/** The agent may be restarting, or the copies may be changing their roles, so a refusal is only progress. */
async function untilPlan(
  session: Session,
  member: string,
  text: string,
  isDone: (plan: UseCopyResponse__Output) => boolean,
): Promise<void> {
  const late = await untilDone(session, session.timeoutMs, () =>
    session.client.useCopy({ member, dryRun: true }).then(
      plan => (isDone(plan) ? undefined : text),
      error => (error instanceof AdminError ? `${text} (${error.detail})` : Promise.reject(error)),
    ),
  );
  if (late) throw new CliError(exitCode.timedOut, `timed out ${late}`, 'run "clusterctl service show home"');
}

export async function verify(session: Session): Promise<void> {
  const ask = (start: boolean) =>
    withProgress(
      session,
      session.client.compareCopies({ start }),
      async () => 'looking for the files that differ',
    );
  let result = await ask(true);
  if (result.isRunning) {
    note(session.shell, 'The comparison has started, and continues if you press Ctrl-C.');
    await untilDone(session, Number.POSITIVE_INFINITY, async () => {
      result = await ask(false);
      return result.isRunning ? `compared ${result.percent} %` : undefined;
    });
  }
  const { server, standby, differingBytes, files, areAllFiles } = result;
  const verdict = differingBytes === 0 ? 'are equal' : `differ in ${sizeText(differingBytes)}`;
  const lines = [
    `The copies on ${server} and ${standby} ${verdict}.`,
    ...files.map(each => `  ${plain(each)}`),
  ];
  if (!areAllFiles) lines.push('The search for the files is incomplete, so others may differ too.');
  await print(session, { server, standby, differingBytes, files, areAllFiles }, `${lines.join('\n')}\n`);
  if (differingBytes === 0) return;
  const [keep, change] = [server, standby].map(name => `"clusterctl home use-copy ${name}"`);
  throw new CliError(
    exitCode.failed,
    'one of the two disks has changed data, and only you can tell which',
    files.length > 0 || !areAllFiles
      ? `save a copy of these files. If they are intact, run ${keep}. If not, run ${change}`
      : `no file has these blocks, so run ${keep}`,
  );
}
