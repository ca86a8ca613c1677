// Signs this machine in to its tailnet, or does nothing if it is already signed in. Keeps Tailscale settings that an operator has changed.
import { setTimeout as sleep } from 'node:timers/promises';
import pRetry from 'p-retry';
import type { Host } from '../../host/host.ts';
import { readScript } from '../../host/scripts.ts';
import {
  AuthKeyError,
  createAuthKey,
  type OAuthClient,
  tailscaleApi,
} from '../../integrations/tailscale/auth-key.ts';
import {
  enrolmentVerdict,
  machineIdentity,
  readEnrolment,
  writeEnrolment,
} from '../../integrations/tailscale/enrolment.ts';
import { type LocalApi, LocalApiError } from '../../integrations/tailscale/local-api.ts';
import type { Status } from '../../integrations/tailscale/schemas.ts';
import { stageOf } from '../../integrations/tailscale/stage.ts';
import {
  lastLoginError,
  refusalIn,
  type SignInRefusal,
  settingsToKeep,
  upArguments,
} from '../../integrations/tailscale/up.ts';
import { BootError, exitCode } from '../exit.ts';
import {
  formerErrorMs,
  mintedKeysMax,
  signInRetriesMax,
  stagePollMs,
  upGraceMs,
  upTimeoutS,
} from '../limits.ts';
import type { Secrets } from '../secrets.ts';
import type { SignInSettings } from './settings.ts';

export interface SignInOptions {
  readonly settings: SignInSettings;
  readonly secrets: Secrets;
  readonly api: LocalApi;
  readonly host: Host;
  /** The `tailscale` command, by name or path. */
  readonly tailscale: string;
  /** URL of the API that creates auth keys. Defaults to the login server if one is set, and otherwise to Tailscale's API. */
  readonly apiUrl: string | undefined;
  /** File that records which machine signed in. */
  readonly enrolmentFile: string;
  readonly timeoutMs: number;
  readonly isDryRun: boolean;
  /**
   * Whether to sign in again if this machine is on the tailnet but some of its tags are missing. Signing in again interrupts the
   * connection. If the control server rejects the key, the machine stays disconnected.
   */
  readonly mayRenew: boolean;
  /** Receives progress messages, one line each. */
  readonly say: (line: string) => void;
}

/** The control server rejected this machine. */
class Refused extends BootError {
  readonly reason: SignInRefusal;
  readonly output: string;

  constructor(reason: SignInRefusal, fix: string, output: string) {
    super(exitCode.refused, `the control server rejected this machine: ${oneLine(output)}`, fix);
    this.reason = reason;
    this.output = output;
  }
}

const oneLine = (text: string) => text.replace(/\s+/g, ' ').trim();

export class SignIn {
  readonly #options: SignInOptions;
  readonly #deadlineMs: number;
  /** Whether this machine is already on the tailnet and is signing in again. */
  #isRenewal = false;

  constructor(options: SignInOptions) {
    this.#options = options;
    this.#deadlineMs = performance.now() + options.timeoutMs;
  }

  /** Resolves with a one-line summary. @throws BootError with the reason and a hint */
  async run(): Promise<string> {
    const { settings, isDryRun, say, mayRenew } = this.#options;
    const status = await this.#settledStatus();
    await this.#refuseClone(status);
    const { BackendState: state, HaveNodeKey: hasKey } = status;
    const stage = stageOf(status, new Set());
    if (state === 'NeedsMachineAuth') throw BootError.refused(stage.text, stage.fix);
    // The setup writes such settings on a machine that stays its owner's. She may have switched Tailscale off on purpose.
    if (state !== 'Running' && settings.tags.length === 0 && !settings.oauth && !settings.authKey)
      return `nothing to do: ${stage.text}, and its owner signs it in with "tailscale up"`;
    // The node's tags are known only after tailscaled is switched on.
    if (state === 'Stopped' && hasKey) {
      if (isDryRun) return 'would run: tailscale up';
      say('tailscaled is signed in but switched off: switching it on');
      // Pass no flags. If any flag is passed, `tailscale up` requires flags for all non-default settings.
      await this.#untilRunning((await this.#tailscale(['up'])) ?? '');
      return await this.#done('switched on');
    }
    const missing = settings.tags.filter(tag => !status.Self?.Tags.includes(tag)).join(', ');
    // Do not force a renewal if the node key has expired, because tailscaled handles that case itself. A forced renewal creates a new node
    // key on each attempt, but a single-use auth key works only for the first attempt.
    this.#isRenewal = state === 'Running';
    if (this.#isRenewal && missing === '') return await this.#done('nothing to do');
    const why = this.#isRenewal ? `this machine is signed in to the tailnet without ${missing}` : stage.text;
    if (this.#isRenewal && !mayRenew)
      throw BootError.refused(
        why,
        'add the tags in the admin console, or run "tailscale-auth --renew" to sign in again. Signing in again briefly disconnects the machine. If the key is rejected, the machine stays disconnected',
      );
    if (isDryRun) return this.#plan(why);
    say(`${why}: signing in`);
    return await this.#withAnyKey(why);
  }

  async #withAnyKey(why: string): Promise<string> {
    const { settings, say } = this.#options;
    const { oauth, authKey, source } = settings;
    if (oauth) {
      try {
        await this.#enrolByClient(oauth);
        return await this.#done('signed in with a single-use key from the OAuth client');
      } catch (error) {
        if (authKey === undefined || !(error instanceof BootError)) throw error;
        say(`signing in with the OAuth client failed: ${error.message}\n  hint: ${error.fix}`);
        say('trying TAILSCALE_AUTHKEY instead');
      }
    }
    if (authKey === undefined)
      throw BootError.usage(
        `${why}, and ${source} has no key to sign in with`,
        'set TAILSCALE_AUTHKEY, or TAILSCALE_OAUTH_CLIENT_ID and TAILSCALE_OAUTH_CLIENT_SECRET, in /etc/clusteros/tailscale.env (mode 0600)',
      );
    await this.#enrol(authKey);
    return await this.#done('signed in with TAILSCALE_AUTHKEY');
  }

  /**
   * Refuses to sign in from a copied disk. This machine and the original would be the same tailnet node, so signing in would disconnect the
   * original.
   */
  async #refuseClone({ Self, HaveNodeKey }: Status): Promise<void> {
    const { host, enrolmentFile } = this.#options;
    const known = await readEnrolment(host, enrolmentFile);
    const verdict = enrolmentVerdict(known, await machineIdentity(host), Self?.ID);
    if (verdict !== 'cloned' || !HaveNodeKey) return;
    throw BootError.refused(
      'the tailscaled state belongs to another machine: this disk was copied after that machine had signed in',
      'on this machine, run "systemctl stop tailscaled; rm /var/lib/tailscale/tailscaled.state; systemctl start tailscaled tailscale-auth". Do not run "tailscale logout", because it would also sign out the original machine',
    );
  }

  /** Returns the status, or undefined if tailscaled is not responding. */
  async #status(): Promise<Status | undefined> {
    try {
      return await this.#options.api.status({ peers: false });
    } catch (error) {
      if (error instanceof LocalApiError) return undefined;
      throw error;
    }
  }

  /** Waits until the next check is due. @throws `error` if waiting would exceed the timeout */
  async #pause(error: BootError): Promise<void> {
    if (performance.now() + stagePollMs > this.#deadlineMs) throw error;
    await sleep(stagePollMs);
  }

  /** Waits for tailscaled to finish starting. @throws BootError on a timeout */
  async #settledStatus(): Promise<Status> {
    for (;;) {
      try {
        const status = await this.#options.api.status({ peers: false });
        // Keep waiting in the Starting state: the node may already be signed in and only waiting for the control server.
        if (!['NoState', 'Starting'].includes(status.BackendState)) return status;
        const { text, fix } = stageOf(status, new Set());
        await this.#pause(BootError.failed(text, fix));
      } catch (error) {
        if (!(error instanceof LocalApiError)) throw error;
        const { name, text, fix } = error.stage;
        if (name === 'denied') throw BootError.refused(text, fix);
        await this.#pause(BootError.failed(text, fix));
      }
    }
  }

  get #apiUrl(): string {
    const { apiUrl, settings } = this.#options;
    return settings.oauth?.apiUrl ?? apiUrl ?? (settings.loginServer || tailscaleApi);
  }

  /** Creates an auth key through the API. Retries temporary failures, such as a network outage or a busy API. */
  async #createKey(client: OAuthClient): Promise<string> {
    const { settings, secrets, say, timeoutMs } = this.#options;
    const { tags, hostname, authKey } = settings;
    say(`requesting a single-use key from ${new URL(this.#apiUrl).host} for ${tags.join(', ')}`);
    // If TAILSCALE_AUTHKEY is set, reserve half of the timeout for falling back to that key.
    const limitMs = Math.min(timeoutMs / (authKey === undefined ? 1 : 2), 2 ** 31 - 1);
    const signal = AbortSignal.timeout(limitMs);
    const request = {
      client,
      tags,
      apiUrl: this.#apiUrl,
      description: `clusteros ${hostname || 'node'}`,
      signal,
    };
    try {
      const { id, key } = await pRetry(() => createAuthKey(request), {
        signal,
        retries: signInRetriesMax,
        shouldRetry: ({ error }) => error instanceof AuthKeyError && error.isTransient,
        onFailedAttempt: ({ error, retriesLeft }) => {
          if (error instanceof AuthKeyError && error.isTransient && retriesLeft > 0)
            say(`${error.message}; retrying`);
        },
      });
      say(`created key ${id}`);
      secrets.add(key);
      return key;
    } catch (error) {
      if (error instanceof AuthKeyError)
        throw new BootError(error.isTransient ? exitCode.failed : exitCode.refused, error.message, error.fix);
      if (!signal.aborted) throw error;
      throw BootError.failed(
        `did not receive a key within ${Math.round(limitMs / 1000)} s`,
        'see the lines above for the reason, or allow more time with --timeout',
      );
    }
  }

  async #enrolByClient(client: OAuthClient): Promise<void> {
    for (let keysLeft = mintedKeysMax; ; keysLeft -= 1) {
      try {
        return await this.#enrol(await this.#createKey(client));
      } catch (error) {
        // If the response to a sign-in request is lost, tailscaled sends a second request with a new node key. That request fails because
        // the first one has already used up the single-use auth key.
        if (!(error instanceof Refused) || error.reason !== 'key-used' || keysLeft === 1) throw error;
        this.#options.say('a sign-in attempt used up the key, but the response was lost: creating a new key');
      }
    }
  }

  /** Signs in with a key, and waits for the result. */
  async #enrol(key: string): Promise<void> {
    const { settings, say } = this.#options;
    const asked = settings.tags.length === 0 ? undefined : settings.tags;
    try {
      await this.#upAgain(key, asked);
    } catch (error) {
      if (!(error instanceof Refused) || error.reason !== 'tag-not-owned' || !asked) throw error;
      // headscale applies the tags of a pre-auth key only if the node requests no tags.
      say("the control server rejected the requested tags: trying again with the key's own tags");
      await this.#upAgain(key, []);
    }
  }

  /** Like {@link #up}, but tries again if tailscaled only repeated the error from an earlier attempt. */
  async #upAgain(key: string, tags: readonly string[] | undefined): Promise<void> {
    const former = lastLoginError((await this.#status())?.Health ?? []);
    try {
      await this.#up(key, tags);
    } catch (error) {
      if (!(error instanceof Refused) || former === '' || !error.output.includes(former)) throw error;
      await sleep(formerErrorMs);
      if ((await this.#status())?.BackendState !== 'Running') await this.#up(key, tags);
    }
  }

  /**
   * Runs `tailscale up`. If the command fails because it would reset settings that an operator has changed, retries with those settings
   * included.
   * @throws BootError if the machine is not on the tailnet afterwards
   */
  async #up(key: string, tags: readonly string[] | undefined): Promise<void> {
    const args = this.#upArguments(tags);
    let output = await this.#tailscale(args, key);
    const kept = output === undefined ? [] : (settingsToKeep(output, args) ?? []);
    if (kept.length > 0) {
      this.#options.say(`keeping existing Tailscale settings: ${kept.join(' ')}`);
      output = await this.#tailscale([...args, ...kept], key);
    }
    await this.#untilRunning(output ?? '');
  }

  #upArguments(tags: readonly string[] | undefined): readonly string[] {
    const { hostname, loginServer } = this.#options.settings;
    const isRenewal = this.#isRenewal;
    return upArguments({
      keyFile: '/proc/self/fd/0',
      tags,
      hostname,
      loginServer,
      isRenewal,
      timeoutS: upTimeoutS,
    });
  }

  /** Runs the `tailscale` command. Resolves with its output if it fails, or with undefined if it succeeds. */
  async #tailscale(args: readonly string[], key = ''): Promise<string | undefined> {
    const { host, tailscale, api } = this.#options;
    // Pass the key on standard input, to keep it off the command line. `cat` is needed because Node.js uses a socket for a child process's
    // standard input, and tailscale cannot open a socket through /proc/self/fd/0.
    const command = [
      '-c',
      readScript(new URL('./through-pipe.sh', import.meta.url)),
      tailscale,
      '--socket',
      api.socket,
      ...args,
    ];
    const timeoutMs = upTimeoutS * 1000 + upGraceMs;
    const outcome = await host.run('sh', command, { timeoutMs, input: key });
    if (outcome.exitCode === 127)
      throw BootError.usage(
        `${tailscale} is not installed`,
        'install the tailscale package, or set the path to the command with --tailscale',
      );
    return outcome.exitCode === 0 ? undefined : `${outcome.stderr}\n${outcome.stdout}`.trim();
  }

  /** Waits until tailscaled reports `Running`. tailscaled keeps trying to connect after `tailscale up` exits. */
  async #untilRunning(output: string): Promise<void> {
    for (;;) {
      const status = await this.#status();
      if (status?.BackendState === 'Running') return;
      const why = lastLoginError(status?.Health ?? []) || output;
      const refusal = refusalIn(why);
      if (refusal) throw new Refused(refusal.reason, refusal.fix, why);
      if (status?.BackendState === 'NeedsMachineAuth') {
        const { text, fix } = stageOf(status, new Set());
        throw BootError.refused(text, fix);
      }
      await this.#pause(
        BootError.failed(
          `this machine is not connected to the tailnet: ${oneLine(why) || (status?.BackendState ?? 'tailscaled is not responding')}`,
          'check "tailscale status" and "journalctl -u tailscaled -n 30"',
        ),
      );
    }
  }

  /** Checks the tags, records which machine signed in, and resolves with a one-line summary. */
  async #done(how: string): Promise<string> {
    const { settings, host, isDryRun, enrolmentFile } = this.#options;
    const { BackendState, Self } = await this.#settledStatus();
    if (BackendState !== 'Running' || !Self)
      throw BootError.failed(
        `tailscaled has returned to the ${BackendState} state`,
        'check "tailscale status"',
      );
    const missing = settings.tags.filter(tag => !Self.Tags.includes(tag));
    if (missing.length > 0)
      throw BootError.refused(
        `this machine is on the tailnet, but is missing the tags ${missing.join(', ')}`,
        'use a key that has these tags, or make the user who created the key an owner of the tags (tagOwners in the tailnet policy). If this machine had other tags before, remove the machine in the admin console first',
      );
    const machine = await machineIdentity(host);
    const isRecorded =
      how === 'nothing to do' && (await readEnrolment(host, enrolmentFile))?.machine === machine;
    if (machine !== undefined && !isDryRun && !isRecorded)
      await writeEnrolment(host, { machine, stableId: Self.ID }, enrolmentFile);
    const name = Self.DNSName.replace(/\.$/, '') || Self.HostName;
    const tags = Self.Tags.join(', ') || 'without tags';
    return `${how}: ${name} is on the tailnet as ${Self.TailscaleIPs.join(', ')}, ${tags}`;
  }

  #plan(why: string): string {
    const { oauth, authKey, tags } = this.#options.settings;
    const ways: string[] = [];
    if (oauth)
      ways.push(`request a single-use key from ${new URL(this.#apiUrl).host} for ${tags.join(', ')}`);
    if (authKey !== undefined) ways.push('use TAILSCALE_AUTHKEY');
    return [
      why,
      `would ${ways.join('; if that fails, ') || 'fail: no key is configured'}`,
      `would run: tailscale ${this.#upArguments(tags.length === 0 ? undefined : tags).join(' ')}`,
    ].join('\n');
  }
}
