// Defines the clusterctl commands, and runs the one given on the command line.
import { CommanderError } from 'commander';
import { version } from '../api/version.ts';
import { JobError } from '../jobs/job-error.ts';
import { commandGroups } from './command-list.ts';
import { CliError, exitCode, exitCodeHelp } from './exit.ts';
import { helpLayout } from './help.ts';
import { timeoutMsDefault } from './limits.ts';
import { formats } from './output.ts';
import { hint, note, type Shell } from './shell.ts';
import { Verb } from './verb.ts';

const examples = `Examples:
  clusterctl workspace start --jupyter --gpus 1   # start a notebook, and print its link
  clusterctl workspace start --gpus 1             # the same for an editor, over SSH
  clusterctl top                                  # see who has the cores and the GPUs
  clusterctl job show 17                          # why a job waits or has ended
  clusterctl user sign-in                         # print a link to the web page

Examples for an administrator:
  clusterctl status                               # check the health of the cluster
  clusterctl members                              # list the machines
  clusterctl user add ada --ssh-key ada.pub       # give a person an account
  clusterctl invite                               # print the line that adds a machine
`;

/** Adds the command that `argv` begins with. Defining all of them takes longer than most commands do, so only the help and errors get all. */
async function addCommands(program: Verb, argv: readonly string[]): Promise<void> {
  const isCompletion = argv[0] === 'complete-words';
  // A completion needs the command that is being typed, as in "complete-words -- member sh".
  const finishedWords = argv.slice(2, -1);
  const wanted = isCompletion ? ['complete-words', finishedWords[0]] : [argv[0]];
  const names = Object.values(commandGroups).flatMap(group =>
    Object.keys(group).flatMap(key => key.split(' ')),
  );
  const needsAll = wanted.some(name => !names.includes(name ?? ''));
  for (const [title, group] of Object.entries(commandGroups)) {
    program.commandsGroup(title);
    for (const [key, load] of Object.entries(group))
      if (needsAll || key.split(' ').some(name => wanted.includes(name))) (await load())(program);
  }
}

/** Parses the arguments and runs the command. Resolves with the exit code. */
export async function run(argv: readonly string[], shell: Shell): Promise<number> {
  const state = { shell, exitCode: exitCode.done };
  const program = new Verb('clusterctl', state)
    .exitOverride()
    .configureOutput({
      writeOut: text => shell.stdout.write(text),
      writeErr: text => shell.stderr.write(text),
    })
    .enablePositionalOptions()
    .configureHelp(helpLayout)
    .usage('[options] COMMAND')
    .description('Inspect and manage a ClusterOS cluster.')
    .addHelpText('before', examples)
    .addHelpText(
      'after',
      `\nRun "clusterctl COMMAND --help" for the options of a command.\n\n${exitCodeHelp}\n\nDocumentation: /usr/share/doc/clusteros/reference.md`,
    )
    .commandsGroup('Other commands:')
    .helpCommand('help [COMMAND]', 'Show help for a command.')
    .helpOption('-h, --help', 'show this help')
    .version(version, '-V, --version', 'print the version of clusterctl')
    .withCommonFlags(formats, timeoutMsDefault);
  const asksForVersion = ['-V', '--version'].includes(argv[0] ?? '');
  if (!asksForVersion) await addCommands(program, argv);
  try {
    await program.parseAsync(argv, { from: 'user' });
    return state.exitCode;
  } catch (error) {
    // Commander throws a CommanderError after printing the help or the version. The exit code is 0 if the user explicitly requested that
    // output.
    if (error instanceof CommanderError) return error.exitCode === 0 ? exitCode.done : exitCode.usage;
    if (!(error instanceof CliError || error instanceof JobError)) throw error;
    note(shell, `error: ${error.message}`);
    if (error.hint !== '') hint(shell, error.hint);
    return error instanceof CliError ? error.code : exitCode.failed;
  }
}
