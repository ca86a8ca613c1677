// Tests the words that shell completion offers, and the completion scripts.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import test from 'node:test';
import { isInstalled } from '../../harness/lab/requirements.ts';
import { healthy } from './cluster.ts';
import { clusterctlWith, launcher } from './clusterctl.ts';

/** Splits the output into words. An empty last argument completes a new word. */
const offered = async (line: string) =>
  (await clusterctlWith(healthy(), `complete-words -- ${line}`)).stdout.split('\n').filter(Boolean);

for (const [line, words] of [
  ['mem', ['members', 'member']],
  ['member sh', ['show', 'share']],
  ['members --st', ['--state']],
  ['members -o j', ['json']],
  ['-o json cluster lead', ['leader']],
  ['members --role l', ['leader', 'learner']],
  ['key create --out x', ['//files']],
  ['service move s', ['slurm']],
  ['wait --for h', ['healthy']],
  ['completion z', ['zsh']],
  ['member show a', ['atlas']],
  ['member tag atlas x', []],
  ['user access grant ada@example.com v', ['viewer']],
  ['cluster use a', []],
] as const)
  test(`"clusterctl ${line}" completes to ${words.join(', ') || 'nothing'}`, async () => {
    assert.deepEqual(await offered(line), words);
  });

test('the bash script completes words', isInstalled('bash') ? {} : { skip: 'needs bash' }, () => {
  const script = `source <(clusterctl completion bash)
    COMP_WORDS=(clusterctl member sh) COMP_CWORD=2; _clusterctl; printf '%s|' "\${COMPREPLY[@]}"
    COMP_WORDS=(clusterctl members -o '') COMP_CWORD=3; _clusterctl; printf '%s|' "\${COMPREPLY[@]}"
    COMP_WORDS=(clusterctl '') COMP_CWORD=1; _clusterctl; printf '%s|' "\${COMPREPLY[@]:0:3}"`;
  const env = { PATH: `${dirname(launcher)}:${process.env.PATH}` };
  const { stdout, stderr } = spawnSync('bash', ['--norc', '-c', script], { encoding: 'utf8', env });
  assert.deepEqual([stdout, stderr], ['show|share|table|wide|json|yaml|name|workspace|job|top|', '']);
});

for (const shell of ['bash', 'zsh', 'fish'])
  test(
    `the script for ${shell} has valid syntax`,
    isInstalled(shell) ? {} : { skip: `needs ${shell} (package ${shell})` },
    () => {
      const script = `"${launcher}" completion ${shell} | ${shell} -n /dev/stdin`;
      const { status, stderr } = spawnSync('sh', ['-c', script], { encoding: 'utf8' });
      assert.deepEqual([status, stderr], [0, '']);
    },
  );
