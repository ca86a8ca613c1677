// Tests how the cluster gets into the users' ~/.kube/config.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { parse } from 'yaml';
import { kubeconfigOf } from '../../../src/model/kubeconfig.ts';
import { writeKubeconfigs } from '../../../src/tasks/kubeconfigs.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(process.getuid?.() === 0 ? undefined : 'acting as a user needs root');
const uid = 20_000;
const entries = (token: string) =>
  kubeconfigOf('clusteros', { namespace: 'ada', token, authority: 'Y2E=' }, [
    { name: 'clusteros', url: 'https://x' },
  ]);

test("her own clusters and choices stay, and one user's odd file costs the others nothing", async t => {
  const top = await temporaryFolder(t);
  chmodSync(top, 0o755);
  const script = `mkdir -p new used/.kube pipe/.kube link/.kube broken/.kube huge/.kube; seq -f '%.0f:' 125000 >huge/.kube/config; echo 'key: secret' >roots; chmod 600 roots
echo '{ current-context: mine, contexts: [{ name: mine }] }' >used/.kube/config; echo 'secret: [' >broken/.kube/config
mkfifo pipe/.kube/config; ln -s ../../roots link/.kube/config; chown -hR ${uid} */`;
  execFileSync('sh', ['-ec', script], { cwd: top });
  const write = (token: string, ...homes: readonly string[]) =>
    writeKubeconfigs({
      files: homes.map(home => ({ uid, home: `${top}/${home}`, entries: entries(token) })),
    });
  const problems = await write('first', 'pipe', 'link', 'broken', 'huge', 'missing', 'new', 'used');
  assert.deepEqual(
    problems.map(each => /(\w+)(\/\.kube|$)/.exec(each)?.[1]),
    ['pipe', 'link', 'broken', 'huge', 'missing'],
  );
  assert.doesNotMatch(problems.join(), /secret/);
  const [created, used] = [`${top}/new/.kube/config`, `${top}/used/.kube/config`];
  assert.deepEqual(parse(readFileSync(created, 'utf8')), entries('first'));
  assert.deepEqual([statSync(created).uid, statSync(created).mode & 0o777], [uid, 0o600]);
  writeFileSync(used, readFileSync(used, 'utf8').replace('namespace: ada', 'namespace: vision'));
  assert.deepEqual(await write('second', 'used'), []);
  const { 'current-context': current, contexts, users } = parse(readFileSync(used, 'utf8'));
  assert.deepEqual(
    [current, contexts[1].context.namespace, users[0].user.token],
    ['mine', 'vision', 'second'],
  );
  assert.doesNotMatch(readFileSync(`${used}.before-clusteros`, 'utf8'), /clusteros/);
});
