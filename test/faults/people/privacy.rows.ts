// What bob may read of ada's jobs, and what her texts can do to his terminal.
import assert from 'node:assert/strict';
import { databaseSocket, schema } from '../../../src/integrations/slurm/accounting/database.ts';
import { idForScancel } from '../../../src/integrations/slurm/reports/workload.ts';
import { askPage } from '../../harness/cluster/browser.ts';
import { controllerOf } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import type { Researchers } from '../../harness/cluster/researchers.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';

/** Each command, with what shows that it has answered. Our patch for the line of a running step in --json has its own test. */
const doorsTo = (job: string): readonly (readonly [string, RegExp])[] => [
  [`sacct -aP -o all; sacct -P -u ada -j ${job} -o all`, /SubmitLine.*SubmitLine/s],
  ['sacct -a --json', /"jobs"/],
  [
    `sacct -j ${job} --batch-script; sacct -j ${job} --env-vars; scontrol write batch_script ${job} -`,
    /retrieval failed/,
  ],
  ['scontrol -dd show job; scontrol show step', /train\.sh.*StepId/s],
  ['squeue -o %all; squeue -s -o %all; squeue --json', /train\.sh.*"jobs"/s],
  [`clusterctl job show ${job} -o json; clusterctl top -o json`, /train\.sh.*train\.sh/s],
  [`${askPage('jobs')}; ${askPage('job', { id: job })}`, /train\.sh.*train\.sh/s],
  ['curl -sS 127.0.0.1:7480/metrics', /clusteros_/],
  [
    'grep -rsaho "[a-z]*-secre[t]" --devices=skip /etc/slurm /run /var/lib/slurm /var/lib/clusteros* /var/log /var/spool; echo searched',
    /searched/,
  ],
];

/** sreport knows only the hours that are over, so the job and the cluster get two hours older. */
async function age({ lab }: Researchers, job: string): Promise<void> {
  const older = (...columns: readonly string[]) => columns.map(each => `${each} = ${each} - 7200`);
  const sql = `UPDATE lab_job_table SET ${older('time_submit', 'time_eligible', 'time_start')} WHERE id_job = ${job};
UPDATE lab_event_table SET ${older('time_start')}`;
  await asRoot(
    await controllerOf(lab),
    `runuser -u slurm -- mariadb --socket=${databaseSocket} ${schema} -e '${sql}'; sacctmgr --immediate rollup now-4hours now`,
  );
}

async function hideCommandLines(cluster: Researchers): Promise<void> {
  const { lab, a, ada, bob, submit, askAs } = cluster;
  const controller = await controllerOf(lab);
  const job = await submit(`printf '#!/bin/sh\\nsrun sh -c "sleep 3000" step-secret\\n' >train.sh
sbatch -w ${controller.name} --time=60 --mem=50 --export=ALL,TOKEN=job-secret train.sh argument-secret`);
  await untilOutput(a, `sacct -aP -j ${job} -o submitline`, /step-secret/);
  assert.match(await ada(`sacct -P -j ${job} -o submitline`), /job-secret.*argument-secret.*step-secret/s);
  for (const [door, answer] of doorsTo(job)) {
    const text = await bob(`set +e; ${door}; true`, controller);
    assert.match(text, answer, `${door}\n${text}`);
    assert.doesNotMatch(text, /(job|argument|step)-secret/, door);
  }
  assert.equal(await bob('squeue -h -o "%u %j"'), 'ada train.sh\n');
  assert.match(await bob('sshare -a'), /ada/);
  await age(cluster, job);
  const usage: { user: string; coreHours: number }[] = await askAs('bob', 'user usage');
  assert.ok(usage.some(({ user, coreHours }) => user === 'ada' && coreHours > 0));
  assert.match(await bob('sreport cluster UserUtilizationByAccount start=now-4hours end=now'), /ada/);
  const bundle = 'clusterctl doctor bundle bundle.tgz; tar -xzOf bundle.tgz; rm bundle.tgz';
  const kept = await asRoot(controller, `${bundle}; journalctl -u node-agent -u "clusteros-*"`);
  assert.doesNotMatch(kept, /(job|argument|step)-secret/);
}

/** What bob makes of his job's output file, and why neither he nor root then gets a text. */
const tricks = {
  'ln -sf ~ada/private /var/tmp/bob/shadow': /it is a link/,
  'ln -sf /etc/shadow /var/tmp/bob/shadow': /it is a link/,
  'rm /var/tmp/bob/shadow; mkfifo /var/tmp/bob/shadow': /not a file of the job's owner/,
  'rm -r /var/tmp/bob; ln -s /etc /var/tmp/bob': /not a file of the job's owner/,
  'ln -sfn ~ada /var/tmp/bob': /cannot reach it/,
};

async function hideOutputs({ ada, bob, complete, askAs }: Researchers): Promise<void> {
  const outputOf = async (user: string, job: string) => (await askAs(user, `job show ${job}`)).outputs[0];
  const [id, own] = await Promise.all([
    complete("sbatch -w node-a -o /var/tmp/out --wrap 'echo my secret'"),
    complete(
      'rm -f /var/tmp/bob; mkdir /var/tmp/bob; sbatch -w node-a -o /var/tmp/bob/shadow --wrap true',
      'bob',
    ),
  ]);
  for (const user of ['ada', 'root']) assert.equal((await outputOf(user, id)).text, 'my secret');
  for (const script of [`clusterctl job show ${id} -o json`, askPage('job', { id })])
    assert.match(await bob(script), /^(?!.*my secret).*only ada and administrators/s);
  await ada('umask 077; echo my secret | tee private >shadow');
  for (const [trick, refusal] of Object.entries(tricks)) {
    await bob(trick);
    for (const user of ['bob', 'root']) {
      const { text, problem } = await outputOf(user, own);
      assert.equal(text, '', trick);
      assert.match(problem, refusal);
    }
  }
}

async function listAwkwardJobs({ a, ada, submit, askAs }: Researchers): Promise<void> {
  const id = await submit(
    `sbatch --mem=10 -w node-a,node-b -J $'a\\n99\\x1froot\\x1fRUNNING' --wrap 'sleep 600'`,
  );
  const array = await submit('sbatch --mem=10 --array=1-99:2%2 --begin=now+1hour --wrap true');
  const expected = [
    { id, user: 'ada', nodes: 'node-a,node-b' },
    { id: `${array}_[1-99:2%2]`, user: 'ada', nodes: '' },
  ];
  const look = async () => {
    const { jobs, jobsWaiting } = await askAs('bob', 'top');
    assert.partialDeepStrictEqual(jobs, expected);
    assert.deepEqual([jobs.length, jobsWaiting], [2, 50]);
    return true;
  };
  await waitFor(look, { what: '"clusterctl top" to list both jobs', timeoutMs: 60_000 });
  await ada(`scancel '${idForScancel(`${array}_[1-99:2%2]`)}'`);
  assert.equal(await asRoot(a, 'squeue -h -t pending'), '');
}

async function removeControls({ ada, bob, submit, complete }: Researchers): Promise<void> {
  const named = await submit(`sbatch --hold -J 'a\u202eb\u001bc ניסוי' --comment='d\u2067e' --wrap true`);
  assert.equal(await bob(`squeue -h -j ${named} -o %j`), 'a b c ניסוי\n');
  await ada(`scontrol update job ${named} Name='f\u202eg'`);
  assert.equal(await bob(`squeue -h -j ${named} -o %j`), 'f g\n');
  const written = await complete(`sbatch -o 'h\u202ei' --wrap true`);
  for (const door of [`clusterctl job show ${written}`, askPage('job', { id: written })]) {
    const text = (await bob(door)).replaceAll('\n', '');
    assert.match(text, /\/ada\/hi/);
    assert.doesNotMatch(text, /[\u202e\u2067\p{Cc}]/u);
  }
}

export function privacyRows(row: Row<Researchers>): void {
  row('a user can read the state of the cluster, but can change nothing', async ({ a, ada, login }) => {
    assert.match(await ada('clusterctl status; clusterctl top; clusterctl gpu list'), /node-c.*T4/s);
    // Each command has a connection of its own, and an agent serves only so many at once.
    await ada('for n in {1..40}; do clusterctl events; done');
    const forbidden = [
      'member drain node-b --reason x',
      'user set ada --sudo',
      'run -- id',
      'cluster notify test',
    ];
    for (const command of [...forbidden, 'backup export -', 'backup password']) {
      const { exitCode, text } = await login('ada', a, `clusterctl ${command}`);
      assert.equal(exitCode, 4, `${command}: ${text}`);
    }
  });

  row("only she and root read a job's command line, and the queue and the usage stay open", hideCommandLines);

  row("only she and root read a job's output, and no link leads to another file", hideOutputs);

  row("a job's name and its files can neither imitate other jobs nor control a terminal", async lab => {
    await listAwkwardJobs(lab);
    await removeControls(lab);
  });
}
