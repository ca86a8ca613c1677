// Command-line flags for settings, shared by all commands that load the configuration.
import { type Command, InvalidArgumentError } from 'commander';
import { type Config, loadConfig } from '../config.ts';

interface Flags {
  readonly config?: string;
  readonly dataDir?: string;
  readonly bind?: string;
  readonly peer?: readonly string[];
  readonly clusterKey?: string;
  readonly name?: string;
  readonly set?: readonly Pair[];
}

type Pair = readonly [name: string, value: string];

function pairFrom(text: string, former: readonly Pair[] = []): readonly Pair[] {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('Use NAME=VALUE.');
  return [...former, [text.slice(0, at), text.slice(at + 1)]];
}

export function withSettings(command: Command): Command {
  return command
    .option('--config <FILE>', 'settings file (default: /etc/clusteros/node.yaml, if it exists)')
    .option(
      '--data-dir <DIR>',
      "folder for this machine's identity, membership table and log (default: /var/lib/clusteros)",
    )
    .option(
      '--bind <HOST:PORT>',
      'listen address for connections from peers (default: the Tailscale address, port 7443)',
    )
    .option(
      '--peer <HOST:PORT>',
      'address of a peer; repeatable',
      (value, former: readonly string[] = []) => [...former, value],
    )
    .option('--cluster-key <FILE>', 'cluster key file (default: /etc/clusteros/cluster.key)')
    .option('--name <NAME>', 'name of this machine (default: its host name)')
    .option(
      '--set <NAME=VALUE>',
      'override any setting, for example --set bootstrap=expect:3; repeatable',
      pairFrom,
    );
}

export function configOf(flags: Flags): Promise<Config> {
  const own = [
    { name: 'dataDir', value: flags.dataDir, flag: '--data-dir' },
    { name: 'bind', value: flags.bind, flag: '--bind' },
    { name: 'peers', value: flags.peer, flag: '--peer' },
    { name: 'clusterKey', value: flags.clusterKey, flag: '--cluster-key' },
    { name: 'name', value: flags.name, flag: '--name' },
  ].filter(({ value }) => value !== undefined);
  const others = (flags.set ?? []).map(([name, value]) => ({ name, value, flag: `--set ${name}` }));
  return loadConfig({ file: flags.config, environment: process.env, flags: [...others, ...own] });
}
