// `clusterctl member share`: divides the members between jobs, pods and people.

import type { ClusterConfig } from '../../model/config.ts';
import { CliError, exitCode, usageError } from '../exit.ts';
import { moveTimeoutMsDefault } from '../limits.ts';
import { detailFormats, formats, printList } from '../output.ts';
import type { ChangeFlags } from '../settings.ts';
import { changeConfig, configOf } from '../settings.ts';
import { collected, countFrom, mibFrom, type Session, tagsFrom, type Verb } from '../verb.ts';
import { tagsText } from './package.ts';

const examples = `Examples:
  clusterctl member share set --pod-cores 4 --pod-memory 16G   # give pods more of every machine
  clusterctl member share set --tag use=serving --gpus pods    # give these machines' GPUs to Kubernetes
  clusterctl member share set --tag use=course --gpu-shards 4  # let four jobs share each GPU
  clusterctl member show atlas                          # show the shares of one machine
`;

type Rule = ClusterConfig['shares'][number];

type Flags = ChangeFlags & { readonly tag?: readonly string[] };

export function addShare(program: Verb): void {
  const noun = program
    .command('share')
    .description('Divide the machines between jobs, pods and people.')
    .addHelpText('before', examples);
  const changing = (name: string, about: string) =>
    noun
      .verb(name, about, detailFormats, moveTimeoutMsDefault)
      .option('--tag <KEY=VALUE>', 'only for machines with this tag; repeatable', collected)
      .option('--dry-run', 'show what would change, without changing anything', false)
      .option('--yes', 'do not ask for confirmation', false);
  const set = changing('set', 'Set shares. Jobs get the rest of each machine.');
  const amounts = [
    ['--pod-cores', 'N', 'cores for pods (default: one physical core)'],
    ['--pod-memory', 'SIZE', 'memory for pods (default: 1G)'],
    ['--desktop-cores', 'N', 'cores for the desktop of a workstation or laptop (default: a quarter)'],
    ['--desktop-memory', 'SIZE', 'memory for that desktop (default: a quarter, and at least 4G)'],
    ['--login-memory', 'SIZE', 'memory for all logins together (default: a tenth, from 1G to 8G)'],
    ['--gpu-shards', 'N', 'number of jobs that can share a GPU with --gres=shard:1 (default: 0)'],
  ] as const;
  for (const [flag, kind, about] of amounts)
    set.option(`${flag} <${kind}>`, about, text => (kind === 'N' ? countFrom : mibFrom)(flag, text));
  set
    .option('--gpus <SIDE>', 'who gets the GPUs: jobs, pods or none (default: jobs)')
    .option('--integrated-gpus', 'also offer graphics built into an AMD processor')
    .option('--no-integrated-gpus', 'do not offer them (default)')
    .run(setShares);
  changing('reset', 'Remove the rule for these tags.').run((session, flags: Flags) =>
    changeRule(session, flags, former => {
      if (!former)
        throw new CliError(exitCode.notFound, 'there is no such rule', 'run "clusterctl member share list"');
      return [];
    }),
  );
  noun.verb('list', 'List the rules.', formats).run(async session => {
    const columns = [
      { title: 'MACHINES', cell: ({ tags }: Rule) => tagsText(tags) || 'all' },
      { title: 'SHARES', cell: ({ tags: _tags, ...values }: Rule) => tagsText(values) },
    ];
    await printList(session, { columns }, (await configOf(session)).config.shares);
  });
}

function setShares(session: Session, flags: Flags): Promise<number> {
  const given = Object.entries(flags).filter(([key]) => /^(pod|desktop|login|gpu|integrated)/.test(key));
  if (given.length === 0) throw usageError('no share was given', 'run "clusterctl member share set --help"');
  const values = Object.fromEntries(
    given.map(([key, value]) => [key.replace(/Memory$/, 'MemoryMib'), value]),
  );
  return changeRule(session, flags, former => [{ ...former, ...values, tags: tagsFrom(flags.tag) }]);
}

function changeRule(
  session: Session,
  flags: Flags,
  edit: (former: Rule | undefined) => readonly Rule[],
): Promise<number> {
  const isMeant = ({ tags }: Rule) => tagsText(tags) === tagsText(tagsFrom(flags.tag));
  const edited = ({ shares: rules }: ClusterConfig) => ({
    shares: [...rules.filter(each => !isMeant(each)), ...edit(rules.find(isMeant))],
  });
  return changeConfig(session, { ...flags, showsResults: true }, edited);
}
