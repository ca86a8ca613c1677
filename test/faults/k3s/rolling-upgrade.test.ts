// Installs the real k3s from a package, and upgrades it. Both versions are builds of the same source (test/harness/k3s/README.md).

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { secondsSince, untilOutput } from '../../harness/cluster/observe.ts';
import { exec } from '../../harness/exec.ts';
import { waitForHealthy } from '../../harness/journey.ts';
import { k3sVersion, olderK3sVersion } from '../../harness/k3s/build.ts';
import { k3sLauncher, publishK3s } from '../../harness/k3s/package.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { missingForK3s } from '../../harness/lab/requirements.ts';
import { missingForFleet, type Site, startFleet } from '../../harness/release/site.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForFleet() ?? missingForK3s() ?? missingForK3s(olderK3sVersion));
const longMs = 1_500_000;
let lab: Lab;
let site: Site;
let agent: Host;
after(async () => {
  await lab?.stop();
  site?.stop();
});

test('three servers and an agent run the older release', async () => {
  ({ lab, site } = await startFleet(4, 3));
  const first = lab.host('node-a');
  agent = lab.host('node-d');
  publishK3s(site, lab.hosts, olderK3sVersion);
  await exec(first, ['clusterctl', 'k3s', 'enable'], { timeoutMs: longMs });
  await waitForHealthy(first);
  await exec(agent, 'systemctl start node-agent');
  await waitForHealthy(agent);
  await exec(first, 'k3s kubectl create configmap before');
});

test('the servers are upgraded one at a time before the agent, and the API stays available', async t => {
  publishK3s(site, lab.hosts, k3sVersion);
  const servers = lab.hosts.slice(0, 3);
  const readyz =
    'cd /var/lib/rancher/k3s/server/tls; sleep 1; curl -sfk -m 20 --cert client-admin.crt --key client-admin.key https://127.0.0.1:6443/api/v1/namespaces/default';
  const startMs = performance.now();
  let isOver = false;
  const upgrade = exec(agent, ['clusterctl', 'upgrade', '--yes'], { timeoutMs: longMs }).finally(() => {
    isOver = true;
  });
  const counts: number[] = [];
  const watch = async () => {
    while (!isOver)
      counts.push(
        (
          await Promise.all(servers.map(host => host.run(['sh', '-c', readyz], { timeoutMs: 60_000 })))
        ).filter(each => each.exitCode === 0).length,
      );
  };
  await Promise.all([upgrade, watch()]);
  t.diagnostic(`${secondsSince(startMs)} s; servers that answered: ${counts.join('')}`);
  assert.equal(Math.min(...counts), 2);
  const times = await Promise.all(
    lab.hosts.map(host => exec(host, "grep ' upgrade clusteros-k3s' /var/log/dpkg.log")),
  );
  assert.equal(times.toSorted().at(-1), times.at(-1));
  await untilOutput(lab.host('node-a'), 'k3s kubectl get nodes --no-headers', /( Ready .*v1\.35.*\n.*){4}/);
  assert.match(await exec(agent, 'clusterctl k3s snapshot list'), /before-upgrade/);
});

test('installing the old program and restoring the snapshot downgrades k3s', async () => {
  const first = lab.host('node-a');
  await exec(first, 'k3s kubectl create configmap after');
  for (const host of lab.hosts)
    host.writeFile('/usr/bin/k3s', k3sLauncher(`/opt/${olderK3sVersion}/lab`), { mode: 0o755 });
  await exec(first, ['clusterctl', 'k3s', 'recover', '--snapshot', 'before-upgrade', '--yes'], {
    timeoutMs: longMs,
  });
  await exec(agent, 'systemctl kill --signal=KILL k3s-agent');
  await untilOutput(first, `k3s kubectl get nodes | grep ' Ready ' | grep -cF ${olderK3sVersion}`, /^4$/m);
  await waitForHealthy(first);
  assert.equal(
    await exec(first, 'k3s kubectl get configmaps before after --ignore-not-found -o name'),
    'configmap/before\n',
  );
});
