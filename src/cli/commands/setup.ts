// `clusterctl init`, `join` and `invite`: create a cluster, and add machines to it.
import { AdminError } from '../../api/admin-client.ts';
import { activeReports } from '../../api/health.ts';
import { spanText } from '../../api/text.ts';
import type { Finding } from '../../setup/checks.ts';
import type { Wish } from '../../setup/enrol.ts';
import { CliError, exitCode, withSetupErrors } from '../exit.ts';
import { waitTimeoutMsDefault } from '../limits.ts';
import { detailFormats, print } from '../output.ts';
import { untilDone } from '../progress.ts';
import { hint, note, type Shell } from '../shell.ts';
import { durationFrom, type Session, type Verb } from '../verb.ts';
import { addApproval } from './approval.ts';
import { addStick } from './stick.ts';

const ttlDefault = '1h';
const signInHelp = `
The command prints Tailscale's login link, unless TAILSCALE_AUTHKEY is set in the
environment. For headscale, also set TAILSCALE_LOGIN_SERVER on the first machine.`;

type Flags = Pick<Wish, 'tailscale' | 'name' | 'clusterName' | 'address'> & { readonly dryRun: boolean };

export function addSetup(program: Verb): void {
  const verb = (name: string, about: string) =>
    program
      .verb(name, about, ['table'], waitTimeoutMsDefault)
      .withoutCluster()
      .option('--name <NAME>', 'name of this member (default: the host name)')
      .option('--address <IP>', "without Tailscale: this machine's address (default: chosen by its routes)")
      .option('--dry-run', 'run the checks and print the missing packages, without changing anything', false)
      .addHelpText('after', signInHelp);
  verb('init', 'Create a cluster on this machine.')
    .option('--cluster-name <NAME>', 'name of the cluster (default: lab)')
    .option('--no-tailscale', 'use the local network instead of a tailnet')
    .run((session, flags: Flags) => withSetupErrors(enrol(session, flags, undefined)));
  verb('join', 'Join a cluster with the ticket in the environment variable CLUSTER_TICKET.').run(
    (session, flags: Flags) =>
      withSetupErrors(enrol(session, flags, session.shell.env.CLUSTER_TICKET?.trim() ?? '')),
  );
  const inviting = program
    .verb('invite', 'Print the line that makes one more machine join the cluster.', detailFormats)
    .option('--ttl <DURATION>', 'lifetime of the ticket, from 1s to 7d', ttlDefault)
    .option(
      '--ticket',
      'print only the ticket, for the key file of a machine that has ClusterOS already',
      false,
    )
    .run((session, { ttl, ticket }) => (ticket ? printTicket : invite)(session, ttl));
  addStick(inviting);
  addApproval(inviting);
}

async function invite(session: Session, ttl: string): Promise<void> {
  const lifeMs = durationFrom('--ttl', ttl);
  const reply = await session.client.invite({ lifeMs });
  note(
    session.shell,
    `To add a machine, run this line on it as root. The line is a secret, and works once within ${spanText(lifeMs)}:`,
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

async function enrol(session: Session, flags: Flags, ticket: string | undefined): Promise<void> {
  const { shell, client } = session;
  const say = (text: string) => note(shell, text);
  const { Enrolment } = await import('../../setup/enrol.ts');
  const enrolment = await Enrolment.open({ ...flags, ticket, env: shell.env, say });
  const missing = await enrolment.missingPackages();
  const notInstalled = missing.map(name => ({
    why: `${name} is not installed`,
    fix:
      name === 'tailscale'
        ? 'install it (tailscale.com/download), or create the cluster with --no-tailscale'
        : `run "apt-get install ${name}"`,
  }));
  report(shell, [...(await enrolment.check()), ...(flags.dryRun ? [] : notInstalled)], 'nothing was changed');
  if (flags.dryRun) {
    shell.stdout.write(missing.map(name => `${name}\n`).join(''));
    return say('All checks passed.');
  }
  const next =
    'Next: "clusterctl invite" adds a machine, "clusterctl user add" adds a person, and "srun hostname" runs a job.';
  if (enrolment.membership) {
    say(
      `This machine is already a member of the cluster ${enrolment.membership.clusterName}. Nothing was changed.`,
    );
    return say(next);
  }
  report(shell, await enrolment.signIn(), 'it is on the tailnet, but not in the cluster');
  await enrolment.start();
  const state = await untilDone(session, session.timeoutMs, () =>
    enrolment.requireAgent().then(() => progressOf(session)),
  );
  if (state !== undefined)
    throw new CliError(
      exitCode.timedOut,
      `this machine is not ready yet: ${state}`,
      'the agent keeps trying; run "node-agent doctor"',
    );
  const { name, clusterName } = await client.getStatus();
  say(`${name} is a member of the cluster ${clusterName}, and accepts jobs.`);
  if (ticket === undefined) await invite(session, ttlDefault);
  say(next);
}

/** Describes what this machine is waiting for; undefined once it is a SLURM node. */
async function progressOf({ client }: Session): Promise<string | undefined> {
  try {
    const [{ id, waitingFor }, { members }] = await Promise.all([client.getStatus(), client.listMembers()]);
    const own = members.find(each => each.id === id && each.admitted);
    if (!own) return waitingFor || 'waiting to be admitted';
    if (own.services.some(({ role, state }) => role === 'worker' && state === 'ready')) return undefined;
    const open = activeReports(own).filter(({ state }) => state !== 'ready');
    return open.map(({ service, detail }) => `${service}: ${detail}`).join('; ') || 'waiting for SLURM';
  } catch (error) {
    if (error instanceof AdminError) return 'waiting for the agent';
    throw error;
  }
}
