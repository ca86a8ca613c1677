// `clusterctl user access`: shows and changes who can use the cluster from their own computers.

import type { ClusterConfig } from '../../model/config.ts';
import { allListed } from '../../model/text.ts';
import { CliError, exitCode } from '../exit.ts';
import { moveTimeoutMsDefault } from '../limits.ts';
import { detailFormats, formats, type Noun, printList } from '../output.ts';
import { changeConfig, configOf } from '../settings.ts';
import { note } from '../shell.ts';
import { type Verb, wordFrom } from '../verb.ts';

const examples = `Examples:
  clusterctl user access grant ada@example.com administrator
  clusterctl user access grant '*@example.com' viewer      # everyone in this domain
  clusterctl user access grant tag:monitoring viewer       # a Prometheus server on the tailnet
  clusterctl user access allow 192.168.1.0/24              # without Tailscale: users sign in to the page
`;

type Entry = ClusterConfig['access'][number];

const entryNoun: Noun<Entry> = {
  columns: [
    { title: 'WHO', widthMin: 20, cell: ({ who }) => who },
    { title: 'ROLE', widthMin: 13, cell: ({ role }) => role },
    { title: 'ACCOUNT', cell: ({ account = '' }) => account },
  ],
};

/** Like the agent, ignores the case of A to Z only. */
const lowerCase = (who: string) => who.replace(/[A-Z]/g, letter => letter.toLowerCase());
const isSame = (a: string, b: string) => lowerCase(a) === lowerCase(b);

export function addAccess(program: Verb): void {
  const access = program
    .command('access')
    .description('Let people use the cluster from their own computers.')
    .addHelpText('before', examples);
  access.verb('list', 'List who has access over the tailnet.', formats).run(async session => {
    const { access: entries, pageNetworks } = (await configOf(session)).config;
    await printList(session, entryNoun, entries);
    if (pageNetworks.length > 0)
      note(session.shell, `Users may sign in to the page from ${allListed(pageNetworks)}.`);
    else if (entries.length === 0)
      note(
        session.shell,
        'No one has been granted access over the tailnet. The root user can run clusterctl on any machine of the cluster.',
      );
  });
  access
    .verb(
      'grant',
      'Grant a role to a Tailscale user, domain or tag. Viewers can see everything except secrets, operators can also drain machines and cancel jobs, and administrators can do everything.',
      detailFormats,
      moveTimeoutMsDefault,
    )
    .argument('<WHO>', 'login name such as ada@example.com, *@example.com, or a tag such as tag:monitoring')
    .argument('<ROLE>', 'viewer, operator or administrator')
    .option(
      '--account <USER>',
      "the person's account on the cluster machines, as which she may start notebooks, cancel jobs and read their output",
    )
    .option('--dry-run', 'show what would change, without changing anything', false)
    .run((session, { account, dryRun }, who: string, role: string) => {
      wordFrom('ROLE', role, ['viewer', 'operator', 'administrator']);
      const add = ({ access: entries }: ClusterConfig) => ({
        access: [
          ...entries.filter(each => !isSame(each.who, who)),
          // A new role must not take her own jobs and notebooks from her.
          { who, role, account: account ?? entries.find(each => isSame(each.who, who))?.account },
        ],
      });
      return changeConfig(session, { dryRun, reinstate: [who] }, add);
    });
  access
    .verb('revoke', 'Revoke access from a user, domain or tag.', detailFormats, moveTimeoutMsDefault)
    .argument('<WHO>', 'as shown by "clusterctl user access list"')
    .option('--dry-run', 'show what would change, without changing anything', false)
    .run((session, { dryRun }, who: string) => {
      const remove = ({ access: entries }: ClusterConfig) => {
        if (!entries.some(each => isSame(each.who, who)))
          throw new CliError(
            exitCode.notFound,
            `${who} is not on the access list`,
            'run "clusterctl user access list"',
          );
        return { access: entries.filter(each => !isSame(each.who, who)) };
      };
      return changeConfig(session, { dryRun }, remove);
    });
  addNetworks(access);
}

function addNetworks(access: Verb): void {
  const changing = (name: string, about: string) =>
    access
      .verb(name, about, detailFormats, moveTimeoutMsDefault)
      .argument('<NETWORK>', 'such as 192.168.1.0/24')
      .option('--dry-run', 'show what would change, without changing anything', false);
  changing(
    'allow',
    'Let users open the web page, notebooks and shared ports from a network. They sign in with "clusterctl user sign-in". Without Tailscale, the connection is not encrypted.',
  ).run((session, { dryRun }, network: string) =>
    changeConfig(session, { dryRun, reinstate: [network] }, ({ pageNetworks }) => ({
      pageNetworks: [...new Set([...pageNetworks, network])],
    })),
  );
  changing('disallow', 'Close the web page to a network again.').run((session, { dryRun }, network: string) =>
    changeConfig(session, { dryRun }, ({ pageNetworks }) => {
      if (!pageNetworks.includes(network))
        throw new CliError(
          exitCode.notFound,
          `${network} is not allowed`,
          'run "clusterctl user access list"',
        );
      return { pageNetworks: pageNetworks.filter(each => each !== network) };
    }),
  );
}
