// Starts Debian's serf and reads its log. Except for the profile `lan` and the snapshot file, all settings have their default values.
import { join } from 'node:path';
import type { AgentSpec } from '../testbed/agent-group.ts';
import { outputOf, packageVersion } from '../testbed/debian-package.ts';
import type { Contender, ObservationKind } from './contender.ts';

const port = 7946;
const rpcPort = 7373;

const patterns: readonly (readonly [RegExp, ObservationKind])[] = [
  // Serf prints this line after it has opened its sockets and before it joins. It delays all other log lines until it has joined.
  [/==> Starting Serf agent RPC/, 'listening'],
  [/serf: EventMemberJoin: (\S+)/, 'alive'],
  [/serf: EventMemberFailed: (\S+)/, 'failed'],
  [/serf: EventMemberLeave: (\S+)/, 'left'],
];

export const serf: Contender = {
  name: 'serf',
  prepare() {},
  argv: (spec, seeds) => [
    'serf',
    'agent',
    '-node',
    spec.name,
    '-bind',
    `${spec.ip}:${port}`,
    '-rpc-addr',
    rpcOf(spec),
    '-profile',
    'lan',
    '-snapshot',
    join(spec.folder, 'snapshot'),
    ...seeds.flatMap(seed => ['-join', `${seed}:${port}`]),
  ],
  observation(line) {
    for (const [pattern, kind] of patterns) {
      const found = pattern.exec(line);
      if (found !== null) return { kind, member: found[1] ?? '' };
    }
    return undefined;
  },
  version() {
    const own = outputOf('serf', 'version').split('\n')[0] ?? '';
    const version = packageVersion('serf');
    return version === undefined
      ? `serf ${own}, not from a Debian package`
      : `serf, Debian package ${version}, which calls itself ${own}`;
  },
};

function rpcOf({ ip }: AgentSpec): string {
  return `${ip}:${rpcPort}`;
}
