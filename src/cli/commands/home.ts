// `clusterctl home`: chooses where /cluster is stored, and shows how full it is.

import type { HomeFolder__Output } from '../../api/gen/clusteros/v1/HomeFolder.ts';
import { sizeText } from '../../model/text.ts';
import { exitCode } from '../exit.ts';
import { followOperation } from '../follow.ts';
import { homeTimeoutMsDefault } from '../limits.ts';
import { detailFormats, formats, isTable, type Noun, print, printList } from '../output.ts';
import { withProgress } from '../progress.ts';
import { changeConfig, configOf } from '../settings.ts';
import { confirm, note, plain } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { useCopy, verify } from './home-copies.ts';
import { addData, dataNoun } from './home-data.ts';
import { repair } from './home-repair.ts';
import { memberNamed } from './members.ts';

const examples = `Examples:
  clusterctl home set replicated          # keep copies on two machines
  clusterctl home set fs1:/export/lab     # use an NFS server
  clusterctl home set /lustre/lab         # use a file system that all machines have mounted
  clusterctl service show home            # show the copies and the free space
  clusterctl home usage                   # show who uses the space
  clusterctl home use-disk atlas /dev/sdb # put a copy on a disk of atlas
  clusterctl home data add images atlas:/mnt/raid   # show a large disk on all machines
  clusterctl home verify                  # compare the two copies
`;

export function addHome(program: Verb): void {
  const home = program
    .command('home')
    .description('Share the home folders, the projects and large data sets between the machines.')
    .addHelpText('before', examples);
  home
    .verb(
      'set',
      "Choose where /cluster is stored, and move everybody's files there.",
      detailFormats,
      homeTimeoutMsDefault,
    )
    .argument(
      '<STORAGE>',
      'replicated (copies on two machines), SERVER:/PATH (an NFS server), /PATH (a file system that all machines have mounted), or none (each machine has its own home folders)',
    )
    .option('--no-move', 'leave the files in the old storage, for example because it is lost')
    .option('--dry-run', 'show what would change, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run((session, { dryRun, yes, move }, storage: string) =>
      changeConfig(session, { dryRun, yes }, () => ({
        home: { storage: storage.replace(/^(\/.*[^/])\/+$/, '$1'), moveFiles: move },
      })),
    );
  home
    .verb(
      'usage',
      'Show who uses the space in the replicated home folders, and the room in the data folders.',
      formats,
      homeTimeoutMsDefault,
    )
    .run(usage);
  home
    .verb(
      'use-disk',
      'Format an empty disk, and move a copy of the shared folders there.',
      detailFormats,
      homeTimeoutMsDefault,
    )
    .argument('<NAME>', 'name or ID of the machine')
    .argument('<DISK>', 'the disk on that machine, such as /dev/sdb')
    .option('--dry-run', 'show what would change, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run(useDisk);
  home
    .verb(
      'use-copy',
      "Serve the shared folders from one machine's copy, although it may lack the last changes.",
      detailFormats,
      homeTimeoutMsDefault,
    )
    .argument('<NAME>', 'name or ID of the machine')
    .option('--dry-run', 'show what would be lost, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run(useCopy);
  home
    .verb('verify', 'Compare the two copies of the shared folders now.', detailFormats, homeTimeoutMsDefault)
    .run(verify);
  home
    .verb(
      'repair',
      'Repair the file system of the shared folders. First saves its present state.',
      detailFormats,
      homeTimeoutMsDefault,
    )
    .option('--zero-log', "give up the last changes if XFS's log cannot be replayed", false)
    .option('--dry-run', 'show the damage and the plan, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run(repair);
  addData(home);
}

async function usage(session: Session): Promise<number> {
  const asked = session.client.getHomeUsage();
  const result = await withProgress(session, asked, async () => 'measuring the home folders');
  const { usedBytes, freeBytes, growthBytes, folders, dataFolders, problem } = result;
  const sizeBytes = usedBytes + freeBytes + growthBytes;
  const growth = growthBytes > 0 ? ` now; ${sizeText(growthBytes)} can be added as the folders fill` : '';
  const share = (bytes: number) => `${Math.round((100 * bytes) / Math.max(1, sizeBytes))} %`;
  const noun: Noun<HomeFolder__Output> = {
    columns: [
      { title: 'FOLDER', widthMin: 12, cell: ({ name }) => name },
      { title: 'SIZE', widthMin: 10, cell: ({ bytes }) => sizeText(bytes) },
      { title: 'QUOTA', widthMin: 10, cell: ({ quotaBytes }) => (quotaBytes ? sizeText(quotaBytes) : '') },
      { title: 'SHARE', cell: ({ bytes }) => share(bytes) },
    ],
  };
  const all = { sizeBytes, usedBytes, freeBytes, growthBytes, folders, dataFolders };
  if (sizeBytes > 0 || !isTable(session)) await printList(session, noun, folders, all);
  if (isTable(session) && sizeBytes > 0)
    note(
      session.shell,
      `${sizeText(usedBytes)} of ${sizeText(sizeBytes)} used (${share(usedBytes)}), ${sizeText(freeBytes)} free${growth}.`,
    );
  if (isTable(session) && dataFolders.length > 0) {
    if (sizeBytes > 0) session.shell.stdout.write('\n');
    await printList(session, dataNoun, dataFolders);
  }
  if (problem) note(session.shell, `The home folders were not measured: ${plain(problem)}.`);
  return problem ? exitCode.unhealthy : exitCode.done;
}

async function useDisk(
  session: Session,
  { dryRun, yes }: { readonly dryRun: boolean; readonly yes: boolean },
  wanted: string,
  path: string,
): Promise<void> {
  const { client, shell } = session;
  const { id, name } = memberNamed((await client.listMembers()).members, wanted);
  const { disk } = await client.checkDisk({ member: id, path });
  const what = plain(
    `This will format ${disk} on ${name}, and move a copy of the shared folders there. Jobs keep running.`,
  );
  if (dryRun) {
    shell.stdout.write(`${what}\n`);
    return note(shell, 'Nothing was changed.');
  }
  await confirm(shell, what, name, yes);
  const { operation } = await client.moveDisk({ member: id, path });
  note(shell, 'The move has started, and continues if you press Ctrl-C.');
  await followOperation(session, operation);
  const text =
    (await configOf(session)).config.home.storage === 'replicated'
      ? `${name} now keeps the shared folders on ${path}.`
      : `${name} will use ${path} after "clusterctl home set replicated".`;
  await print(session, { id, name, disk }, `${text}\n`);
}
