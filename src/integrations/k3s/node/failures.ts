// Determines from the k3s log why k3s fails to start, whether a retry can help, and how to fix the problem. The tests use messages recorded
// from real k3s runs (test/harness/k3s/recorded.ts). The patterns are loose, because messages differ between versions. Unrecognised messages are
// treated as temporary failures.

import { oneLine } from '../../../model/one-line.ts';
import type { CodeWith, ProblemCode } from '../../../model/problems/catalogue.ts';
import { isProblemCode, newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import { fatalLines } from '../limits.ts';

export interface Failure {
  readonly code: CodeWith<'what' | 'line'>;
  readonly pattern: RegExp;
  /** Set if restarts cannot help: the operator must change something, or the coordinator must readmit the node. */
  readonly needs?: 'change' | 'admission';
}

/** The most specific failures come first, because a line may match several patterns. */
const failures: readonly Failure[] = [
  {
    code: 'ca-mismatch',
    pattern: /token CA hash does not match the Cluster CA certificate hash/i,
    needs: 'change',
  },
  {
    code: 'token-malformed',
    pattern:
      /token must not be empty|invalid token CA hash length|invalid token format|failed to normalize token/i,
    needs: 'change',
  },
  {
    code: 'datastore-other-token',
    pattern: /bootstrap data already found and encrypted with different token/i,
    needs: 'change',
  },
  {
    code: 'bootstrap-incomplete',
    pattern: /no bootstrap data found in datastore/i,
    needs: 'change',
  },
  {
    code: 'stale-credentials',
    pattern: /newer than datastore and could cause a cluster outage/i,
    needs: 'change',
  },
  {
    code: 'node-password-rejected',
    pattern: /Node password rejected/i,
    needs: 'admission',
  },
  {
    code: 'etcd-name-taken',
    pattern: /duplicate node name found/i,
    needs: 'admission',
  },
  {
    code: 'settings-differ',
    pattern: /critical configuration (value )?mismatch/i,
    needs: 'change',
  },
  {
    code: 'etcd-member-removed',
    pattern: /has been (permanently )?removed from the cluster|data-dir used by this member must be removed/i,
    needs: 'admission',
  },
  {
    code: 'address-changed',
    pattern: /this server is (a )?not a member of the etcd cluster/i,
    needs: 'admission',
  },
  {
    code: 'clock-wrong',
    pattern: /server time isn't set properly|certificate has expired or is not yet valid/i,
  },
  {
    code: 'no-default-route',
    pattern: /no default routes found/i,
  },
  {
    code: 'interface-missing',
    pattern: /unable to find interface/i,
  },
  {
    code: 'unknown-setting',
    pattern: /flag provided but not defined|token is required|invalid flag use/i,
    needs: 'change',
  },
  {
    code: 'token-refused',
    // Match only rejections from k3s servers, because the kubelet also logs rejections from image registries.
    pattern:
      /(configuration from server|bootstrap cluster data|kubelet\.crt): not authorized|kubelet\.crt\S* http: ContentLength=\d+ with Body length 0|\/(v1-k3s|cacerts)\S*: 40[13]/i,
    needs: 'admission',
  },
  {
    code: 'datastore-differs',
    pattern: /found data inconsistency with peers/i,
    needs: 'admission',
  },
  {
    code: 'etcd-busy',
    pattern: /too many learner members|etcdserver: unhealthy cluster/i,
  },
  {
    code: 'etcd-quorum-lost',
    pattern:
      /etcdserver: no leader|etcdserver: request timed out|leaderelection lost|test etcd connection: .*context deadline exceeded/i,
  },
  {
    code: 'server-starting',
    // A server that is starting also logs this message when it sends requests to itself.
    pattern: /server is not ready: .*(503 Service Unavailable|runtime core not ready)/i,
  },
  {
    code: 'node-object-gone',
    // The backslashes are optional because k3s escapes quotes inside a quoted message.
    pattern: /nodes? \\?"[^"\\]*\\?" not found/i,
  },
  {
    code: 'k3s-port-in-use',
    pattern: /address already in use/i,
  },
  {
    code: 'server-unreachable',
    // Do not match every refused connection: a server also logs refused connections to its own etcd until etcd has started.
    pattern:
      /failed to get CA certs|server is not ready: .*(connection refused|i\/o timeout|connection reset by peer|no route to host)/i,
  },
  // The causes above also end the kubelet, and say more.
  {
    code: 'kubelet-fails',
    pattern: /kubelet exited|failed to run Kubelet|Failed to start ContainerManager/i,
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
    return new ServiceError(newProblem(failure.code, { what, line }), { hasWaited: true });
  }
  const lines = output.split('\n').filter(line => line !== '' && !isEtcdChatter(line));
  const last =
    lines.findLast(line => endsBy.test(line)) ?? lines.findLast(line => /level=error|^[EF]\d{4} /.test(line));
  const message = messageOf(last ?? lines.at(-1) ?? 'k3s did not log a reason');
  return new ServiceError(newProblem('k3s-failed', { what, line: message }), { hasWaited: true });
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

const permanentCodes = new Set<ProblemCode>([
  'stale-token',
  'fencing-damaged',
  'k3s-missing',
  'foreign-k3s',
  'version-skew',
  'version-too-old',
  'name-in-use',
  ...codesThatNeed('change'),
]);

/** True if retrying cannot fix a failure with this reason code. False for failures that the coordinator fixes. */
export const isPermanent = (code: string): boolean => isProblemCode(code) && permanentCodes.has(code);
