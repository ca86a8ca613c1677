// Provides the command that starts an agent of this checkout, and parses its log lines.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { newClusterKey } from '../../test/harness/agents/agent-host.ts';
import type { AgentSpec } from './agent-group.ts';
import { outputOf } from './debian-package.ts';

const program = `${import.meta.dirname}/../../bin/node-agent`;

const port = 7443;
const checkout = fileURLToPath(new URL('../../', import.meta.url));

/** Turns off SLURM and Tailscale, so that only membership and election run. */
const settings: Readonly<Record<string, string>> = {
  'integrations.slurm.enabled': 'false',
  'integrations.tailscale.enabled': 'false',
};

/** Writes the files that all agents of a cluster share: the cluster key and an empty settings file. */
export function prepareAgents(shared: string): void {
  writeFileSync(join(shared, 'cluster.key'), newClusterKey(), { mode: 0o600 });
  writeFileSync(join(shared, 'node.yaml'), '');
}

/** Returns the command that starts an agent. @param seeds addresses of agents to join, without ports */
export function agentArgv(spec: AgentSpec, seeds: readonly string[]): string[] {
  const values = { ...settings, 'admin.socket': adminSocketOf(spec) };
  return [
    program,
    'start',
    '--foreground',
    '--config',
    join(spec.shared, 'node.yaml'),
    '--name',
    spec.name,
    '--bind',
    `${spec.ip}:${port}`,
    '--cluster-key',
    join(spec.shared, 'cluster.key'),
    '--data-dir',
    join(spec.folder, 'data'),
    ...seeds.flatMap(seed => ['--peer', `${seed}:${port}`]),
    ...Object.entries(values).flatMap(([name, value]) => ['--set', `${name}=${value}`]),
  ];
}

/** Returns the path of the unix socket on which an agent answers clusterctl. */
export function adminSocketOf({ folder }: AgentSpec): string {
  return join(folder, 'agent.sock');
}

/** Parses a JSON log line of an agent. The result is empty for any other line. */
export function fieldsOf(line: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(line);
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
  } catch {
    return {};
  }
}

/** Describes the commit of this checkout and the Node version. */
export function agentVersion(): string {
  const git = (...args: string[]) => outputOf('git', '-C', checkout, ...args);
  try {
    const changed = git('status', '--porcelain', '--', 'src', 'bin', 'proto') === '' ? '' : ' with changes';
    return `node-agent of ${git('rev-parse', '--short', 'HEAD')}${changed}, Node ${process.version}`;
  } catch {
    return `node-agent of an unknown commit, Node ${process.version}`;
  }
}
