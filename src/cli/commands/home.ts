// `clusterctl home`: chooses where the home folders of all members are stored.
import { homeTimeoutMsDefault } from '../limits.ts';
import { detailFormats } from '../output.ts';
import { changeSettings } from '../settings.ts';
import type { Verb } from '../verb.ts';

const examples = `Examples:
  clusterctl home set replicated          # keep copies on three members
  clusterctl home set fs1:/export/home    # use an NFS server
  clusterctl service show home            # show the copies and the free space
`;

export function addHome(program: Verb): void {
  program
    .command('home')
    .description('Share home folders across all members.')
    .addHelpText('before', examples)
    .verb(
      'set',
      'Choose where the home folders are stored. All members mount them at /home, hiding any existing files there.',
      detailFormats,
      homeTimeoutMsDefault,
    )
    .argument(
      '<STORAGE>',
      'replicated (copies on three members), SERVER:/PATH (an NFS server), or none (each member has its own home folders)',
    )
    .option('--dry-run', 'show what would change, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run((session, { dryRun, yes }, storage: string) =>
      changeSettings(session, 'home', () => ({ storage }), { dryRun, yes }),
    );
}
