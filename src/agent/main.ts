// The `node-agent` command line. Runs one command and reports any failure with a one-line error and an exit code.

import { Command, CommanderError } from 'commander';
import { endProcess } from '../api/end-process.ts';
import { version } from '../api/version.ts';
import { LogStoreError } from '../election/log-store.ts';
import { configOf, withSettings } from './commands/settings.ts';
import { exitCode, StartError, usageError } from './start-error.ts';

const program = new Command('node-agent')
  .description(
    'The ClusterOS agent. It discovers peers, takes part in leader election, and runs the services assigned to this machine.',
  )
  .version(version, '-V, --version', 'print the version')
  .exitOverride()
  .enablePositionalOptions()
  .showSuggestionAfterError()
  .addHelpText(
    'after',
    `
Exit codes:
  0    success
  1    failure
  2    invalid usage or settings
  3    "node-agent status" found no running agent
  4    permission denied, or this machine cannot join: its cluster key was rejected,
       the machine was removed, the agent is too old, or the identity is a duplicate`,
  );

withSettings(program.command('start'))
  .description('Run the agent')
  .option('--foreground', 'run in the foreground (the agent always does)')
  .action(async flags => {
    const { start } = await import('./commands/start.ts');
    process.exitCode = await start(await configOf(flags));
    // Exit explicitly, because a stream that a peer has not closed could keep the process running.
    await endProcess();
  });

withSettings(program.command('init'))
  .description('Create the data folder and check the cluster key')
  .option('--found', 'create a new cluster at the next start, unless a peer already belongs to one')
  .action(async flags => {
    const { init } = await import('./commands/init.ts');
    console.log(await init(await configOf(flags), flags.found === true));
  });

withSettings(program.command('info'))
  .description('Show the machine identity, the settings and where each setting comes from')
  .option('-o, --output <FORMAT>', 'output format: table or json', formatFrom, 'table')
  .action(async flags => {
    const { info, infoText } = await import('./commands/info.ts');
    const answer = await info(await configOf(flags));
    print(flags.output, answer, () => infoText(answer));
  });

withSettings(program.command('status'))
  .description('Show whether the agent is running on this machine')
  .option('-o, --output <FORMAT>', 'output format: table or json', formatFrom, 'table')
  .action(async flags => {
    const { status, statusText } = await import('./commands/status.ts');
    const socket = (await configOf(flags)).values['admin.socket'];
    const answer = await status(socket);
    if (answer) print(flags.output, answer, () => statusText(answer));
    else {
      console.error(
        `error: no agent is listening on ${socket}\nhint: start it with "systemctl start node-agent" or "node-agent start"`,
      );
      process.exitCode = exitCode.notRunning;
    }
  });

withSettings(program.command('doctor'))
  .description('Diagnose this machine and print the fix')
  .option('-o, --output <FORMAT>', 'output format: table or json', formatFrom, 'table')
  .action(async flags => {
    const { findings, findingText } = await import('./commands/doctor.ts');
    const found = [];
    for await (const finding of findings(await configOf(flags))) {
      found.push(finding);
      if (flags.output === 'table') console.log(findingText(finding));
    }
    if (flags.output !== 'table') print(flags.output, found, () => '');
    if (found.at(-1)?.state === 'broken') process.exitCode = exitCode.failed;
  });

withSettings(program.command('recover'))
  .description(
    'Create a new cluster from this machine if a majority of the voters have been permanently lost',
  )
  .requiredOption('--from-this-node', 'recover from the state on this machine (stop the agent first)')
  .option('--dry-run', 'show what would happen, without changing anything')
  .option('--yes', 'do not ask for confirmation')
  .action(async flags => {
    const { recover } = await import('./commands/recover.ts');
    const { dryRun = false, yes = false } = flags;
    await recover(await configOf(flags), { dryRun, yes }, line => console.log(line));
  });

withSettings(program.command('withdraw'))
  .description("Stop the cluster's services on this machine, and remove their settings")
  .action(async flags => {
    const { withdraw } = await import('./commands/withdraw.ts');
    await withdraw(await configOf(flags), line => console.error(line));
    await endProcess();
  });

withSettings(program.command('wifi'))
  .summary('Change or apply the WiFi settings on this machine')
  .description(
    'Change the WiFi network ("set --file FILE") or apply the saved settings ("apply"). Changes that break tailnet connectivity are rolled back. See "node-agent wifi set --help"',
  )
  .argument('<set|apply>')
  .argument('[arguments...]', 'arguments for wifi-setup')
  .passThroughOptions()
  .allowUnknownOption()
  .action(async (verb: string, args: string[], flags) => {
    const { wifi } = await import('./commands/wifi.ts');
    process.exitCode = await wifi(await configOf(flags), verb, args);
    await endProcess();
  });

program
  .command('task', { hidden: true })
  .description("Work on people's files for the agent")
  .argument('<KIND>')
  .argument('<FOLDER>')
  .action(async (kind, folder) => (await import('../tasks/main.ts')).runTask(kind, folder));

program
  .command('before-sleep', { hidden: true })
  .description("Give up this laptop's jobs")
  .action(async () => {
    const { beforeSleep } = await import('../controllers/fence/sleep.ts');
    const { realHost } = await import('../host/host.ts');
    await beforeSleep(realHost()).catch((error: Error) => Promise.reject(new StartError(error.message)));
    await endProcess();
  });

program
  .command('version')
  .description('Print the version')
  .option('-o, --output <FORMAT>', 'output format: table or json', formatFrom, 'table')
  .action(flags =>
    print(
      flags.output,
      { version, node: process.version },
      () => `node-agent ${version} (Node.js ${process.version})`,
    ),
  );

/** Validates the output format before the command runs. @throws StartError */
function formatFrom(format: string): string {
  if (['table', 'json'].includes(format)) return format;
  throw usageError(`invalid value "${format}" for --output: use table or json`);
}

function print(format: string, answer: unknown, text: () => string): void {
  console.log(format === 'json' ? JSON.stringify(answer, null, 2) : text());
}

try {
  await program.parseAsync();
} catch (error) {
  if (error instanceof CommanderError)
    await endProcess(error.exitCode === 0 ? exitCode.done : exitCode.usage);
  if (error instanceof StartError || error instanceof LogStoreError) {
    console.error(`error: ${error.message}`);
    await endProcess(error instanceof StartError ? error.exitCode : exitCode.failed);
  }
  // Any other error is a bug, so print the stack trace for the bug report. The data on disk remains consistent, and systemd will restart
  // the agent.
  console.error(error);
  await endProcess(exitCode.failed);
}
