// A user leaves the lab, and the cluster key is replaced, while a machine is off.
import assert from 'node:assert/strict';
import { parse, stringify } from 'yaml';
import { controllerOf } from '../../harness/cluster/cluster.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import {
  assertSecretsKept,
  assertTurnedAway,
  followDocsOn,
  loginOf,
  membersOf,
} from '../../harness/cluster/operator.ts';
import { leaveProgramsRunning, sleepers } from '../../harness/cluster/people.ts';
import { together } from '../../harness/cluster/researchers.ts';
import { exec } from '../../harness/exec.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { killed, powerCut } from '../../harness/rows/faults.ts';
import type { Row, Run } from '../../harness/rows/shared-cluster.ts';
import { submit, untilJob } from '../../harness/slurm/slurm-queue.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { assertProcessesHidden, procOptions } from './processes.rows.ts';

const keyOn = (host: Host) => host.readFile(host.paths.clusterKey);

const removeUser: Run<object> = async ({ lab, a, b, c, inject, shows, undo }) => {
  const away = (await controllerOf(lab)) === b ? c : b;
  await asRoot(
    a,
    `clusterctl user add dov --ssh-key key.pub --group sudo; install -D -m 600 key.pub .ssh/authorized_keys
clusterctl config show >last-week.yaml; clusterctl backup export last-week.json`,
  );
  undo(() => asRoot(a, 'rm .ssh/authorized_keys last-week.*'));
  const uid = (await exec(a, 'id -u dov')).trim();
  for (const host of [a, away]) {
    await leaveProgramsRunning('dov', a, host);
    await exec(host, 'install -D -o dov /dev/null /var/spool/cron/crontabs/dov');
  }
  await exec(away, 'systemctl disable node-agent; sync');
  undo(() => exec(away, 'systemctl enable --now node-agent'));
  const powerOn = await inject(powerCut(away));
  await shows(a, 'member-dead', { member: away.name });
  const said = await asRoot(a, 'clusterctl user remove dov --yes');
  assert.match(said, /root keeps an SSH key of dov on node-a/);
  assert.match(said, new RegExp(`${away.name} did not answer`));
  await powerOn();
  // Somebody may log in long before the agent starts.
  await untilOutput(away, procOptions, /hidepid=invisible/);
  await exec(away, 'systemctl start node-agent');
  await untilOutput(away, 'id dov', /no such user/);
  const leftovers = `${sleepers}; find /var/lib/systemd/linger /var/spool/cron -type f; ls /var/backups/clusteros-schedules`;
  for (const host of [a, away]) assert.equal(await exec(host, leftovers), `\n${uid}-dov\n`);
  await waitForHealthy(a);
  await assertProcessesHidden(a, away);
  const apply = 'clusterctl config apply -f /root/last-week.yaml --yes';
  for (const command of [apply, 'clusterctl backup restore --file /root/last-week.json --yes']) {
    const { exitCode, text } = await attempt(a, command);
    assert.deepEqual([exitCode, text.includes('--reinstate dov')], [2, true], text);
  }
  assert.equal((await attempt(a, 'id dov')).exitCode, 1);
  await asRoot(a, `${apply} --reinstate dov`);
  assert.equal(await loginOf('dov', a, away)('sudo id -un'), 'root');
};

const replaceKey: Run<object> = async cluster => {
  const { lab, a, b, c, e, members, inject, shows } = cluster;
  const [away, other] = (await controllerOf(lab)) === b ? [c, b] : [b, c];
  const formerKey = keyOn(a);
  const mungeKey = await exec(a, 'sha256sum /etc/munge/munge.key');
  const job = await submit(a, 'sleep 900', '--mem=10', `-w${a.name},${other.name}`);
  await untilJob(a, job, /RUNNING/);
  const since = (await exec(a, 'date +@%s')).trim();
  const powerOn = await inject(powerCut(away));
  await shows(a, 'member-dead', { member: away.name });
  await exec(a, 'clusterctl wait --for leader');
  await together(
    async () => {
      const output = await followDocsOn('Replace the cluster key', a, {
        values: { 'key rotate': 'key rotate -o json' },
      });
      const reply = JSON.parse(output.match(/^\{.*?^\}/gms)?.at(-1) ?? output);
      assert.partialDeepStrictEqual(reply, { using: [a.name, other.name], away: [away.name] });
    },
    // On a busy computer, a transfer can time out. clusterctl then asks the operator to try again.
    () =>
      waitFor(() => exec(other, 'clusterctl cluster leader transfer'), {
        what: 'another leader',
        timeoutMs: 120_000,
      }),
    () => exec(other, `srun --mem=10 -D / -w ${a.name} true`),
  );
  assert.notEqual(keyOn(a), formerKey);
  assert.equal(keyOn(other), keyOn(a));
  assert.equal(await exec(a, 'sha256sum /etc/munge/munge.key'), mungeKey);
  for (const host of [a, other]) {
    const failed = `journalctl -u node-agent -o cat --since ${since} | jq -Rr 'fromjson? | select(.event == "member.failed") | .member' | sort -u`;
    assert.equal(await exec(host, failed), `${away.name}\n`);
  }
  await powerOn();
  await assertTurnedAway(e, a, formerKey, /has a new key/);
  await waitFor(() => keyOn(away) === keyOn(a), {
    what: `${away.name} to store the key`,
    timeoutMs: 120_000,
  });
  await waitForHealthy(a);
  await assertSecretsKept(members, [formerKey]);
  await restartWithOldFiles(cluster, formerKey);
  await untilJob(a, job, /JobState=RUNNING .*Restarts=0 /);
};

/** A tool for configuration management has put back the old key, and has no peers. */
async function restartWithOldFiles(
  { a, members, inject, undo }: Parameters<Run<object>>[0],
  formerKey: string,
) {
  const before = await membersOf(a);
  for (const host of members) {
    const [settings, key] = [host.readFile(host.paths.config), keyOn(host)];
    undo(() => {
      host.writeFile(host.paths.config, settings);
      host.writeFile(host.paths.clusterKey, key, { mode: 0o600 });
    });
    host.writeFile(host.paths.config, stringify({ ...parse(settings), peers: [] }));
    host.writeFile(host.paths.clusterKey, formerKey, { mode: 0o600 });
  }
  await Promise.all(members.map(host => inject(killed(host, "-f '[n]ode-agent start'"))));
  const isNewer = async () => {
    const now = await membersOf(a);
    return before.every(({ id, epoch }) =>
      now.some(each => each.id === id && each.epoch > epoch && each.state === 'alive'),
    );
  };
  await waitFor(isNewer, { what: 'the same members, each with a later epoch', timeoutMs: 120_000 });
  await waitForHealthy(a);
  assert.equal(await exec(a, 'srun -Q --mem=10 -D / -N3 hostname | sort | xargs'), 'node-a node-b node-c\n');
}

export function absenceRows(row: Row): void {
  row(
    'a removal ends everything, also on a machine that was off, and only his name brings him back',
    removeUser,
  );

  row('an account that the machines had before keeps its programs', async ({ a, b, undo }) => {
    await asRoot(a, 'clusterctl user add carol --ssh-key key.pub --group sudo --yes');
    await asRoot(b, 'systemd-run --unit=desktop --uid=carol sleep 900');
    undo(() => asRoot(b, 'systemctl stop desktop'));
    for (const command of ['set carol --expires 2020-01-01', 'remove carol --yes']) {
      assert.match(await asRoot(a, `clusterctl user ${command}`), /carol keeps an account .*node-b/);
      assert.equal(await asRoot(b, 'systemctl is-active desktop; id -nG carol'), 'active\ncarol\n');
    }
  });

  row('the cluster key is replaced under a job, while a machine is off and the leader changes', replaceKey);
}
