// `clusterctl project`: folders in /cluster/projects that several users share. Projects are part of the configuration.

import { randomUUID } from 'node:crypto';
import type { ClusterConfig } from '../../model/config.ts';
import { projectsFolder } from '../../model/folders.ts';
import { countText } from '../../model/text.ts';
import { credentialFor } from '../credential.ts';
import { CliError, exitCode, usageError } from '../exit.ts';
import { homeTimeoutMsDefault } from '../limits.ts';
import { runLocal } from '../local-program.ts';
import { detailFormats, formats, type Noun, printList } from '../output.ts';
import { untilDone } from '../progress.ts';
import { quotaField, quotaOption } from '../quota.ts';
import { type ChangeFlags, changeConfig, configOf } from '../settings.ts';
import { note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

const examples = `Examples:
  clusterctl project add vision --user ada bob   # create /cluster/projects/vision
  clusterctl project set vision --user cem --remove-user bob
  clusterctl project set vision --public           # let everybody read it
  clusterctl project repair vision                 # after bringing files into it
  clusterctl project list
`;

type Project = ClusterConfig['projects'][number];

interface Flags {
  readonly user?: readonly string[];
  readonly removeUser?: readonly string[];
  readonly quota?: string;
  readonly public?: boolean;
  readonly dryRun: boolean;
}

const projectNoun: Noun<Project> = {
  columns: [
    { title: 'NAME', widthMin: 8, cell: ({ name }) => name },
    { title: 'FOLDER', cell: ({ name }) => `${projectsFolder}/${name}` },
    { title: 'USERS', cell: ({ members }) => members.join(',') },
    { title: 'READERS', cell: each => (each.public ? 'everybody' : 'its users') },
    { title: 'QUOTA', cell: ({ quota = '' }) => quota },
  ],
};

const publicOption = ['--public', 'let all users read the files'] as const;

export function addProject(program: Verb): void {
  const project = program
    .command('project')
    .description("Give several users a folder in which they can change each other's files.")
    .addHelpText('before', examples);
  project
    .verb('list', 'List the projects.', formats)
    .run(async session => printList(session, projectNoun, (await configOf(session)).config.projects));
  const change = (name: string, about: string) =>
    project
      .verb(name, about, detailFormats, homeTimeoutMsDefault)
      .argument('<PROJECT>', 'name of the project, which is also that of its group')
      .option('--dry-run', 'show what would change, without changing anything', false);
  change('add', `Create a folder in ${projectsFolder}, and a group for its users.`)
    .option('--user <USER...>', 'users who can change the files')
    .option(...quotaOption)
    .option(...publicOption)
    .run(add);
  change('set', "Change a project's users, its readers and its quota.")
    .option('--user <USER...>', 'users to add')
    .option('--remove-user <USER...>', 'users to remove')
    .option(...quotaOption)
    .option(...publicOption)
    .option('--no-public', 'let only the users of the project read the files')
    .run(set);
  change('remove', 'Remove all users from a project. Keeps its folder and its files.').run(
    (session, { dryRun }, name: string) => changeProject(session, { dryRun }, name, () => []),
  );
  project
    .verb(
      'repair',
      "Let all users of a project change the files that were copied or moved into it, and let your git trust the project's repositories.",
      ['table'],
    )
    .argument('<PROJECT>', 'name of the project')
    .run((session, _flags, name: string) => repair(session, name));
}

/** Resolves with exit code 6 if some entries could not be changed. */
async function repair(session: Session, name: string): Promise<number> {
  const id = randomUUID();
  const ask = async () =>
    session.client.repairProject({ name, id, credential: await credentialFor(session, { repairOf: name }) });
  let result = await ask();
  await untilDone(session, Number.POSITIVE_INFINITY, async () => {
    result = await ask();
    return result.state === 'running' ? `repairing: ${result.text}` : undefined;
  });
  const { state, text, changed, withheld, ofSystem, failed, cause, repositories } = result;
  if (state !== 'done') throw new CliError(exitCode.failed, text);
  const lines = [
    `Shared ${countText(changed, 'file')} with the users of ${name}.`,
    ...(await trust(session, repositories)).map(path => `Your git now trusts ${path}.`),
    withheld > 0 &&
      `Left out ${withheld} that are private or have a second name. To share them, their owners run this command.`,
    ofSystem > 0 &&
      `Left out ${ofSystem} that belong to root. To share them, root gives them to a user with "chown -R" first.`,
    failed > 0 && `Could not change ${failed} (${cause}).`,
  ];
  for (const line of lines) if (line) note(session.shell, line);
  return failed > 0 ? exitCode.unhealthy : exitCode.done;
}

/** git refuses another user's repository, because its hooks would run as the caller (git-config(1), safe.directory). Root never trusts one. */
async function trust(session: Session, repositories: readonly string[]): Promise<readonly string[]> {
  if (!session.isLocalUser || repositories.length === 0) return [];
  const setting = (...args: string[]) => runLocal(session, ['git', 'config', '--global', ...args]);
  // This fails while the setting has no value.
  const known = (await setting('--get-all', 'safe.directory').catch(() => '')).split('\n');
  const added = repositories.filter(path => !known.includes(path));
  for (const path of added) await setting('--add', 'safe.directory', path);
  return added;
}

async function add(
  session: Session,
  { user: members = [], quota, public: isPublic, dryRun }: Flags,
  name: string,
): Promise<number> {
  const code = await changeConfig(session, { dryRun, reinstate: [name, ...members] }, ({ projects }) => {
    if (projects.some(each => each.name === name))
      throw new CliError(exitCode.failed, `project ${name} already exists`, 'run "clusterctl project set"');
    return { projects: [...projects, { name, members, public: isPublic, ...quotaField(quota) }] };
  });
  if (!dryRun) note(session.shell, `Its users can use ${projectsFolder}/${name} from their next login on.`);
  return code;
}

function set(
  session: Session,
  { user = [], removeUser = [], quota, public: isPublic, dryRun }: Flags,
  name: string,
): Promise<number> {
  if (user.length + removeUser.length === 0 && quota === undefined && isPublic === undefined)
    throw usageError('no change was given', 'run "clusterctl project set --help"');
  return changeProject(session, { dryRun, reinstate: [name, ...user] }, name, ({ members, ...rest }) => [
    {
      ...rest,
      ...quotaField(quota),
      ...(isPublic !== undefined && { public: isPublic || undefined }),
      members: [...members, ...user].filter(each => !removeUser.includes(each)),
    },
  ]);
}

/** Replaces a project with the results of `edit`. */
function changeProject(
  session: Session,
  flags: ChangeFlags,
  name: string,
  edit: (project: Project) => Project[],
): Promise<number> {
  return changeConfig(session, flags, ({ projects }) => {
    if (!projects.some(each => each.name === name))
      throw new CliError(exitCode.notFound, `project ${name} not found`, 'run "clusterctl project list"');
    return { projects: projects.flatMap(each => (each.name === name ? edit(each) : each)) };
  });
}
