// The options of `clusterctl workspace start`. Each also has the spellings that people know from sbatch(1).
import { resolve } from 'node:path';
import { Option } from 'commander';
import type { Wish } from '../../jobs/workspaces/workspaces.ts';
import { durationMsFrom } from '../../model/text.ts';
import { minutesOf } from '../../model/time.ts';
import { usageError } from '../exit.ts';
import { countFrom, mibFrom, type Verb } from '../verb.ts';

const usualTime = '4h';

/** By the name of our option. */
const slurmSpellings = {
  gpus: ['--gres', '--gpus-per-node'],
  cores: ['--cpus-per-task'],
  memory: ['--mem'],
  folder: ['--chdir'],
  machine: ['--nodelist'],
  image: ['--container-image'],
} as const;

export type StartFlags = {
  readonly jupyter: boolean;
  readonly time: string;
  readonly partition?: string;
} & Partial<Record<keyof typeof slurmSpellings, string>>;

export function withStartFlags(start: Verb): Verb {
  start
    .option('--jupyter', 'run JupyterLab, and print its link', false)
    .option('-G, --gpus <N>', 'number of GPUs, or TYPE:N')
    .option('-c, --cores <N>', 'number of cores (default: 1, or those that come with the GPUs)')
    .option('--memory <SIZE>', 'memory (default: 2G, or what comes with the GPUs)')
    .option('-t, --time <DURATION>', 'the workspace ends after this time, such as 8h or 8:00:00', usualTime)
    .option(
      '-D, --folder <FOLDER>',
      "the notebook's folder, whose Python environment it uses (default: this one)",
    )
    .option('--image <IMAGE>', 'run all sessions in this container image, such as python:3.13')
    .option('-p, --partition <PARTITION>', 'SLURM partition')
    .option('-w, --machine <NAME>', 'run on this machine');
  for (const [name, flags] of Object.entries(slurmSpellings))
    for (const flag of flags)
      start
        .addOption(new Option(`${flag} <VALUE>`).hideHelp())
        .on(`option:${flag.slice(2)}`, value => start.setOptionValue(name, value));
  return start.addHelpText(
    'after',
    `\nThese options of sbatch work too: ${Object.values(slurmSpellings).flat().join(' ')}`,
  );
}

/** Parses `8h`, or a time as in sbatch(1), where a number alone means minutes. @throws CliError (usage) */
function minutesFrom(text: string): number {
  const isSlurmTime = /^(\d{1,4}-)?\d{1,6}(:\d{1,2}){0,2}$/.test(text);
  const minutes = isSlurmTime ? minutesOf(text) : Math.ceil((durationMsFrom(text) ?? 0) / 60_000);
  if (minutes > 0) return minutes;
  throw usageError(`invalid value "${text}" for --time`, 'use a time such as 90m, 4h, 4:00:00 or 1-12');
}

/** Parses `2`, `a100:2`, or a value of --gres such as `gpu:a100:2`. @throws CliError (usage) */
function gpusFrom(text = '0'): string {
  const typeAndCount = text.replace(/^gpu(:|$)/, '') || '1';
  if (/^(\w[\w.-]*:)?\d+$/.test(typeAndCount)) return typeAndCount;
  if (/^\w[\w.-]*$/.test(typeAndCount)) return `${typeAndCount}:1`;
  throw usageError(
    `invalid value "${text}" for --gpus`,
    'use a number, or TYPE:N with a type from "clusterctl gpu list"',
  );
}

/** Pure, but for the current folder. @throws CliError (usage) */
export function wishFrom(flags: StartFlags, given: string | undefined, home: string): Wish {
  const { jupyter, gpus, cores, memory, time, folder, image, partition, machine } = flags;
  const name = given ?? (jupyter ? 'notebook' : 'workspace');
  if (!/^[a-z][a-z0-9-]{0,30}$/.test(name))
    throw usageError(`invalid name "${name}"`, 'use lowercase letters, digits and -, starting with a letter');
  if (folder !== undefined && !jupyter)
    throw usageError('--folder is only for a notebook', 'add --jupyter, or open the folder in your editor');
  return {
    kind: jupyter ? 'notebook' : 'editor',
    name,
    gpus: gpusFrom(gpus),
    minutes: minutesFrom(time),
    folder: jupyter ? resolve(folder ?? '.') : home,
    cores: cores === undefined ? undefined : countFrom('--cores', cores),
    // As in sbatch, a number alone means MiB.
    memoryMib: memory === undefined ? undefined : mibFrom('--memory', memory.replace(/^\d+$/, '$&M')),
    image,
    partition,
    node: machine,
  };
}
