// Polls tailscaled for this machine's address and device ID, the addresses of potential members, and any warnings. Also checks which device
// a peer's address belongs to.
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import type { EnrolmentVerdict } from '../../integrations/tailscale/enrolment.ts';
import { type LocalApi, LocalApiError, type WhoIs } from '../../integrations/tailscale/local-api.ts';
import { membersIn, type Status } from '../../integrations/tailscale/schemas.ts';
import { type Stage, stageOf } from '../../integrations/tailscale/stage.ts';
import { type TailnetWarning, tailnetWarnings } from '../../integrations/tailscale/warnings.ts';
import { addressOf } from '../address.ts';
import { tailnetPollMs, tailnetRetryMs, whoisCacheMs, whoisRememberedMax } from '../limits.ts';
import type { PeerGate } from '../peers/known-members.ts';
import type { Environment } from '../runtime/environment.ts';

export interface TailnetWatcherOptions extends Pick<Environment, 'nowMs' | 'setTimer'> {
  readonly api: LocalApi;
  /** Tailscale tag that identifies the cluster's devices, such as `tag:cluster`. */
  readonly tag: string;
  /** Whether a device without `tag` needs a ticket. */
  readonly requireTag: boolean;
  readonly port: number;
  readonly boundIps: () => ReadonlySet<string>;
  /** Checks whether this node is still on the machine where it was enrolled. @param stableId ID of the current tailnet device */
  readonly enrolment: (stableId: string | undefined) => Promise<EnrolmentVerdict>;
}

export interface TailnetState {
  /** This machine's progress in connecting to the tailnet; undefined until tailscaled has been queried. */
  readonly stage?: Stage;
  /** The tailnet address of this machine; empty if there is none. */
  readonly ip: string;
  /** The stable id of this machine's device; empty if there is none. */
  readonly device: string;
  /** Addresses of the devices with the tag. Other members are found through the `peers` of node.yaml, and by gossip. */
  readonly peers: readonly string[];
  readonly warnings: readonly TailnetWarning[];
}

/** Called once with the current state, and again after each change. */
export type TailnetListener = (state: TailnetState, former: TailnetState) => void;

const unknown: TailnetState = { ip: '', device: '', peers: [], warnings: [] };

export class TailnetWatcher implements PeerGate {
  readonly #options: TailnetWatcherOptions;
  readonly #whois = new Map<string, { readonly found: WhoIs | undefined; readonly untilMs: number }>();
  #isClosed = false;
  #state = unknown;
  #listener: TailnetListener = () => {};
  #cancelPoll: () => void = () => {};

  constructor(options: TailnetWatcherOptions) {
    this.#options = options;
  }

  get ip(): string {
    return this.#state.ip;
  }
  get device(): string {
    return this.#state.device;
  }

  /** Polls tailscaled until `close` is called. */
  async start(): Promise<void> {
    const { api, setTimer } = this.#options;
    try {
      this.#change(await this.#stateFrom(await api.status()));
    } catch (error) {
      if (!(error instanceof LocalApiError)) throw error;
      this.#change({ stage: error.stage });
    }
    const delayMs = this.#state.stage?.name === 'ready' ? tailnetPollMs : tailnetRetryMs;
    if (!this.#isClosed) this.#cancelPoll = setTimer(delayMs, () => this.start());
  }

  /** Replaces the listener. */
  listen(listener: TailnetListener): void {
    this.#listener = listener;
    listener(this.#state, unknown);
  }

  close(): void {
    this.#isClosed = true;
    this.#listener = () => {};
    this.#cancelPoll();
  }

  async refusalOf(ip: string): Promise<string | undefined> {
    // An operator may have configured a host name. Resolve it and check each of its addresses.
    if (isIP(ip) === 0) return this.#refusalOfName(ip);
    let found: WhoIs | undefined;
    try {
      found = await this.ownerOf(ip);
    } catch (error) {
      if (!(error instanceof LocalApiError)) throw error;
      return `tailscaled could not identify ${ip}: ${error.message}`;
    }
    if (!found) return `${ip} is not a device in this tailnet`;
    return found.isShared && this.#options.requireTag
      ? `the device ${found.name} at ${ip} belongs to another tailnet`
      : undefined;
  }

  missingTagOf(ip: string): string | undefined {
    const { tag, requireTag } = this.#options;
    const found = this.#whois.get(ip)?.found;
    return !requireTag || found?.tags.includes(tag)
      ? undefined
      : `the device ${found?.name ?? ''} at ${ip} is not tagged ${tag}`;
  }

  async #refusalOfName(name: string): Promise<string | undefined> {
    try {
      const addresses = await lookup(name, { all: true });
      const refusals = await Promise.all(addresses.map(({ address }) => this.refusalOf(address)));
      return refusals.find(each => each !== undefined);
    } catch (error) {
      return `cannot resolve host name ${name} (${(error as NodeJS.ErrnoException).code})`;
    }
  }

  mismatchOf(ip: string, device: string): string | undefined {
    const known = this.#whois.get(ip);
    // There may be no cached lookup if a host name has just started resolving to a different address.
    if (!known) return `tailscaled has not identified ${ip} yet`;
    const { found } = known;
    if (device === '' || !found || found.stableId === device) return undefined;
    // Drop the cached lookup, because the address may have moved to another device.
    this.#whois.delete(ip);
    return `the machine uses the tailnet device ${device}, but ${ip} belongs to ${found.stableId} (${found.name})`;
  }

  /** Returns the device at `ip` and its owner, or undefined if the tailnet has no such device. @throws LocalApiError */
  async ownerOf(ip: string): Promise<WhoIs | undefined> {
    const { api, nowMs } = this.#options;
    const known = this.#whois.get(ip);
    if (known && nowMs() < known.untilMs) return known.found;
    const found = await api.whois(ip);
    if (this.#whois.size >= whoisRememberedMax) this.#whois.clear();
    this.#whois.set(ip, { found, untilMs: nowMs() + whoisCacheMs });
    return found;
  }

  async #stateFrom(status: Status): Promise<TailnetState> {
    const { tag, port, boundIps, enrolment } = this.#options;
    const stage = stageOf(status, boundIps());
    return {
      stage,
      // If the address disappears, keep the previous one, because it may come back.
      ip: stage.addresses[0] ?? this.ip,
      device: status.Self?.ID ?? '',
      peers: membersIn(status, tag).flatMap(({ Expired, TailscaleIPs: [address] }) =>
        Expired || address === undefined ? [] : [addressOf(address, port)],
      ),
      warnings: tailnetWarnings(status, await enrolment(status.Self?.ID)),
    };
  }

  #change(change: Partial<TailnetState>): void {
    const former = this.#state;
    this.#state = { ...former, ...change };
    if (JSON.stringify(this.#state) !== JSON.stringify(former)) this.#listener(this.#state, former);
  }
}
