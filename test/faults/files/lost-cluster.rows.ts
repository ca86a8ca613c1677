// All disks are lost, and a new cluster begins with the backup.
import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { untilHealthy } from '../../harness/cluster/agent-service.ts';
import { atHome, controllerOf, loginPackages } from '../../harness/cluster/cluster.ts';
import { runJobOn, untilOutput } from '../../harness/cluster/observe.ts';
import { homeListing } from '../../harness/cluster/people.ts';
import { startCluster } from '../../harness/cluster/start.ts';
import { must } from '../../harness/command.ts';
import { backUpOn, backupIds, refillHome, refused } from '../../harness/files/commands.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { powerCut, stoppedAgent } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

async function stateOn(host: Host) {
  return {
    users: await asRoot(host, 'clusterctl user list'),
    shares: (await askJson(host, 'config show')).shares,
    folders: await asRoot(host, 'cd /cluster; stat -c "%n %u %g %A" home/* projects/* projects/*/*'),
    home: await homeListing(host),
  };
}

export function lostClusterRow(row: Row): void {
  row('a new cluster restores the users, the settings, the files and the history', async tools => {
    const { t, lab, members, inject, shows, spend } = tools;
    spend();
    const controller = await controllerOf(lab);
    const keeper = members.find(each => each !== controller) as Host;
    await refillHome(keeper);
    await asRoot(
      keeper,
      'clusterctl user set ada --shares 3; clusterctl member share set --login-memory 3G --yes',
    );
    await atHome(keeper, 'echo late | tee late >../../projects/vision/late; srun --mem=10 -J history true');
    await untilOutput(keeper, 'sacct -a -X -n -o jobname,state', /history +COMPLETED/);
    using kept = mkdtempDisposableSync(join(tmpdir(), 'clusteros-backup-'));
    keeper.writeFile('/root/password', await backUpOn(keeper), { mode: 0o600 });
    // The last backup starts while the controller and its database move.
    await inject(stoppedAgent(controller));
    await shows(keeper, 'member-left', { member: controller.name });
    await asRoot(keeper, 'clusterctl backup now');
    const [before, [last]] = [await stateOn(keeper), await backupIds(keeper)];
    must('cp', ['-a', keeper.outside('/mnt/backup'), keeper.outside('/root/password'), kept.path]);
    await inject(powerCut(...lab.hosts));

    const renewed = await startCluster({ hosts: 2, members: 0, packages: loginPackages });
    t.after(() => renewed.stop());
    const [first, second] = renewed.hosts as [Host, Host];
    for (const host of renewed.hosts)
      await asRoot(
        host,
        'echo clusterName: renamed >>/etc/clusteros/node.yaml; systemctl start --no-block node-agent',
      );
    for (const host of renewed.hosts) await untilHealthy(host);
    must('cp', ['-a', join(kept.path, 'backup'), join(kept.path, 'password'), first.outside('/mnt')]);
    await refused(first, 'clusterctl backup set /mnt/other', /do not share their folders/);
    const output = await followDocs('Restore a lost cluster', shellOn(first, '/mnt'));
    assert.doesNotMatch(output, /Nothing was changed/);
    await waitForHealthy(first);
    assert.deepEqual(await stateOn(second), before);
    await runJobOn(second);
    const jobs = 'sacct -a -X -n -P -S 2020-01-01 -o jobid,user,jobname,state';
    const history = await untilOutput(second, jobs, /\|history\|COMPLETED\n\d+\|ada\|wrap\|COMPLETED\n$/);
    const ids = history.match(/^\d+/gm) ?? [];
    assert.equal(new Set(ids).size, ids.length, 'a job ID was used again');
    await asRoot(first, 'clusterctl backup now');
    await atHome(second, `rm notes; clusterctl backup restore notes --backup ${last}`);
    assert.equal(await atHome(second, 'cat notes'), 'old\n');
  });
}
