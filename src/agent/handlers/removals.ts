// Keeps a change of the configuration from bringing back what was removed, unless the request names it.
import {
  type Change,
  type Reinstatement,
  reinstatementsBy,
  removalsAfter,
  removalsSection,
} from '../../model/removals.ts';
import type { CommandOf } from '../../model/state/command.ts';
import { allListed } from '../../model/text.ts';
import type { ClusterView } from '../../model/view.ts';
import { rejected } from '../request/refusal.ts';

type Settings = Pick<ClusterView, 'settings'>;
type Configure = CommandOf<'configure'>;

/** The settings once `command` is committed. */
export function settingsAfter({ settings }: Settings, { sections }: Pick<Configure, 'sections'>): Settings {
  const changed = Object.entries(sections).map(([name, each]) => [name, { version: 0, settings: each }]);
  return { settings: { ...settings, ...Object.fromEntries(changed) } };
}

interface Origin extends Pick<Change, 'later'> {
  /** The names that the operator has confirmed. */
  readonly reinstate?: readonly string[] | undefined;
  /** Set for a restore. */
  readonly backup?: Settings;
}

/** Returns the command that also records what it removes, and what it would bring back without a confirmation. */
export function withRemovals(
  before: Pick<ClusterView, 'settings' | 'wallMs'>,
  command: Configure,
  { reinstate = [], backup, later }: Origin,
): { readonly command: Configure; readonly reinstatements: readonly Reinstatement[] } {
  const change = { before, after: settingsAfter(before, command), later, wallMs: before.wallMs };
  const reinstatements = reinstatementsBy(change, reinstate);
  const removals = removalsAfter(change, backup);
  if (!removals) return { command, reinstatements };
  return {
    command: {
      ...command,
      from: { ...command.from, [removalsSection]: before.settings[removalsSection]?.version ?? 0 },
      sections: { ...command.sections, [removalsSection]: removals },
    },
    reinstatements,
  };
}

/** @throws Refusal unless the list is empty */
export function refuseReinstatements(unconfirmed: readonly Reinstatement[]): void {
  if (unconfirmed.length === 0) return;
  const what = unconfirmed.map(({ name, rights }) => `${name} (${rights.join(', ')})`);
  throw rejected(
    'reinstates',
    `this would bring back what was removed: ${allListed(what)}. Nothing was changed. To confirm, name each one with --reinstate`,
  );
}
