// Keeps users from taking control of our programs.

/**
 * Options of setpriv(1) for every program that we run with a user's UID, but outside her limits. She could otherwise attach to it, or write
 * to its memory, and run her own code there. Linux refuses both if the process has a capability that she lacks (ptrace(2), "Ptrace access
 * mode checking"). This one gives no right to any file, and children inherit it.
 */
export const untraceable = ['--inh-caps=+audit_write', '--ambient-caps=+audit_write'] as const;
