// `clusterctl home data`: large folders of a member or a NAS that appear on all members. They are part of the configuration.
import type { DataFolder__Output } from '../../api/gen/clusteros/v1/DataFolder.ts';
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import { dataFolder } from '../../model/folders.ts';
import { allListed, sizeText, someOf } from '../../model/text.ts';
import { CliError, exitCode } from '../exit.ts';
import { homeTimeoutMsDefault } from '../limits.ts';
import { detailFormats, formats, type Noun, printList } from '../output.ts';
import { changeConfig } from '../settings.ts';
import { plain } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

const examples = `Examples:
  clusterctl home data add images atlas:/mnt/raid        # a folder of the machine atlas
  clusterctl home data add scans nas:/scans --read-only  # an export of an NFS server
  clusterctl home data list
  clusterctl home data remove images
`;

const jobsNamedMax = 20;

export const dataNoun: Noun<DataFolder__Output> = {
  columns: [
    { title: 'DATA FOLDER', cell: ({ path }) => path },
    { title: 'SOURCE', cell: ({ source }) => source },
    { title: 'ACCESS', cell: ({ readOnly }) => (readOnly ? 'read-only' : 'read-write') },
    { title: 'SIZE', cell: ({ isAvailable, sizeBytes }) => (isAvailable ? sizeText(sizeBytes) : '') },
    {
      title: 'FREE',
      cell: ({ isAvailable, freeBytes }) => (isAvailable ? sizeText(freeBytes) : 'no response'),
    },
  ],
};

export function addData(home: Verb): void {
  const data = home
    .command('data')
    .description(
      `Show a large folder of a machine or a NAS on all machines, in ${dataFolder}. It is in no backup.`,
    )
    .addHelpText('before', examples);
  data
    .verb('list', 'List the data folders, and the room on their disks.', formats)
    .run(async session => printList(session, dataNoun, (await session.client.getWorkload()).dataFolders));
  const change = (name: string, about: string) =>
    data
      .verb(name, about, detailFormats, homeTimeoutMsDefault)
      .argument('<NAME>', `name of the folder in ${dataFolder}`)
      .option('--dry-run', 'show what would change, without changing anything', false)
      .option('--yes', 'do not ask for confirmation', false);
  change('add', 'Mount a folder on all present and future machines. Changes none of its files.')
    .argument(
      '<SOURCE>',
      'MACHINE:/PATH (a folder of a machine) or SERVER:/PATH (an export of an NFS server)',
    )
    .option('--read-only', 'let nobody change the files through this folder', false)
    .run(add);
  change('remove', 'Unmount a folder on all machines. Its files stay where they are.').run(remove);
}

interface Flags {
  readonly dryRun: boolean;
  readonly yes: boolean;
}

function add(
  session: Session,
  { dryRun, yes, readOnly }: Flags & { readonly readOnly: boolean },
  name: string,
  given: string,
): Promise<number> {
  const source = given.replace(/(?<=:\/.*[^/])\/+$/, '');
  return changeConfig(session, { dryRun, yes }, ({ data }) => {
    const present = data.find(each => each.name === name);
    if (present && present.source !== source)
      throw new CliError(
        exitCode.failed,
        `${dataFolder}/${name} already shows ${present.source}`,
        `choose another name, or run "clusterctl home data remove ${name}"`,
      );
    const folder = { name, source, readOnly };
    return { data: present ? data.map(each => (each === present ? folder : each)) : [...data, folder] };
  });
}

function remove(session: Session, { dryRun, yes }: Flags, given: string): Promise<number> {
  const name = given.replace(`${dataFolder}/`, '');
  return changeConfig(session, { dryRun, yes }, ({ data }) => {
    if (!data.some(each => each.name === name))
      throw new CliError(
        exitCode.notFound,
        `data folder ${name} not found`,
        'run "clusterctl home data list"',
      );
    return { data: data.filter(each => each.name !== name) };
  });
}

/**
 * Says who must wait while the member is off; empty if it has no data folder. Any running job may open a file there at any time, so all of
 * them are named.
 */
export async function dataOutageText(
  { client }: Session,
  { name, dataFolders }: Member__Output,
): Promise<string> {
  if (dataFolders.length === 0) return '';
  const { jobs, isShortened, problems } = await client.getWorkload();
  const running = jobs.filter(({ state, nodes }) => state !== 'PENDING' && nodes !== name);
  const named = someOf(
    running.map(({ id, user, nodes }) => `${id} (${user} on ${nodes})`),
    { shownMax: jobsNamedMax },
  );
  const isUnsure = isShortened || problems.some(each => each.startsWith('slurm'));
  const sentences = [
    `While ${name} is off, programs that use ${allListed(dataFolders, 'or')} wait, and their time limits run on.`,
    running.length > 0 && `These jobs may be among them: ${named}.`,
    running.length === 0 && !isUnsure && 'No job is running on the other machines.',
    isUnsure && 'Run "squeue" to see all jobs.',
  ];
  return plain(sentences.filter(Boolean).join(' '));
}
