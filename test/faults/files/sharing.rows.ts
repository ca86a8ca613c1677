// What is shared with whom, as far as that needs no NFS.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { asUser, atHome } from '../../harness/cluster/cluster.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { as, refused } from '../../harness/files/commands.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

export function sharingRows(row: Row): void {
  row('everybody can read a public project, and only its members can change it', async ({ b, c }) => {
    const file = '/cluster/projects/vision/set/labels';
    await atHome(b, `umask 077; mkdir -p /cluster/projects/vision/set; echo labels >${file}`);
    await refused(c, as('bob', `cat ${file}`), /Permission denied/);
    await followDocs('clusterctl project set vision --public', shellOn(b, '/root'));
    await untilOutput(c, as('bob', `cat ${file}`), /^labels/);
    for (const change of [`echo x >>${file}`, `touch ${file}.new`])
      await refused(c, as('bob', change), /Permission denied/);
    await asRoot(b, 'clusterctl project set vision --no-public');
    await untilOutput(c, as('bob', `cat ${file}`), /Permission denied/);
  });

  row('eight ranks fill their caches of GPU code outside the shared folders', async ({ a, members }) => {
    const program = readFileSync(new URL('../../harness/fixtures/kernel-cache.py', import.meta.url));
    for (const host of members) host.writeFile('/opt/kernel-cache.py', program);
    const ranks = 'srun -Q -N2 -n8 --overcommit --mem=300M python /opt/kernel-cache.py';
    assert.equal(await atHome(a, ranks), '/scratch/ada/.cache/triton 0\n'.repeat(8));
    assert.equal(
      await atHome(a, 'TRITON_CACHE_DIR=/var/tmp srun -Q printenv TRITON_CACHE_DIR'),
      '/var/tmp\n',
    );
  });

  row("Docker Compose's bridge reaches a user's server, but a bridge to the LAN does not", async tools => {
    const { b, undo } = tools;
    const server = await b.spawn(asUser('cd /tmp; exec python3 -m http.server 8888'));
    undo(() => server.kill('SIGTERM'));
    await untilOutput(b, 'curl -sI localhost:8888', /200 OK/);
    for (const [net, bridge] of Object.entries({ 17: 'br-lan', 18: 'br-1a2b3c4d5e6f' })) {
      await asRoot(
        b,
        `ip netns add net${net}; ip link add ${bridge} up type bridge; ip address add 172.${net}.0.1/16 dev ${bridge}
ip link add veth${net} up master ${bridge} type veth peer eth0 netns net${net}
ip -n net${net} address add 172.${net}.0.2/16 dev eth0; ip -n net${net} link set eth0 up`,
      );
      undo(() => asRoot(b, `ip netns delete net${net}; ip link delete ${bridge}`));
    }
    const curl = (net: number) => `ip netns exec net${net} curl -sI -m 3 172.${net}.0.1:8888`;
    await untilOutput(b, curl(18), /200 OK/);
    assert.equal((await attempt(b, curl(17))).exitCode, 7);
  });

  row('a user runs "doctor test" in her home, and it names a member that it could not try', async tools => {
    const { a, c, undo } = tools;
    await asRoot(a, `clusterctl member drain ${c.name}`);
    undo(() => asRoot(a, `clusterctl member resume ${c.name}`));
    // These hosts have no memory limits, so it cannot pass.
    const { results } = JSON.parse(await atHome(a, 'clusterctl doctor test -o json || test $? = 6'));
    const resultsOf = (name: string) =>
      (results as Record<string, string>[]).filter(({ test }) => test === name).map(({ result }) => result);
    assert.deepEqual(resultsOf('job'), ['passed', 'passed', 'untested']);
    assert.deepEqual(resultsOf('/cluster'), ['passed', 'passed']);
    assert.equal(await atHome(a, "find . -name '.clusteros-test*'"), '');
  });
}
