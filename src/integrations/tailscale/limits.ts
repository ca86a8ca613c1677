// Limits for tailscaled and Tailscale's API, with their units and reasons.

/** Timeout for requests to tailscaled. tailscaled answers from memory, so a longer delay means that it is hung. */
export const localApiTimeoutMs = 5000;
/** Maximum number of characters of an invalid response to quote in an error message. */
export const shownAnswerLength = 120;
/** Maximum number of peers listed in a single warning. */
export const peersNamedMax = 5;
/** Timeout for Tailscale API requests. The value allows for slow connections. */
export const apiTimeoutMs = 15_000;
/** Maximum number of characters to quote from a Tailscale API error message. */
export const apiMessageLengthMax = 200;
/** Auth key lifetime, in seconds. Each key is created on demand for a single machine. The value comes from Tailscale's own example. */
export const authKeyLifeS = 300;
/** Maximum length of a key description, in characters. The Tailscale API rejects longer ones. */
export const keyDescriptionLengthMax = 50;
