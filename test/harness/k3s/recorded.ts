// The exact log lines that k3s v1.35.1 writes for each failure, for the unit tests and the in-memory fake. test/faults/k3s/log-lines.rows.ts
// triggers each failure in the real k3s, and compares its log lines with these.

const line = (level: string, text: string) =>
  `time="2026-12-20T03:13:51Z" level=${level} msg="${text.replace(/["\\]/g, '\\$&')}"`;
const preparing = 'Error: preparing server: failed to bootstrap cluster data';
const waiting = 'Waiting to retrieve agent configuration; server is not ready';
const twoHashes = `${'a'.repeat(64)} != ${'b'.repeat(64)}`;

/** A k3s agent repeats its line every few seconds and keeps running; a k3s server logs its line and exits. */
export const recorded = {
  agentTokenRefused: line('info', `${waiting}: failed to retrieve configuration from server: not authorized`),
  serverTokenRefused: line('fatal', `${preparing}: not authorized`),
  agentOtherAuthority: line(
    'error',
    `Failed to validate connection to cluster at https://100.64.0.1:6443: token CA hash does not match the Cluster CA certificate hash: ${twoHashes}`,
  ),
  serverOtherAuthority: line(
    'fatal',
    `${preparing}: failed to check if bootstrap data has been initialized: failed to validate token: token CA hash does not match the Cluster CA certificate hash: ${twoHashes}`,
  ),
  serverOtherSettings: line(
    'fatal',
    `${preparing}: failed to validate server configuration: critical configuration value mismatch between servers`,
  ),
  serverUnreachable: line(
    'fatal',
    `${preparing}: failed to check if bootstrap data has been initialized: failed to validate token: failed to get CA certs: Get "https://100.64.0.9:6443/cacerts": dial tcp 100.64.0.9:6443: connect: no route to host`,
  ),
  agentUnreachable: line(
    'error',
    'Failed to validate connection to cluster at https://100.64.0.9:6443: failed to get CA certs: Get "https://127.0.0.1:6444/cacerts": read tcp 127.0.0.1:36978->127.0.0.1:6444: read: connection reset by peer',
  ),
  agentTokenMissing: line('fatal', 'Error: --token is required'),
  agentTokenMalformed: line(
    'error',
    'Failed to validate connection to cluster at https://100.64.0.1:6443: invalid token CA hash length',
  ),
  unknownSetting: line('fatal', 'Error: flag provided but not defined: -no-such-flag'),
  interfaceMissing: line(
    'fatal',
    'Error: unable to find interface tail0: route ip+net: no such network interface',
  ),
  serverNameTaken: line(
    'error',
    'Shutdown request received: etcd cluster join failed: duplicate node name found, please use a unique name for this node',
  ),
  nodePasswordRejected: line(
    'info',
    `${waiting}: /var/lib/rancher/k3s/agent/serving-kubelet.crt: Node password rejected, duplicate hostname or contents of '/etc/rancher/node/password' may not match server node-passwd entry, try enabling a unique node name with the --with-node-id flag`,
  ),
  /**
   * Logged by an agent that still has the certificate of a deleted node. servers.rows.ts checks that a server can become an agent
   * without this failure.
   */
  agentForgotten: line(
    'info',
    `${waiting}: /var/lib/rancher/k3s/agent/serving-kubelet.crt: Post "https://127.0.0.1:6444/v1-k3s/serving-kubelet.crt": http: ContentLength=189 with Body length 0`,
  ),
  nodeDeleted:
    'E1220 03:18:20.819981     109 kubelet_node_status.go:474] "Error updating node status, will retry" err="error getting node \\"node-d\\": nodes \\"node-d\\" not found"',
  /** Logged until etcd answers in time. After that, k3s logs `quorumMissingAtEtcd`. On a fast machine, only the second message appears. */
  quorumMissing: line(
    'info',
    'Failed to test etcd connection: failed to get etcd status: rpc error: code = Unavailable desc = connection error: desc = "transport: authentication handshake failed: context deadline exceeded"',
  ),
  quorumMissingAtEtcd: line('info', 'Failed to test etcd connection: etcdserver: no leader'),
  /** The last message of `k3s server --cluster-reset`, which then exits with code 0. */
  resetDone: line(
    'error',
    'Shutdown request received: "Managed etcd cluster membership has been reset, restart without --cluster-reset flag now. Backup and delete $' +
      '{datadir}/server/db on each peer etcd server and rejoin the nodes"',
  ),
} as const;

/** Lines that a server logs during a successful start or join. They must not be recognised as failures. */
export const soundStart: readonly string[] = [
  line('error', 'Failed to set sysctl: open /proc/sys/net/netfilter/nf_conntrack_max: permission denied'),
  line(
    'error',
    'Failed to check local etcd status for learner management: rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.1:2379: connect: connection refused"',
  ),
  line('error', 'Sending HTTP/1.1 503 response to 127.0.0.1:58126: runtime core not ready'),
  line(
    'info',
    'Failed to test etcd connection: failed to get etcd status: rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.1:2379: connect: connection refused"',
  ),
  line(
    'info',
    'Failed to test etcd connection: this server has not yet been promoted from learner to voting member',
  ),
  '{"level":"warn","ts":"2026-12-20T03:13:22.675584Z","caller":"rafthttp/stream.go:420","msg":"lost TCP streaming connection with remote peer","stream-reader-type":"stream MsgApp v2","local-member-id":"862df958d1a31d33","remote-peer-id":"9f5fbb0683a7567a","error":"context canceled"}',
  '{"level":"warn","ts":"2026-12-20T03:13:34.953020Z","caller":"txn/util.go:93","msg":"apply request took too long","took":"295.3ms","expected-duration":"100ms","prefix":"read-only range ","request":"key:\\"/registry/endpointslices/default/kubernetes\\" limit:1 ","response":"range_response_count:1 size:461"}',
  '{"level":"warn","ts":"2026-12-20T03:25:38.562895Z","caller":"rafthttp/probing_status.go:68","msg":"prober detected unhealthy status","round-tripper-name":"ROUND_TRIPPER_RAFT_MESSAGE","remote-peer-id":"fc7f3ed238a0ac2c","rtt":"0s","error":"dial tcp 100.64.0.3:2380: connect: connection refused"}',
  '{"level":"error","ts":"2026-12-20T03:27:15.807151Z","caller":"embed/etcd.go:912","msg":"setting up serving from embedded etcd failed.","error":"server is stopping"}',
];
