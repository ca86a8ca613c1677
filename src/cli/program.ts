// Defines the clusterctl commands, and runs the one given on the command line.
import { CommanderError } from 'commander';
import { version } from '../api/version.ts';
import { JobError } from '../jobs/job-error.ts';
import { addBackup } from './commands/backup.ts';
import { addCluster } from './commands/cluster.ts';
import { addCompletion } from './commands/completion.ts';
import { addConfig } from './commands/config.ts';
import { addDoctor } from './commands/doctor.ts';
import { addEvents } from './commands/events.ts';
import { addGpu } from './commands/gpu.ts';
import { addHome } from './commands/home.ts';
import { addJob } from './commands/job.ts';
import { addK3s } from './commands/k3s.ts';
import { addKey } from './commands/key.ts';
import { addLeave } from './commands/leave.ts';
import { addLogs } from './commands/logs.ts';
import { addMember } from './commands/member.ts';
import { addMembers } from './commands/members.ts';
import { addOperations } from './commands/operations.ts';
import { addPackage } from './commands/package.ts';
import { addProject } from './commands/project.ts';
import { addRun } from './commands/run.ts';
import { addService } from './commands/service.ts';
import { addSetup } from './commands/setup.ts';
import { addStage } from './commands/stage.ts';
import { addStatus } from './commands/status.ts';
import { addTop } from './commands/top.ts';
import { addUpgrade } from './commands/upgrade.ts';
import { addUser } from './commands/user.ts';
import { addVersion } from './commands/version.ts';
import { addWait } from './commands/wait.ts';
import { addWorkspace } from './commands/workspace.ts';
import { CliError, exitCode, exitCodeHelp } from './exit.ts';
import { helpLayout } from './help.ts';
import { timeoutMsDefault } from './limits.ts';
import { formats } from './output.ts';
import { hint, note, type Shell } from './shell.ts';
import { Verb } from './verb.ts';

const examples = `Examples:
  clusterctl status                               # check the health of the cluster
  clusterctl members                              # list the members
  clusterctl member show atlas                    # show one member and its links
  clusterctl members -o json | jq -r '.[].name'   # use the output in a script
  clusterctl operations -w                        # watch nodes join SLURM and Kubernetes
  clusterctl wait --for healthy --timeout 5m      # wait until the cluster is healthy
  clusterctl invite                               # print the line that adds a machine
`;

const groups = {
  'Setup commands:': [addSetup, addLeave],
  'Cluster commands:': [
    addStatus,
    addTop,
    (program: Verb) => addMembers(program, 'members'),
    addMember,
    addConfig,
    addCluster,
    addWait,
  ],
  'User commands:': [addUser, addProject, addHome, addJob, addWorkspace, addStage],
  'Software commands:': [addPackage, addUpgrade, addRun, addService, addK3s, addGpu],
  'Key and backup commands:': [addKey, addBackup],
  'Troubleshooting commands:': [addDoctor, addOperations, addEvents, addLogs],
  'Other commands:': [addVersion, addCompletion],
};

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
  for (const [title, commands] of Object.entries(groups)) {
    program.commandsGroup(title);
    for (const add of commands) add(program);
  }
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
