// `clusterctl package`: changes and shows the Debian packages and the apt sources of all members.
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import { CliError, exitCode, usageError } from '../exit.ts';
import { readInput } from '../files.ts';
import { detailFormats, formats, isTable, printList, tableText } from '../output.ts';
import { type ChangeFlags, changeSettings, settingsOf } from '../settings.ts';
import { hint } from '../shell.ts';
import { collected, type Session, tagsFrom, type Verb } from '../verb.ts';

const service = 'packages';
/** The members continue after this time. Only the command stops waiting. */
export const installTimeoutMs = 600_000;

const examples = `Examples:
  clusterctl package add r-base htop
  clusterctl package add nvtop --tag gpu=yes
  clusterctl package source add cran https://cloud.r-project.org/bin/linux/debian trixie-cran40/ --key cran.asc
  clusterctl package list
`;

interface Entry {
  readonly name: string;
  readonly tags: Readonly<Record<string, string>>;
}
interface Source {
  readonly name: string;
  readonly url: string;
  readonly suite: string;
}
interface Settings {
  readonly packages: readonly Entry[];
  readonly sources: readonly Source[];
}
type Flags = ChangeFlags & { readonly tag?: readonly string[] };

export function addPackage(program: Verb): void {
  const noun = program
    .command('package')
    .description('Install Debian packages on all present and future members.')
    .addHelpText('before', examples);
  const changing = (parent: Verb, name: string, about: string) =>
    parent
      .verb(name, about, detailFormats, installTimeoutMs)
      .option('--dry-run', 'check and show the changes, without applying them', false)
      .option('--yes', 'do not ask for confirmation', false);
  changing(noun, 'add', 'Install packages on all present and future members.')
    .argument('<NAME...>', 'names of Debian packages')
    .option('--tag <KEY=VALUE>', 'install only on members with this tag; repeatable', collected)
    .run(addPackages);
  changing(
    noun,
    'remove',
    'Remove packages from the list, and from the members where ClusterOS installed them.',
  )
    .argument('<NAME...>', 'names of Debian packages')
    .option('--tag <KEY=VALUE>', 'remove only the entry with this tag; repeatable', collected)
    .run(removePackages);
  noun.verb('list', 'List the packages, and show whether each member has them.', formats).run(list);
  const source = noun.command('source').description('Add, remove and list apt sources.');
  changing(
    source,
    'add',
    'Add an apt source to all members. Its owner can then run programs as root on them.',
  )
    .argument('<NAME>', 'a name of your choice')
    .argument('<URL>', 'address of the repository')
    .argument('<SUITE>', 'such as trixie, or ./ for a flat repository')
    .argument('[COMPONENT...]', 'such as main')
    .requiredOption('--key <FILE>', 'public key of the repository')
    .run(
      async (
        session,
        flags: Flags & { key: string },
        name: string,
        url: string,
        suite: string,
        components: string[],
      ) => {
        const key = await readInput(flags.key);
        if (key.includes('PRIVATE KEY'))
          throw usageError(`${flags.key} contains a private key`, 'use the public key');
        const added = { name, url, suite, components, key: key.toString('base64') };
        return change(session, flags, ({ sources }) => ({
          sources: [...sources.filter(each => each.name !== name), added],
        }));
      },
    );
  changing(source, 'remove', 'Remove an apt source from all members. Its packages stay installed.')
    .argument('<NAME>', 'name of the source')
    .run((session, flags: Flags, name: string) =>
      change(session, flags, ({ sources }) => {
        if (!sources.some(each => each.name === name)) throw notListed(name, 'package source list');
        return { sources: sources.filter(each => each.name !== name) };
      }),
    );
  source.verb('list', 'List the apt sources that were added.', formats).run(async session => {
    const columns = (['name', 'url', 'suite'] as const).map(key => ({
      title: key.toUpperCase(),
      cell: (row: Source) => row[key],
    }));
    await printList(session, { columns }, (await settingsOf<Settings>(session, service)).sources);
  });
}

const notListed = (name: string, command: string) =>
  new CliError(exitCode.notFound, `${name} is not on the list`, `run "clusterctl ${command}"`);

export const tagsText = (tags: Entry['tags']) =>
  Object.entries(tags)
    .map(pair => pair.join('='))
    .sort()
    .join(',');

/** Adds packages without asking, because the agent refuses any change that could do harm. */
export function addPackages(session: Session, flags: Flags, names: readonly string[]): Promise<number> {
  const tags = tagsFrom(flags.tag);
  return change(session, { ...flags, yes: true }, ({ packages }) => {
    const isNew = (name: string) =>
      !packages.some(each => each.name === name && tagsText(each.tags) === tagsText(tags));
    return { packages: [...packages, ...[...new Set(names)].filter(isNew).map(name => ({ name, tags }))] };
  });
}

function removePackages(session: Session, flags: Flags, names: readonly string[]): Promise<number> {
  const isMeant = ({ name, tags }: Entry) =>
    names.includes(name) && (!flags.tag || tagsText(tags) === tagsText(tagsFrom(flags.tag)));
  return change(session, flags, ({ packages }) => {
    const unknown = names.find(name => !packages.some(each => each.name === name && isMeant(each)));
    if (unknown !== undefined) throw notListed(unknown, 'package list');
    return { packages: packages.filter(each => !isMeant(each)) };
  });
}

export async function change(
  session: Session,
  flags: Flags,
  edit: (settings: Settings) => object,
): Promise<number> {
  const edited = (settings: Settings) => ({ ...settings, ...edit(settings) });
  const code = await changeSettings(session, service, edited, { ...flags, showsResults: true });
  return flags.dryRun ? code : (await printResults(session)) || code;
}

async function list(session: Session): Promise<number> {
  const { packages } = await settingsOf<Settings>(session, service);
  const columns = [
    { title: 'PACKAGE', cell: ({ name }: Entry) => name },
    { title: 'MEMBERS', cell: ({ tags }: Entry) => tagsText(tags) || 'all' },
  ];
  await printList(session, { columns }, packages);
  return packages.length === 0 ? exitCode.done : printResults(session);
}

function resultOf({ name, state, services }: Member__Output) {
  if (state === 'dead' || state === 'left')
    return { name, state: 'offline', detail: 'catches up when it returns' };
  const report = services.find(each => each.service === service);
  return { name, state: report?.state ?? 'starting', detail: report?.detail ?? '' };
}

/** Prints one line for each member. Returns exit code 6 if a member has failed. */
async function printResults(session: Session): Promise<number> {
  const rows = (await session.client.members()).members.filter(({ admitted }) => admitted).map(resultOf);
  const table = tableText<(typeof rows)[number]>([
    { title: 'MEMBER', cell: ({ name }) => name },
    { title: 'STATE', cell: ({ state }) => state },
    { title: 'MESSAGE', cell: ({ detail }) => detail },
  ]);
  session.shell[isTable(session) && session.header ? 'stdout' : 'stderr'].write(`\n${table(rows)}`);
  if (rows.every(({ state }) => state !== 'failing')) return exitCode.done;
  hint(
    session.shell,
    'the members keep trying, and still run jobs. Run "clusterctl package list" to see their state',
  );
  return exitCode.unhealthy;
}
