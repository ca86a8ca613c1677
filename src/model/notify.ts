// The settings of notifications.
import { z } from 'zod';
import { settingsError } from './schema.ts';
import { sectionReader } from './section.ts';
import type { ClusterView } from './view.ts';

export const formats = ['slack', 'discord', 'ntfy', 'json'] as const;
export type Format = (typeof formats)[number];

export const service = 'notify';
export const secretName = 'notify/webhook';

export const heartbeatSecret = 'notify/heartbeat';

const address = z.url({ protocol: /^https?$/, error: 'must be an http or https address' }).optional();

export const notifyShape = z.strictObject({
  heartbeatUrl: address.describe('Address of the heartbeat. It is stored as a secret, and not shown again.'),
  heartbeat: z
    .boolean()
    .optional()
    .describe('Whether the leader pings the address of `clusterctl cluster notify heartbeat`.'),
  webhook: address.describe('Address of the webhook. It is stored as a secret, and not shown again.'),
  format: z
    .enum([...formats, 'off'])
    .optional()
    .describe('What the webhook expects. Default: chosen by its host name.'),
});

export function settingsFrom(value: unknown): z.infer<typeof notifyShape> | { readonly refused: string } {
  const { data, error } = notifyShape.safeParse(value ?? {});
  return data ?? { refused: settingsError(error, Object.keys(notifyShape.shape)) };
}

export const settingsIn = sectionReader(service, notifyShape, settingsFrom);

export const formatIn = (view: ClusterView) => settingsIn(view).format ?? 'off';

export const hasHeartbeat = (view: ClusterView): boolean => settingsIn(view).heartbeat === true;
