// What a login and a job find around them: variables, /tmp, SSH between the members, and notifications.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { matchesGlob } from 'node:path';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { jobIn, type Researchers, together } from '../../harness/cluster/researchers.ts';
import { startWebhook } from '../../harness/cluster/webhook.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

const srun = 'srun -Q -i none -w node-b';

async function assertDocumentedVariables({ ada, atTerminal, untilCompleted }: Researchers): Promise<void> {
  const page = readFileSync(new URL('../../../docs/guarantees.md', import.meta.url), 'utf8');
  const documented = page.match(/\b([A-Z][A-Z_a-z]*_[A-Z_a-z]*\*?|TMPDIR)/g) ?? [];
  const isDocumented = (name: string) => documented.some(each => matchesGlob(name, each));
  await untilCompleted(jobIn(await atTerminal("sbatch --gpus=1 -o names --wrap 'srun env'")));
  const names = (await ada('cut -d= -f1 names')).split('\n');
  assert.ok(names.includes('SLURM_JOB_ID'));
  const ordinary =
    /^(SLURM|SRUN|PMIX_|OMPI_MCA_orte_precondition|SSH|XDG|LANG|LC_|CUDA_VISIBLE|\w+_plm_slurm_|(I_MPI_)?HYDRA_|(_|ENVIRONMENT|HOME|HOSTNAME|LOGNAME|MAIL|MOTD_SHOWN|PATH|PWD|SHELL|SHLVL|USER)?$)/;
  const ofLmod = /^(LMOD_|MODULE|(FPATH|MANPATH)$)/;
  assert.deepEqual(
    names.filter(name => !ordinary.test(name) && !ofLmod.test(name) && !isDocumented(name)),
    [],
  );
}

async function assertOwnSettingsStay({ atTerminal }: Researchers): Promise<void> {
  const look = 'echo "$TMPDIR $XDG_RUNTIME_DIR"';
  const inJob = `${srun} sh -c '${look}'`;
  assert.match(
    await atTerminal(`${look}; ${inJob}; TMPDIR=/scratch/ada XDG_RUNTIME_DIR=/var/tmp ${inJob}`),
    /^\/scratch\/ada\/\.tmp \/run\/user\/\d+\n\/tmp \n\/scratch\/ada \/var\/tmp\n$/,
  );
}

/** Its steps share them, and their deletion follows no link. */
async function leaveTemporaryFiles({ b, ada, complete }: Researchers): Promise<void> {
  const script = `touch /tmp/left /dev/shm/left; srun ls /tmp/left /dev/shm/left; findmnt -n /tmp
cd /tmp; ln -s ~ link; mkdir d; touch d/f; chmod 0 d`;
  const job = await complete(`touch precious; sbatch -w node-b --tmp=1 -o listing --wrap '${script}'`);
  assert.match(await ada('cat listing'), /^\/dev\/shm\/left\n\/tmp\/left\n.*\/ada\/\.tmpdirs\/\d+\]/s);
  await untilOutput(
    b,
    `find /tmp /dev/shm /scratch /var/spool -name left -o -path '*/.tmpdirs/${job}'`,
    /^$/,
  );
  await ada('test -e precious; touch /scratch/ada/own; test -d /scratch/bob; test ! -r /scratch/bob');
}

async function plantLinkAsTmp({ a, b, ada, submit }: Researchers): Promise<void> {
  await exec(b, 'install -d -m 777 /root/open; touch /root/open/secret');
  const job = await submit(`rm -f seen; sbatch --hold -w node-b -o seen --wrap 'ls /tmp; echo ran'`);
  await ada(`ln -s /root/open /scratch/ada/.tmpdirs/${job}; scontrol release ${job}`, b);
  assert.equal(await untilOutput(a, 'cat ~ada/seen', /ran/), 'ran\n');
}

export function environmentRows(row: Row<Researchers>): void {
  row('a job gets only the documented variables, and a /tmp that goes with it', async lab => {
    await together(
      () => assertDocumentedVariables(lab),
      () => assertOwnSettingsStay(lab),
      () => leaveTemporaryFiles(lab),
    );
    await plantLinkAsTmp(lab);
  });

  row('a user goes from member to member without a key, and nobody else does', async lab => {
    const { a, c, ada, assertRefused, undo } = lab;
    const ssh = 'ssh -n -o BatchMode=yes';
    assert.equal(await ada(`${ssh} node-c hostname; ${srun} ${ssh} ${a.ip} hostname`), 'node-c\nnode-a\n');
    await assertRefused(`${ssh} bob@node-c true`, /Permission denied/);
    for (const host of [a, c]) {
      await exec(host, 'useradd -m carol');
      undo(() => exec(host, 'userdel -r carol'));
    }
    const own = `${ssh} -o HostbasedAuthentication=yes -o EnableSSHKeysign=yes`;
    for (const command of [`runuser -u carol -- ${own} node-c true`, `${own} node-c true`])
      assert.match((await attempt(a, command)).text, /Permission denied/);
  });

  row('a job that asks for mail gets a warning, or a notification', async ({ a, b, outside, ada, undo }) => {
    const submit = 'sbatch --mail-type=END -J train -o /dev/null --wrap true';
    assert.match(await ada(`${submit} --test-only`), /no mail/);
    a.writeFile('/root/webhook.txt', `${await startWebhook(outside)}\n`);
    undo(() => exec(a, 'clusterctl cluster notify off'));
    await followDocs('Get notifications', shellOn(a, '/root'));
    assert.match(await ada(submit), /^Submitted batch job \d+\n$/);
    const messages = await untilOutput(outside, 'cat /root/messages', /"job".*ada: .*train.*COMPLETED/);
    assert.deepEqual(messages.match(/(?<="event":")\w+/g), ['test', 'test', 'job']);
    const kept = await exec(b, 'clusterctl backup export -; clusterctl events; journalctl -u node-agent');
    assert.doesNotMatch(kept, /hidden-path/);
  });
}
