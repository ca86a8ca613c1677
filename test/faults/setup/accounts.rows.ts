// The accounts, the groups and the sshd that machines had before they joined.
import assert from 'node:assert/strict';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { assertExits } from './commands.ts';
import { as, type Used } from './used.ts';

const touch = 'touch /var/tmp/ran';
const assertNotRun = (host: Host) => asRoot(host, 'test ! -e /var/tmp/ran');

export function accountRows(row: Row<Used>): void {
  row(
    'the setup has respected the owner, ssh.socket, ufw and a directory service',
    async ({ a, members, seen }) => {
      assert.match(seen.init, /clusterctl user add alice/);
      assert.equal(seen.firstLogin, '/cluster/home/ada\n');
      assert.equal(seen.withoutConsent.exitCode, 2);
      assert.match(seen.withoutConsent.text, /add rules to ufw.*add --yes/s);
      assert.deepEqual(seen.withoutConsent.changes, []);
      for (const host of members)
        assert.equal(await asRoot(host, 'srun -N2 hostname | sort'), 'node-a\nnode-b\n');
      await untilOutput(a, 'stat -c "%u %a" /cluster/home/dave', /^30001 700$/m);
    },
  );

  row(
    'AllowUsers is named, and so is a role that cannot take effect without Tailscale',
    async ({ a, b, login, inject, shows, undo }) => {
      const file = '/etc/ssh/sshd_config.d/lab.conf';
      const allow = await inject(
        scripted(b, {
          cause: `echo AllowUsers ada carol >${file}; systemctl reload ssh`,
          proof: 'sshd -T | grep allowusers',
          cure: `rm ${file}; systemctl reload ssh`,
        }),
      );
      await assertExits(6, a, 'clusterctl user add eve --ssh-key /root/key.pub', /add eve to AllowUsers/i);
      await shows(a, 'login-refused', { reporter: b.name, args: { names: 'eve' } });
      await allow();
      assert.equal((await login('eve', b, 'id -un')).text, 'eve\n');
      undo(() => asRoot(a, 'clusterctl user access revoke ada@example.com'));
      await assertExits(6, a, 'clusterctl user access grant ada@example.com viewer', /only Tailscale/);
    },
  );

  row('a job never runs as somebody else', async ({ a, b, inject }) => {
    await assertExits(
      1,
      a,
      as('alice', `srun -w node-b ${touch}`),
      /UID 1000 is alice on node-a, but bob on node-b/,
    );
    // The controller has not heard of these two yet, so only the Prolog stops the jobs.
    for (const [host, name] of [
      [a, 'xia'],
      [b, 'yan'],
    ] as const)
      await inject(
        scripted(host, {
          cause: `useradd -u 1500 ${name}`,
          proof: `id ${name}`,
          cure: `userdel --force ${name}`,
        }),
      );
    await attempt(a, as('xia', `sbatch --mem=10 -o /dev/null -w node-b --wrap "${touch}"`));
    assert.notEqual(
      (await attempt(a, as('xia', `srun --immediate=10 --mem=10 -w node-b ${touch}`))).exitCode,
      0,
    );
    const others = "squeue -h -t running,completing; squeue -h -o '%k' | grep -v 'UID 1500 is xia'; echo end";
    await untilOutput(a, others, /^end\n$/);
    await assertNotRun(b);
    await asRoot(a, 'scancel --user xia');
  });

  row(
    "a job has its user's groups of the machine that runs it, and no group with another meaning",
    async ({ a, b, inject }) => {
      await inject(
        scripted(a, {
          cause: 'groupadd --gid 880 cards; gpasswd -a lee cards',
          proof: 'id lee | grep 880',
          cure: 'groupdel cards',
        }),
      );
      await inject(
        scripted(b, {
          cause: 'groupadd --gid 880 docker',
          proof: 'getent group 880',
          cure: 'groupdel docker',
        }),
      );
      const groups = as('lee', 'srun -Q --mem=10 -w node-b id -G');
      assert.equal(await asRoot(a, groups), await asRoot(b, 'id -G lee'));
      const refusal = /GID 880 is the group docker on node-b/;
      const withCards = (command: string) => as('lee', `sg cards -c "${command}"`);
      assert.match(
        (await attempt(a, withCards(`srun --immediate=60 --mem=10 -w node-b ${touch}`))).text,
        refusal,
      );
      await asRoot(a, withCards(`sbatch --mem=10 -o /dev/null -w node-b --wrap \\"${touch}\\"`));
      await untilOutput(a, "squeue -h -t pending -o '%k'", refusal);
      await assertNotRun(b);
      assert.equal(await asRoot(a, withCards('srun --mem=10 -w node-a id -gn')), 'cards\n');
      assert.equal(await asRoot(a, groups), await asRoot(b, 'id -G lee'));
    },
  );

  row(
    'carol is adopted with her key, after a dry run has shown the change of her UID',
    async ({ a, b, members, login, undo }) => {
      undo(() => asRoot(b, 'rm -r /data /backup'));
      await asRoot(
        b,
        'mkdir /data /backup; touch /data/hers /backup/other; chown carol: /data/hers /backup/other',
      );
      const output = await followDocs('Adopt an existing account', shellOn(a, '/root'), {
        values: { atlas: 'node-a', borea: 'node-b' },
      });
      assert.match(output, /--dry-run\n.*with 1 SSH key.*from 1002 to 1001.*node-b.*Nothing was changed/s);
      assert.match(output, /clusterctl user copy-files carol node-b/);
      const owners = () => asRoot(b, 'stat -c %u:%g /data/hers /home/carol/notes /backup/other | xargs');
      assert.equal(await owners(), '1001:1001 1001:1001 1002:1002\n');
      await followDocs('Undo a change of owners', shellOn(b, '/root'));
      assert.equal(await owners(), '1002:1002 1001:1001 1002:1002\n');
      for (const host of members) {
        const { text } = await login('carol', host, 'pwd; id -u; srun -Q --mem=10 -N2 cat notes');
        assert.equal(text, '/cluster/home/carol\n1001\ncarol\ncarol\n');
      }
    },
  );

  row(
    "a removal cancels a user's jobs, and a machine's own tools do not give out his ID",
    async ({ a, b, inject, shows, undo }) => {
      await asRoot(a, 'clusterctl user add finn; clusterctl project add vision --user finn');
      await asRoot(a, as('finn', 'sbatch --hold --wrap true; sbatch --hold --array 1-5 --wrap true'));
      await assertExits(2, a, 'clusterctl user remove finn', /cancel 2 jobs of finn/);
      await asRoot(a, 'clusterctl project remove vision; clusterctl user remove finn --yes');
      await untilOutput(a, 'squeue -h', /^$/);
      undo(() => asRoot(b, 'userdel guest; groupdel guests'));
      const ids = await asRoot(
        b,
        'useradd guest; groupadd guests; id -u guest; getent group guests | cut -d: -f3',
      );
      assert.match(ids, /^\d{4}\n\d{4}\n$/);
      const uid = '$(stat -c %u /cluster/home/finn)';
      await inject(
        scripted(b, { cause: `usermod --uid ${uid} guest`, proof: `[ $(id -u guest) = ${uid} ]` }),
      );
      await shows(a, 'id-reused', { reporter: b.name, args: { other: 'guest', former: 'finn' } });
    },
  );
}
