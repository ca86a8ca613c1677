// Builds the arguments for `tailscale up`, and interprets its errors. Has no side effects. Never uses `--reset`, which would discard an
// operator's settings.
// The error messages come from cmd/tailscale/cli/up.go and health/warnings.go of tailscale.com v1.102.3, from Tailscale issues about its
// control server, and from headscale v0.29.2.
import { newProblem, wordsOf } from '../../model/problems/catalogue.ts';

export interface UpRequest {
  /** File containing the auth key. */
  readonly keyFile: string;
  /** Tags to request. An empty list clears the previously requested tags; undefined leaves them unchanged. */
  readonly tags: readonly string[] | undefined;
  /** Empty to use the machine's own host name. */
  readonly hostname: string;
  /** Empty to use Tailscale's control server. */
  readonly loginServer: string;
  /** Whether to sign in again even if the machine is already on the tailnet. */
  readonly isRenewal: boolean;
  /** Timeout for connecting to the tailnet, in seconds. */
  readonly timeoutS: number;
}

/** Returns the arguments for `tailscale`. They never contain secrets. */
export function upArguments(request: UpRequest): string[] {
  const { keyFile, tags, hostname, loginServer, isRenewal, timeoutS } = request;
  return [
    'up',
    `--auth-key=file:${keyFile}`,
    // Pods inherit the host's resolv.conf, and would fail to resolve some names if it pointed to MagicDNS (tailscale#1003, #6651).
    '--accept-dns=false',
    ...(tags === undefined ? [] : [`--advertise-tags=${tags.join(',')}`]),
    ...(hostname === '' ? [] : [`--hostname=${hostname}`]),
    ...(loginServer === '' ? [] : [`--login-server=${loginServer}`]),
    // Without --accept-risk, tailscale would ask for confirmation, because reauthenticating briefly interrupts Tailscale SSH.
    ...(isRenewal ? ['--force-reauth', '--accept-risk=lose-ssh'] : []),
    `--timeout=${timeoutS}s`,
  ];
}

/**
 * When `tailscale up` fails with "requires mentioning all non-default flags", extracts the flags that must be passed again. Returns
 * undefined for any other error.
 * @param args the arguments of the failed command, which the error message repeats
 */
export function settingsToKeep(refusal: string, args: readonly string[]): string[] | undefined {
  const [, line] =
    /requires mentioning all\s+non-default flags[\s\S]*?\n\s*tailscale up ([^\n]*)/.exec(refusal) ?? [];
  if (line === undefined) return undefined;
  const names = new Set(args.map(nameOf));
  return shellWordsOf(line).filter(word => word.startsWith('--') && !names.has(nameOf(word)));
}

const nameOf = (flag: string) => flag.replace(/^--/, '').split('=')[0] ?? '';

/** Splits a line into words using shell rules, because tailscale prints the flags shell-quoted. */
function shellWordsOf(line: string): string[] {
  const words: string[] = [];
  let word: string | undefined;
  for (const [, single, double, escaped, plain, blank] of line.matchAll(
    /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|([^\s'"\\]+)|(\s+)/g,
  )) {
    if (blank !== undefined) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else word = (word ?? '') + (single ?? double?.replace(/\\(.)/g, '$1') ?? escaped ?? plain ?? '');
  }
  if (word !== undefined) words.push(word);
  return words;
}

export type SignInRefusal = 'key-expired' | 'key-used' | 'key-unknown' | 'tag-not-owned';

/** Why the control server rejected the machine. */
export interface Refusal {
  readonly reason: SignInRefusal;
  readonly fix: string;
}

const refusals: readonly [RegExp, Refusal][] = [
  [
    /requested tags.*(invalid|not permitted|not owned)|tags? .*(not permitted|invalid)|invalid or not permitted/i,
    {
      reason: 'tag-not-owned',
      fix: wordsOf(newProblem('auth-key-tags')).fix,
    },
  ],
  [
    /(auth ?key|key|pre-?auth.*key)[^.]*\bexpired/i,
    { reason: 'key-expired', fix: wordsOf(newProblem('auth-key-expired')).fix },
  ],
  [
    /already (been )?used|single-use|has been used/i,
    {
      reason: 'key-used',
      fix: wordsOf(newProblem('auth-key-used')).fix,
    },
  ],
  [
    /(invalid|unknown|revoked)[^.]*\bkey|\bkey\b[^.]*(not (found|valid|exist)|does not exist|invalid|revoked)|unable to validate/i,
    {
      reason: 'key-unknown',
      fix: wordsOf(newProblem('auth-key-unknown')).fix,
    },
  ],
];

/**
 * Searches `tailscale up` output or tailscaled's health messages for a sign-in error that retrying cannot fix. Returns undefined if the
 * failure may be temporary.
 */
export function refusalIn(output: string): Refusal | undefined {
  return refusals.find(([pattern]) => pattern.test(output))?.[1];
}

/** Extracts the last sign-in error from the status's `Health` field. Returns an empty string if there is none. */
export function lastLoginError(health: readonly string[]): string {
  for (const line of health) {
    const [, error] = /last login error was: (.*)/s.exec(line) ?? [];
    if (error !== undefined) return error;
  }
  return '';
}
