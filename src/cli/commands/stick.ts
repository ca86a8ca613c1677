// `clusterctl invite stick`: writes the settings for machines that boot the downloaded image.
import { Option } from 'commander';
import type { StickFile } from '../../setup/stick.ts';
import { usageError, withSetupErrors } from '../exit.ts';
import { readInput } from '../files.ts';
import { hint, note } from '../shell.ts';
import { collected, durationFrom, type Session, type Verb } from '../verb.ts';

const examples = `Examples:
  clusterctl invite stick /dev/sdX --ticket --auth-key auth.key --ssh-key ~/.ssh/id_ed25519.pub
  clusterctl invite stick /media/ada/CLUSTEROS --key cluster.key --auth-key - --wifi wifi.env
`;

interface Flags {
  readonly ticket: boolean;
  readonly ttl: string;
  readonly key?: string;
  readonly authKey?: string;
  readonly sshKey?: readonly string[];
  readonly wifi?: string;
  readonly config?: string;
  readonly dryRun: boolean;
}

export function addStick(program: Verb): void {
  program
    .verb('stick', 'Check the settings for a USB stick with the ClusterOS image, and write them.', ['table'])
    .argument('<TARGET>', 'the stick, such as /dev/sdX, or a folder')
    .addOption(new Option('--ticket', 'create a ticket for this cluster').default(false).conflicts('key'))
    .option('--ttl <DURATION>', 'lifetime of the ticket, from 1s to 7d', '1d')
    .option('--key <FILE>', 'file with the cluster key, or with the output of "clusterctl invite --ticket"')
    .option('--auth-key <FILE>', 'file with a Tailscale auth key, or a tailscale.env; - reads standard input')
    .option('--ssh-key <FILE>', 'public SSH keys that may log in as root; repeatable', collected)
    .option('--wifi <FILE>', 'file with the lines WIFI_COUNTRY=, WIFI_SSID= and WIFI_KEY=')
    .option('--config <FILE>', 'a node.yaml for the agent')
    .option('--dry-run', 'check the settings, without writing them', false)
    .addHelpText('before', examples)
    .run((session, flags: Flags, target: string) => withSetupErrors(stick(session, flags, target)));
}

const withoutFile: Partial<Record<StickFile, string>> = {
  'cluster.key': 'without --ticket or --key, a new stick cannot join a cluster',
  'tailscale.env': 'without --auth-key, a new stick cannot sign in to a tailnet',
  authorized_keys: 'without --ssh-key, nobody can log in to a new stick',
};

async function stick({ shell, client }: Session, flags: Flags, target: string): Promise<void> {
  const { addInvitation, checkedText, partitionOf, writeStick } = await import('../../setup/stick.ts');
  const given: readonly (readonly [StickFile, string | undefined])[] = [
    ['cluster.key', flags.key],
    ['tailscale.env', flags.authKey],
    ...(flags.sshKey ?? []).map(path => ['authorized_keys', path] as const),
    ['wifi.env', flags.wifi],
    ['node.yaml', flags.config],
  ];
  const files = new Map<StickFile, string>();
  const problems: string[] = [];
  for (const [kind, path] of given) {
    if (path === undefined) continue;
    if (/^([th]skey-|ticket:)/.test(path))
      throw usageError(
        'a key was given instead of a file name',
        'put the key in a file: other users can see arguments',
      );
    const text = await checkedText(kind, await readInput(path));
    if (typeof text === 'string') files.set(kind, `${files.get(kind) ?? ''}${text}`);
    else problems.push(`problem: ${path}: ${text.why}`, `fix: ${text.fix}`);
  }
  for (const line of problems) note(shell, line);
  if (problems.length > 0) throw usageError('the settings are invalid; nothing was written');
  if (files.size === 0 && !flags.ticket)
    throw usageError('no settings were given', 'run "clusterctl invite stick --help"');
  const lifeMs = durationFrom('--ttl', flags.ttl);
  const place = (await partitionOf(target)) ?? target;
  if (flags.dryRun) return note(shell, 'The settings are valid. Nothing was written.');
  if (flags.ticket) addInvitation(files, (await client.invite({ lifeMs })).invitation);
  await writeStick(target, files);
  shell.stdout.write(`Wrote ${[...files.keys()].sort().join(', ')} to ${place}.\n`);
  for (const [kind, text] of Object.entries(withoutFile))
    if (!files.has(kind as StickFile)) note(shell, `warning: ${text}`);
  hint(
    shell,
    'once the files are on the CLUSTEROS partition, boot a machine from the stick. Anyone who has the stick can read its keys',
  );
}
