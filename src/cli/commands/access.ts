// `clusterctl access`: shows and changes who can access the cluster remotely over the tailnet.
import { CliError, exitCode } from '../exit.ts';
import { moveTimeoutMsDefault } from '../limits.ts';
import { detailFormats, formats, type Noun, printList } from '../output.ts';
import { changeSettings, settingsOf } from '../settings.ts';
import { note } from '../shell.ts';
import { type Verb, wordFrom } from '../verb.ts';

const examples = `Examples:
  clusterctl access grant ada@example.com administrator
  clusterctl access grant '*@example.com' viewer      # everyone in this domain
  clusterctl access grant tag:monitoring viewer       # a Prometheus server on the tailnet
`;

interface Entry {
  readonly who: string;
  readonly role: string;
  readonly account?: string;
}

interface Settings {
  readonly entries: readonly Entry[];
}

const entryNoun: Noun<Entry> = {
  columns: [
    { title: 'WHO', widthMin: 20, cell: ({ who }) => who },
    { title: 'ROLE', widthMin: 13, cell: ({ role }) => role },
    { title: 'ACCOUNT', cell: ({ account = '' }) => account },
  ],
};

/** Login names are not case-sensitive. */
/** Like the agent, ignores the case of A to Z only. */
const lowerCase = (who: string) => who.replace(/[A-Z]/g, letter => letter.toLowerCase());
const isSame = (a: string, b: string) => lowerCase(a) === lowerCase(b);

export function addAccess(program: Verb): void {
  const access = program
    .command('access')
    .description('Let people use the cluster from their own computers over the tailnet.')
    .addHelpText('before', examples);
  access.verb('list', 'List who has access over the tailnet.', formats).run(async session => {
    const { entries } = await settingsOf<Settings>(session, 'access');
    await printList(session, entryNoun, entries);
    if (entries.length === 0)
      note(
        session.shell,
        'No one has been granted access over the tailnet. The root user can run clusterctl on any member.',
      );
  });
  access
    .verb(
      'grant',
      'Grant a role to a Tailscale user, domain or tag. Viewers can see everything except secrets, operators can also drain members and cancel jobs, and administrators can do everything.',
      detailFormats,
      moveTimeoutMsDefault,
    )
    .argument('<WHO>', 'login name such as ada@example.com, *@example.com, or a tag such as tag:monitoring')
    .argument('<ROLE>', 'viewer, operator or administrator')
    .option(
      '--account <USER>',
      "the person's account on the cluster machines, which lets them cancel their own jobs",
    )
    .option('--dry-run', 'show what would change, without changing anything', false)
    .run((session, { account, dryRun }, who: string, role: string) => {
      wordFrom('ROLE', role, ['viewer', 'operator', 'administrator']);
      const add = ({ entries }: Settings) => ({
        entries: [...entries.filter(each => !isSame(each.who, who)), { who, role, account }],
      });
      return changeSettings(session, 'access', add, { dryRun, yes: true });
    });
  access
    .verb('revoke', 'Revoke access from a user, domain or tag.', detailFormats, moveTimeoutMsDefault)
    .argument('<WHO>', 'as shown by "clusterctl access list"')
    .option('--dry-run', 'show what would change, without changing anything', false)
    .run((session, { dryRun }, who: string) => {
      const remove = ({ entries }: Settings) => {
        if (!entries.some(each => isSame(each.who, who)))
          throw new CliError(
            exitCode.notFound,
            `${who} is not on the access list`,
            'run "clusterctl access list"',
          );
        return { entries: entries.filter(each => !isSame(each.who, who)) };
      };
      return changeSettings(session, 'access', remove, { dryRun, yes: true });
    });
}
