// Limits for the programs that run before the agent, with their units and reasons.

/**
 * Default timeout for `tailscale-auth`. Allows time to retry requests to a slow API. If the command times out, systemd restarts it.
 */
export const signInTimeoutMsDefault = 120_000;
/** Default timeout for `wait-for-tailscale`. Long enough for a machine on a slow network. */
export const waitTimeoutMsDefault = 120_000;
/** Polling interval for `tailscale-auth`, and the initial polling interval for `wait-for-tailscale`. A longer interval would delay the boot. */
export const stagePollMs = 500;
/** Maximum polling interval for `wait-for-tailscale`. A machine without an auth key can wait for days, and frequent polls would slow down a small board. */
export const stagePollMsMax = 5000;
/** Interval at which `wait-for-tailscale` repeats its status message. */
export const stageReminderMs = 60_000;
/** Maximum size of a settings file, in bytes. A settings file is only a few lines long, so a larger file was probably supplied by mistake. */
export const settingsBytesMax = 64 * 1024;
/** Maximum number of retries when requesting an auth key from the Tailscale API. The delay starts at one second and doubles after each failure. */
export const signInRetriesMax = 5;
/**
 * Maximum number of auth keys that `tailscale-auth` creates per run. A sign-in attempt consumes its key even if the control server's
 * response is lost, so the next attempt needs a new key.
 */
export const mintedKeysMax = 3;
/** Value of `tailscale up --timeout`, in seconds. After this timeout, tailscaled keeps trying to sign in, and its status shows the result. */
export const upTimeoutS = 20;
/** Delay before retrying `tailscale up`, because tailscaled may still be reporting the error from an earlier attempt. */
export const formerErrorMs = 2000;
/** How long `tailscale up` may run past its own timeout before it is killed. */
export const upGraceMs = 10_000;
/** Maximum number of networks in wifi.env. The networks are tried one at a time. */
export const wifiNetworksMax = 16;
/** Route metric for wired networks. It is lower than the WiFi metric, so Linux prefers wired networks. Must match deploy/netplan. */
export const wiredRouteMetric = 100;
/** Route metric for WiFi networks. networkd's default is 1024. */
export const wifiRouteMetric = 600;
/** How long `wifi-setup` waits for a WiFi card to appear. The card may need to load its firmware first. */
export const wifiCardWaitMs = 10_000;
/** Interval at which `wifi-setup` checks for a WiFi card. */
export const wifiCardPollMs = 500;
/**
 * Timeout for a netplan command. netplan waits for udev and restarts wpa_supplicant, which takes a few seconds, or longer on a machine that
 * is still booting.
 */
export const netplanTimeoutMs = 120_000;
/**
 * Default timeout for `wifi-setup set`. Connecting to the access point, getting an address and finding a path through a relay take at most
 * half a minute in total.
 */
export const wifiTrialTimeoutMsDefault = 120_000;
/** Interval at which `wifi-setup set` checks the tailnet. */
export const wifiTrialPollMs = 1000;
/** How long the tailnet must stay up before new WiFi settings are saved. The delay is needed because the old connection can keep working briefly. */
export const wifiTrialSettleMs = 5000;
/** Grace period after `wifi-setup set` reaches its timeout. If the command was killed, a systemd timer restores the old WiFi settings when this period ends. */
export const wifiDeadManGraceMs = 60_000;
/** Timeout for systemctl. */
export const systemctlTimeoutMs = 10_000;
/** Maximum number of members that a reachability check tries to connect to. One successful connection is enough. */
export const reachPeersMax = 16;
/** Timeout for each connection in a reachability check. Allows for a slow relay and a lost packet. */
export const reachTimeoutMs = 4000;
/** Default agent port (`peerPort` in src/agent/limits.ts). */
export const peerPortDefault = 7443;
/** Timeout for lsblk, blkid and similar programs. They read only a few sectors, but a disk may need to spin up first. */
export const probeTimeoutMs = 30_000;
/** Timeout for each GRUB command. Most commands take a few seconds, but they can take two minutes on a machine with many disks or a slow USB stick. */
export const grubTimeoutMs = 300_000;
/** How long `first-boot` waits for network cards, in seconds. The host name is derived from a card's MAC address. */
export const udevSettleS = 15;
/** Timeout for each local command that `first-boot` runs. The commands do little work, but loading them from a slow SD card takes time. */
export const firstBootCommandTimeoutMs = 10_000;
/**
 * Timeout for `ssh-keygen -A`. Generating an RSA key takes 20 s on the slowest boards, and the kernel may need time to gather entropy.
 */
export const sshKeysTimeoutMs = 120_000;
