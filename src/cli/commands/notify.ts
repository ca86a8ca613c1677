// `clusterctl cluster notify`: chooses the webhook that hears about problems and finished jobs.
import { exitCode, usageError } from '../exit.ts';
import { readInput } from '../files.ts';
import { moveTimeoutMsDefault } from '../limits.ts';
import { detailFormats } from '../output.ts';
import { changeConfig } from '../settings.ts';
import { note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

export function addNotify(program: Verb): void {
  const noun = program
    .command('notify')
    .description('Send problems and finished jobs to Slack, Discord, ntfy or any webhook.');
  const changing = (name: string, about: string) =>
    noun
      .verb(name, about, detailFormats, moveTimeoutMsDefault)
      .option('--dry-run', 'show what would change, without changing anything', false);
  changing('set', 'Store the address of the webhook, and send a test message.')
    .argument('[FILE]', 'file with the address (default: ask, or read standard input)')
    .option('--format <FORMAT>', 'slack, discord, ntfy or json (default: chosen by the address)')
    .run(async (session, { format, dryRun }, file: string | undefined) => {
      if (file?.includes('://'))
        throw usageError(
          'the address is a secret, and every user can see the arguments of a command',
          'run "clusterctl cluster notify set", and paste it',
        );
      const typed = file === undefined ? await session.shell.ask?.('Address of the webhook: ') : undefined;
      const webhook = (typed ?? (await readInput(file ?? '-')).toString()).trim();
      if (webhook === '') throw usageError('the address is empty');
      const code = await changeConfig(
        session,
        { dryRun, showsResults: true },
        () => ({ notify: { format } }),
        webhook,
      );
      return dryRun ? code : await sendTest(session);
    });
  noun.verb('test', 'Send a test message.', ['table'], moveTimeoutMsDefault).run(sendTest);
  changing('off', 'Send no more notifications, and forget the address.').run((session, { dryRun }) =>
    changeConfig(session, { dryRun, yes: true }, () => ({ notify: { format: 'off' } })),
  );
}

async function sendTest({ client, shell }: Session): Promise<number> {
  await client.testNotification();
  note(shell, 'The webhook accepted a test message.');
  return exitCode.done;
}
