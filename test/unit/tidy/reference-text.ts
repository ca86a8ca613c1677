// Generates docs/reference.md from the code.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { aboutSetting, loadConfig, settingNames, variableOf } from '../../../src/agent/config.ts';
import { clusterMetrics } from '../../../src/agent/http/cluster-metrics.ts';
import { agentMetrics, metricsText } from '../../../src/agent/http/metrics.ts';
import { events, logOnlyEvents } from '../../../src/agent/runtime/event-log.ts';
import { exitCodeHelp } from '../../../src/cli/exit.ts';
import { type ShippedPart, shippedParts } from '../../../src/model/shipped.ts';
import { quietAdmin, quietAgent } from '../agent/quiet-agent.ts';
import { clusterctl } from '../cli/clusterctl.ts';
import { stored } from '../compatibility/stored.ts';
import { configRows } from './config-rows.ts';

const bin = new URL('../../../bin/', import.meta.url).pathname;

export function table(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) =>
    `| ${cells.map(cell => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(titles), line(titles.map(() => '---')), ...rows.map(line)].join('\n');
}

/** Finds the commands in a help text. Returns each command with its arguments, and its summary. Commander wraps long summaries. */
export function commandsIn(help: string): (readonly [string, string])[] {
  const found: [string, string][] = [];
  let isCommands = false;
  for (const line of help.split('\n')) {
    if (/^\S.*:$/.test(line)) isCommands = /commands:$/i.test(line);
    else if (isCommands && /^ {2}\S/.test(line)) {
      const [, name = '', summary = ''] = /^ {2}(\S.*?)(?: {2,}(.*))?$/.exec(line) ?? [];
      found.push([name, summary]);
    } else if (isCommands && line.trim() !== '') {
      const last = found.at(-1);
      if (last) last[1] = `${last[1]} ${line.trim()}`.trim();
    }
  }
  return found.filter(([name]) => !name.startsWith('help'));
}

/** These have subcommands, but also work without one. */
const alsoAlone = ['invite', 'doctor', 'cluster leader'];

async function clusterctlCommands(verbs = ''): Promise<(readonly [string, string])[]> {
  const { stdout } = await clusterctl(`${verbs} --help`);
  const rows: (readonly [string, string])[] = [];
  for (const [name, summary] of commandsIn(stdout)) {
    const path = `${verbs} ${name.split(' ')[0]}`.trim();
    const inner = await clusterctlCommands(path);
    if (inner.length === 0 || alsoAlone.includes(path))
      rows.push([`\`clusterctl ${`${verbs} ${name.replace(/ ?\[options\]/, '')}`.trim()}\``, summary]);
    rows.push(...inner);
  }
  return rows;
}

/** The help texts of the programs other than clusterctl, by name. */
function otherHelps(): (readonly [string, string])[] {
  const names = readdirSync(bin).filter(name => !name.includes('.') && name !== 'clusterctl');
  const env = { ...process.env, COLUMNS: '200' };
  return names.map(name => [name, spawnSync(join(bin, name), ['--help'], { encoding: 'utf8', env }).stdout]);
}

/** The commands of the programs, or the first paragraph of the help text if a program has no commands. */
function otherPrograms(helps: readonly (readonly [string, string])[]): (readonly [string, string])[] {
  return helps.flatMap(([name, stdout]) => {
    const inner = commandsIn(stdout);
    if (inner.length > 0)
      return inner.map(
        ([verb, summary]) => [`\`${name} ${verb.replace(/ ?\[options\]/, '')}\``, summary] as const,
      );
    const text = stdout.slice(stdout.indexOf('\n\n')).trim().split('\n\n')[0] ?? '';
    return [[`\`${name}\``, text.replace(/\s+/g, ' ')] as const];
  });
}

async function metrics(): Promise<readonly (readonly string[])[]> {
  const { measured } = quietAgent();
  const all = [...(await clusterMetrics(measured.agent, quietAdmin)), ...agentMetrics(measured)];
  const lines = metricsText(all).matchAll(/^# HELP (\S+) (.*)\n# TYPE \S+ (.*)$/gm);
  return [...lines].map(([, name = '', help = '', type = '']) => [`\`${name}\``, type, help]);
}

/** The exit codes at the end of a program's help text, as table rows. */
function exitCodesIn(program: string, help: string): (readonly string[])[] {
  const [, list = ''] = /^Exit codes:\n((?: .*\n?)+)/m.exec(help) ?? [];
  const codes = [...list.matchAll(/^ {2}(\d+) +(.*(?:\n {3,}.*)*)/gm)];
  assert.ok(codes.length > 0, `"${program} --help" lists no exit codes`);
  return codes.map(([, code = '', meaning = ''], at) => [
    at === 0 ? `\`${program}\`` : '',
    code,
    meaning.replace(/\s+/g, ' '),
  ]);
}

const eventTable = (all: readonly (readonly [string, string])[]) =>
  table(
    ['event', 'meaning'],
    all.map(([name, about]) => [`\`${name}\``, about]),
  );

const shippedRow = ({ name, version, package: ours, source, supportEnds }: ShippedPart) => [
  name,
  source.kind === 'debian' ? `${version} or later` : version,
  `\`${ours}\``,
  `${source.kind}: \`${source.name}\``,
  supportEnds ?? 'until its next version',
];

export async function referenceText(): Promise<string> {
  const { values } = await loadConfig({ file: '/dev/null', environment: {}, flags: [] });
  const helps = otherHelps();
  const exitCodes = [['clusterctl', exitCodeHelp] as const, ...helps].flatMap(each => exitCodesIn(...each));
  const shown = (value: unknown) =>
    (typeof value === 'string' ? value : JSON.stringify(value))
      .replace(hostname(), 'the host name')
      .replace(/^(\[\]|\{\})$/, 'none');
  return `# Reference

Generated from the code by \`REWRITE=1 node --test test/unit/tidy/reference.test.ts\`. Do not edit this page.

## Commands

\`clusterctl\` manages the cluster. Run it on any of its machines. Changes need root. Add \`--help\` to a command to see its options, or \`-o json\` to get JSON for scripts.

${table(['command', 'what it does'], await clusterctlCommands())}

Each of these programs affects only the machine where you run it:

${table(['program', 'what it does'], otherPrograms(helps))}

## Settings

The settings of the agent are in \`/etc/clusteros/node.yaml\`. An environment variable overrides the file, and a command-line flag (\`--set NAME=VALUE\`) overrides both. \`node-agent info\` shows all values and where they come from.

${table(
  ['setting', 'default', 'variable', 'what it does'],
  settingNames.map(name => [
    `\`${name}\``,
    name === 'bind' ? 'the tailnet address, or 127.0.0.1 without a tailnet; port 7443' : shown(values[name]),
    `\`${variableOf(name)}\``,
    aboutSetting(name),
  ]),
)}

## Configuration

These settings apply to the whole cluster. \`clusterctl config show\` prints them as one YAML document, and \`clusterctl config apply -f FILE\` replaces them. \`[]\` in a name marks a list.

${table(['setting', 'default', 'what it does'], configRows)}

## Shipped parts

A release contains these programs of other projects. SLURM's makers no longer support its release: its fixes come from Debian and from [our patches](../deploy/slurm/README.md#our-patches).

${table(['part', 'version', 'package', 'source', 'last day of support'], shippedParts.map(shippedRow))}

## Exit codes

${table(['program', 'code', 'meaning'], exitCodes)}

## Events

\`clusterctl events\` shows these events. The agent also writes them to its log.

${eventTable(Object.entries(events).map(([name, [, about]]) => [name, about]))}

These events appear only in the agent's log (\`journalctl -u node-agent\`):

${eventTable(Object.entries(logOnlyEvents))}

## Problems

[problems.md](problems.md) lists everything that \`clusterctl status\` can report.

## Metrics

Each agent serves its metrics on \`http://127.0.0.1:7480/metrics\` (setting \`http.bind\`). The metrics of the machines, SLURM and Kubernetes come
first. Only one machine exports each of them: the leader, the SLURM controller, or the Kubernetes coordinator. The other metrics describe the
agents themselves, and help developers diagnose problems.

${table(['metric', 'type', 'meaning'], await metrics())}

## Files

Every later release [reads all of this](compatibility.md). clusterctl uses the socket \`/run/clusteros/agent.sock\`.

${table(
  ['path', 'content'],
  Object.values(stored).map(({ paths, content }) => [paths.map(path => `\`${path}\``).join(', '), content]),
)}
`;
}
