// Errors that an operator can fix. Each error has an exit code and a one-line message stating the problem and the fix.

/** Exit codes of node-agent (described in its help text, in main.ts). */
export const exitCode = { done: 0, failed: 1, usage: 2, notRunning: 3, denied: 4 } as const;

export class StartError extends Error {
  override readonly name = 'StartError';
  readonly exitCode: number;

  /** @param message one line: the problem, then the fix */
  constructor(message: string, code: number = exitCode.failed) {
    super(message);
    this.exitCode = code;
  }
}

export const usageError = (message: string) => new StartError(message, exitCode.usage);

/** Another process is running with this node's identity. Restarting does not resolve the conflict, so the agent refuses to start again. */
export class IdentityConflict extends StartError {
  /** HOST:PORT of the other process; empty if unknown. */
  readonly address: string;

  constructor(message: string, address = '') {
    super(message, exitCode.denied);
    this.address = address;
  }
}
