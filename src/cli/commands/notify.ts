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
      const webhook = await readAddress(session, 'set', file);
      const code = await changeConfig(
        session,
        { dryRun, showsResults: true },
        ({ notify }) => ({ notify: { ...notify, format } }),
        { webhook },
      );
      return dryRun ? code : await sendTest(session);
    });
  changing(
    'heartbeat',
    'Store the address of a monitoring service. The leader pings it every 30 s, so the service notices when all machines are off.',
  )
    .argument(
      '[FILE]',
      'file with the address, as from healthchecks.io or Uptime Kuma (default: ask, or read standard input)',
    )
    .option('--off', 'send no more pings, and forget the address', false)
    .run(async (session, { off, dryRun }, file: string | undefined) => {
      const secrets = off ? {} : { heartbeatUrl: await readAddress(session, 'heartbeat', file) };
      const flags = { dryRun, yes: true, showsResults: !off };
      const code = await changeConfig(
        session,
        flags,
        ({ notify }) => ({ notify: { ...notify, heartbeat: !off } }),
        secrets,
      );
      if (off || dryRun) return code;
      await session.client.testNotification({ heartbeat: true });
      note(session.shell, 'The service accepted a ping.');
      return exitCode.done;
    });
  noun.verb('test', 'Send a test message.', ['table'], moveTimeoutMsDefault).run(sendTest);
  changing('off', 'Send no more notifications, and forget the address.').run((session, { dryRun }) =>
    changeConfig(session, { dryRun, yes: true }, ({ notify }) => ({ notify: { ...notify, format: 'off' } })),
  );
}

async function sendTest({ client, shell }: Session): Promise<number> {
  await client.testNotification({});
  note(shell, 'The webhook accepted a test message.');
  return exitCode.done;
}

async function readAddress({ shell }: Session, verb: string, file: string | undefined): Promise<string> {
  if (file?.includes('://'))
    throw usageError(
      'the address is a secret, and every user can see the arguments of a command',
      `run "clusterctl cluster notify ${verb}", and paste it`,
    );
  const typed =
    file === undefined
      ? await shell.ask?.(`Address of the ${verb === 'set' ? 'webhook' : verb}: `)
      : undefined;
  const address = (typed ?? (await readInput(file ?? '-')).toString()).trim();
  if (address === '') throw usageError('the address is empty');
  return address;
}
