// `clusterctl upgrade`: installs all pending updates, one member at a time. The leader does the work, and this command only watches.
import { Option } from 'commander';
import { AdminError } from '../../api/admin-client.ts';
import type { PackageChange__Output } from '../../api/gen/clusteros/v1/PackageChange.ts';
import type { UpgradeMember__Output } from '../../api/gen/clusteros/v1/UpgradeMember.ts';
import type { UpgradeStatus__Output } from '../../api/gen/clusteros/v1/UpgradeStatus.ts';
import { needsChecksum, releaseFiles } from '../../model/install-line.ts';
import { countText, listed } from '../../model/text.ts';
import { downloadKey } from '../download.ts';
import { CliError, exitCode } from '../exit.ts';
import { readInput } from '../files.ts';
import { detailFormats, isTable, print, tableText } from '../output.ts';
import { untilDone, withProgress } from '../progress.ts';
import { type ChangeFlags, changeConfig } from '../settings.ts';
import { confirm, hint, note, plain } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

const examples = `Examples:
  clusterctl upgrade --dry-run
  clusterctl upgrade
  clusterctl upgrade --schedule 'Sun 03:00'   # security updates, every week
`;
/** Enough to download the package lists, and to save the state of the services. */
const planTimeoutMs = 330_000;

interface Flags {
  readonly security: boolean;
  readonly schedule?: string;
  readonly wait: boolean;
  readonly dryRun: boolean;
  readonly yes: boolean;
}

export function addUpgrade(program: Verb): void {
  const noun = program
    .verb(
      'upgrade',
      'Install the pending updates on all machines, one at a time, without losing a job.',
      detailFormats,
      planTimeoutMs,
    )
    .option('--security', 'install only security updates', false)
    .addOption(
      new Option(
        '--schedule <WHEN>',
        'instead, install security updates every week, such as "Sun 03:00"; "off" ends this',
      ).conflicts('wait'),
    )
    .option('--no-wait', 'do not wait until the upgrade has ended')
    .option('--dry-run', 'show the updates, without installing them', false)
    .option('--yes', 'do not ask for confirmation', false)
    .addHelpText('before', examples)
    .run(upgrade);
  noun
    .verb('status', 'Show the step of each machine in the latest upgrade.', detailFormats)
    .run(async session => show(session, (await session.client.getStatus()).upgrade));
  noun
    .verb('source', 'Get ClusterOS from another release from now on.', detailFormats, planTimeoutMs)
    .argument('<URL>', 'address of the release')
    .option(
      '--key <FILE>',
      "its clusteros.gpg (default: download it by https, or keep this machine's keys for http)",
    )
    .option('--dry-run', 'check and show the change, without applying it', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run(useSource);
  for (const [name, state, about] of [
    ['pause', 'paused', 'Pause the upgrade. If a machine is installing updates now, it finishes first.'],
    ['resume', 'running', 'Continue a paused upgrade, or try a failed machine again.'],
    [
      'abort',
      'aborted',
      'End the upgrade. If a machine is installing updates now, it finishes first. Finished machines keep their updates.',
    ],
  ] as const)
    noun
      .verb(name, about, detailFormats)
      .run(async session => show(session, await session.client.steerUpgrade({ state })));
}

async function useSource(
  session: Session,
  flags: ChangeFlags & { key?: string },
  given: string,
): Promise<number> {
  const url = given.replace(/(\/install\.sh|\/+)$/, '');
  const file = flags.key ?? (needsChecksum(url) ? releaseFiles.keyring : undefined);
  const key = await (file === undefined
    ? downloadKey(session.shell, `${url}/clusteros.gpg`).catch(({ message }) => {
        const fix = 'check the address, or use --key FILE';
        throw new CliError(exitCode.failed, `cannot download the key of ${url} (${message})`, fix);
      })
    : readInput(file));
  const code = await changeConfig(session, flags, () => ({ release: { url, key: key.toString('base64') } }));
  if (code === exitCode.done && !flags.dryRun)
    hint(session.shell, 'run "clusterctl upgrade" to install its packages');
  return code;
}

async function show(session: Session, status: UpgradeStatus__Output | null): Promise<number> {
  const table = tableText<UpgradeMember__Output>([
    { title: 'MACHINE', cell: ({ member }) => member },
    { title: 'STEP', cell: ({ step }) => step },
    { title: 'MESSAGE', cell: ({ detail }) => detail },
  ]);
  await print(
    session,
    status,
    status
      ? `${table(status.members)}Upgrade ${status.state}: ${plain(status.summary)}.\n`
      : 'There has been no upgrade yet.\n',
  );
  if (isTable(session))
    for (const line of [...(status?.saved ?? []).map(each => `Saved ${each}.`), status?.fix ?? ''])
      if (line !== '') note(session.shell, line);
  return status?.state === 'failed' ? exitCode.unhealthy : exitCode.done;
}

async function upgrade(session: Session, flags: Flags): Promise<number> {
  const { client, shell } = session;
  const { schedule } = flags;
  if (schedule !== undefined) {
    const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
    return changeConfig(session, flags, ({ upgrade }) => ({ upgrade: { ...upgrade, schedule, timeZone } }));
  }
  const plan = await withProgress(
    session,
    client.planUpgrade({ securityOnly: flags.security }),
    async () => 'looking for updates',
  );
  const table = tableText<PackageChange__Output>([
    { title: 'PACKAGE', cell: ({ name }) => name },
    { title: 'FROM', cell: ({ from }) => from },
    { title: 'TO', cell: ({ to }) => to },
    { title: 'MACHINES', cell: ({ members }) => listed(members) },
  ]);
  const isNeeded = plan.members.length > 0;
  if (isTable(session) || flags.dryRun || !isNeeded)
    await print(session, plan, isNeeded ? table(plan.changes) : 'There are no updates to install.\n');
  for (const text of plan.notes) note(shell, `note: ${text}`);
  if (!isNeeded) return exitCode.done;
  const reboots =
    plan.rebooting.length > 0
      ? `It drains and reboots ${listed(plan.rebooting)}.`
      : 'A machine is drained and rebooted only if a package asks for it.';
  const what = `This will upgrade ${countText(plan.members.length, 'machine')}, one at a time. ${reboots} After a failure, only ClusterOS, k3s, Tailscale and the kernel are rolled back.`;
  if (flags.dryRun) {
    note(shell, `${what} Nothing was changed.`);
    return exitCode.done;
  }
  await confirm(shell, what, 'upgrade', flags.yes);
  let status = await withProgress(
    session,
    client.startUpgrade(plan),
    async () => 'saving the state of the services',
  );
  note(shell, 'The upgrade continues without this command. "clusterctl upgrade status" shows its progress.');
  if (!flags.wait) return show(session, status);
  await untilDone(session, Number.POSITIVE_INFINITY, async () => {
    try {
      status = (await client.getStatus()).upgrade ?? status;
    } catch (error) {
      if (!(error instanceof AdminError) || error.reason === 'denied') throw error;
      return 'waiting for the agent, which may be restarting';
    }
    return status.state === 'running' || status.members.some(({ step }) => step === 'rollback')
      ? status.summary
      : undefined;
  });
  await show(session, status);
  const isComplete = status.members.every(({ detail }) => detail === '' || detail === 'offline');
  return status.state === 'done' && isComplete ? exitCode.done : exitCode.failed;
}
