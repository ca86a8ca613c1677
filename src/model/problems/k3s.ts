// The problems of k3s on a member. `what` says what has failed, and `line` is from the log of k3s.
import { away, recoveryMs } from './causes.ts';
import type { Entries } from './entry.ts';

export const k3s = {
  'k3s-down': {
    severity: 'error',
    text: 'Kubernetes does not answer, because too few of its servers are ready',
    fix: 'start {member}, or run "clusterctl service show k3s"',
    check: 'k3s',
    state: 'down',
    afterMs: 10 * 60_000,
    explainedBy: away,
  },
  'k3s-failed': {
    severity: 'error',
    text: '{what}: {line}',
    afterMs: recoveryMs,
    explainedByAny: ['k3s-down'],
  },
  'kubelet-fails': {
    severity: 'error',
    text: '{what}: the kubelet does not start ({line})',
    fix: 'see "journalctl -u \'k3s*\'"',
  },
  'ca-mismatch': {
    severity: 'error',
    text: "{what}: the k3s servers' certificate authority has changed, probably because k3s was reinstalled manually ({line})",
  },
  'token-malformed': {
    severity: 'error',
    text: '{what}: a token file is damaged ({line})',
    fix: 'run "systemctl restart node-agent" to rewrite it',
  },
  'datastore-other-token': {
    severity: 'error',
    text: '{what}: the datastore on this machine was created with a different token ({line})',
    fix: 'move /var/lib/rancher/k3s/server/db aside, or restore a snapshot of this cluster',
  },
  'bootstrap-incomplete': {
    severity: 'error',
    text: '{what}: the server stopped before storing the data that other servers need to join ({line})',
    fix: 'the first server restarts automatically. For any other server, run "clusterctl k3s recover --dry-run"',
  },
  'stale-credentials': {
    severity: 'error',
    text: '{what}: stale files from a previous server are preventing k3s from starting ({line})',
    fix: 'move the cred and tls folders out of /var/lib/rancher/k3s/server',
  },
  'node-password-rejected': {
    severity: 'error',
    text: '{what}: Kubernetes still has a previous node with this name ({line})',
    fix: 'the coordinator will remove that node once it has stopped',
    afterMs: recoveryMs,
  },
  'etcd-name-taken': {
    severity: 'error',
    text: '{what}: a previous server with this name is still an etcd member ({line})',
    fix: 'the coordinator will remove that server once it has stopped',
    afterMs: recoveryMs,
  },
  'settings-differ': {
    severity: 'error',
    text: "{what}: this server's settings differ from those of the other servers ({line})",
    fix: 'check /etc/rancher/k3s/config.yaml.d for files other than 10-clusteros.yaml',
  },
  'etcd-member-removed': {
    severity: 'error',
    text: '{what}: this server was removed from etcd ({line})',
    fix: 'the agent will move its datastore aside, and the server will rejoin if it still has this role',
    afterMs: recoveryMs,
  },
  'address-changed': {
    severity: 'error',
    text: "{what}: this server's address has changed since it joined ({line})",
    fix: 'the coordinator will remove the old address, and the server will rejoin',
    afterMs: recoveryMs,
  },
  'clock-wrong': {
    severity: 'error',
    text: '{what}: the clock is wrong on this machine or on a server ({line})',
    fix: 'run "timedatectl set-ntp true"',
  },
  'no-default-route': {
    severity: 'error',
    text: '{what}: k3s needs a default route ({line})',
    fix: 'on an offline machine, add one through a dummy interface (see the air-gap guide at docs.k3s.io)',
  },
  'interface-missing': {
    severity: 'error',
    text: '{what}: the network interface with the tailnet address is missing ({line})',
    fix: 'run "clusterctl doctor"',
  },
  'unknown-setting': {
    severity: 'error',
    text: '{what}: this version of k3s rejected its configuration ({line})',
    fix: 'update k3s, or check any files other than 10-clusteros.yaml in /etc/rancher/k3s/config.yaml.d',
  },
  'token-refused': {
    severity: 'error',
    text: "{what}: the servers rejected this machine's token ({line})",
    fix: 'the machine will request a new one from the coordinator',
    afterMs: recoveryMs,
  },
  'datastore-differs': {
    severity: 'error',
    text: "{what}: this server's datastore is inconsistent with those of the other servers ({line})",
    fix: 'the agent will move it aside, and the server will rejoin',
  },
  'etcd-busy': { severity: 'error', text: '{what}: another server is joining ({line})', afterMs: recoveryMs },
  'etcd-quorum-lost': {
    severity: 'error',
    text: '{what}: too few servers are running for etcd to reach quorum ({line})',
    fix: 'start the other servers, or run "clusterctl k3s recover --dry-run"',
    afterMs: recoveryMs,
    explainedByAny: ['k3s-down'],
  },
  'server-starting': {
    severity: 'error',
    text: '{what}: the server that this machine is joining is still starting ({line})',
    afterMs: recoveryMs,
    explainedByAny: ['k3s-down'],
  },
  'node-object-gone': {
    severity: 'error',
    text: '{what}: the node is not registered in Kubernetes yet ({line})',
    afterMs: recoveryMs,
  },
  'k3s-port-in-use': {
    severity: 'error',
    text: '{what}: another program is using one of the k3s ports, 6443, 2379, 2380 or 10250 ({line})',
    fix: 'find it with "ss -ltnp" and stop it',
  },
  'server-unreachable': {
    severity: 'error',
    text: '{what}: no k3s server is responding ({line})',
    fix: 'run "clusterctl service show k3s"',
    afterMs: recoveryMs,
    explainedByAny: ['k3s-down'],
  },
  'k3s-missing': { severity: 'error', text: 'k3s is not installed', fix: 'run "clusterctl k3s enable"' },
  'k3s-required': {
    severity: 'refusal',
    text: 'no usable k3s binary was found',
    fix: 'run "apt-get install clusteros-k3s"',
  },
  'k3s-does-not-stop': {
    severity: 'error',
    text: 'k3s {kind} did not stop in time',
    fix: 'check whether its disk is responding',
  },
  'foreign-k3s': {
    severity: 'error',
    text: 'k3s on this machine was not set up by ClusterOS and will not be changed',
    fix: 'to add the machine to this cluster, run "k3s-uninstall.sh" (or move /var/lib/rancher/k3s aside), then "systemctl restart node-agent"',
  },
  'mark-damaged': {
    severity: 'error',
    text: 'the k3s installation record {file} is damaged',
    fix: 'to rejoin, stop k3s, move /var/lib/rancher/k3s aside, delete the record and run "systemctl restart node-agent"',
  },
  'address-missing': {
    severity: 'error',
    text: "no network interface has this machine's address {ip}",
    fix: 'run "clusterctl doctor"',
  },
  'programs-unchecked': {
    severity: 'error',
    text: 'cannot check the k3s programs: {output}',
    fix: 'run "sha256sum --check .sha256sums" in {folder}/bin',
  },
  'programs-damaged': {
    severity: 'error',
    text: 'the k3s programs are damaged',
    fix: 'delete the folder that {folder} points to',
  },
  'version-skew': {
    severity: 'error',
    text: 'k3s {own} on this machine is newer than {server} on the servers',
    fix: 'update the servers first',
  },
  'version-too-old': {
    severity: 'error',
    text: 'k3s {own} on this machine is more than three minor versions older than {server} on the servers',
    fix: 'update k3s',
  },
  'version-below-minimum': {
    severity: 'notice',
    text: 'k3s is older than {minimum}, the minimum version in "clusterctl config show"',
    fix: 'update k3s',
  },
  'version-unsupported': {
    severity: 'notice',
    text: 'k3s {own} is not supported (supported versions: {supported})',
    fix: 'install a newer k3s',
  },
  'version-unknown': {
    severity: 'notice',
    text: 'k3s {own} is not supported (supported versions: {supported})',
    fix: 'upgrade ClusterOS, or install an older k3s',
  },
  'k3s-unmaintained': {
    severity: 'warning',
    text: 'k3s v1.{minor} gets no more security fixes',
    fix: 'see "Upgrade k3s" in kubernetes.md',
  },
  'checkpoint-hole': {
    severity: 'warning',
    text: "a user's image can read every file of this machine (CVE-2026-53489)",
    fix: 'install k3s {version} or later',
  },
  'route-missing': {
    severity: 'warning',
    text: 'no default route, so service addresses may be unreachable',
    fix: 'add a default route, through a dummy interface if necessary (docs.k3s.io, airgap)',
  },
  'images-missing': {
    severity: 'warning',
    text: 'no container images in {folder}, so k3s will download them',
    fix: 'without internet access, copy k3s-airgap-images-*.tar.zst from the same k3s release to {folder}',
  },
  'images-unsynced': {
    severity: 'warning',
    text: 'a power cut can damage new container images',
    fix: 'set "sync_fs = true" under {section} in {path}',
  },
  'restart-plugin-on': {
    severity: 'warning',
    text: "a user's image can run a program as root",
    fix: 'add {plugin} to disabled_plugins in {path}',
  },
  'certificates-end': {
    severity: 'warning',
    text: 'k3s certificates have expired or will expire soon ({names})',
    fix: 'run "systemctl restart {unit}" to renew them; pods keep running',
  },
} as const satisfies Entries;
