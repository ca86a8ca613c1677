// Limits for tailscaled and Tailscale's API, with their units and reasons.

/** Timeout for requests to tailscaled. It serves them from memory, so a longer delay means that it has hung. */
export const localApiTimeoutMs = 5000;
/** Maximum number of characters of an invalid response to include in an error message. */
export const shownAnswerLength = 120;
/** Number of days before node key expiry at which a notice is shown. */
export const keyExpiryNoticeDays = 30;
/** Number of days before node key expiry at which the notice becomes a warning. A week gives the operator time to react. */
export const keyExpiryWarningDays = 7;
/** Number of days before node key expiry at which the warning becomes an error. Without a valid key, the node is unreachable over the tailnet. */
export const keyExpiryErrorDays = 1;
/** Maximum number of peers to name in one warning. */
export const peersNamedMax = 5;
/** Timeout for Tailscale API requests. This is long enough for a slow connection. */
export const apiTimeoutMs = 15_000;
/** Maximum number of characters to quote from a Tailscale API error message. */
export const apiMessageLengthMax = 200;
/** Auth key lifetime, in seconds. Each key is created on demand for a single machine. The value comes from Tailscale's own example. */
export const authKeyLifeS = 300;
/** Maximum length of a key description, in characters. The Tailscale API rejects longer ones. */
export const keyDescriptionLengthMax = 50;
