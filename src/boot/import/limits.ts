// Limits for import-settings, with their units and reasons.

/** Timeout for mounting and unmounting a 32 MiB FAT partition, including the time to flush cached writes. */
export const mountTimeoutMs = 30_000;
/** Timeout for `node-agent info`. It usually takes 0.5 s, but can take up to 30 s on a slow board running from a slow USB stick. */
export const agentTimeoutMs = 60_000;
/**
 * Maximum amount of free space to overwrite after an import, in bytes. This is twice the size of the standard settings partition. Writing
 * this much data takes 20 s on a slow USB stick.
 */
export const freeSpaceBytesMax = 64 * 2 ** 20;
