// Settings for the `home` service: where the members' home folders are stored. Pure.
import { z } from 'zod';
import type { ClusterView } from '../cluster-view.ts';
import { readable, settingsError, withoutUnknown } from '../settings-file.ts';

export const service = 'home';
/** The mount point for the home folders on every member. */
export const homeFolder = '/home';

export const shape = z.strictObject({
  storage: z
    .string()
    .max(1000)
    .regex(
      // The path is written to a systemd unit, so it must not contain white space, or a % that systemd would expand.
      /^(none|replicated|[A-Za-z0-9][\w.:-]*:\/[\w./@+-]*)$/,
      'must be none, replicated, or an NFS server such as fs1:/export/home',
    )
    .describe(
      'Where the home folders are stored: `none` (each member has its own, as in a new cluster), `replicated` (on three members) or `SERVER:/PATH` (on an existing NFS server).',
    ),
});
export type HomeSettings = z.infer<typeof shape>;

export const noStorage: HomeSettings = { storage: 'none' };

/** The settings in `value`, or the reason why they are invalid. */
export function settingsFrom(value: unknown): HomeSettings | { readonly refused: string } {
  const { data, error } = shape.safeParse(value);
  return data ?? { refused: settingsError(error, ['storage']) };
}

/** The settings in the cluster state; undefined if this version of ClusterOS cannot read them. */
export function settingsIn({ settings }: Pick<ClusterView, 'settings'>): HomeSettings | undefined {
  const decided = settings[service];
  if (!decided) return noStorage;
  return readable(settingsFrom(withoutUnknown(shape, decided.settings)));
}
