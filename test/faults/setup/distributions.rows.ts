// What the lines have made of machines with three different releases.
import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { accountingPackages } from '../../../src/model/releases.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { rebootingShell } from '../../harness/cluster/rebooting-shell.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import { debianTree } from '../../harness/lab/debian-tree.ts';
import type { Host } from '../../harness/lab/host.ts';
import { succeeds } from '../../harness/release/clean-machines.ts';
import { upgradePackages, versionsOf } from '../../harness/release/site.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { loginOn, type Mixed, mysql } from './mixed.ts';

export function distributionRows(row: Row<Mixed>): void {
  row(
    "all run our SLURM, and the line has replaced Debian's and a faulty munge",
    async ({ a, seen, served }) => {
      const features = await asRoot(
        a,
        "sinfo -hN -p main -o '%N %f %v' | sed -E 's/ .*(os_[^, ]*).* / \\1 /'",
      );
      assert.match(
        features,
        /^node-a os_debian_13 24\.11\S+\nnode-b os_debian_12 24\.11\S+\nnode-c os_ubuntu_26.04 24\.11\S+\n$/,
      );
      assert.deepEqual(await versionsOf([a], 'slurmd'), ['']);
      assert.deepEqual(await versionsOf([a], 'munge'), await versionsOf([a], 'libmunge2'));
      assert.match(seen.init, /has run its first job.*still needs:.*a backup/s);
      assert.equal(seen.isTicketInArguments, false);
      // SLURM's licence requires this.
      const sources = globSync(served.path('source/*/*')).sort().join();
      assert.match(sources, /\.patch.*apply-patches\.sh.*build\.sh.*pmix_.*slurm-wlm_.*orig/);
    },
  );

  row('running a line again changes nothing', async ({ a, b, seen, served }) => {
    const stateOf = (host: Host) =>
      asRoot(host, 'pidof node-agent; cat /etc/clusteros/{node.yaml,cluster.key} /var/log/dpkg.log | md5sum');
    const before = await Promise.all([a, b].map(stateOf));
    const [shell, values] = [shellOn(a, '/root'), { RELEASE_URL: served.url }];
    const outputs = [
      await followDocs('Without Tailscale', shell, { values }),
      await followDocs('Install from a published release', shell, { values }),
      (await succeeds(b, seen.spentLine)).text,
    ];
    for (const output of outputs) assert.match(output, /already in the cluster/);
    assert.deepEqual(await Promise.all([a, b].map(stateOf)), before);
  });

  row('two MPI ranks run on each release', async ({ a, members }) => {
    const source = readFileSync(new URL('../../harness/fixtures/ring.c', import.meta.url), 'utf8');
    for (const host of members) {
      host.writeFile('/opt/ring.c', source);
      const srun = `srun -Q --mpi=pmix --ntasks 2 --overcommit --mem=200 --time=2 -w ${host.name}`;
      const output = await loginOn(host, a, `mpicc -o ring /opt/ring.c; ${srun} ./ring 2>/dev/null`);
      assert.equal(output, `${host.name}\n`.repeat(2));
    }
  });

  row(
    'MySQL stays while it is wanted, and the controller moves to each release with its history',
    async ({ a, b, c, members, seen, ada }) => {
      assert.match(seen.init, /this machine has MySQL.*\nfix: add a machine without MySQL/);
      assert.equal(seen.withTwo.exitCode, 0, seen.withTwo.text);
      await asRoot(a, `clusterctl package add ${accountingPackages.join(' ')} --yes`);
      assert.deepEqual(
        [await versionsOf([a], mysql), await versionsOf([a], 'mariadb-server-core')],
        [['1'], ['']],
      );
      assert.equal(await ada('srun -Q -J counted --mem=10 -w node-c hostname'), 'node-c\n');
      const history = 'sacct -XnP -u ada --name counted -S now-1hour -o state,nodelist';
      await untilOutput(b, history, /^COMPLETED\|node-c$/m);
      assert.match(await asRoot(a, 'scontrol show config'), /PriorityType += priority\/multifactor/);
      const held = (await asRoot(a, 'sbatch --hold --parsable -D / --mem=10 --wrap true')).trim();

      await asRoot(a, `dpkg --purge ${mysql}`);
      await untilOutput(a, 'clusterctl members -o json | grep -c slurm-accounting', /^3$/m);
      // node-b has been the controller so far.
      for (const host of [c, a]) {
        await waitForHealthy(a);
        await asRoot(a, `clusterctl service move slurm --to ${host.name} --timeout 2m`);
        await untilOutput(host, 'pgrep -cx slurmctld; squeue -h -o %i', new RegExp(`^1\\n${held}\\n$`));
        await untilOutput(host, history, /^COMPLETED\|node-c$/m);
      }
      await waitForHealthy(a);
      const servers = await Promise.all(members.map(host => asRoot(host, 'pgrep -cx mariadbd || true')));
      assert.deepEqual(servers.map(Number), [1, 0, 0]);
    },
  );

  row(
    'each release reads a file, and Debian 12, whose own restic is too old, restores it',
    async ({ a, b, ada, undo }) => {
      const read = 'echo thesis >thesis.tex; srun -Q --mem=10 --nodes 3 cat thesis.tex';
      assert.equal(await ada(read), 'thesis\n'.repeat(3));
      undo(() => asRoot(b, 'clusterctl backup set none --yes'));
      await asRoot(b, 'clusterctl backup set /srv/backups --yes; clusterctl backup now');
      assert.ok(existsSync(b.outside('/srv/backups/config')));
      const restore =
        'rm thesis.tex; clusterctl backup restore $PWD/thesis.tex --yes >/dev/null 2>&1; cat thesis.tex';
      assert.equal(await loginOn(b, a, restore), 'thesis\n');
    },
  );
}

export function nextReleaseRow(row: Row<Mixed>): void {
  row('Debian 12 moves to 13 while it is drained', async ({ lab, a, b, site, ada, spend }) => {
    spend();
    site.publish('next', upgradePackages(debianTree('trixie'), b));
    await followDocs('Move to the next release', rebootingShell(lab, b), {
      // The site's folder stands for the suite.
      values: { atlas: b.name, trixie: 'next', 'full-upgrade': 'full-upgrade --yes --no-install-recommends' },
    });
    await untilOutput(a, 'sinfo -h -n node-b -o %f', /os_debian_13/);
    await waitForHealthy(a);
    const job = 'echo moved >moved; srun -Q --mem=10 -C os_debian_13 -N2 cat moved';
    assert.equal(await ada(job), 'moved\nmoved\n');
  });
}
