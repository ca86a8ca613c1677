// Reads the shell commands of the pages that operators follow, and finds which of them the tests run. test/harness/guide.ts runs them.
import { globSync, readFileSync } from 'node:fs';

export interface DocumentedCommand {
  /** The command without its comment. */
  readonly line: string;
  /** The heading above the command's code block; undefined for a command in a sentence. */
  readonly task?: string;
}

export const taskPages = [
  'getting-started',
  'tailnet',
  'stick',
  'install',
  'cluster',
  'machines',
  'users',
  'files',
  'software',
  'slurm',
  'kubernetes',
  'boot',
  'guarantees',
];

const sections = taskPages
  .flatMap(page => readFileSync(new URL(`../../docs/${page}.md`, import.meta.url), 'utf8').split(/^## /m))
  .map(text => ({ task: text.slice(0, text.indexOf('\n')), text }));

const inBlocks = sections.flatMap(({ task, text }) =>
  [...text.matchAll(/```sh\n(.*?)```/gs)]
    .flatMap(([, block = '']) => block.trim().split('\n'))
    .map(line => ({ task, line: line.replace(/ +# .*/, '').trim() })),
);

/** Inline code that only looks like a command: names of subcommands, a message, and lists of packages. */
const notCommand = /^(member|user|home|atlas|openmpi-bin|slurmdbd|cp) /;

/** Inline code with a program and arguments, unless it only refers to a command in a code block. */
const inSentences = sections
  .flatMap(({ text }) => [...text.replace(/```.*?```/gs, '').matchAll(/`([^`]+)`/g)])
  .map(([, code = '']) => code)
  .filter(code => /^[a-z][\w./-]* /.test(code) && !notCommand.test(code))
  .filter(code => !inBlocks.some(({ line }) => `${line} `.startsWith(`${code.replace('NAME', 'atlas')} `)));

export const documentedCommands: readonly DocumentedCommand[] = [
  ...inBlocks,
  ...[...new Set(inSentences)].map(line => ({ line })),
];

/** Returns the first YAML example under a heading. */
export function exampleOf(task: string): string {
  return /```yaml\n(.*?)```/s.exec(sections.find(each => each.task === task)?.text ?? '')?.[1] ?? '';
}

/**
 * What the tests pass to `followDocs`, read from their sources, so that `make test` knows it without running them. An entry is one command, or
 * a heading. A heading stands for all commands in its code blocks that have no entry of their own, here or in `notRun`.
 */
export const followed: ReadonlySet<string> = new Set(
  globSync(`${import.meta.dirname}/../{e2e,faults,vm}/**/*.ts`)
    .flatMap(file => [...readFileSync(file, 'utf8').matchAll(/\bfollowDocs\w*\(\s*(['"])(.+?)\1/g)])
    .map(([, , entry = '']) => entry),
);

/** The commands that no test takes from the pages, each with the reason. */
export const notRun: Readonly<Record<string, string>> = {
  'zcat cluster-os-*.raw.gz | dd of=/dev/sdX bs=4M conv=fsync status=progress': 'needs a stick',
  'chattr -a': 'needs a folder; faults/copies/power.rows.ts runs it on one',
  poweroff: 'needs a virtual machine; the tests in vm/ use "systemctl poweroff"',
  'make image K3S=FILE': 'needs a k3s release',
  'git pull && make serve': 'faults/setup/serve.rows.ts changes its checkout, and runs the second command',
  'make serve': 'faults/setup/served.ts runs it in a copy of the checkout, and not on a lab host',
  'clusterctl package add conntrack drbd-utils nfs-kernel-server xfsprogs':
    'the lab hosts have these packages already',
};

/** Returns the entry through which a test runs the command; undefined if none does. */
export function entryOf({ line, task }: DocumentedCommand): string | undefined {
  if (followed.has(line)) return line;
  return task !== undefined && followed.has(task) && !Object.hasOwn(notRun, line) ? task : undefined;
}
