// ada follows docs/first-jobs.md, and then does what the page does not say.
import assert from 'node:assert/strict';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { allowNetwork, type Researchers, together } from '../../harness/cluster/researchers.ts';
import { useEditor } from '../../harness/cluster/tunnels.ts';
import { exec } from '../../harness/exec.ts';
import { containerHeading, firstJobs, serverHeadings } from '../../harness/first-jobs.ts';
import { replaced } from '../../harness/guide.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

/** What each example must show besides its success. */
const expected: Readonly<Record<string, RegExp>> = {
  'Run your first jobs': /^ada$/m,
  'Run a script many times': /^--seed 100$/m,
  'Run an MPI program': /node-.\nnode-./,
  'Start a notebook': /^http:\/\/100\.64\.0\.\d:/m,
  'Use Python': /Hello from study/,
  'Work with many small files': /\['1'\]/,
};

/** Runs an example where the page says, and resolves with what the user sees. */
async function follow({ a, outside, ada, complete, untilQueueEmpty }: Researchers, script: string) {
  if (script.startsWith('#!')) {
    const job = await complete(`sbatch <<'END'\n${script.replace('=1-100', '=98-100')}END`);
    return await ada(`cat slurm-${job}[._]*out`);
  }
  const typed = replaced(script, { atlas: a.ip, ID: '$(squeue --me -h -t all -S -i -o %A | head -n 1)' });
  if (script.startsWith('ssh ')) return await exec(outside, `echo whoami | ${typed}`);
  return (await ada(typed)) + (await untilQueueEmpty());
}

async function assertOnlyOwnerEnters({ a, ada }: Researchers): Promise<void> {
  const port = (await ada('squeue --me -h -o %k')).trim();
  await exec(a, "cd /root; rm -f stranger; ssh-keygen -q -t ed25519 -N '' -f stranger");
  const ssh = `ssh -n -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -p ${port}`;
  await exec(a, `${ssh} -i /root/key ada@${a.ip} true`);
  for (const wrong of ['-i /root/stranger ada', '-i /root/key bob'])
    assert.match((await attempt(a, `${ssh} ${wrong}@${a.ip} true`)).text, /Permission denied \(publickey\)/);
}

export function firstJobRows(row: Row<Researchers>): void {
  row("the examples of a researcher's first page work, in their order", async lab => {
    await allowNetwork(lab.a, lab.undo, '100.64.0.0/24');
    await lab.ada(`rm -rf study; printf '#!/bin/sh\\necho "$@"\\n' >simulate; chmod +x simulate
mkdir -p datasets/birds; echo robin >datasets/birds/1
echo 'import os, sys; print(os.listdir(sys.argv[2]))' >train.py
cp /opt/clusteros/test/harness/fixtures/ring.c .`);
    const elsewhere = [containerHeading, ...serverHeadings];
    const examples = firstJobs.filter(({ heading }) => !elsewhere.includes(heading));
    for (const heading of Object.keys(expected))
      assert.ok(
        examples.some(each => each.heading === heading),
        heading,
      );
    for (const { heading, script } of examples)
      assert.match(await follow(lab, script), expected[heading] ?? /\w/);
  });

  row('only its owner enters a workspace, and only the jobs that it submits outlive it', async lab => {
    const { a, outside, ada, untilCompleted } = lab;
    await exec(
      outside,
      `echo '${await ada('clusterctl workspace start --gpus 1 2>/dev/null')}' >>/root/.ssh/config`,
    );
    const inside = (script: string) => exec(outside, ['ssh', 'workspace.lab', script]);
    const place = 'echo $(hostname) $CLUSTEROS_WORKSPACE $CUDA_VISIBLE_DEVICES $TMPDIR';
    assert.match(await inside(place), /^node-a \d+ 0 \/tmp\n$/);
    await assertOnlyOwnerEnters(lab);
    await exec(outside, 'scp /etc/hostname workspace.lab:copied');
    await inside('setsid --fork sleep 601 </dev/null &>/dev/null');
    await exec(
      outside,
      "systemd-run --slice=tunnels ssh -L 8888:localhost:8888 workspace.lab 'python3 -m http.server -b 127.0.0.1 8888'",
    );
    await untilOutput(outside, 'curl -sS 127.0.0.1:8888/copied', /^node-d$/m);
    const wait = 'for _ in $(seq 300); do [ -e stopped ] && break; sleep 1; done';
    const script = `srun hostname; echo "cards:$CUDA_VISIBLE_DEVICES"; ${wait}; echo survived`;
    const job = (
      await inside(`sbatch --parsable -w node-a -o inner --mem-per-cpu=100 --wrap '${script}'`)
    ).trim();
    await untilOutput(a, 'cat ~ada/inner', /cards/);
    assert.match(await ada('clusterctl workspace list; clusterctl workspace stop'), /running +node-a/);
    await untilOutput(a, "pgrep -af '^sleep 601'; squeue -h -o %j", /^wrap\n$/);
    await untilOutput(a, 'ls /scratch/ada/.tmpdirs', new RegExp(`^${job}\n$`));
    await ada('touch stopped');
    await untilCompleted(job);
    assert.equal(await ada('cat inner; rm stopped'), 'node-a\ncards:\nsurvived\n');
    // SSH uses the first lines for a host, so those from above must work for another machine.
    await useEditor(outside, a, 'ada', '-w node-b');
  });

  row("tasks share a staged copy, and a running job's copy stays until the job has ended", async lab => {
    const { b, ada, submit, untilQueueEmpty } = lab;
    const stage = 'clusterctl stage datasets/owls';
    await ada('mkdir -p datasets/owls; echo barn >datasets/owls/1');
    const copies = (await ada(`srun -Q -w node-b -n2 ${stage} 2>/dev/null`)).trim().split('\n');
    assert.deepEqual(copies, [copies[0], copies[0]]);
    const job = await submit(`sbatch -w node-b -o held --wrap '${stage}; sleep 600'`);
    await untilOutput(b, 'cat ~ada/held', /staged/);
    assert.equal(
      await ada(`echo snowy >datasets/owls/1; cat $(${stage})/1 ${copies[0]}/1`, b),
      'snowy\nbarn\n',
    );
    await ada(`scancel ${job}`);
    await untilQueueEmpty();
    await ada(`${stage}; test ! -e ${copies[0]}`, b);
  });

  row("two people take turns in a project, and a repair keeps to what is the project's", async lab => {
    // slurmd must not remember the groups that she has now.
    await lab.ada('srun -Q -i none -w node-b true');
    await exec(lab.a, 'clusterctl project add vision --user ada bob');
    await together(
      () => takeTurns(lab),
      () => addOutsider(lab),
    );
    await repair(lab);
  });
}

const project = '/cluster/projects/vision';

async function takeTurns({ ada, bob }: Researchers): Promise<void> {
  const version = 'python -c "import six; print(six.__version__)"';
  await ada(`cd ${project}; uv init -q --no-package .; uv add -q six==1.16.0`);
  assert.equal(await bob(`cd ${project}; uv add -q six==1.17.0; uv run -q ${version}`), '1.17.0\n');
  assert.equal(await ada(`cd ${project}; uv run -q srun -Q -i none -w node-b ${version}`), '1.17.0\n');
  for (const person of [bob, ada])
    assert.equal(await person(`cd ${project}; source .venv/bin/activate; ${version}`), '1.17.0\n');
  await ada(`find ${project} -mindepth 1 -delete`);
}

/** Her name has a dot, and her key comes from PuTTY, in UTF-16. */
async function addOutsider({ a, outside, login }: Researchers): Promise<void> {
  const key = await exec(
    outside,
    "cd /root/.ssh; ssh-keygen -q -t ecdsa -N '' -f id_ecdsa; ssh-keygen -e -f id_ecdsa",
  );
  a.writeFile('/root/eve.pub', Buffer.from(`\ufeff${key.replaceAll('\n', '\r\n')}`, 'utf16le'));
  await exec(a, 'clusterctl user add eve.e --ssh-key /root/eve.pub');
  const { exitCode, text } = await login('eve.e', a, 'clusterctl project repair vision');
  assert.equal(exitCode, 4, text);
}

async function repair({ a, ada, bob }: Researchers): Promise<void> {
  await ada(`touch outside; mkdir closed; cd ${project}; ln -s ~/outside ~/closed .
install -m 600 /dev/null private; install -m 4755 /bin/true tool`);
  await exec(
    a,
    `cd ${project}; install -d -m 755 data; install -m 644 /dev/null data/set; install -m 644 /dev/null rules`,
  );
  const modes = () =>
    exec(a, `cd ${project}; stat -c %a private tool ~ada/outside ~ada/closed data data/set rules | xargs`);
  const before = await modes();
  await bob('clusterctl project repair vision');
  assert.equal(await modes(), before.replace('600 4755', '600 775'));
  await ada('clusterctl project repair vision');
  await exec(a, 'clusterctl project repair vision');
  assert.equal(await modes(), before.replace('600 4755', '660 775'));
  assert.match(before, /^600 4755 /);
}
