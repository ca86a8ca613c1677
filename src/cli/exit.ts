// Maps failures to exit codes, error messages and hints. Scripts rely on the exit codes, so they must not change.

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

/** Converts the expected errors of src/setup. Their exit codes mean the same as those of clusterctl. */
export function withSetupErrors(work: Promise<void>): Promise<void> {
  return work.catch((error: NodeJS.ErrnoException & { exitCode?: number; fix?: string }) => {
    const isExpected =
      ['BootError', 'StartError', 'ServiceError'].includes(error.name) || error.syscall !== undefined;
    throw isExpected ? new CliError(error.exitCode ?? exitCode.failed, error.message, error.fix) : error;
  });
}
