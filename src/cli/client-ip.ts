// Finds out which computer the user sits at, so that the agent can choose between a link and a tunnel.
import type { Shell } from './shell.ts';

/** The address that this login comes from (ssh(1), ENVIRONMENT); empty if it is unknown. */
export const clientIpIn = ({ env }: Shell): string => env.SSH_CONNECTION?.split(' ')[0] ?? '';
