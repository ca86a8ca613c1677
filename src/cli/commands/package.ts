// `clusterctl package`: changes and shows the Debian packages and the apt sources of all members.
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import type { Package__Output } from '../../api/gen/clusteros/v1/Package.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { CliError, exitCode, usageError } from '../exit.ts';
import { readInput } from '../files.ts';
import { installTimeoutMs } from '../limits.ts';
import { detailFormats, formats, isTable, printList, tableText } from '../output.ts';
import type { ChangeFlags } from '../settings.ts';
import { applyChange, changeConfig, configOf } from '../settings.ts';
import { hint } from '../shell.ts';
import { collected, type Session, tagsFrom, type Verb } from '../verb.ts';

const service = 'packages';

const examples = `Examples:
  clusterctl package add r-base htop
  clusterctl package add nvtop --tag gpu=yes
  clusterctl package source add cran https://cloud.r-project.org/bin/linux/debian trixie-cran40/ --key cran.asc
  clusterctl package list
`;

type Flags = ChangeFlags & { readonly tag?: readonly string[] };

export function addPackage(program: Verb): void {
  const noun = program
    .command('package')
    .description('Install Debian packages on all present and future machines.')
    .addHelpText('before', examples);
  const changing = (parent: Verb, name: string, about: string) =>
    parent
      .verb(name, about, detailFormats, installTimeoutMs)
      .option('--dry-run', 'check and show the changes, without applying them', false)
      .option('--yes', 'do not ask for confirmation', false);
  changing(noun, 'add', 'Install packages on all present and future machines.')
    .argument('<NAME...>', 'names of Debian packages')
    .option('--tag <KEY=VALUE>', 'install only on machines with this tag; repeatable', collected)
    .run(addPackages);
  changing(
    noun,
    'remove',
    'Remove packages from the list, and from the machines where ClusterOS installed them.',
  )
    .argument('<NAME...>', 'names of Debian packages')
    .option('--tag <KEY=VALUE>', 'remove only the entry with this tag; repeatable', collected)
    .run(removePackages);
  noun.verb('list', 'List the packages, and show whether each machine has them.', formats).run(list);
  const source = noun.command('source').description('Add, remove and list apt sources.');
  changing(
    source,
    'add',
    'Add an apt source to all machines. Its owner can then run programs as root on them.',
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
        return change(session, { ...flags, reinstate: [name] }, ({ aptSources: sources }) => ({
          aptSources: [...sources.filter(each => each.name !== name), added],
        }));
      },
    );
  changing(source, 'remove', 'Remove an apt source from all machines. Its packages stay installed.')
    .argument('<NAME>', 'name of the source')
    .run((session, flags: Flags, name: string) =>
      change(session, flags, ({ aptSources: sources }) => {
        if (!sources.some(each => each.name === name)) throw notListed(name, 'package source list');
        return { aptSources: sources.filter(each => each.name !== name) };
      }),
    );
  source.verb('list', 'List the apt sources that were added.', formats).run(async session => {
    const columns = (['name', 'url', 'suite'] as const).map(key => ({
      title: key.toUpperCase(),
      cell: (row: ClusterConfig['aptSources'][number]) => row[key],
    }));
    await printList(session, { columns }, (await configOf(session)).config.aptSources);
  });
}

const notListed = (name: string, command: string) =>
  new CliError(exitCode.notFound, `${name} is not on the list`, `run "clusterctl ${command}"`);

export const tagsText = (tags: object) =>
  Object.entries(tags)
    .map(pair => pair.join('='))
    .sort()
    .join(',');

export function addPackages(session: Session, flags: Flags, names: readonly string[]): Promise<number> {
  const request = { names, tags: tagsFrom(flags.tag) };
  return withResults(
    session,
    flags,
    applyChange(session, { ...flags, showsResults: true }, options =>
      session.client.addPackages({ ...request, ...options }),
    ),
  );
}

function removePackages(session: Session, flags: Flags, names: readonly string[]): Promise<number> {
  const request = { names, tags: tagsFrom(flags.tag) };
  return withResults(
    session,
    flags,
    applyChange(session, { ...flags, showsResults: true }, options =>
      session.client.removePackages({ ...request, ...options }),
    ),
  );
}

export const change = (session: Session, flags: Flags, edit: Parameters<typeof changeConfig>[2]) =>
  withResults(session, flags, changeConfig(session, { ...flags, showsResults: true }, edit));

async function withResults(session: Session, { dryRun }: Flags, changed: Promise<number>): Promise<number> {
  const code = await changed;
  return dryRun ? code : (await printResults(session)) || code;
}

async function list(session: Session): Promise<number> {
  const { packages } = await session.client.listPackages();
  const columns = [
    { title: 'PACKAGE', cell: ({ name }: Package__Output) => name },
    { title: 'MACHINES', cell: ({ tags }: Package__Output) => tagsText(tags) || 'all' },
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
  const rows = (await session.client.listMembers()).members.filter(({ admitted }) => admitted).map(resultOf);
  const table = tableText<(typeof rows)[number]>([
    { title: 'MACHINE', cell: ({ name }) => name },
    { title: 'STATE', cell: ({ state }) => state },
    { title: 'MESSAGE', cell: ({ detail }) => detail },
  ]);
  session.shell[isTable(session) && session.header ? 'stdout' : 'stderr'].write(`\n${table(rows)}`);
  if (rows.every(({ state }) => state !== 'failing')) return exitCode.done;
  hint(
    session.shell,
    'the machines keep trying, and still run jobs. Run "clusterctl package list" to see their state',
  );
  return exitCode.unhealthy;
}
