// Explains a failed request to the agent. It needs the catalogue of problems, so a command that succeeds does not load it.
import { statSync } from 'node:fs';
import type { AdminError } from '../api/admin-client.ts';
import { defaultKeyFile } from '../model/folders.ts';
import { problemText } from '../model/problems/catalogue.ts';
import { spanText } from '../model/text.ts';
import { CliError, exitCode } from './exit.ts';
import { endpointDefault } from './limits.ts';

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
  unreachable: 'run "clusterctl members" to see the state of each machine',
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
            `cannot reach any machine of the cluster (${detail})`,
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
