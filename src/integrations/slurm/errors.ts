// Maps error messages from SLURM and munge to a reason code and a suggested fix. Most patterns are for SLURM 22.05 and munge 0.5.15.
// Unknown errors are treated as temporary.

import type { Outcome } from '../../host/host.ts';
import { oneLine, ServiceError } from '../../model/service-error.ts';
import { leaseEndText } from './names.ts';

/** Reason codes of problems that a retry cannot fix. */
const permanent = new Set([
  'stale-token',
  'fencing-damaged',
  'munged-missing',
  'slurmctld-missing',
  'slurmd-missing',
  'state-disk-full',
  'uid-mismatch',
  'version-mismatch',
  'wrong-cluster-name',
  'wrong-host',
]);

const controllerUnreachable = {
  code: 'controller-unreachable',
  pattern:
    /Unable to contact slurm controller|failed to fetch remote configs|Connection refused|Unable to establish/i,
  fix: 'slurmctld is not responding; run "clusterctl operations", and check /var/log/slurm/slurmctld.log on the controller',
};

const reasons: readonly { readonly code: string; readonly pattern: RegExp; readonly fix: string }[] = [
  {
    code: 'lease-ended',
    pattern: new RegExp(leaseEndText),
    fix: 'this node lost contact with a majority of the voters, or its agent did not respond in time; the agent will restart slurmctld',
  },
  {
    code: 'munge-missing',
    pattern: /munge\.socket|Did you start munged|Munge encode failed/i,
    fix: 'munged is not responding; the agent is restarting it',
  },
  {
    code: 'clock-skew',
    pattern: /Rewound credential|Expired credential/i,
    fix: 'the clocks on this node and the controller are several minutes apart; synchronise them with NTP ("timedatectl set-ntp true")',
  },
  {
    code: 'munge-key-rejected',
    pattern: /Invalid credential|authentication error|Zero Bytes were transmitted/i,
    fix: 'this node and the controller use different munge keys, or their clocks differ; to find out which, run "munge -n" on this node and pipe its output to "unmunge" on the controller',
  },
  {
    code: 'wrong-cluster-name',
    pattern: /read ".*" from the state files|CLUSTER NAME MISMATCH/i,
    fix: 'the state folder belongs to a SLURM cluster with a different name; move /var/lib/slurm/slurmctld aside',
  },
  {
    code: 'wrong-host',
    pattern: /not a valid controller/i,
    fix: "this machine's host name has changed; restart the agent",
  },
  {
    code: 'port-in-use',
    // The second half of the pattern matches the wording in SLURM 24.11.
    pattern: /Address already in use|already is listening on the ports/i,
    fix: 'another program is using SLURM\'s port (6817 or 6818); find the program with "ss -ltnp", and stop it',
  },
  {
    code: 'version-mismatch',
    pattern: /Incompatible versions of client and server|invalid protocol version/i,
    fix: 'this node and the controller are running incompatible SLURM versions; compare them with "clusterctl members -o json"',
  },
  controllerUnreachable,
];

/** Like {@link errorFrom}, for a program that may have timed out. */
export function failureOf(what: string, program: string, { stderr, hasTimedOut }: Outcome): ServiceError {
  // SLURM's commands keep retrying an unreachable slurmctld, so a timeout also means that slurmctld is not responding.
  const asksController = program === 'scontrol' || program === 'squeue';
  return hasTimedOut && asksController
    ? errorFrom(what, stderr, controllerUnreachable)
    : errorFrom(what, stderr);
}

interface Cause {
  readonly code: string;
  readonly fix?: string;
}

/** Converts a program's error message, `output`, to a ServiceError. `what` describes the action that failed. */
export function errorFrom(
  what: string,
  output: string,
  fallback: Cause = { code: 'unexpected' },
): ServiceError {
  const message = oneLine(output) || 'no error message';
  const { code, fix } = reasons.find(({ pattern }) => pattern.test(output)) ?? fallback;
  const detail = fix === undefined ? message : `${fix} (${message})`;
  // By the time SLURM's commands report that slurmctld is unreachable, they have already retried for several seconds. A rejected key can be
  // corrected only by a new pass, with the current key.
  return new ServiceError(code, `${what} failed: ${detail}`, {
    isPermanent: isPermanent(code),
    hasWaited: code === 'controller-unreachable' || code === 'munge-key-rejected',
  });
}

/** Without --no-remove, the advice for MariaDB would remove a lab's MySQL. */
export function missingProgram(program: string, packageName: string): ServiceError {
  const detail = `${program} is not installed: run "apt-get install ${packageName} --no-remove"`;
  return new ServiceError(`${program}-missing`, detail, { isPermanent: true });
}

/** Whether this reason code indicates a problem that a retry cannot fix. */
export function isPermanent(code: string): boolean {
  return permanent.has(code);
}

/** Whether the controller role must move to another node when the controller reports this reason code. */
export function cannotServe(code: string): boolean {
  return isPermanent(code) || code === 'port-in-use' || code === 'unconfirmed';
}
