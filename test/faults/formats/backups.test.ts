// A new cluster restores each recorded backup (test/unit/compatibility/README.md) as a lost cluster.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { atHome, missingForSoak, sharedPath } from '../../harness/cluster/cluster.ts';
import { bareLab, startCluster } from '../../harness/cluster/start.ts';
import { must } from '../../harness/command.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import { buildsWithBackups, releases } from '../../harness/release/former-builds.ts';
import { backupPassword, repository } from '../../harness/release/stocked-lab.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { fixtures } from '../../unit/compatibility/fixture.ts';

const test = testUnless(missingForSoak());

for (const build of buildsWithBackups)
  test(`the backup of ${build} gives back the users, the settings, the files and the history`, async t => {
    const lab = await startCluster({ ...bareLab, hosts: 1, members: 1 });
    t.after(() => lab.stop());
    const host = lab.host('node-a');
    await asRoot(
      host,
      `clusterctl home set ${sharedPath} --yes; mkdir /mnt/backup; echo ${backupPassword} >password`,
    );
    must('tar', ['-xzf', join(fixtures, build, 'repository.tar.gz'), '-C', host.outside('/mnt/backup')]);

    await asRoot(host, `clusterctl backup restore --all --from ${repository} --password-file password --yes`);
    assert.partialDeepStrictEqual(JSON.parse(await asRoot(host, 'clusterctl config show -o json')), {
      users: [{ name: 'ada', uid: 20_000, shares: 3 }, { name: 'bob' }],
      slurm: { partitions: [{ name: 'short', maxTime: '60' }], accounting: { enabled: true } },
      k3s: { clusterCidr: '10.50.0.0/16' },
      access: [{ who: 'ada@example.com', role: 'operator' }],
      firewall: { trustedNetworks: ['10.1.0.0/24'] },
    });
    // The disk of the data folder is lost, and so is the key of the webhook's address.
    if (releases.some(({ commit }) => commit === build))
      await asRoot(host, 'clusterctl home data remove sets --yes');
    await asRoot(host, 'clusterctl cluster notify off');
    await waitForHealthy(host);
    assert.equal(
      await atHome(host, 'cat latest data/run.sh; stat -c "%n %U %G %a" data data/run.sh'),
      'thesis\ncode\ndata ada vision 2750\ndata/run.sh ada vision 755\n',
    );
    assert.equal(await asRoot(host, 'cd ~bob; stat -c "%U %a" notes; cat notes'), 'bob 600\nprivate\n');
    await atHome(host, 'srun --mem=10 true');
    // That build had no projects, and did not save the history.
    if (build === '40cd1f5b') return;
    assert.equal(await atHome(host, 'cat /cluster/projects/study/plan'), 'plan\n');
    assert.match(
      await asRoot(host, 'sacct -X -n -P -u ada -S 2020-01-01 -o jobname,state'),
      /^history\|COMPLETED$/m,
    );
  });
