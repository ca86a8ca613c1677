// `clusterctl project`: folders in /cluster/projects that several users share. Projects are part of the configuration.

import type { ClusterConfig } from '../../model/config.ts';
import { projectsFolder } from '../../model/folders.ts';
import { CliError, exitCode, usageError } from '../exit.ts';
import { homeTimeoutMsDefault } from '../limits.ts';
import { detailFormats, formats, type Noun, printList } from '../output.ts';
import { quotaField, quotaOption } from '../quota.ts';
import { changeConfig, configOf } from '../settings.ts';
import { note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

const examples = `Examples:
  clusterctl project add vision --member ada bob   # create /cluster/projects/vision
  clusterctl project set vision --member cem --remove-member bob
  clusterctl project list
`;

type Project = ClusterConfig['projects'][number];

interface Flags {
  readonly member?: readonly string[];
  readonly removeMember?: readonly string[];
  readonly quota?: string;
  readonly dryRun: boolean;
}

const projectNoun: Noun<Project> = {
  columns: [
    { title: 'NAME', widthMin: 8, cell: ({ name }) => name },
    { title: 'FOLDER', cell: ({ name }) => `${projectsFolder}/${name}` },
    { title: 'MEMBERS', cell: ({ members }) => members.join(',') },
    { title: 'QUOTA', cell: ({ quota = '' }) => quota },
  ],
};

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
  change('add', `Create a folder in ${projectsFolder}, and a group for its members.`)
    .option('--member <USER...>', 'users who can change the files')
    .option(...quotaOption)
    .run(add);
  change('set', "Change a project's members and its quota.")
    .option('--member <USER...>', 'users to add')
    .option('--remove-member <USER...>', 'users to remove')
    .option(...quotaOption)
    .run(set);
  change('remove', 'Remove all members from a project. Keeps its folder and its files.').run(
    (session, { dryRun }, name: string) => changeProject(session, dryRun, name, () => []),
  );
}

async function add(
  session: Session,
  { member: members = [], quota, dryRun }: Flags,
  name: string,
): Promise<number> {
  const code = await changeConfig(session, { dryRun }, ({ projects }) => {
    if (projects.some(each => each.name === name))
      throw new CliError(exitCode.failed, `project ${name} already exists`, 'run "clusterctl project set"');
    return { projects: [...projects, { name, members, ...quotaField(quota) }] };
  });
  if (!dryRun) note(session.shell, `The members can use ${projectsFolder}/${name} from their next login on.`);
  return code;
}

function set(
  session: Session,
  { member = [], removeMember = [], quota, dryRun }: Flags,
  name: string,
): Promise<number> {
  if (member.length + removeMember.length === 0 && quota === undefined)
    throw usageError('no change was given', 'run "clusterctl project set --help"');
  return changeProject(session, dryRun, name, ({ members, ...rest }) => [
    {
      ...rest,
      ...quotaField(quota),
      members: [...members, ...member].filter(each => !removeMember.includes(each)),
    },
  ]);
}

/** Replaces a project with the results of `edit`. */
function changeProject(
  session: Session,
  dryRun: boolean,
  name: string,
  edit: (project: Project) => Project[],
): Promise<number> {
  return changeConfig(session, { dryRun }, ({ projects }) => {
    if (!projects.some(each => each.name === name))
      throw new CliError(exitCode.notFound, `project ${name} not found`, 'run "clusterctl project list"');
    return { projects: projects.flatMap(each => (each.name === name ? edit(each) : each)) };
  });
}
