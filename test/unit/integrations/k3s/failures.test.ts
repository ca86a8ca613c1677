// Tests which failures ClusterOS recognises in the log lines of k3s, and whether a retry can help.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  errorFrom,
  failureIn,
  fixedByCoordinator,
  isPermanent,
} from '../../../../src/integrations/k3s/node/failures.ts';
import { recorded, soundStart } from '../../../harness/k3s/recorded.ts';

/** Reason code → log messages of failures that a restart may fix. */
const temporary: Readonly<Record<string, readonly string[]>> = {
  'server-unreachable': [
    'failed to get CA certs: Get "https://100.64.0.1:6443/cacerts": dial tcp 100.64.0.1:6443: connect: connection refused',
    'failed to get CA certs: Get "https://100.64.0.1:6443/cacerts": dial tcp 100.64.0.1:6443: i/o timeout',
    'failed to get CA certs: Get "https://X:6443/cacerts": EOF',
  ],
  'server-starting': [
    'Waiting to retrieve agent configuration; server is not ready: https://X:6443/v1-k3s/serving-kubelet.crt: 503 Service Unavailable',
    'Waiting to retrieve agent configuration; server is not ready: runtime core not ready',
  ],
  'etcd-busy': [
    'Waiting for other members to finish joining etcd cluster: etcdserver: too many learner members in cluster',
    'etcdserver: unhealthy cluster',
  ],
  'etcd-quorum-lost': ['etcdserver: no leader'],
  'interface-missing': ['unable to find interface tailscale0'],
  'clock-wrong': [
    "server time isn't set properly: 1970-01-01 00:00:10",
    'x509: certificate has expired or is not yet valid',
  ],
  'no-default-route': ['no default routes found in "/proc/net/route" or "/proc/net/ipv6_route"'],
  'node-object-gone': ['node "atlas" not found'],
  'k3s-port-in-use': ['listen tcp :6443: bind: address already in use'],
};
/** Reason code → log messages of failures that remain until something changes. */
const permanent: Readonly<Record<string, readonly string[]>> = {
  'ca-mismatch': ['token CA hash does not match the Cluster CA certificate hash: 1a != 2b'],
  'token-malformed': [
    'token must not be empty',
    'invalid token CA hash length',
    'invalid token format',
    'failed to normalize token; must be in format K10<CA-HASH>::<USERNAME>:<PASSWORD> or <PASSWORD>',
  ],
  'datastore-other-token': ['bootstrap data already found and encrypted with different token'],
  'stale-credentials': [
    '/var/lib/rancher/k3s/server/cred/passwd newer than datastore and could cause a cluster outage. Remove the file(s) from disk and restart',
  ],
  'settings-differ': [
    'critical configuration value mismatch between servers',
    'critical configuration mismatched: cluster-cidr',
  ],
  'unknown-setting': [
    '--token is required',
    'K3S_TOKEN is required to join a cluster',
    'invalid flag use; --server is required with --disable-etcd',
    'flag provided but not defined: -embedded-registry',
  ],
};
/** Reason code → log messages of failures that the coordinator fixes by admitting the node again. */
const admitted: Readonly<Record<string, readonly string[]>> = {
  'token-refused': [
    'Waiting to retrieve agent configuration; server is not ready: failed to retrieve configuration from server: https://127.0.0.1:6444/v1-k3s/config: 401 Unauthorized',
    'starting kubernetes: preparing server: https://100.64.0.1:6443/v1-k3s/server-bootstrap: 401 Unauthorized',
  ],
  'node-password-rejected': [
    "Node password rejected, duplicate hostname or contents of '/etc/rancher/node/password' may not match server node-passwd entry, try enabling a unique node name with the --with-node-id flag",
  ],
  'etcd-name-taken': [
    'ETCD join failed: duplicate node name found, please use a unique name for this node',
    'etcd cluster join failed: duplicate node name found, please use a unique name for this node',
  ],
  'etcd-member-removed': [
    'the machine has been permanently removed from the cluster',
    'data-dir used by this member must be removed',
    'This node has been removed from the cluster - please restart k3s to rejoin the cluster',
  ],
  'address-changed': [
    'this server is a not a member of the etcd cluster. Found [a-1=https://OLD:2380], expect: a-1=https://NEW:2380',
  ],
};

for (const [code, texts] of Object.entries({ ...temporary, ...permanent, ...admitted }))
  test(`${code} is recognised in the log`, () => {
    for (const text of texts) {
      const line = `time="2026-11-27T06:00:00Z" level=fatal msg="${text.replace(/"/g, '\\"')}"`;
      const error = errorFrom('k3s server has ended', `time="…" level=info msg="Starting k3s"\n${line}\n`);
      assert.equal(error.reason, code, text);
      assert.ok(error.message.startsWith('k3s server has ended: '));
    }
    assert.equal(fixedByCoordinator.has(code), code in admitted);
    // A failure that the coordinator fixes does not end a join.
    assert.equal(isPermanent(code), code in permanent);
  });

test('log lines in the klog format are recognised too', () => {
  const line =
    'E1127 06:00:00.000000     101 kubelet.go:2448] "Error getting node" err="node \\"atlas\\" not found"';
  assert.equal(failureIn(line)?.failure.code, 'node-object-gone');
});

test('an unknown message counts as a temporary failure, and is reported unchanged', () => {
  const error = errorFrom(
    'k3s agent has ended',
    'level=info msg="one"\nlevel=fatal msg="something new happened"\nlevel=info msg="bye"',
  );
  assert.equal(error.reason, 'k3s-failed');
  assert.equal(error.message, 'k3s agent has ended: something new happened');
  assert.match(errorFrom('k3s agent has ended', '').message, /k3s did not log a reason/);
});

test('the last of several failures is reported', () => {
  const words = 'level=error msg="runtime core not ready"\nlevel=fatal msg="invalid token format"';
  assert.equal(failureIn(words)?.failure.code, 'token-malformed');
});

test('a failure that k3s logged long before its exit does not count as the cause', () => {
  const before = 'level=info msg="https://X:6443/v1-k3s/config: 401 Unauthorized"';
  const between = Array.from({ length: 30 }, (_, i) => `level=info msg="line ${i}"`);
  const words = [before, ...between, 'level=fatal msg="something new"'].join('\n');
  assert.equal(errorFrom('k3s server has ended', words).reason, 'k3s-failed');
  assert.equal(
    failureIn([before, ...between].join('\n'))?.failure.code,
    'token-refused',
    'while k3s is running, it is the cause',
  );
});

test('after an unknown failure of a join, the datastore is not moved aside', () => {
  const words = 'level=fatal msg="etcd cluster join failed: context deadline exceeded"';
  assert.ok(!fixedByCoordinator.has(errorFrom('k3s server has ended', words).reason));
});

test('a report contains no token, and the same failure always has the same text', () => {
  const token = `K10${'a1'.repeat(32)}::server:${'b2'.repeat(32)}`;
  const short = 'abc123.0123456789abcdef';
  const error = errorFrom('k3s', `level=fatal msg="invalid token format: ${token} or ${short}"`);
  assert.ok(!error.message.includes('b2b2') && !error.message.includes(short), error.message);
  const after = (time: string) =>
    errorFrom('k3s', `level=error msg="node not ready, retrying in ${time}"`).message;
  assert.equal(after('5s'), after('12.5ms'));
});

test('a failure that no restart can fix ends a join', () => {
  for (const code of ['k3s-missing', 'foreign-k3s', 'version-skew', 'name-in-use', 'stale-token'])
    assert.ok(isPermanent(code), code);
  for (const code of ['k3s-failed', 'api-unreachable', 'k3s-does-not-stop'])
    assert.ok(!isPermanent(code), code);
});

const codes: Readonly<Partial<Record<keyof typeof recorded, string>>> = {
  agentTokenRefused: 'token-refused',
  serverTokenRefused: 'token-refused',
  agentOtherAuthority: 'ca-mismatch',
  serverOtherAuthority: 'ca-mismatch',
  serverOtherSettings: 'settings-differ',
  serverUnreachable: 'server-unreachable',
  agentUnreachable: 'server-unreachable',
  agentTokenMissing: 'unknown-setting',
  agentTokenMalformed: 'token-malformed',
  unknownSetting: 'unknown-setting',
  interfaceMissing: 'interface-missing',
  serverNameTaken: 'etcd-name-taken',
  nodePasswordRejected: 'node-password-rejected',
  agentForgotten: 'token-refused',
  nodeDeleted: 'node-object-gone',
  quorumMissing: 'etcd-quorum-lost',
  quorumMissingAtEtcd: 'etcd-quorum-lost',
};

for (const [name, code] of Object.entries(codes) as [keyof typeof recorded, string][])
  test(`${name}, as logged by the real k3s, is recognised as ${code} even between the lines of a normal start`, () => {
    const words = [...soundStart, recorded[name], ...soundStart.filter(line => line.startsWith('{'))];
    assert.equal(failureIn(words.join('\n'))?.failure.code, code);
  });

test('the log of a normal start contains no failure, and reports never quote log lines of etcd', () => {
  assert.equal(failureIn(soundStart.join('\n')), undefined);
  assert.doesNotMatch(errorFrom('k3s server', soundStart.join('\n')).message, /"level"/);
});
