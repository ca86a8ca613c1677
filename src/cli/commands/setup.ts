// `clusterctl init`, `join` and `invite`: create a cluster, and add machines to it.

import { readFile, writeFile } from 'node:fs/promises';
import { Option } from 'commander';
import { AdminError } from '../../api/admin-client.ts';
import { activeReports } from '../../api/health.ts';
import type { Place } from '../../model/file-plan.ts';
import { type Kind, kinds } from '../../model/tags.ts';
import { spanText } from '../../model/text.ts';
import type { Finding } from '../../setup/checks.ts';
import type { Enrolment, Plan, Wish } from '../../setup/enrol.ts';
import { CliError, exitCode, usageError, withSetupErrors } from '../exit.ts';
import { placesToReown, planLines } from '../file-plan.ts';
import { waitTimeoutMsDefault } from '../limits.ts';
import { detailFormats, print } from '../output.ts';
import { untilDone } from '../progress.ts';
import { configOf } from '../settings.ts';
import { agrees, confirm, hint, note, plain, type Shell, willText } from '../shell.ts';
import { durationFrom, type Session, type Verb } from '../verb.ts';
import { addApproval } from './approval.ts';
import { addStick } from './stick.ts';
import { add as addUser } from './user.ts';

const ttlDefault = '1h';
const signInHelp = `
The command prints Tailscale's login link, unless TAILSCALE_AUTHKEY is set in the
environment. For headscale, also set TAILSCALE_LOGIN_SERVER on the first machine.`;

type Flags = Omit<Wish, 'ticket' | 'env' | 'say' | 'installer'> & {
  readonly dryRun: boolean;
  readonly yes: boolean;
  readonly kind?: Kind;
  readonly keepHomesOpen: boolean;
  /**
   * install.sh calls the command before it installs the packages, and again afterwards. The first call notes in this file what the user has
   * agreed to, and the second one asks only about what is new by then.
   */
  readonly prepare?: string;
  readonly prepared?: string;
};

export function addSetup(program: Verb): void {
  const verb = (name: string, about: string) =>
    program
      .verb(name, about, ['table'], waitTimeoutMsDefault)
      .withoutCluster()
      .option('--name <NAME>', 'name of this machine (default: the host name)')
      .option('--address <IP>', "without Tailscale: this machine's address (default: chosen by its routes)")
      .addOption(
        new Option(
          '--kind <KIND>',
          'whether somebody sits at this machine (default: ask if it has a desktop)',
        ).choices(kinds),
      )
      .option(
        '--keep-homes-open',
        "do not close this machine's own home folders to the users of the cluster",
        false,
      )
      .option('--dry-run', 'run the checks and print the missing packages, without changing anything', false)
      .option('--yes', 'agree to the changes to this machine without asking', false)
      .addOption(new Option('--prepare <FILE>').hideHelp())
      .addOption(new Option('--prepared <FILE>').hideHelp())
      .addHelpText('after', signInHelp);
  verb('init', 'Create a cluster on this machine.')
    .option('--cluster-name <NAME>', 'name of the cluster (default: lab)')
    .option('--no-tailscale', 'use the local network instead of a tailnet')
    .option('--no-shared-homes', 'give each machine home folders of its own')
    .option('--no-accounting', 'do not record jobs; this also turns off fair share')
    .option('--no-fair-share', 'start jobs in the order of their submission')
    .option('--no-mpi', 'do not install Open MPI on the machines')
    .run((session, flags: Flags) => withSetupErrors(enrol(session, flags, undefined)));
  verb('join', 'Join a cluster with the ticket in the environment variable CLUSTER_TICKET.').run(
    (session, flags: Flags) =>
      withSetupErrors(enrol(session, flags, session.shell.env.CLUSTER_TICKET?.trim() ?? '')),
  );
  const inviting = program
    .verb('invite', 'Print the command that adds one more machine to the cluster.', detailFormats)
    .option('--ttl <DURATION>', 'lifetime of the ticket, from 1s to 7d', ttlDefault)
    .option(
      '--ticket',
      'print only the ticket, for the key file of a machine that has ClusterOS already',
      false,
    )
    .run((session, { ttl, ticket }) => (ticket ? printTicket : invite)(session, ttl));
  addStick(inviting);
  addApproval(inviting);
  inviting
    .verb(
      'grants',
      'Print the grants that the cluster needs in a restricted Tailscale policy.',
      detailFormats,
    )
    .run(printGrants);
}

async function printGrants(session: Session): Promise<void> {
  const reply = await session.client.getTailnetGrants();
  await print(session, reply, `"grants": [\n  ${reply.grants.join(',\n  ')}\n]\n`);
  note(session.shell, 'Add the address of each further machine without the tag, before it joins.');
}

async function invite(session: Session, ttl: string): Promise<void> {
  const lifeMs = durationFrom('--ttl', ttl);
  const reply = await session.client.invite({ lifeMs });
  note(
    session.shell,
    `To add a machine, run this command on it as root. The command is a secret, and works once within ${spanText(lifeMs)}:`,
  );
  await print(session, reply, `${reply.line}\n`);
}

async function printTicket(session: Session, ttl: string): Promise<void> {
  const { client, shell } = session;
  const lifeMs = durationFrom('--ttl', ttl);
  const reply = await client.createTicket({ lifeMs });
  await print(session, reply, `${reply.ticket}\n`);
  note(shell, `This ticket lets one new machine join the cluster. It expires in ${spanText(lifeMs)}.`);
  hint(
    shell,
    'write the ticket to /etc/clusteros/cluster.key on the new machine, or to cluster.key on its USB stick',
  );
}

/** Prints the findings. @throws CliError unless all of them are warnings */
function report(shell: Shell, findings: readonly Finding[], outcome: string): void {
  for (const { why, fix, isWarning } of findings) {
    note(shell, `${isWarning ? 'warning' : 'problem'}: ${why}`);
    note(shell, `fix: ${fix}`);
  }
  if (findings.some(({ isWarning }) => !isWarning))
    throw new CliError(exitCode.failed, `this machine cannot be set up yet; ${outcome}`);
}

/** Asks about the disruptions that the user has not agreed to yet. @throws CliError */
async function confirmNew(
  shell: Shell,
  all: readonly string[],
  agreed: readonly string[],
  yes: boolean,
): Promise<void> {
  const more = all.filter(each => !agreed.includes(each));
  if (more.length > 0) await confirm(shell, willText(more), 'yes', yes);
}

const kindsText = `This machine has a desktop. What is it?
  workstation  Somebody works here. It takes jobs after 15 minutes without use. While a job runs, the desktop has
               a quarter of the memory and the share of logins; otherwise, it has the whole machine.
  laptop       The same, but it may sleep or leave, and takes no jobs on battery.
  server       Nobody works here. Logins get only a tenth of the memory.`;

/** Without a terminal, takes the answer that cannot harm the machine's owner. @throws CliError */
async function chooseKind(shell: Shell, likely: Kind | undefined, { yes, dryRun }: Flags) {
  if (!likely) return undefined;
  if (yes || dryRun || !shell.ask) {
    note(shell, `This machine has a desktop, so it will be a ${likely}. --kind chooses otherwise.`);
    return likely;
  }
  const answer = (await shell.ask(`${kindsText}\nType one of them [${likely}]: `)).trim() || likely;
  const kind = kinds.find(each => each.startsWith(answer.toLowerCase()));
  if (kind) return kind;
  throw usageError(`invalid answer "${plain(answer)}"; nothing was changed`, `type ${kinds.join(', ')}`);
}

/** Shows the plan, and asks for consent. Resolves with undefined if the command ends here. @throws CliError */
async function agree(
  shell: Shell,
  { findings, software, disruptions }: Plan,
  likelyKind: Kind | undefined,
  flags: Flags,
): Promise<{ readonly kind: Kind | undefined } | undefined> {
  const { dryRun, prepare, prepared, yes } = flags;
  report(
    shell,
    findings.filter(({ isWarning }) => !(prepared && isWarning)),
    'nothing was changed',
  );
  const [agreedKind, ...agreed] = prepared ? (await readFile(prepared, 'utf8')).split('\n') : [];
  const kind =
    flags.kind ?? kinds.find(each => each === agreedKind) ?? (await chooseKind(shell, likelyKind, flags));
  if (dryRun) for (const each of disruptions) note(shell, willText([each]));
  else await confirmNew(shell, disruptions, agreed, yes);
  if (prepare) await writeFile(prepare, [kind ?? '', ...disruptions].join('\n'));
  const names = [...software.packages, ...software.removals.map(name => `${name}-`)];
  if (prepare && dryRun) note(shell, `This will install ${software.packages.join(', ')}.`);
  else if (prepare || dryRun)
    shell.stdout.write(names.map(name => `${name}${prepare ? ' ' : '\n'}`).join(''));
  if (prepare || dryRun) note(shell, 'This machine can be set up.');
  return prepare || dryRun ? undefined : { kind };
}

async function withChosenPlaces(
  shell: Shell,
  { renumbering }: Plan,
  files: ReadonlyMap<string, readonly Place[]>,
) {
  const chosen = new Map<string, readonly string[]>();
  for (const [name, places] of files)
    chosen.set(
      name,
      (await placesToReown(shell, places, name)).map(({ path }) => path),
    );
  return renumbering.map(each => ({ ...each, also: chosen.get(each.name) }));
}

async function enrol(session: Session, flags: Flags, ticket: string | undefined): Promise<void> {
  const { shell } = session;
  const say = (text: string) => note(shell, text);
  const { Enrolment } = await import('../../setup/enrol.ts');
  const installer = flags.prepare ? 'script' : flags.dryRun ? 'preview' : 'nobody';
  const enrolment = await Enrolment.open({ ...flags, installer, ticket, env: shell.env, say });
  if (enrolment.membership) {
    report(shell, enrolment.otherCluster(), 'nothing was changed');
    // install.sh goes on to add the release's apt source.
    if (flags.prepare) return void shell.stdout.write('clusteros-archive-keyring');
    return say(
      `This machine is already in the cluster ${enrolment.membership.clusterName}. Nothing was changed.`,
    );
  }
  let plan = await enrolment.plan();
  const shown = new Set<string>();
  const showFiles = async () => {
    for (const [name, places] of await enrolment.filesOf(plan))
      for (const line of planLines({ places, target: '' }).map(each => `${name}: ${each}`))
        if (!shown.has(line) && shown.add(line)) say(line);
  };
  if (plan.findings.every(({ isWarning }) => isWarning)) await showFiles();
  const agreement = await agree(shell, plan, await enrolment.likelyKind(), flags);
  const { offerToCloseHomes } = await import('./open-homes.ts');
  if (flags.dryRun) await offerToCloseHomes(shell, enrolment.configDir, flags);
  if (!agreement) return;
  if (await enrolment.signIn()) {
    const { disruptions: agreed, findings: known } = plan;
    plan = await enrolment.plan();
    report(
      shell,
      plan.findings.filter(({ why, isWarning }) => !isWarning || !known.some(each => each.why === why)),
      'it is on the tailnet, but not in the cluster',
    );
    await showFiles();
    await confirmNew(shell, plan.disruptions, agreed, flags.yes);
  }
  const renumbering = flags.yes
    ? plan.renumbering
    : await withChosenPlaces(shell, plan, await enrolment.filesOf(plan));
  await offerToCloseHomes(shell, enrolment.configDir, flags);
  const busy = await enrolment.start({ ...plan, renumbering }, agreement.kind);
  if (busy.length > 0)
    throw new CliError(
      exitCode.unhealthy,
      `this machine has not joined yet, because ${[...new Set(busy)].join(' and ')} must get another UID first`,
      'log out everywhere on this machine, or reboot it, before the ticket expires. It then joins by itself',
    );
  await untilJoined(session, enrolment, ticket === undefined && plan.software.extras.hasAccounting);
  if (ticket !== undefined)
    return say('Next: "clusterctl invite" adds a machine, and "clusterctl user add" adds a person.');
  await completeCluster(session, await enrolment.person(), flags.yes);
}

/** @throws CliError unless a job has run on this machine, or only its owner's work keeps jobs away */
async function untilJoined(session: Session, enrolment: Enrolment, needsAccounting: boolean): Promise<void> {
  const { client, shell } = session;
  const state = await untilDone(session, session.timeoutMs, () =>
    enrolment.requireAgent().then(() => progressOf(session, needsAccounting)),
  );
  if (state !== undefined)
    throw new CliError(
      exitCode.timedOut,
      `this machine is not ready yet: ${state}`,
      'the agent keeps trying; run "node-agent doctor"',
    );
  const { id, name, clusterName } = await client.getStatus();
  const { members } = await client.listMembers();
  const own = members.find(each => each.id === id);
  const problems = own ? activeReports(own).filter(({ reason }) => reason !== '') : [];
  for (const { service, detail } of problems) note(shell, `warning: ${service}: ${detail}`);
  const member = `${name} is in the cluster "${clusterName}"`;
  if (own?.drainReasons.health || problems.some(({ reason }) => reason === 'job-failed'))
    throw new CliError(
      exitCode.unhealthy,
      `${member}, but cannot run jobs`,
      'fix the problem above; the agent then tries again',
    );
  note(
    shell,
    own?.drain
      ? `${member}, and takes no jobs for now: ${own.drain}.`
      : `${member}, and has run its first job.`,
  );
}

/** Offers an account to the person who has created the cluster, and says what is left to do. */
async function completeCluster(session: Session, person: string | undefined, yes: boolean): Promise<void> {
  const { client, shell } = session;
  // The line for the next machine is the only output.
  const quiet = { ...session, shell: { ...shell, stdout: shell.stderr } };
  if (
    person &&
    (yes ||
      (await agrees(shell, `Add ${person} as a user of the cluster? The account here gets a shared home.`)))
  )
    await addUser(quiet, { dryRun: false, yes }, person).catch(error => {
      if (!(error instanceof AdminError)) throw error;
      note(shell, `warning: cannot add ${person}: ${error.detail}`);
    });
  else if (person) hint(shell, `to use the cluster yourself, run "clusterctl user add ${person}"`);
  await invite(session, ttlDefault);
  const { stillMissing } = await import('../../setup/still-missing.ts');
  const { config } = await configOf(session);
  const { members } = await client.listMembers();
  const hasIdleGpus = members.some(({ facts }) => facts?.gpus.some(each => each.lacksDriver));
  note(shell, 'The cluster still needs:');
  for (const each of stillMissing(config, members.length, hasIdleGpus)) note(shell, `- ${each}`);
}

/** Describes what this machine is waiting for; undefined once waiting would not change the result. */
async function progressOf({ client }: Session, needsAccounting: boolean): Promise<string | undefined> {
  try {
    const [{ id, waitingFor }, { members }] = await Promise.all([client.getStatus(), client.listMembers()]);
    const own = members.find(each => each.id === id && each.admitted);
    if (!own) return waitingFor || 'waiting to be admitted';
    const isIn = (role: string, ...states: readonly string[]) =>
      own.services.some(each => each.role === role && states.includes(each.state));
    const hasFirewall = own.drainReasons.health?.includes('firewall');
    // The health check of the shared folders fails until they have been mounted for the first time.
    const awaitsHome = /\bhome\b/.test(own.drainReasons.health ?? '') && !isIn('mount', 'failing');
    const isDone =
      (isIn('worker', 'ready') || (own.drain !== '' && isIn('worker', 'draining', 'drained'))) &&
      !awaitsHome &&
      !isIn('accounts', 'starting') &&
      !isIn('checks', 'starting') &&
      (!needsAccounting || isIn('accounting', 'ready'));
    if (isDone || hasFirewall) return undefined;
    const open = activeReports(own).filter(({ state }) => state !== 'ready');
    return open.map(({ service, detail }) => `${service}: ${detail}`).join('; ') || 'waiting for SLURM';
  } catch (error) {
    if (error instanceof AdminError)
      return error.code === 'renumbering' ? error.detail : 'waiting for the agent';
    throw error;
  }
}
