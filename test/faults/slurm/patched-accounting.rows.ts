// What our slurmdbd refuses. The user is in the accounts "one" and "two".
import assert from 'node:assert/strict';
import { asUser, user } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { exec } from '../../harness/exec.ts';
import { waitForHealthy } from '../../harness/journey.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import {
  type Hosts,
  logOf,
  pidOf,
  request,
  sacctmgr,
  submitWaiting,
  tryAsUser,
} from '../../harness/slurm/requests.ts';

export function patchedAccountingRows(row: Row<Hosts>): void {
  row('slurmdbd reads nothing from a connection without a valid greeting', async hosts => {
    assert.equal(await request(hosts, 'slurmdbd', 'greeting'), 'ok');
    assert.equal(await request(hosts, 'slurmdbd', 'no-greeting'), 'closed closed');
    assert.equal(await request(hosts, 'slurmdbd', 'greeting-no-credential'), 'error closed');
    assert.equal(await request(hosts, 'slurmdbd', 'greeting-with-ping'), 'closed');
    assert.match(
      await logOf(hosts, 'slurmdbd'),
      /begins with message type 1407.*contains message type 1008/s,
    );
    assert.equal(await request(hosts, 'slurmdbd', 'truncated-statistics', 'root'), 'error');
  });

  row("a user whose name is an SQL pattern for another's does not get her records", async ({ login }) => {
    await exec(login, 'clusterctl user add a_a');
    await waitForHealthy(login);
    await exec(login, asUser('srun --mem=10 true record-secret'));
    const records = 'sacct --allusers --parsable2 --format=submitline';
    await untilOutput(login, `runuser -u ${user} -- ${records}`, /record-secret/);
    await untilOutput(
      login,
      `runuser -u a_a -- sh -c 'cd /; srun --mem=10 true own-job; ${records}'`,
      /true own-job/,
    );
    assert.doesNotMatch(await exec(login, `runuser -u a_a -- ${records}`), /record-secret/);
  });

  row("a user cannot change the controller's address in the database", async hosts => {
    const { login } = hosts;
    const address = () => exec(login, `${sacctmgr} show cluster format=controlhost,controlport`);
    const before = await address();
    assert.match(before, /^[\d.]+\|6817$/m);
    assert.equal(await request(hosts, 'slurmdbd', 'cluster-tres'), 'ok error closed');
    assert.equal(await address(), before);
  });

  row('a user can choose her default account, but not her name', async ({ login }) => {
    const change = `${sacctmgr} modify user ${user} set`;
    assert.match(
      (await tryAsUser(login, `${change} newname=other`)).text,
      /only change your own default account/,
    );
    for (const account of ['two', 'one']) {
      await exec(login, asUser(`${change} defaultaccount=${account}`));
      assert.equal(
        await exec(login, `${sacctmgr} show user ${user} format=user,defaultaccount`),
        `${user}|${account}\n`,
      );
    }
  });

  row('a coordinator can add an account, but no name with a backslash, and no missing list', async hosts => {
    const { login } = hosts;
    await exec(login, `${sacctmgr} add coordinator account=one names=${user}`);
    await tryAsUser(login, `${sacctmgr} add account 'a\\b' parent=one`);
    await tryAsUser(login, `${sacctmgr} add user 'c\\d' account=one`);
    await exec(login, asUser(`${sacctmgr} add account plain parent=one`));
    const names = await exec(
      login,
      `${sacctmgr} show account format=account; ${sacctmgr} show user format=user`,
    );
    assert.match(names, /^plain$/m);
    assert.doesNotMatch(names, /\\/);
    assert.equal(await request(hosts, 'slurmdbd', 'associations-no-list'), 'ok error');
  });

  row("a backslash in a WCKey's name stays text", async hosts => {
    const { login } = hosts;
    const current = () => exec(login, `${sacctmgr} show user root format=defaultwckey`);
    assert.equal(await request(hosts, 'slurmdbd', 'add-wckey', 'root'), 'ok ok ok');
    assert.equal(await current(), 'first\\\n');
    await exec(login, `${sacctmgr} add user root wckey=second`);
    await exec(login, `${sacctmgr} modify user root set defaultwckey='first\\'`);
    assert.equal(await current(), 'first\\\n');
    assert.doesNotMatch(await logOf(hosts, 'slurmdbd'), /SQL syntax/);
  });

  row("a job's label follows its account", async ({ login }) => {
    const job = await submitWaiting(login, '--account=one');
    assert.match(await exec(login, `scontrol show job ${job}`), /MCS_label=one/);
    await exec(login, asUser(`scontrol update job=${job} account=two`));
    assert.match(await exec(login, `scontrol show job ${job}`), /MCS_label=two/);
    await exec(login, `scancel ${job}`);
  });

  row('sprio shows a user the waiting jobs of her accounts, and no others', async ({ login }) => {
    await exec(login, `${sacctmgr} add user root account=one`);
    // The first job takes the license, so the others wait.
    const submit = 'sbatch --parsable --chdir=/ -o /dev/null --mem=10 --licenses=only --wrap "sleep 1d"';
    const jobs = (await exec(login, `${submit}; ${submit}; ${submit}`)).trim().split('\n');
    await exec(login, `scontrol update job=${jobs[2]} account=one`);
    await untilOutput(
      login,
      'sprio --noheader --format=%i | xargs',
      new RegExp(`^${jobs[1]} ${jobs[2]}$`, 'm'),
    );
    assert.equal((await exec(login, asUser('sprio --noheader --format=%i'))).trim(), jobs[2]);
    await exec(login, `scancel ${jobs.join(' ')}`);
  });

  row('a waiting job can get a longer list of QOS', async hosts => {
    const { login } = hosts;
    const names = Array.from({ length: 60 }, (_, at) => `q${at}`);
    await exec(login, `${sacctmgr} add qos ${names}`);
    const before = await pidOf(hosts, 'slurmctld');
    const job = await submitWaiting(login, '--qos=q0,q1');
    await exec(
      login,
      asUser(`scontrol update job=${job} qos=${names}; scontrol update job=${job} starttime=now`),
    );
    await untilOutput(login, `scontrol show job ${job}`, /JobState=COMPLETED/);
    assert.equal(await pidOf(hosts, 'slurmctld'), before);
  });
}
