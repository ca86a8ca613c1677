// Limits for the users integration, with units and rationale.

/** Maximum number of cluster-wide users that ClusterOS creates. Larger sites use a directory service such as LDAP. */
export const usersMax = 256;
/** Lowest UID and GID that ClusterOS assigns. This is well clear of Debian's user IDs, which start at 1000, and of systemd's, which start at 60001. */
export const firstSharedId = 20_000;
/** Maximum number of groups that ClusterOS creates, and maximum number of groups per user. The kernel allows 65536 groups per user, but NFS servers ignore all but the first 16. */
export const groupsMax = 64;
/** Maximum number of SSH keys per user. Users typically have one key per device, so this limit is rarely reached. */
export const sshKeysMax = 32;
/** Maximum length of an SSH key, in characters. A 16384-bit RSA key is 2800 characters long. */
export const sshKeyLengthMax = 4000;
/** Timeout for useradd and similar programs. They take a few milliseconds, but can wait up to 15 s for the lock on /etc/passwd. */
export const accountTimeoutMs = 20_000;
/** Delay between killing a deleted user's processes and running userdel. If any processes are still running, userdel fails and is retried on the next pass. */
export const processEndMs = 200;
/** Largest valid user ID. The next uid_t value is reserved to mean "no user". */
export const userNumberMax = 2 ** 32 - 2;
