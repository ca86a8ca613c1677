// Determines from the k3s log why k3s fails to start, whether a retry can help, and how to fix the problem. The tests use messages recorded
// from real k3s runs (test/harness/k3s/recorded.ts). The patterns are loose, because messages differ between versions. Unrecognised messages are
// treated as temporary failures.
import { oneLine, ServiceError } from '../../../model/service-error.ts';
import { fatalLines } from '../limits.ts';

export interface Failure {
  readonly code: string;
  readonly pattern: RegExp;
  /** Set if restarts cannot help: the operator must change something, or the coordinator must readmit the node. */
  readonly needs?: 'change' | 'admission';
  /** The cause and the fix, as text for the operator. */
  readonly fix: string;
}

/** The most specific failures come first, because a line may match several patterns. */
const failures: readonly Failure[] = [
  {
    code: 'ca-mismatch',
    pattern: /token CA hash does not match the Cluster CA certificate hash/i,
    needs: 'change',
    fix: "the k3s servers' certificate authority has changed, probably because k3s was reinstalled manually",
  },
  {
    code: 'token-malformed',
    pattern:
      /token must not be empty|invalid token CA hash length|invalid token format|failed to normalize token/i,
    needs: 'change',
    fix: 'a token file is damaged: run "systemctl restart node-agent" to rewrite it',
  },
  {
    code: 'datastore-other-token',
    pattern: /bootstrap data already found and encrypted with different token/i,
    needs: 'change',
    fix: 'the datastore on this machine was created with a different token: move /var/lib/rancher/k3s/server/db aside, or restore a snapshot of this cluster',
  },
  {
    code: 'bootstrap-incomplete',
    pattern: /no bootstrap data found in datastore/i,
    needs: 'change',
    fix: 'the server stopped before storing the data that other servers need to join. The first server restarts automatically. For any other server, run "clusterctl k3s recover --dry-run"',
  },
  {
    code: 'stale-credentials',
    pattern: /newer than datastore and could cause a cluster outage/i,
    needs: 'change',
    fix: 'stale files from a previous server are preventing k3s from starting: move the cred and tls folders out of /var/lib/rancher/k3s/server',
  },
  {
    code: 'node-password-rejected',
    pattern: /Node password rejected/i,
    needs: 'admission',
    fix: 'Kubernetes still has a previous node with this name: the coordinator will remove that node once it has stopped',
  },
  {
    code: 'etcd-name-taken',
    pattern: /duplicate node name found/i,
    needs: 'admission',
    fix: 'a previous server with this name is still an etcd member: the coordinator will remove that server once it has stopped',
  },
  {
    code: 'settings-differ',
    pattern: /critical configuration (value )?mismatch/i,
    needs: 'change',
    fix: "this server's settings differ from those of the other servers: check /etc/rancher/k3s/config.yaml.d for files other than 10-clusteros.yaml",
  },
  {
    code: 'etcd-member-removed',
    pattern: /has been (permanently )?removed from the cluster|data-dir used by this member must be removed/i,
    needs: 'admission',
    fix: 'this server was removed from etcd: the agent will move its datastore aside, and the server will rejoin if it still has this role',
  },
  {
    code: 'address-changed',
    pattern: /this server is (a )?not a member of the etcd cluster/i,
    needs: 'admission',
    fix: "this server's address has changed since it joined: the coordinator will remove the old address, and the server will rejoin",
  },
  {
    code: 'clock-wrong',
    pattern: /server time isn't set properly|certificate has expired or is not yet valid/i,
    fix: 'the clock is wrong on this machine or on a server: run "timedatectl set-ntp true"',
  },
  {
    code: 'no-default-route',
    pattern: /no default routes found/i,
    fix: 'k3s needs a default route: on an offline machine, add one through a dummy interface (see the air-gap guide at docs.k3s.io)',
  },
  {
    code: 'interface-missing',
    pattern: /unable to find interface/i,
    fix: 'the network interface with the tailnet address is missing: run "clusterctl doctor"',
  },
  {
    code: 'unknown-setting',
    pattern: /flag provided but not defined|token is required|invalid flag use/i,
    needs: 'change',
    fix: 'this version of k3s rejected its configuration: update k3s, or check any files other than 10-clusteros.yaml in /etc/rancher/k3s/config.yaml.d',
  },
  {
    code: 'token-refused',
    // Match only rejections from k3s servers, because the kubelet also logs rejections from image registries.
    pattern:
      /(configuration from server|bootstrap cluster data|kubelet\.crt): not authorized|kubelet\.crt\S* http: ContentLength=\d+ with Body length 0|\/(v1-k3s|cacerts)\S*: 40[13]/i,
    needs: 'admission',
    fix: "the servers rejected this node's token: the node will request a new one from the coordinator",
  },
  {
    code: 'datastore-differs',
    pattern: /found data inconsistency with peers/i,
    needs: 'admission',
    fix: "this server's datastore is inconsistent with those of the other servers: the agent will move it aside, and the server will rejoin",
  },
  {
    code: 'etcd-busy',
    pattern: /too many learner members|etcdserver: unhealthy cluster/i,
    fix: 'another server is joining',
  },
  {
    code: 'quorum-lost',
    pattern:
      /etcdserver: no leader|etcdserver: request timed out|leaderelection lost|test etcd connection: .*context deadline exceeded/i,
    fix: 'too few servers are running for etcd to reach quorum: start the other servers, or run "clusterctl k3s recover --dry-run"',
  },
  {
    code: 'server-starting',
    // A server that is starting also logs this message when it sends requests to itself.
    pattern: /server is not ready: .*(503 Service Unavailable|runtime core not ready)/i,
    fix: 'the server that this node is joining is still starting',
  },
  {
    code: 'node-object-gone',
    // The backslashes are optional because k3s escapes quotes inside a quoted message.
    pattern: /nodes? \\?"[^"\\]*\\?" not found/i,
    fix: 'the node is not registered in Kubernetes yet',
  },
  {
    code: 'port-in-use',
    pattern: /address already in use/i,
    fix: 'another program is using one of the k3s ports (6443, 2379, 2380, 10250): find it with "ss -ltnp" and stop it',
  },
  {
    code: 'server-unreachable',
    // Do not match every refused connection: a server also logs refused connections to its own etcd until etcd has started.
    pattern:
      /failed to get CA certs|server is not ready: .*(connection refused|i\/o timeout|connection reset by peer|no route to host)/i,
    fix: 'no k3s server is responding: run "clusterctl service show k3s"',
  },
];

/** Matches the lines that k3s logs when it exits: a fatal error, or a controller that lost its lease because etcd is not responding. */
const endsBy = /level=fatal|Shutdown request received: |leaderelection lost/;
/** etcd logs JSON warnings and errors during every normal start and join, so only higher log levels indicate a failure. */
const isEtcdChatter = (line: string) => /^\{"level":"(debug|info|warn|error)"/.test(line);

/**
 * Searches the log of a single k3s run and returns the last recognised failure, if any. After an exit, only the last lines are searched,
 * because k3s may have recovered from earlier failures.
 */
export function failureIn(output: string): { readonly failure: Failure; readonly line: string } | undefined {
  const lines = output.split('\n').filter(line => !isEtcdChatter(line));
  const ended = lines.findLastIndex(line => endsBy.test(line)) + 1;
  const relevant = ended > 0 ? lines.slice(Math.max(0, ended - fatalLines), ended) : lines;
  for (const line of relevant.reverse()) {
    const failure = failures.find(({ pattern }) => pattern.test(line));
    if (failure) return { failure, line: messageOf(line) };
  }
  return undefined;
}

/**
 * Returns the error to report when k3s has exited or has not become ready.
 * @param output the log since the last start
 */
export function errorFrom(what: string, output: string): ServiceError {
  const found = failureIn(output);
  if (found) {
    const { failure, line } = found;
    return new ServiceError(failure.code, `${what}: ${failure.fix} (${line})`, { hasWaited: true });
  }
  const lines = output.split('\n').filter(line => line !== '' && !isEtcdChatter(line));
  const last =
    lines.findLast(line => endsBy.test(line)) ?? lines.findLast(line => /level=error|^[EF]\d{4} /.test(line));
  const message = messageOf(last ?? lines.at(-1) ?? 'k3s did not log a reason');
  return new ServiceError('unexpected', `${what}: ${message}`, { hasWaited: true });
}

/** Strips the timestamp and log level, so that a given failure always produces the same report. Also redacts tokens. */
function messageOf(line: string): string {
  // k3s: time="..." level=info msg="..."; Kubernetes (klog): E1220 03:18:20.819981 109 file.go:474] "..." err="...".
  const text = /(?:msg|\berr)="((?:[^"\\]|\\.)*)"/.exec(line)?.[1];
  const message = text?.replace(/\\(.)/g, '$1') ?? line;
  return oneLine(
    message
      .replace(/K10[0-9a-f]{16,}::\S+/g, 'K10...')
      .replace(/\b[a-z0-9]{6}\.[a-z0-9]{16}\b/g, '...')
      .replace(/^\S*\d\d:\d\d:\d\d\S*\s*/, '')
      .replace(/\b(after|in|for) \d+(\.\d+)?(ms|s|m)\b/g, '$1 some time'),
  ).slice(0, 200);
}

const codesThatNeed = (what: Failure['needs']) =>
  failures.filter(({ needs }) => needs === what).map(({ code }) => code);

/** Failures that the coordinator fixes by readmitting the node. */
export const fixedByCoordinator: ReadonlySet<string> = new Set(codesThatNeed('admission'));

const permanentCodes = new Set([
  'stale-token',
  'fencing-damaged',
  'k3s-missing',
  'foreign-k3s',
  'version-skew',
  'name-in-use',
  ...codesThatNeed('change'),
]);

/** True if retrying cannot fix a failure with this reason code. False for failures that the coordinator fixes. */
export const isPermanent = (code: string): boolean => permanentCodes.has(code);
