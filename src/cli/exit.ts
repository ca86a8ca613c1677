// Maps failures to exit codes, error messages and hints. Scripts rely on the exit codes, so they must not change.
import { statSync } from 'node:fs';
import type { AdminError } from '../api/admin-client.ts';
import { defaultKeyFile } from '../model/folders.ts';
import { problemText } from '../model/problems/catalogue.ts';
import { spanText } from '../model/text.ts';
import { endpointDefault } from './limits.ts';

export const exitCode = {
  done: 0,
  failed: 1,
  usage: 2,
  noAgent: 3,
  denied: 4,
  notFound: 5,
  /** The agent responded, but something needs attention. */
  unhealthy: 6,
  timedOut: 7,
  interrupted: 130,
} as const;

export const exitCodeHelp = `Exit codes:
  0    success
  1    failure
  2    invalid usage
  3    agent not reachable
  4    permission denied
  5    not found
  6    the agent responded, but something needs attention
  7    timeout
  130  interrupted`;

/** An error that makes clusterctl print a message and a hint, then exit with the given code. */
export class CliError extends Error {
  override readonly name = 'CliError';
  readonly code: number;
  /** What to do next. Empty if there is no advice. */
  readonly hint: string;

  constructor(code: number, message: string, hint = '') {
    super(message);
    this.code = code;
    this.hint = hint;
  }
}

export const usageError = (message: string, hint = '') => new CliError(exitCode.usage, message, hint);

/** Hints for "not found" errors, keyed by error code. A hint is empty if the error message already says what to do. */
const notFoundHints: Readonly<Record<string, string>> = {
  'unknown-job': 'run "squeue" or "sacct" to list your jobs',
  'no-role': '',
  'no-such-service': 'run "clusterctl members" to see the services',
  'no-such-verb': 'run "clusterctl version" to check that the agent and clusterctl versions match',
};

const unavailableHints: Readonly<Record<string, string>> = {
  'no-quorum': 'run "clusterctl status" to see which voters are unreachable',
  'no-leader': 'run "clusterctl status" to see which voters are unreachable',
  unreachable: 'run "clusterctl members" to see the state of each member',
};

/** Converts an error from the agent at `endpoint` to a user-facing error. */
export function agentFailure(
  { reason, detail, code }: AdminError,
  endpoint: string,
  timeoutMs: number,
): CliError {
  const agent = `the agent at ${endpoint}`;
  const seeLog = 'run "journalctl -u node-agent -n 50" to see the agent log';
  switch (reason) {
    case 'no-agent':
      return code === 'no-member'
        ? new CliError(
            exitCode.noAgent,
            `cannot reach any member of the cluster (${detail})`,
            'run "tailscale status" on this computer to check its connection',
          )
        : new CliError(exitCode.noAgent, `cannot reach ${agent} (${detail})`, noAgentHint(endpoint));
    case 'denied':
      // The agent's message already contains the fix.
      if (code === 'no-access') return new CliError(exitCode.denied, detail);
      return new CliError(exitCode.denied, `cannot access ${agent} (${detail})`, 'run the command with sudo');
    case 'timed-out':
      return new CliError(
        exitCode.timedOut,
        `${agent} did not respond within ${spanText(timeoutMs)}`,
        `${seeLog}, or increase --timeout`,
      );
    case 'unavailable': {
      // The agent's message may already suggest a command.
      const usual = detail.includes('"clusterctl ') ? '' : 'run "clusterctl status"';
      return new CliError(exitCode.unhealthy, detail, unavailableHints[code] ?? usual);
    }
    case 'not-found':
      return new CliError(
        exitCode.notFound,
        detail,
        notFoundHints[code] ?? 'run "clusterctl members -o name" to list the names',
      );
    case 'refused':
      // `member-failed` means that the member could not run the command. All other codes mean that the request was invalid.
      return new CliError(code === 'member-failed' ? exitCode.failed : exitCode.usage, detail);
    case 'unsupported':
      return new CliError(
        exitCode.failed,
        `${agent} does not support this command`,
        'run "clusterctl version" to check that the agent and clusterctl versions match',
      );
    case 'failed':
      return new CliError(exitCode.failed, `${agent} returned an error: ${detail}`, seeLog);
  }
}

/** Converts the expected errors of src/setup. Their exit codes mean the same as those of clusterctl. */
export function withSetupErrors(work: Promise<void>): Promise<void> {
  return work.catch((error: NodeJS.ErrnoException & { exitCode?: number; fix?: string }) => {
    const isExpected =
      ['BootError', 'StartError', 'ServiceError'].includes(error.name) || error.syscall !== undefined;
    throw isExpected ? new CliError(error.exitCode ?? exitCode.failed, error.message, error.fix) : error;
  });
}

/** A machine that has never been set up has no cluster key, and nothing is wrong with it. */
function isSetUp(): boolean {
  try {
    return statSync(defaultKeyFile, { throwIfNoEntry: false }) !== undefined;
  } catch {
    // This user may not look into the folder, so somebody has created it.
    return true;
  }
}

function noAgentHint(endpoint: string): string {
  const isNew = endpoint === endpointDefault && !isSetUp();
  return isNew ? problemText('no-cluster') : 'run "node-agent doctor" on this machine to find the problem';
}
