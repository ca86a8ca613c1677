// Shows and changes the settings of a service. Users and the access list are also stored as settings.
import { AdminError } from '../api/admin-client.ts';
import type { SettingsReply__Output } from '../api/gen/clusteros/v1/SettingsReply.ts';
import { exitCode } from './exit.ts';
import { print } from './output.ts';
import { withProgress } from './progress.ts';
import { confirm, hint, note, type Shell } from './shell.ts';
import type { Session } from './verb.ts';

/** Returns a service's settings, which the agent has already validated. */
export async function settingsOf<Settings>({ client }: Session, service: string): Promise<Settings> {
  return settingsIn(await client.showSettings({ service }));
}

export function settingsIn<Settings>({ settings }: Pick<SettingsReply__Output, 'settings'>): Settings {
  return JSON.parse(settings.toString('utf8')) as Settings;
}

export interface ChangeFlags {
  /** Only show the changes. */
  readonly dryRun: boolean;
  /** Do not ask for confirmation. */
  readonly yes: boolean;
  /** Apply the settings even if doing so terminates running jobs. */
  readonly force?: boolean;
  /**
   * Replace all current settings. The request is not retried after a conflict, because a retry would overwrite another operator's change.
   */
  readonly replacesAll?: boolean;
  /** The caller shows the result of each member. */
  readonly showsResults?: boolean;
}

/**
 * Applies `edit` to the settings of a service, and waits until all reachable members are using the new settings.
 * @param what description of the change, shown in the confirmation prompt
 * @param expected the word that the user must type to confirm the change
 */
export async function changeSettings<Settings>(
  session: Session,
  service: string,
  edit: (settings: Settings) => unknown,
  flags: ChangeFlags,
  what = `This will apply the changes above to ${service} on all members.`,
  expected = 'configure',
): Promise<number> {
  const { client, shell } = session;
  const { dryRun, yes, force = false, replacesAll = false } = flags;
  const before = await client.showSettings({ service });
  const settings = Buffer.from(JSON.stringify(edit(settingsIn(before))));
  const plan = await withProgress(
    session,
    client.configure({ service, settings, force, dryRun: true }),
    async () => 'checking the changes',
  );
  if (dryRun || plan.changes.length === 0) {
    if (plan.changes.length > 0) note(shell, 'Planned changes:');
    await printChanges(session, plan);
    const same = plan.changes.length === 0 ? 'The service already has these settings. ' : '';
    note(shell, `${same}Nothing was changed.`);
    return exitCode.done;
  }
  // If `yes` is set, skip the preview. The changes are printed after they are applied.
  if (!yes) for (const line of ['Planned changes:', ...linesOf(plan)]) note(shell, line);
  await confirm(shell, what, expected, yes);
  try {
    const reply = await withProgress(
      session,
      client.configure({ service, settings, force, from: before.version }),
      async () => (await client.showSettings({ service })).detail || 'saving the changes',
    );
    await printChanges(session, reply);
    if (reply.followed && !flags.showsResults) note(shell, 'The changes are in effect.');
    return reportUse(shell, service, reply);
  } catch (error) {
    const isLate = error instanceof AdminError && error.code === 'settings-changed-meanwhile';
    if (!isLate || !yes || replacesAll) throw error;
    // Another operator changed the settings concurrently, so retry.
    return await changeSettings(session, service, edit, flags);
  }
}

async function printChanges(session: Session, reply: SettingsReply__Output): Promise<void> {
  const { settings, ...value } = reply;
  await print(
    session,
    value,
    linesOf(reply)
      .map(line => `${line}\n`)
      .join(''),
  );
}

function linesOf({ changes, harms }: SettingsReply__Output): string[] {
  return [...changes, ...harms.map(harm => `this will terminate ${harm}`)];
}

/** If the service is not using the settings yet, prints a note and returns exit code 6. Otherwise, returns 0. */
export function reportUse(
  shell: Shell,
  service: string,
  { followed, detail }: SettingsReply__Output,
): number {
  if (followed) return exitCode.done;
  note(shell, 'The settings have been saved, but are not in use yet.');
  note(shell, detail);
  hint(shell, `run "clusterctl service show ${service}" to see the progress`);
  return exitCode.unhealthy;
}
