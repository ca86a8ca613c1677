// `clusterctl config`: the one document with everything that a lab decides.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CliError, exitCode } from '../exit.ts';
import { readInput } from '../files.ts';
import { installTimeoutMs } from '../limits.ts';
import { detailFormats, print } from '../output.ts';
import { withProgress } from '../progress.ts';
import { reinstateOption } from '../reinstate.ts';
import type { ChangeFlags } from '../settings.ts';
import { applyChange, isStale, printChange } from '../settings.ts';
import { note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

const examples = `Examples:
  clusterctl config show > cluster.yaml     # keep this file in git
  clusterctl config diff -f cluster.yaml
  clusterctl config apply -f cluster.yaml   # asks before it resets omitted fields
  clusterctl config edit
`;

interface FileFlags extends ChangeFlags {
  readonly file: string;
}

export function addConfig(program: Verb): void {
  const config = program
    .command('config')
    .description('Show and change the users, packages, partitions and all other settings as one file.')
    .addHelpText('before', examples);
  config.verb('show', 'Print the configuration as YAML. It contains no secret.', detailFormats).run(show);
  const withFile = (name: string, about: string) =>
    config
      .verb(name, about, detailFormats, installTimeoutMs)
      .requiredOption('-f, --file <FILE>', 'YAML or JSON file, or - for standard input');
  withFile(
    'diff',
    'Check a file, and show what applying it would change. Exits with code 6 if that is anything.',
  ).run(diff);
  withFile(
    'apply',
    'Apply a configuration file. Makes all of its changes, or none. Asks before it removes a user or brings one back, ends a job, or resets what the file leaves out.',
  )
    .option('--dry-run', 'show what would change, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .option(...reinstateOption)
    .run(async (session, flags: FileFlags) => {
      const request = await requestFrom(flags.file);
      // What the operator has confirmed must be all that happens.
      return await applyChange(session, flags, (options, version) =>
        session.client.applyConfig({
          ...request,
          ...options,
          ...((options.force || options.reinstate.length > 0) &&
            !flags.yes &&
            version !== undefined && { version }),
        }),
      );
    });
  config
    .verb(
      'edit',
      'Change the configuration in $VISUAL or $EDITOR, and apply it.',
      ['table'],
      installTimeoutMs,
    )
    .option('--dry-run', 'show what would change, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .option(...reinstateOption)
    .run(edit);
}

const requestFrom = async (file: string) => ({
  document: (await readInput(file)).toString(),
  fileName: file === '-' ? 'stdin' : file,
});

async function show(session: Session): Promise<void> {
  const { document, json } = await session.client.getConfig();
  if (session.format === 'json') await print(session, JSON.parse(json), '');
  else session.shell.stdout.write(document);
}

async function diff(session: Session, { file }: FileFlags): Promise<number> {
  const asked = session.client.applyConfig({ ...(await requestFrom(file)), dryRun: true });
  const plan = await withProgress(session, asked, async () => 'checking the changes');
  await printChange(session, plan, true);
  if (plan.changes.length > 0) return exitCode.unhealthy;
  note(session.shell, 'The cluster matches the file.');
  return exitCode.done;
}

async function edit(session: Session, flags: ChangeFlags): Promise<number> {
  const { client, shell } = session;
  const { document: before, version } = await client.getConfig();
  const folder = mkdtempSync(join(tmpdir(), 'clusterctl-'));
  const fileName = join(folder, 'cluster.yaml');
  writeFileSync(fileName, before);
  const editor = shell.env.VISUAL || shell.env.EDITOR || 'editor';
  // As in git, the variable is a shell command, which may have arguments.
  const { status } = spawnSync(`${editor} "$CLUSTERCTL_FILE"`, {
    shell: true,
    stdio: 'inherit',
    env: { ...shell.env, CLUSTERCTL_FILE: fileName },
  });
  const document = readFileSync(fileName, 'utf8');
  try {
    if (status !== 0)
      throw new CliError(
        exitCode.failed,
        `the editor "${editor}" failed, so nothing was changed`,
        'set EDITOR',
      );
    const code = await applyChange(session, flags, options =>
      client.applyConfig({ ...options, document, fileName, version }),
    );
    rmSync(folder, { recursive: true });
    return code;
  } catch (error) {
    if (document === before) rmSync(folder, { recursive: true });
    else if (isStale(error))
      note(
        shell,
        `Your version is in ${fileName}. It would undo the other change: "clusterctl config diff -f ${fileName}" shows that.`,
      );
    else
      note(
        shell,
        `Your version is in ${fileName}. Correct it, and run "clusterctl config apply -f ${fileName}".`,
      );
    throw error;
  }
}
