// Makes this machine the first member of a new cluster, or a member of an existing one.

import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempDisposableSync } from 'node:fs';
import { dirname } from 'node:path';
import { parseDocument } from 'yaml';
import { hostOf } from '../agent/address.ts';
import { init } from '../agent/commands/init.ts';
import { status as agentStatus } from '../agent/commands/status.ts';
import { type Config, loadConfig } from '../agent/config.ts';
import { clusterKeyBytes, ticketPrefix } from '../agent/identity/cluster-key.ts';
import { type Invitation, invitationFrom } from '../agent/identity/invitation.ts';
import { peerPort } from '../agent/limits.ts';
import { BootError } from '../boot/exit.ts';
import { nodeSettingsFile } from '../boot/tailnet/node-settings.ts';
import { defaultSettingsFile, settingsFrom } from '../boot/tailnet/settings.ts';
import { batteryStates } from '../host/batteries.ts';
import { textOf, textOrEmpty } from '../host/file-text.ts';
import { entriesOf } from '../host/getent.ts';
import { realHost } from '../host/host.ts';
import { readKnownIds } from '../host/known-ids.ts';
import { keepOriginal } from '../host/originals.ts';
import { isInUse, joinPlanIn, placesOf, savePlan } from '../host/renumber.ts';
import { succeeds } from '../host/run-checked.ts';
import { agentUnit, hasDesktop, systemctl } from '../host/systemd.ts';
import { setFormerClusterAside } from '../integrations/slurm/former-cluster.ts';
import { tailscaleLocalApi } from '../integrations/tailscale/local-api.ts';
import { consentFile, hasUfw, keepUfw, rulesFor } from '../integrations/ufw/ufw.ts';
import { isPerson, type Renumbering, renumberingText } from '../model/accounts.ts';
import type { Place } from '../model/file-plan.ts';
import { retirementsFor } from '../model/former-ids.ts';
import type { Kind } from '../model/tags.ts';
import { type Finding, findingsOf, renumberingFor } from './checks.ts';
import { addressTowards, describeCluster, inviteFix } from './contact.ts';
import { inspect } from './inspect.ts';
import { planSoftware, type SoftwarePlan, type SoftwareWish } from './software.ts';
import { policyFix, relayFindings, snapFindings, tailnetFindings } from './tailnet.ts';

export interface Wish {
  /** The text of an invitation; undefined for a new cluster. */
  readonly ticket: string | undefined;
  /** Whether a new cluster uses Tailscale. */
  readonly tailscale: boolean;
  /** What a new cluster has from the start. */
  readonly sharedHomes?: boolean;
  readonly accounting?: boolean;
  readonly fairShare?: boolean;
  readonly mpi?: boolean;
  readonly installer: SoftwareWish['installer'];
  readonly name?: string;
  readonly clusterName?: string;
  /** This machine's address in a cluster without Tailscale. */
  readonly address?: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly say: (text: string) => void;
}

/** What the setup would do to this machine, and what stands in its way. */
export interface Plan {
  readonly findings: readonly Finding[];
  readonly software: SoftwarePlan;
  readonly renumbering: readonly Renumbering[];
  /** What the machine's owner must agree to. Each text continues "This will". */
  readonly disruptions: readonly string[];
}

const host = realHost();
/** A new tailnet device can need some seconds until its peers know it. */
const contactAttemptsMax = 12;
const startOver = 'to start over, run "clusterctl leave"';

export class Enrolment {
  readonly #places = new Map<string, Promise<readonly Place[]>>();
  readonly #wish: Wish;
  readonly #config: Config;
  readonly #invitation: Invitation | undefined;
  readonly #tailnet: Invitation['tailnet'];
  /** Whether the machine has a cluster key already, rather than a ticket or nothing. */
  readonly #hasKey: boolean;
  /** The cluster of the running agent; undefined if there is none. */
  readonly membership: { readonly clusterId: string; readonly clusterName: string } | undefined;

  private constructor(wish: Wish, config: Config, hasKey: boolean, membership: Enrolment['membership']) {
    this.#wish = wish;
    this.#config = config;
    this.#hasKey = hasKey;
    this.membership = membership;
    this.#invitation = invitationFrom(wish.ticket ?? '');
    if (wish.ticket !== undefined && !this.#invitation)
      throw BootError.usage('the ticket in CLUSTER_TICKET is missing or incomplete', inviteFix);
    const own = {
      tag: config.values['integrations.tailscale.tag'],
      loginServer: wish.env.TAILSCALE_LOGIN_SERVER ?? '',
    };
    const usesTailscale = wish.tailscale && config.values['integrations.tailscale.enabled'] !== false;
    this.#tailnet = this.#invitation ? this.#invitation.tailnet : usesTailscale ? own : undefined;
  }

  /** Looks at the machine, and changes nothing. @throws BootError, StartError */
  static async open(wish: Wish): Promise<Enrolment> {
    if (process.geteuid?.() !== 0)
      throw BootError.refused('only root can set up this machine', 'run "sudo -i" first');
    const flags = [
      { name: 'name', value: wish.name, flag: '--name' },
      { name: 'clusterName', value: wish.clusterName, flag: '--cluster-name' },
    ].filter(({ value }) => value !== undefined);
    const config = await loadConfig({ file: undefined, environment: {}, flags });
    const key = await textOf(host, config.values.clusterKey);
    const running = await agentStatus(config.values['admin.socket']);
    return new Enrolment(
      wish,
      config,
      key?.startsWith(ticketPrefix) === false,
      running?.clusterId ? running : undefined,
    );
  }

  get configDir(): string {
    return dirname(this.#config.values.clusterKey);
  }

  /** The problem if this machine is a member of another cluster than the invitation's. */
  otherCluster(): readonly Finding[] {
    const { clusterId, clusterName } = this.membership ?? {};
    const isOther = this.#invitation !== undefined && this.#invitation.cluster.id !== clusterId;
    return isOther ? [{ why: `this machine is in another cluster, ${clusterName}`, fix: startOver }] : [];
  }

  /** Runs every check that is possible without changing the machine. @throws BootError for an invalid auth key */
  async plan(): Promise<Plan> {
    const { dataDir } = this.#config.values;
    const { found, cluster, isFresh } = await this.#contact();
    const { sharedHomes, accounting = false, mpi = false, installer } = this.#wish;
    const wanted = { storage: sharedHomes ? 'replicated' : 'none', hasAccounting: accounting, hasMpi: mpi };
    const software = await planSoftware(host, {
      ...(cluster?.extras ?? wanted),
      usesTailnet: this.#tailnet !== undefined,
      clusterSlurm: cluster?.slurm,
      installer,
    });
    const machine = await inspect(host, dataDir, cluster, software);
    const issued = [...(cluster?.users ?? []), ...(cluster?.reserved ?? [])];
    // These come first, because an account of the machine may get one of their IDs next.
    const retirements = retirementsFor(await readKnownIds(host), machine.accounts, issued);
    const renumbering = [...retirements, ...renumberingFor(machine, cluster).changes];
    const disruptions = [
      ...(software.removals.length > 0
        ? [`replace ${software.removals.join(', ')} with the SLURM of ClusterOS`]
        : []),
      ...((await hasUfw(host))
        ? [
            'add rules to ufw that let the other machines connect to this one, and let new machines reach its agent',
          ]
        : []),
      ...renumbering.map(renumberingText),
    ];
    const findings = [...findingsOf(machine, cluster, isFresh), ...found, ...software.findings];
    return { findings, software, renumbering, disruptions };
  }

  /** What a machine with a desktop probably is; undefined without a desktop, or if node.yaml says it already. */
  async likelyKind(): Promise<Kind | undefined> {
    const { kind, tags } = this.#config.values;
    if (kind !== 'auto' || tags.kind !== undefined || !(await hasDesktop(host))) return undefined;
    return (await batteryStates(host)).length > 0 ? 'laptop' : 'workstation';
  }

  /** Counts the files of each account that gets another ID. @throws Error */
  async filesOf({ renumbering }: Plan): Promise<ReadonlyMap<string, readonly Place[]>> {
    const counted = new Map<string, readonly Place[]>();
    for (const [name, changes] of Map.groupBy(renumbering, each => each.name)) {
      const key = JSON.stringify(changes);
      if (!this.#places.has(key)) this.#wish.say(`Counting the files of ${name}.`);
      counted.set(name, await this.#places.getOrInsertComputed(key, () => placesOf(host, changes)));
    }
    return counted;
  }

  /** Checks the way to the cluster, and asks a member for its facts if that is possible yet. */
  async #contact() {
    const invitation = this.#invitation;
    const { dataDir } = this.#config.values;
    const found: Finding[] = [];
    if (invitation && this.#hasKey)
      found.push({
        why: 'this machine already has a cluster key',
        fix: `to use it, run "systemctl start node-agent"; ${startOver}`,
      });
    const { tag } = this.#tailnet ?? {};
    const own = tag === undefined ? undefined : await this.#tailscale();
    const isOnTailnet = own?.status.BackendState === 'Running';
    if (own) found.push(...tailnetFindings(own.status, own.prefs, Date.now()));
    if (tag !== undefined) {
      found.push(...(await snapFindings(host)));
      settingsFrom(this.#signInText(this.#wish.env.TAILSCALE_AUTHKEY), 'the environment');
    }
    if (tag === undefined && (await this.#address()) === undefined)
      found.push({
        why: 'cannot tell which address the cluster should use',
        fix: `set --address to one of: ${host.addresses().join(', ')}`,
      });
    const answer =
      invitation && (tag === undefined || isOnTailnet)
        ? await describeCluster(invitation, dataDir)
        : undefined;
    const fresh = answer && 'id' in answer ? answer : undefined;
    const { peers = [] } = invitation ?? {};
    if (answer && 'why' in answer)
      found.push(
        own && answer.isSilent
          ? { ...answer, fix: `${answer.fix}. ${policyFix(own.status, peers)}` }
          : answer,
      );
    if (fresh && own) found.push(...(await relayFindings(host, peers[0] ?? '')));
    if (invitation && !answer && Date.now() > invitation.untilMs)
      found.push({ why: "the ticket has expired, or this machine's clock is ahead", fix: inviteFix });
    return { found, cluster: fresh ?? invitation?.cluster, isFresh: fresh !== undefined };
  }

  /** Signs in to the tailnet, if that is needed. Resolves with true if it was, because more checks are then possible. @throws BootError */
  async signIn(): Promise<boolean> {
    if (!this.#tailnet || (await this.#tailscale())?.status.BackendState === 'Running') return false;
    const { tag, loginServer } = this.#tailnet;
    const { say, env } = this.#wish;
    say('Signing in to the tailnet.');
    await systemctl(host, 'enable', '--now', 'tailscaled');
    const hasOwnKey = /^TAILSCALE_(AUTHKEY|OAUTH_CLIENT_ID)=./m.test(
      await textOrEmpty(host, defaultSettingsFile),
    );
    // tailscaled stays signed in, so a key that may be reusable need not stay on the disk.
    if (!hasOwnKey) await replaceFile(defaultSettingsFile, this.#signInText(''), 0o600);
    if (env.TAILSCALE_AUTHKEY) {
      using folder = mkdtempDisposableSync('/run/clusteros-sign-in-');
      await host.writeFile(`${folder.path}/tailscale.env`, this.#signInText(env.TAILSCALE_AUTHKEY), {
        mode: 0o600,
      });
      onTerminal('tailscale-auth', `--settings=${folder.path}/tailscale.env`);
    } else if (hasOwnKey) onTerminal('tailscale-auth');
    else {
      say(`The tailnet's access controls must define the tag: "tagOwners": {"${tag}": ["autogroup:admin"]}`);
      onTerminal(
        'tailscale',
        'up',
        // MagicDNS can disturb pods (integrations/tailscale/up.ts), but the person at a desktop expects its names.
        `--accept-dns=${await hasDesktop(host)}`,
        '--timeout=30m',
        `--advertise-tags=${tag}`,
        ...(loginServer ? [`--login-server=${loginServer}`] : []),
      );
    }
    for (let attempt = 1; this.#invitation && attempt < contactAttemptsMax; attempt++) {
      if (!('isSilent' in (await describeCluster(this.#invitation, this.#config.values.dataDir)))) break;
      say('Waiting for the cluster to answer.');
      await host.pause(1000);
    }
    return true;
  }

  /** Writes the settings and the key, and starts the agent. Resolves with the people who must log out before it can join. */
  async start(
    { software: { extras, awaitsAccounting }, renumbering }: Plan,
    kind?: Kind,
  ): Promise<readonly string[]> {
    const { say, name, clusterName, fairShare } = this.#wish;
    const invitation = this.#invitation;
    const tailnet = this.#tailnet;
    const { values } = this.#config;
    const settings = {
      name,
      clusterName,
      kind,
      bind: tailnet ? undefined : `${await this.#address()}:${peerPort}`,
      // Members without the tag cannot be found on the tailnet.
      peers: invitation?.peers,
      'integrations.tailscale.enabled': tailnet ? values['integrations.tailscale.enabled'] || 'auto' : false,
      'integrations.tailscale.tag': tailnet?.tag,
      ...(!invitation && {
        'integrations.home.replicated': extras.storage === 'replicated',
        'integrations.slurm.accounting': extras.hasAccounting || awaitsAccounting,
        'integrations.slurm.fifo': (extras.hasAccounting || awaitsAccounting) && !fairShare,
        'integrations.packages.mpi': extras.hasMpi,
      }),
    };
    const changed = Object.entries(settings).filter(
      ([key, value]) => value !== undefined && !(key.includes('.') && value === Reflect.get(values, key)),
    );
    const document = parseDocument(await textOrEmpty(host, nodeSettingsFile));
    for (const [key, value] of changed) document.setIn(document.has(key) ? [key] : key.split('.'), value);
    if (changed.length > 0) await replaceFile(nodeSettingsFile, String(document), 0o644);
    if (tailnet) await this.#keepOwner(tailnet.tag);
    // On the image, these units have been waiting since the boot, with the old settings.
    await systemctl(host, 'stop', agentUnit, 'wait-for-tailscale', 'tailscale-auth');
    // A machine with a log only continues a setup that was interrupted.
    const isNew = !(await host.listFolder(values.dataDir)).includes('log');
    const formerQueue = isNew ? await setFormerClusterAside(host, Date.now()) : undefined;
    if (formerQueue) say(`The jobs and the history of an earlier cluster are now in ${formerQueue}.`);
    await savePlan(host, joinPlanIn(this.configDir), renumbering);
    if (await hasUfw(host)) await this.#openUfw();
    if (invitation)
      await host.writeFile(values.clusterKey, `${ticketPrefix}${invitation.ticket}\n`, { mode: 0o600 });
    else if (this.#hasKey) say(`Using the cluster key in ${values.clusterKey}.`);
    else {
      await host.writeFile(values.clusterKey, `${randomBytes(clusterKeyBytes).toString('base64')}\n`, {
        mode: 0o600,
      });
      await init(this.#config, true);
      say(
        `Created the cluster key ${values.clusterKey}. Keep it secret: a machine that has it can join the cluster.`,
      );
    }
    say('Starting the agent.');
    // This fails if the unit has never run, which leaves nothing to reset.
    await host.run('systemctl', ['reset-failed', agentUnit], { timeoutMs: 10_000 });
    await systemctl(host, 'enable', '--now', '--no-block', agentUnit);
    const busy = await Promise.all(
      renumbering.map(async each => ((await isInUse(host, each)) ? each.name : [])),
    );
    return busy.flat();
  }

  /** At each boot, tailscale-auth would refuse a machine that lacks the tags in its settings. */
  async #keepOwner(tag: string): Promise<void> {
    if ((await this.#tailscale())?.status.Self?.Tags.includes(tag) !== false) return;
    await replaceFile(defaultSettingsFile, this.#signInText('', ''), 0o600);
  }

  /** The agent adds the members, but one of them must be able to connect to it first. */
  async #openUfw(): Promise<void> {
    await host.writeFile(consentFile, '', { mode: 0o644 });
    const device = this.#tailnet ? 'tailscale0' : host.interfaceWith((await this.#address()) ?? '');
    await keepUfw(host, rulesFor({ device, members: [], ports: [peerPort], hasKubernetes: false }));
  }

  /** The person who runs this command, even as root; undefined if root has logged in directly. */
  async person(): Promise<string | undefined> {
    const { SUDO_UID = await textOrEmpty(host, '/proc/self/loginuid') } = this.#wish.env;
    const [[name] = []] =
      /^\d+$/.test(SUDO_UID) && isPerson(Number(SUDO_UID)) ? await entriesOf(host, 'passwd', [SUDO_UID]) : [];
    return name || undefined;
  }

  /** @throws BootError with the agent's last words if systemd has given up on it */
  async requireAgent(): Promise<void> {
    // A systemd that is too busy to answer is asked again later.
    if (!(await succeeds(host, 'systemctl', ['is-failed', '--quiet', agentUnit], { timeoutMs: 10_000 })))
      return;
    const { stdout } = await host.run(
      'journalctl',
      [`_SYSTEMD_UNIT=${agentUnit}`, '--lines=1', '--output=cat'],
      { timeoutMs: 10_000 },
    );
    throw BootError.refused(
      `the agent has stopped: ${stdout.replace(/^error: /, '')}`,
      'to start over, run "clusterctl leave --keep-packages"',
    );
  }

  /** Undefined if tailscaled is not running, or not installed yet. */
  #tailscale() {
    const api = tailscaleLocalApi(this.#config.values['integrations.tailscale.socket']);
    return Promise.all([api.status(), api.prefs()]).then(
      ([status, prefs]) => ({ status, prefs }),
      () => undefined,
    );
  }

  #signInText(authKey = '', tag = this.#tailnet?.tag ?? ''): string {
    const { loginServer = '' } = this.#tailnet ?? {};
    return `TAILSCALE_AUTHKEY=${authKey}\nTAILSCALE_TAGS=${tag}\nTAILSCALE_LOGIN_SERVER=${loginServer}\n`;
  }

  async #address(): Promise<string | undefined> {
    const own = host.addresses();
    const { values, sources } = this.#config;
    const chosen = this.#wish.address ?? (sources.bind === 'default' ? undefined : hostOf(values.bind));
    if (chosen !== undefined) return own.find(each => each === chosen);
    // Without a peer, follow the default route. No network has this address (RFC 5737).
    const [peer = '192.0.2.1:9'] = this.#invitation?.peers ?? [];
    return (await addressTowards(hostOf(peer))) ?? (own.length === 1 ? own[0] : undefined);
  }
}

async function replaceFile(path: string, text: string, mode: number): Promise<void> {
  if ((await textOf(host, path)) === text) return;
  await keepOriginal(host, path);
  await host.writeFile(path, text, { mode });
}

/** Runs a program that talks to the user, such as one that prints a login link. */
function onTerminal(program: string, ...args: readonly string[]): void {
  if (spawnSync(program, args, { stdio: ['ignore', 2, 2] }).status !== 0)
    throw BootError.failed(
      'cannot sign this machine in to the tailnet',
      'fix the problem above, and run the same command again',
    );
}
