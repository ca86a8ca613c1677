// `clusterctl home`: chooses where /cluster is stored, shows how full it is, and repairs it.

import { resolve } from 'node:path';
import type { HomeFolder__Output } from '../../api/gen/clusteros/v1/HomeFolder.ts';
import { sizeText } from '../../api/text.ts';
import { usageError } from '../exit.ts';
import { followOperation } from '../follow.ts';
import { homeTimeoutMsDefault } from '../limits.ts';
import { detailFormats, formats, isTable, type Noun, print, printList } from '../output.ts';
import { withProgress } from '../progress.ts';
import { changeConfig } from '../settings.ts';
import { confirm, confirmEffects, note, plain } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { memberNamed } from './members.ts';

const examples = `Examples:
  clusterctl home set replicated          # keep copies on three members
  clusterctl home set fs1:/export/lab     # use an NFS server
  clusterctl service show home            # show the copies and the free space
  clusterctl home usage                   # show who uses the space
  clusterctl home use-disk atlas /dev/sdb # give the copy on atlas a disk of its own
`;

export function addHome(program: Verb): void {
  const home = program
    .command('home')
    .description('Share /cluster, with the home folders and the projects, between the members.')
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
      'replicated (copies on three members), SERVER:/PATH (an NFS server), or none (each member has its own home folders)',
    )
    .option('--no-move', 'leave the files in the old storage, for example because it is lost')
    .option('--dry-run', 'show what would change, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run((session, { dryRun, yes, move }, storage: string) =>
      changeConfig(session, { dryRun, yes }, () => ({ home: { storage, moveFiles: move } })),
    );
  home
    .verb(
      'repair',
      'Repair files and folders whose copies contradict each other. Keeps all versions.',
      detailFormats,
      homeTimeoutMsDefault,
    )
    .argument('[PATH]', 'a folder to examine, besides those that are known to be damaged')
    .option('--dry-run', 'list what is damaged, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run(repair);
  home
    .verb(
      'relocate',
      'Move the replicated folders to the members that can keep the most copies.',
      detailFormats,
    )
    .option('--dry-run', 'show what would happen, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run(relocate);
  home
    .verb(
      'usage',
      'Show the size of the replicated home folders, and who uses the most space.',
      formats,
      homeTimeoutMsDefault,
    )
    .run(usage);
  home
    .verb(
      'use-disk',
      "Format an empty disk, and move a member's copy of the home folders there.",
      detailFormats,
      homeTimeoutMsDefault,
    )
    .argument('<NAME>', 'name or ID of the member')
    .argument('<DISK>', 'the disk on that member, such as /dev/sdb')
    .option('--force', 'move the copy even if the cluster cannot spare it meanwhile', false)
    .option('--dry-run', 'show what would change, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run(useDisk);
}

async function relocate(
  session: Session,
  { dryRun, yes }: { readonly dryRun: boolean; readonly yes: boolean },
): Promise<void> {
  const { client, shell } = session;
  const { effects } = await client.relocateHome({ dryRun: true });
  if (!(await confirmEffects(shell, effects, 'relocate', { dryRun, yes }))) return;
  const { operation } = await client.relocateHome({});
  await followOperation(session, operation);
  await print(
    session,
    { operation },
    'The shared folders have moved. "clusterctl events" says where the originals are.\n',
  );
}

async function usage(session: Session): Promise<void> {
  const asked = session.client.getHomeUsage();
  const result = await withProgress(session, asked, async () => 'measuring the home folders');
  const { usedBytes, freeBytes, folders } = result;
  const sizeBytes = usedBytes + freeBytes;
  const share = (bytes: number) => `${Math.round((100 * bytes) / Math.max(1, sizeBytes))} %`;
  const noun: Noun<HomeFolder__Output> = {
    columns: [
      { title: 'FOLDER', widthMin: 12, cell: ({ name }) => name },
      { title: 'SIZE', widthMin: 10, cell: ({ bytes }) => sizeText(bytes) },
      { title: 'SHARE', cell: ({ bytes }) => share(bytes) },
    ],
  };
  await printList(session, noun, folders, { sizeBytes, usedBytes, freeBytes, folders });
  if (isTable(session))
    note(
      session.shell,
      `${sizeText(usedBytes)} of ${sizeText(sizeBytes)} used (${share(usedBytes)}), ${sizeText(freeBytes)} free.`,
    );
}

async function repair(
  session: Session,
  { dryRun, yes }: { readonly dryRun: boolean; readonly yes: boolean },
  given: string | undefined,
): Promise<void> {
  const { client, shell } = session;
  const path = given === undefined ? '' : resolve(given);
  const ask = (isPreview: boolean) =>
    withProgress(session, client.repairHome({ path, dryRun: isPreview }), async () => 'comparing the copies');
  const lines = (paths: readonly string[]) => paths.map(each => `${plain(each)}\n`).join('');
  if (dryRun || !yes) {
    const { paths } = await ask(true);
    if (paths.length === 0 || dryRun) await print(session, { paths }, lines(paths));
    if (paths.length === 0 || dryRun)
      return note(shell, paths.length === 0 ? nothingDamaged : 'Nothing was changed.');
    await confirm(
      shell,
      `${lines(paths)}These will disappear for a moment, and come back with all their versions.`,
      'repair',
      yes,
    );
  }
  const { paths, operation } = await ask(false);
  if (operation !== 0) await followOperation(session, operation);
  await print(session, { paths, operation }, lines(paths));
  note(
    shell,
    operation === 0
      ? nothingDamaged
      : 'These are repaired. Where the copies had different files, the older one is now NAME.conflict-N.',
  );
}

const nothingDamaged =
  'No damaged file was found. If "clusterctl status" still warns, the copies are catching up.';

async function useDisk(
  session: Session,
  { force, dryRun, yes }: { readonly force: boolean; readonly dryRun: boolean; readonly yes: boolean },
  wanted: string,
  path: string,
): Promise<void> {
  const { client, shell } = session;
  const { id, name } = memberNamed((await client.listMembers()).members, wanted);
  const checked = client.checkDisk({ member: id, path });
  const { disk, hasCopy, disruption } = await withProgress(
    session,
    checked,
    async () => 'measuring the home folders',
  );
  const then = hasCopy
    ? 'and move its copy of the home folders there. The copy is offline while the last changes are moved'
    : `for the home folders. ${name} has no copy now, and will use the disk if it gets one`;
  const what = plain(
    `This will format ${disk} on ${name} ${then}.${disruption && ` Meanwhile, ${disruption}.`}`,
  );
  if (dryRun) {
    shell.stdout.write(`${what}\n`);
    return note(shell, 'Nothing was changed.');
  }
  if (disruption && !force)
    throw usageError(`while the copy on ${name} is offline, ${disruption}`, 'to move it anyway, add --force');
  await confirm(shell, what, name, yes);
  const { operation } = await client.moveDisk({ member: id, path, force });
  note(
    shell,
    `The move has started, and continues if you press Ctrl-C. Its log is /run/clusteros/home-disk.log on ${name}.`,
  );
  await followOperation(session, operation, {
    live: async step => (step === 'move' ? (await client.getDiskMove({ member: id })).text : ''),
  });
  await print(session, { id, name, disk }, `${name} now keeps the home folders on ${path}.\n`);
}
