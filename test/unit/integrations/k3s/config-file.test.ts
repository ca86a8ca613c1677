// Tests the exact contents of the settings file of k3s, and which changes need a restart.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  agentConfig,
  restartSettingsOf,
  serverConfig,
} from '../../../../src/integrations/k3s/node/config-file.ts';
import { settingsFrom } from '../../../../src/model/k3s.ts';
import { memberWith } from './samples.ts';

const facts = { gpuCount: 2, gpus: [{ vendor: 'nvidia', model: 'A100', count: 2, lacksDriver: false }] };
const member = memberWith({ facts, tags: { rack: 'r1' } });
const place = { member, device: 'tailscale0' };
const settingsOf = (value: unknown) => {
  const settings = settingsFrom(value);
  if ('refused' in settings) throw new Error(settings.refused);
  return settings;
};

test('the settings of a first server with all defaults', () => {
  assert.equal(
    serverConfig(place, settingsOf({}), 'cluster-init'),
    `# Written by ClusterOS. Changes will be lost. Put your own settings into another file in this folder, such as 90-site.yaml.
cluster-init: true
token-file: /etc/rancher/k3s/clusteros-server.token
node-name: atlas
node-ip: 100.64.0.1
flannel-iface: tailscale0
node-label:
  - clusteros.io/member=id-1
  - clusteros.io/gpus=2
  - clusteros.io/gpu-nvidia=true
  - tag.clusteros.io/rack=r1
advertise-address: 100.64.0.1
tls-san:
  - 100.64.0.1
  - atlas
cluster-cidr: 10.42.0.0/16
service-cidr: 10.43.0.0/16
cluster-dns: 10.43.0.10
cluster-domain: cluster.local
flannel-backend: vxlan
disable:
  - traefik
  - servicelb
secrets-encryption: false
embedded-registry: false
write-kubeconfig: /var/lib/rancher/k3s/server/etc/k3s.yaml
write-kubeconfig-mode: "0600"
kube-apiserver-arg+:
  - feature-gates=MutatingAdmissionPolicy=true
  - runtime-config=admissionregistration.k8s.io/v1beta1=true
  - default-unreachable-toleration-seconds=60
  - etcd-compaction-interval=1m
etcd-snapshot-dir: /var/lib/rancher/k3s/server/snapshots
etcd-snapshot-schedule-cron: 0 */12 * * *
etcd-snapshot-retention: 5
`,
  );
});

test('the settings of an agent with taints', () => {
  const settings = settingsOf({
    taints: [
      { tags: { rack: 'r1' }, key: 'site.example/gpu', value: '1' },
      { tags: { rack: 'r2' }, key: 'other', effect: 'NoExecute' },
    ],
  });
  assert.equal(
    agentConfig(place, settings, 'https://100.64.0.2:6443'),
    `# Written by ClusterOS. Changes will be lost. Put your own settings into another file in this folder, such as 90-site.yaml.
server: https://100.64.0.2:6443
token-file: /etc/rancher/k3s/clusteros-join.token
node-name: atlas
node-ip: 100.64.0.1
flannel-iface: tailscale0
node-label:
  - clusteros.io/member=id-1
  - clusteros.io/gpus=2
  - clusteros.io/gpu-nvidia=true
  - tag.clusteros.io/rack=r1
node-taint:
  - site.example/gpu=1:NoSchedule
`,
  );
});

test('settings that all servers must share do not depend on the machine', () => {
  const other = { ...place, member: memberWith({ id: 'id-2', name: 'borea', ip: '100.64.0.2' }) };
  const critical = (text: string) =>
    text
      .split('\n')
      .filter(
        line =>
          /^(cluster-|service-|flannel-backend|secrets|embedded)/.test(line) && !/^cluster-init/.test(line),
      );
  const settings = settingsOf({ clusterCidr: '10.50.0.0/16', secretsEncryption: true });
  assert.deepEqual(
    critical(serverConfig(place, settings, 'cluster-init')),
    critical(serverConfig(other, settings, 'https://100.64.0.1:6443')),
  );
});

test('a change of the server to join, of labels or of taints needs no restart, but any other change does', () => {
  const text = serverConfig(place, settingsOf({}), 'cluster-init');
  const tagged = { ...place, member: { ...member, tags: { rack: 'r2', row: '7' } } };
  const same = [
    serverConfig(place, settingsOf({}), 'https://100.64.0.2:6443'),
    serverConfig(tagged, settingsOf({}), 'cluster-init'),
    serverConfig(place, settingsOf({ taints: [{ key: 'a' }] }), 'cluster-init'),
  ];
  for (const each of same) assert.equal(restartSettingsOf(each), restartSettingsOf(text));
  const others = [
    serverConfig({ ...place, member: { ...member, ip: '100.64.0.9' } }, settingsOf({}), 'cluster-init'),
    serverConfig({ ...place, device: 'eth0' }, settingsOf({}), 'cluster-init'),
    serverConfig(place, settingsOf({ tlsSans: ['api.lab.example'] }), 'cluster-init'),
    serverConfig(place, settingsOf({ disable: [] }), 'cluster-init'),
  ];
  for (const each of others) assert.notEqual(restartSettingsOf(each), restartSettingsOf(text));
});
