// The groups of problems that explain many others, and the usual waiting times.

/** An operation has taken the member out of use. That also explains everything that the member reports. */
export const planned = ['member-rebooting', 'member-upgrading', 'member-leaving'] as const;
export const away = [...planned, 'member-dead', 'member-left', 'member-suspect'] as const;

export const leaderless = ['quorum-lost', 'leader-rebooting', 'no-leader'] as const;
export const homeOutage = [
  'storage-moving',
  'home-down',
  'home-failing-over',
  'home-server-removed',
  'home-starting',
  'home-nowhere',
] as const;
export const slurmOutage = ['slurm-down', ...leaderless] as const;
export const k3sOutage = ['k3s-down', ...leaderless] as const;

export const mountFailures = [
  'home-unavailable',
  'home-silent',
  'home-not-mounted',
  'folder-in-use',
  'program-missing',
] as const;
/** The health checks that drain their member. */
export const drainingChecks = [
  'check-failed',
  'home-silent',
  'home-read-only',
  'home-unwritable',
  'munged-silent',
  'uid-mismatch',
  'system-disk-full',
  'spool-unwritable',
  'run-full',
  'memory-lost',
  'gres-offers-bad-gpu',
  'ufw-blocks',
  'firewalld-blocks',
  'firewall-blocks',
  'script-unsafe',
  'script-failed',
] as const;

/** Outlasts a few passes of a role, and a hiccup of the WiFi. */
export const retryMs = 30_000;
/** Outlasts a failover, or the start of a daemon on a busy machine. */
export const recoveryMs = 120_000;
