// The ways in which people write a command line.
import assert from 'node:assert/strict';
import test from 'node:test';
import { commandGroups } from '../../../src/cli/command-list.ts';
import { type StartFlags, wishFrom, withStartFlags } from '../../../src/cli/commands/workspace-flags.ts';
import { Verb } from '../../../src/cli/verb.ts';
import { clusterctl } from './clusterctl.ts';

const shell = { env: {}, stdout: { write() {} }, stderr: { write() {} }, nowMs: () => 0 };
const newProgram = () =>
  new Verb('clusterctl', { shell, exitCode: 0 }).exitOverride().enablePositionalOptions();

/** Parses a line with the real commands, but runs none. Returns the arguments and the options. */
async function parsed(line: string) {
  const program = newProgram();
  for (const group of Object.values(commandGroups))
    for (const load of Object.values(group)) (await load())(program);
  let result: { args: unknown[]; flags: Record<string, unknown> } | undefined;
  for (const command of allIn(program))
    command.action(() => {
      result = { args: command.processedArgs, flags: command.opts() };
    });
  await program.parseAsync(line.split(' '), { from: 'user' });
  return { program, ...(result ?? assert.fail(line)) };
}

const allIn = (command: Verb): Verb[] => (command.commands as Verb[]).flatMap(each => [each, ...allIn(each)]);
const pathOf = (command: Verb): string =>
  command.parent?.parent ? `${pathOf(command.parent as Verb)} ${command.name()}` : command.name();

test('each command is loaded by its own name', async () => {
  for (const group of Object.values(commandGroups))
    for (const [names, load] of Object.entries(group)) {
      const program = newProgram();
      (await load())(program);
      assert.equal(program.commands.map(each => each.name()).join(' '), names);
    }
});

test('every command accepts --yes, before and after its arguments', async () => {
  const { program } = await parsed('status');
  const runnable = allIn(program).filter(each => each.commands.length === 0 || each.options.length > 0);
  assert.ok(runnable.length > 100);
  for (const command of runnable) {
    const args = command.registeredArguments
      .filter(({ required }) => required)
      .map(each => each.argChoices?.[0] ?? 'x');
    const options = command.options.filter(({ mandatory }) => mandatory).map(({ long }) => `${long}=x`);
    // All that follows the program of "clusterctl run" belongs to that program.
    const after = command.name() === 'run' ? [] : [[...args, '--yes']];
    for (const words of [['--yes', ...args], ...after]) {
      const line = [pathOf(command), ...options, ...words].join(' ');
      assert.equal((await parsed(line)).flags.yes, true, line);
    }
  }
});

test('the argument may follow any option with several values', async () => {
  const { program } = await parsed('status');
  const cases = allIn(program).flatMap(command =>
    command.options.filter(({ variadic }) => variadic).map(option => ({ command, option })),
  );
  assert.ok(cases.length >= 8);
  for (const { command, option } of cases)
    for (const words of ['one - dana', 'one - dana --dry-run', 'one - -- dana']) {
      const { args, flags } = await parsed(`${pathOf(command)} ${option.long} ${words}`);
      assert.deepEqual([args, flags[option.attributeName()]], [['dana'], ['one', '-']]);
    }
  const { args, flags } = await parsed('user add --uid 2001 --ssh-key ada.pub dana --group lab');
  assert.deepEqual([args, flags.sshKey, flags.group], [['dana'], ['ada.pub'], ['lab']]);
});

test('a user is never guessed', async () => {
  for (const words of ['--group a --group b', '--ssh-key a.pub dana --group x y', '--ssh-key a.pub']) {
    const { code, stderr } = await clusterctl(`user add ${words}`);
    assert.equal(code, 2);
    assert.match(
      stderr,
      /missing required argument 'USER'\nhint: put it before the options: clusterctl user add <USER> /,
    );
  }
});

function wishOf(words: string) {
  const start = withStartFlags(newProgram());
  start.parseOptions(words.split(' '));
  return wishFrom(start.opts<StartFlags>(), undefined, '/home');
}

test("a workspace takes SLURM's spellings", () => {
  for (const [words, field, value] of [
    ['--time 4:00:00', 'minutes', 240],
    ['-t 90', 'minutes', 90],
    ['--time=1-12', 'minutes', 2160],
    ['--time 30:30', 'minutes', 31],
    ['--time 1.5h', 'minutes', 90],
    ['--mem 4000', 'memoryMib', 4000],
    ['--mem=8gb', 'memoryMib', 8192],
    ['--cpus-per-task 4', 'cores', 4],
    ['-c4', 'cores', 4],
    ['--gres gpu', 'gpus', '1'],
    ['--gres=gpu:a100:2', 'gpus', 'a100:2'],
    ['--gres=gpu:a100', 'gpus', 'a100:1'],
    ['-G 2', 'gpus', '2'],
    ['--nodelist atlas', 'node', 'atlas'],
    ['--jupyter --chdir /data', 'folder', '/data'],
  ] as const)
    assert.equal(wishOf(words)[field], value, words);
  for (const words of ['--time 0', '--time soon', '--mem lots', '--gpus 1,2'])
    assert.throws(() => wishOf(words), /invalid value/, words);
});
