// Follows the pages in docs/. The commands come from the pages themselves, so a row fails if a documented command stops working.
import assert from 'node:assert/strict';
import { controllerOf } from '../../harness/cluster/cluster.ts';
import { attempt, untilNode, untilOutput } from '../../harness/cluster/observe.ts';
import { followDocsOn, untilMember } from '../../harness/cluster/operator.ts';
import { withoutSection } from '../../harness/configure.ts';
import { exampleOf } from '../../harness/documented-commands.ts';
import { exec } from '../../harness/exec.ts';
import { replaced } from '../../harness/guide.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row, Run } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';

/** The editor replaces a section with the YAML example under the heading. */
function followDocsWithExample(task: string, host: Host, mayExitWith = 0): Promise<string> {
  host.writeFile(
    '/root/example.yaml',
    replaced(exampleOf(task), { atlas: 'node-b', ceres: 'node-c', dione: 'node-a' }),
  );
  const [section = ''] = exampleOf(task).split(':');
  host.writeFile('/root/edit', `sed -i '${withoutSection(section)}' "$1"; cat /root/example.yaml >>"$1"`);
  const values = { 'clusterctl config edit': "EDITOR='sh /root/edit' clusterctl config edit" };
  return followDocsOn(task, host, { values, mayExitWith });
}

const checkAndLabel: Run<object> = async ({ a, b, undo }) => {
  await followDocsOn('clusterctl wait --for healthy --timeout 5m', a);
  await followDocsOn('node-agent doctor', a);
  assert.match(await followDocsOn('Check the cluster', a), /srun --nodes 2 hostname\nnode-.\nnode-.\n/);
  const operations: { role: string; outcome: string; steps: { state: string }[] }[] = await askJson(
    a,
    'operations',
  );
  const joins = operations.filter(({ role, outcome }) => role === 'worker' && outcome === 'done');
  assert.ok(
    joins.length >= 3 &&
      joins.every(({ steps }) => steps.length > 0 && steps.every(({ state }) => state === 'done')),
  );
  undo(() => exec(a, 'clusterctl member tag node-b site-'));
  await followDocsOn('Label machines', a);
  await untilMember(a, b.name, ({ tags }) => tags.site === 'north' && tags.rack === undefined);
  const ID = (await exec(a, 'sbatch --parsable --hold -D / -o /dev/null --wrap true')).trim();
  await followDocsOn('Release jobs after a failover', a, { values: { ID } });
  await untilOutput(a, `squeue -h -t all -j ${ID} -o %T`, /COMPLETED/);
};

const giveAccess: Run<object> = async ({ a, undo }) => {
  const granted = ['*@example.com', 'ada@example.com', 'tag:monitoring'];
  undo(() =>
    exec(a, granted.map(each => `clusterctl user access revoke '${each}' || [ $? = 6 ]`).join('\n')),
  );
  // This cluster has no Tailscale, so the roles are saved but have no effect.
  await followDocsOn('Give people access from their own computers', a, { mayExitWith: 6 });
  await followDocsOn('clusterctl user access grant tag:monitoring viewer', a, { mayExitWith: 6 });
  const list = await exec(a, 'clusterctl user access list');
  assert.match(list, /^(?=.*tag:monitoring +viewer)(?=.*ada@example.com +administrator)(?!.*bob@)/s);
};

const editSettings: Run<object> = async ({ a, b, undo }) => {
  const editor = "sed -i 's/^users:$/&\\n  - name: gil/'";
  // `config diff` exits with 6 if there is a difference.
  await followDocsOn('Keep the configuration in git', a, { values: { editor }, mayExitWith: 6 });
  await exec(b, 'id gil');
  await asRoot(a, 'clusterctl user remove gil --yes; clusterctl config show >plain.yaml; rm -f cluster.json');
  const reset = () => asRoot(a, 'clusterctl config apply -f plain.yaml --yes');
  undo(reset);
  await followDocsWithExample('Change SLURM settings', a);
  const partitions = () => exec(a, 'sinfo -h -o %R');
  await followDocsOn('Back up and restore', a, {
    async before(line) {
      if (!line.endsWith('--dry-run')) return;
      await reset();
      assert.doesNotMatch(await partitions(), /gpu/);
    },
  });
  await untilOutput(a, 'sinfo -h -o %R', /^gpu$/m);
  await followDocsWithExample('Change Kubernetes settings', a, 6);
  assert.equal((await askJson(a, 'config show')).k3s.serviceCidr, '10.96.0.0/16');
  assert.match(
    await asRoot(a, 'clusterctl backup restore --file cluster.json --dry-run'),
    /^k3s settings: not restored/m,
  );
};

const addUser: Run<object> = async ({ a, b, c, members }) => {
  await asRoot(a, "for name in eve new; do ssh-keygen -q -t ed25519 -N '' -f $name; done");
  const ssh = (host: Host) =>
    `ssh -n -q -i /root/eve -o BatchMode=yes -o StrictHostKeyChecking=no eve@${host.ip}`;
  let uid = '';
  async function useAccount(): Promise<void> {
    uid = (await exec(a, 'id -u eve')).trim();
    const expected = new RegExp(`^uid=${uid}\\(eve\\) gid=${uid}\\(eve\\) .*44\\(video\\)\neve 710\n$`);
    for (const host of members) assert.match(await exec(a, `${ssh(host)} 'id; stat -c "%U %a" ~'`), expected);
    assert.match(await exec(a, 'getent shadow eve'), /^eve:\*:/, 'she has a password');
    await exec(a, `${ssh(a)} 'echo from the local disk >notes'`);
  }
  const before = (line: string) => (line.endsWith('user list') ? useAccount() : undefined);
  await followDocsOn('Add a user', a, { values: { ada: 'eve' }, before });
  assert.equal((await attempt(c, 'id eve')).exitCode, 1);
  assert.equal((await attempt(a, `${ssh(b)} true`)).exitCode, 255);
  assert.equal(await exec(a, 'stat -c %u /cluster/home/eve'), `${uid}\n`);
  assert.match((await attempt(a, 'clusterctl user add eve')).text, new RegExp(`--uid ${uid}`));
  await followDocsOn('Run jobs', a, { values: { 'user add ada': `user add eve --uid ${uid}`, ada: 'eve' } });
  await asRoot(a, 'clusterctl home set /lustre/lab --yes');
  await followDocsOn('Share the home folders', a);
  assert.equal(
    await exec(c, 'mountpoint -q /cluster; runuser -u eve cat /cluster/home/eve/notes'),
    'from the local disk\n',
  );
};

/** A lab host has no seat. */
const loginctl = `#!/bin/sh
case $1 in list-sessions) [ ! -e /run/seated ] || echo '2 1000 owner seat0 900 user tty2 no -' ;; *) printf 'Active=yes\\nClass=user\\nIdleHint=no\\n' ;; esac`;

const addWorkstation: Run<object> = async ({ lab, a, inject, shows, undo }) => {
  const host = await controllerOf(lab);
  host.writeFile('/usr/local/bin/loginctl', loginctl, { mode: 0o755 });
  undo(() => exec(host, `clusterctl member tag ${host.name} kind-; rm /usr/local/bin/loginctl`));
  const leave = await inject(
    scripted(host, {
      cause: 'touch /run/seated',
      proof: 'loginctl list-sessions | grep seat0',
      cure: 'rm /run/seated',
    }),
  );
  await followDocsOn('Add a workstation or a laptop', a, { values: { atlas: host.name } });
  await shows(a, 'member-occupied', { member: host.name, severity: 'notice' });
  await untilNode(a, host.name, /^drained/);
  await leave();
  await untilNode(a, host.name, /^idle/);
  await exec(a, `clusterctl member tag ${host.name} kind=laptop`);
  await waitFor(async () => (await controllerOf(lab)) !== host, {
    what: 'another controller',
    timeoutMs: 120_000,
  });
};

export function commandRows(row: Row): void {
  row('the operator checks the cluster, labels a machine and releases a job', checkAndLabel);
  row('she gives people access', giveAccess);
  row('she changes the settings, and restores them from a backup', editSettings);
  row('she adds and removes a user, and shares the home folders', addUser);

  row('she replaces the munge key, and chooses the voters', async ({ a, b, c, undo }) => {
    const keyOn = (host: Host) => exec(host, 'sha256sum /etc/munge/munge.key');
    const former = await keyOn(a);
    await followDocsOn('Replace the munge key', a);
    assert.notEqual(await keyOn(a), former);
    assert.equal(await keyOn(c), await keyOn(a));
    undo(() => exec(a, 'clusterctl cluster voters --count 3'));
    const untilVoter = () => untilMember(a, b.name, ({ role }) => /voter|leader/.test(role));
    await followDocsOn('Choose the voters', a, {
      before: line => (line.includes('transfer') ? untilVoter() : undefined),
    });
    await untilMember(a, b.name, ({ role }) => role === 'leader');
  });

  row(
    'a workstation takes no jobs while its owner is active, and a laptop gives up the controller',
    addWorkstation,
  );
}
