// Checks that a peer connects from its own tailnet device, and that requests come only from members. The TLS handshake is not enough,
// because any node with the cluster key can complete it. Each member publishes its device id as a fact in its signed record. For the
// checks on votes and log entries, see src/election/message-checks.ts.
import { isIP } from 'node:net';
import { status } from '@grpc/grpc-js';
import { claimFrom } from '../../membership/claim-codec.ts';
import { type Claim, compareClaims, type MemberRecord, type SignedClaim } from '../../membership/member.ts';
import type { Seal } from '../../membership/seal.ts';
import { hostOf } from '../address.ts';
import { type Caller, callerOf } from './caller.ts';

/** Checks peers against the tailnet, in addition to the TLS handshake. */
export interface PeerGate {
  /** This node's tailnet device id, which is sent to each peer. Empty if the id is unknown or there is no tailnet. */
  readonly device: string;
  /**
   * Checks that the device at `ip` is allowed to be a peer. Returns undefined if the device is allowed, or an error message for the
   * operator. Call this before sending anything to `ip`.
   */
  refusalOf(ip: string): Promise<string | undefined>;
  /**
   * Checks that `ip` belongs to a member's `device`. Returns a description of the mismatch, or undefined if they match or `device` is
   * empty. Call `refusalOf` first.
   */
  mismatchOf(ip: string, device: string): string | undefined;
  /** Says that the device at `ip` lacks the cluster's tag; undefined if it has the tag, or needs none. Call `refusalOf` first. */
  missingTagOf?(ip: string): string | undefined;
}

/** The gate for agents that do not use a tailnet. It accepts every address. */
const openGate: PeerGate = {
  device: '',
  refusalOf: async () => undefined,
  mismatchOf: () => undefined,
};

export interface MemberDirectory {
  record(id: string): MemberRecord | undefined;
  isAdmitted(id: string): boolean;
  isRemoved(id: string): boolean;
  /** Whether the node has used a ticket, or this node cannot know. */
  mayBeInvited(id: string): boolean;
}

/** Thrown when the tailnet device at an address is not allowed to be a peer. */
export class ForeignDevice extends Error {
  override readonly name = 'ForeignDevice';
}

export class KnownMembers {
  readonly #seal: Pick<Seal, 'idOf' | 'verify'>;
  readonly gate: PeerGate;
  readonly #own: string;
  readonly #directory: MemberDirectory;

  /** @param own ID of this node */
  constructor(own: string, directory: MemberDirectory, seal: Pick<Seal, 'idOf' | 'verify'>, gate = openGate) {
    this.#own = own;
    this.#directory = directory;
    this.#seal = seal;
    this.gate = gate;
  }

  /** True if this node is a member of a cluster. */
  get isMember(): boolean {
    return this.isAdmitted(this.#own);
  }
  isAdmitted(id: string): boolean {
    return this.#directory.isAdmitted(id);
  }
  isRemoved(id: string): boolean {
    return this.#directory.isRemoved(id);
  }

  /** Returns the signed record of the node `id` (this node by default), or undefined if that node is unknown. */
  signedRecord(id = this.#own): SignedClaim | undefined {
    return this.#directory.record(id)?.signed;
  }

  /** Returns the boot epoch from a signed record, or 0 if the record was not signed by the node `id`. */
  provenEpoch(id: string, signed: SignedClaim): number {
    return this.#verified(id, signed)?.epoch ?? 0;
  }

  /**
   * Returns the stable id of a member's tailnet device, or an empty string if the device is unknown. The newest record wins, because a
   * member gets a new device id when it logs in to the tailnet again. Shortly after booting, a member can send a record without a device
   * id, but such a record does not clear the known device.
   * @param hello the device and the record that the member sent in its Hello
   */
  deviceOf(id: string, { device = '', record }: { device?: string; record?: SignedClaim } = {}): string {
    const known = this.#directory.record(id);
    const sent = record && this.#verified(id, record);
    const isNewer = sent && !(known && compareClaims(sent, known) < 0);
    return (isNewer ? sent : known)?.facts.tailnetDevice || device || (known?.facts.tailnetDevice ?? '');
  }

  /**
   * Call this before dialling `address` (HOST:PORT).
   * @throws ForeignDevice if the device at `address` is not allowed to be a peer, or is not the device of the member `id`
   */
  async beforeDial(address: string, id = ''): Promise<void> {
    const host = hostOf(address);
    // Skip the device check for a host name, because its IP address is only known after dialling. The handshake still checks the key.
    const refusal =
      (await this.gate.refusalOf(host)) ?? (isIP(host) ? this.mismatchOf(address, id) : undefined);
    if (refusal !== undefined) throw new ForeignDevice(refusal);
  }

  /** Returns the reason for rejecting a request for the cluster key, or undefined if the request is allowed. */
  async refusalOfCaller(call: Caller): Promise<string | undefined> {
    // The tailnet may have changed since the connection was opened.
    const refusal = await this.gate.refusalOf(hostOf(call.getPeer()));
    return refusal ?? this.mismatchOf(call.getPeer(), callerOf(call));
  }

  /**
   * Checks a call to PeerService. Any node may open a stream, because new nodes join that way. For all other methods, the caller must be a
   * member and pass `refusalOfCaller`. Rejects with a gRPC status.
   */
  async checkCall(call: Caller, method: string): Promise<void> {
    if (method === 'Exchange') return;
    const details = this.isAdmitted(callerOf(call))
      ? await this.refusalOfCaller(call)
      : 'only machines of the cluster may send requests';
    if (details !== undefined) throw { code: status.PERMISSION_DENIED, details };
  }

  /**
   * Checks that the device at `address` belongs to the node `id`. Returns a description of the mismatch, or undefined if there is
   * none.
   * @param address the IP address and port that responded, not the host name that was dialled
   * @param hello what the node sent in its Hello
   */
  mismatchOf(
    address: string,
    id: string,
    hello?: { device?: string; record?: SignedClaim },
  ): string | undefined {
    return this.gate.mismatchOf(hostOf(address), this.deviceOf(id, hello));
  }

  /** The cluster key is enough only on a device with the tag. Any other needs a ticket. Returns the refusal, or undefined. */
  refusalOfUninvited(address: string, id: string): string | undefined {
    if (!this.isMember || this.isAdmitted(id) || this.#directory.mayBeInvited(id)) return undefined;
    const problem = this.gate.missingTagOf?.(hostOf(address));
    return (
      problem && `${problem}, and has used no ticket: run "clusterctl invite" on a machine of the cluster`
    );
  }

  #verified(id: string, signed: SignedClaim): (Claim & { readonly signed: SignedClaim }) | undefined {
    const { publicKey, body, signature } = signed;
    const claim = claimFrom(body);
    if (typeof claim === 'string' || claim.id !== id || this.#seal.idOf(publicKey) !== id) return undefined;
    return this.#seal.verify(publicKey, body, signature) ? { ...claim, signed } : undefined;
  }
}
