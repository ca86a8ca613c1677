// An invitation is a ticket together with everything else that a new machine must know. The machine can then run its checks before it is
// on the tailnet, and nobody has to write addresses into node.yaml.
import { deflateSync, inflateSync } from 'node:zlib';
import { z } from 'zod';

const prefix = 'invite1_';
/** Limits what a damaged invitation can unpack to. */
const invitationBytesMax = 65_536;
const word = z.string().regex(/^[!-~]{0,300}$/);

const accounts = z.array(z.tuple([z.string().regex(/^\w[\w.-]*$/), z.int().min(0)]));

const factsShape = z.object({
  id: word,
  name: word,
  /** The cluster version. */
  version: z.int(),
  /** The member's wall clock when it collected these facts. */
  atMs: z.number(),
  /** The controller's SLURM release, such as `24.11`; empty if there is none. */
  slurm: word,
  /** The name and the UID of each account that must be the same on all members. */
  users: accounts,
  /** The same for its groups and its removed users. */
  reserved: accounts.optional(),
  /** The address ranges of Kubernetes. */
  ranges: z.array(z.cidrv4()),
  hasKubernetes: z.boolean(),
  /** What a member needs packages for. */
  extras: z.object({ storage: z.string(), hasAccounting: z.boolean(), hasMpi: z.boolean() }).optional(),
});
export const invitationShape = z.object({
  /** The ticket's secret, in base64. */
  ticket: z.base64().length(44),
  untilMs: z.number(),
  /** HOST:PORT of some members. */
  peers: z.array(word.regex(/^[\w[].*:\d+$/)).min(1),
  /** Absent if the cluster does not use Tailscale. `loginServer` is empty for Tailscale's own. */
  tailnet: z.object({ tag: word, loginServer: word }).optional(),
  cluster: factsShape,
});

export type ClusterFacts = z.infer<typeof factsShape>;
export type Invitation = z.infer<typeof invitationShape>;

/** Returns one word that needs no quotes in a shell. It is a secret. */
export const invitationText = (invitation: Invitation): string =>
  `${prefix}${deflateSync(JSON.stringify(invitation)).toString('base64url')}`;

/** Returns undefined if the text is not a complete invitation. The checksum of zlib (RFC 1950) detects a typing error. */
export function invitationFrom(text: string): Invitation | undefined {
  if (!text.startsWith(prefix)) return undefined;
  try {
    const json = inflateSync(Buffer.from(text.slice(prefix.length), 'base64url'), {
      maxOutputLength: invitationBytesMax,
    });
    return invitationShape.parse(JSON.parse(json.toString()));
  } catch {
    return undefined;
  }
}

/** @throws Error if the JSON is malformed */
export const factsFrom = (json: string): ClusterFacts => factsShape.parse(JSON.parse(json));
