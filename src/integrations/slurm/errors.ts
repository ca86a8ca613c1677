// Maps error messages from SLURM and munge to a reason code and a suggested fix. Most patterns are for SLURM 22.05 and munge 0.5.15.
// Unknown errors are treated as temporary.

import type { Outcome } from '../../host/host.ts';
import { oneLine } from '../../model/one-line.ts';
import type { CodeWith, ProblemCode } from '../../model/problems/catalogue.ts';
import { isProblemCode, newProblem } from '../../model/problems/catalogue.ts';
import { ServiceError } from '../../model/service-error.ts';
import { leaseEndText } from './names.ts';

/** Reason codes of problems that a retry cannot fix. */
const permanent = new Set<ProblemCode>([
  'stale-token',
  'fencing-damaged',
  'program-missing',
  'protocol-mismatch',
  'state-disk-full',
  'uid-mismatch',
  'version-mismatch',
  'wrong-cluster-name',
  'wrong-host',
]);

type Cause = CodeWith<'what' | 'output'>;

const controllerUnreachable = {
  code: 'controller-unreachable',
  pattern:
    /Unable to contact slurm controller|failed to fetch remote configs|Connection refused|Unable to establish/i,
} as const;

const reasons: readonly { readonly code: Cause; readonly pattern: RegExp }[] = [
  {
    code: 'lease-ended',
    pattern: new RegExp(leaseEndText),
  },
  {
    code: 'munge-missing',
    pattern: /munge\.socket|Did you start munged|Munge encode failed/i,
  },
  {
    code: 'credential-expired',
    pattern: /Rewound credential|Expired credential/i,
  },
  {
    code: 'munge-key-rejected',
    pattern: /Invalid credential|authentication error|Zero Bytes were transmitted/i,
  },
  {
    code: 'wrong-cluster-name',
    pattern: /read ".*" from the state files|CLUSTER NAME MISMATCH/i,
  },
  {
    code: 'wrong-host',
    pattern: /not a valid controller/i,
  },
  {
    code: 'port-in-use',
    // The second half of the pattern matches the wording in SLURM 24.11.
    pattern: /Address already in use|already is listening on the ports/i,
  },
  {
    code: 'protocol-mismatch',
    pattern: /Incompatible versions of client and server|invalid protocol version/i,
  },
  controllerUnreachable,
];

/** Like {@link errorFrom}, for a program that may have timed out. */
export function failureOf(what: string, program: string, { stderr, hasTimedOut }: Outcome): ServiceError {
  // SLURM's commands keep retrying an unreachable slurmctld, so a timeout also means that slurmctld is not responding.
  const asksController = program === 'scontrol' || program === 'squeue';
  return hasTimedOut && asksController
    ? errorFrom(what, stderr, controllerUnreachable.code)
    : errorFrom(what, stderr);
}

/** Converts a program's error message, `output`, to a ServiceError. `what` describes the action that failed. */
export function errorFrom(what: string, output: string, fallback: Cause = 'slurm-failed'): ServiceError {
  const message = oneLine(output) || 'no error message';
  const code = reasons.find(({ pattern }) => pattern.test(output))?.code ?? fallback;
  return new ServiceError(newProblem(code, { what, output: message }), {
    isPermanent: isPermanent(code),
    // By the time SLURM's commands report that slurmctld is unreachable, they have already retried for several seconds. A rejected key can be
    // corrected only by a new pass, with the current key.
    hasWaited: code === 'controller-unreachable' || code === 'munge-key-rejected',
  });
}

/** Without --no-remove, the advice for MariaDB would remove a lab's MySQL. */
export function missingProgram(program: string, packageName: string): ServiceError {
  return new ServiceError(newProblem('program-missing', { program, packages: packageName }), {
    isPermanent: true,
  });
}

/** Whether this reason code indicates a problem that a retry cannot fix. */
export function isPermanent(code: string): boolean {
  return isProblemCode(code) && permanent.has(code);
}

/** Whether the controller role must move to another node when the controller reports this reason code. */
export function cannotServe(code: ProblemCode | undefined): boolean {
  const lasting: readonly ProblemCode[] = [
    'port-in-use',
    'unconfirmed',
    'slurmctld-hangs-again',
    'daemon-does-not-stop',
  ];
  return code !== undefined && (isPermanent(code) || lasting.includes(code));
}
