// A fake etcd for the fake k3s. Like a real etcd, it has voters and learners, and needs a majority of the voters. Reports a fault if
// ClusterOS does something that could harm a real etcd.

export interface EtcdMember {
  /** A 64-bit number as decimal text, because it is too large for a JavaScript number. */
  readonly id: string;
  /** `<node>-<8 hex digits>`; empty until the member has started once. */
  readonly name: string;
  readonly ip: string;
  isLearner: boolean;
  readonly addedAtMs: number;
  /** The last time at which the member was running. */
  seenAtMs: number;
}

/** The first ID. It is so large that two consecutive IDs would be equal as JavaScript numbers. */
const firstId = 0xfedc_ba98_7654_3210n;
/** Errors that etcd returns for membership changes (etcd, api/v3rpc/rpctypes). */
export const etcdErrors = {
  notFound: 'etcdserver: member not found',
  notEnoughStarted: 'etcdserver: re-configuration failed due to not enough started members',
  unhealthy: 'etcdserver: unhealthy cluster',
  timedOut: 'etcdserver: request timed out',
} as const;

/** Time until ClusterOS notices that a machine has died. */
const unknownMs = 10_000;

export type Join =
  | { readonly member: string }
  /** `again` is true if k3s itself tries again. */
  | { readonly refused: string; readonly again: boolean };

export class MemoryEtcd {
  members: EtcdMember[] = [];
  readonly #isStarted: (member: string) => boolean;
  readonly #fault: (what: string) => void;
  #made = 0;
  #ids = 0n;

  constructor(isStarted: (member: string) => boolean, fault: (what: string) => void) {
    this.#isStarted = member => member !== '' && isStarted(member);
    this.#fault = fault;
  }

  get voters(): readonly EtcdMember[] {
    return this.members.filter(({ isLearner }) => !isLearner);
  }

  hasQuorum(voters: readonly EtcdMember[] = this.voters): boolean {
    const started = voters.filter(({ name }) => this.#isStarted(name)).length;
    return started >= Math.floor(voters.length / 2) + 1;
  }

  of(node: string): EtcdMember | undefined {
    return this.members.find(({ name }) => name.slice(0, -9) === node);
  }

  found(node: string, ip: string, nowMs: number): string {
    return this.#add(node, ip, nowMs, false);
  }

  /** Adds a learner. etcd accepts only one learner at a time, and only while all voters are connected (StrictReconfigCheck). */
  join(node: string, ip: string, nowMs: number): Join {
    if (!this.hasQuorum()) return { refused: 'etcdserver: no leader', again: true };
    if (this.of(node))
      return {
        refused: 'duplicate node name found, please use a unique name for this node',
        again: false,
      };
    if (this.members.some(({ isLearner }) => isLearner)) {
      this.#fault(`${node} begins to join etcd while another node is a learner`);
      return { refused: 'etcdserver: too many learner members in cluster', again: true };
    }
    if (this.voters.some(({ name }) => !this.#isStarted(name)))
      return { refused: 'etcdserver: unhealthy cluster', again: true };
    return { member: this.#add(node, ip, nowMs, true) };
  }

  /**
   * @param learnMs time that a learner needs to copy the whole datastore
   * @param stallMs time after which a learner without progress is removed
   */
  promote(nowMs: number, learnMs: number, stallMs: number): void {
    if (!this.hasQuorum()) return;
    this.members = this.members.filter(({ isLearner, addedAtMs, name }) => {
      return !isLearner || this.#isStarted(name) || nowMs - addedAtMs < stallMs;
    });
    for (const member of this.members)
      if (member.isLearner && nowMs - member.addedAtMs >= learnMs && this.#isStarted(member.name))
        member.isLearner = false;
  }

  /** Records which members are running now. */
  see(nowMs: number): void {
    for (const member of this.members) if (this.#isStarted(member.name)) member.seenAtMs = nowMs;
  }

  /** Resets etcd to this one member. */
  reset(name: string, ip: string, addedAtMs: number): void {
    this.members = [{ id: this.#newId(), name, ip, isLearner: false, addedAtMs, seenAtMs: addedAtMs }];
  }

  /** Adds a member that does not start. Returns the ID of the member. */
  addSilent(nowMs: number, isLearner: boolean, name = ''): string {
    const id = this.#newId();
    this.members.push({ id, name, ip: '', isLearner, addedAtMs: nowMs, seenAtMs: nowMs });
    return id;
  }

  /**
   * Removes a member in the same way as `/v3/cluster/member/remove`, with the checks of StrictReconfigCheck (etcd, mayRemoveMember).
   * @returns the error from etcd, or an empty string on success
   */
  takeOut(id: string, nowMs: number): string {
    const member = this.members.find(each => each.id === id);
    if (!this.hasQuorum()) return etcdErrors.timedOut;
    if (!member) return etcdErrors.notFound;
    if (!member.isLearner) {
      const others = this.voters.filter(each => each !== member);
      const started = others.filter(({ name }) => name !== '').length;
      if (started < Math.floor(others.length / 2) + 1) return etcdErrors.notEnoughStarted;
      const active = this.voters.filter(({ name }) => this.#isStarted(name)).length;
      const isActive = this.#isStarted(member.name);
      if (isActive && active - 1 < 1 + Math.floor((this.voters.length - 1) / 2)) return etcdErrors.unhealthy;
    }
    this.remove(member, nowMs);
    return '';
  }

  remove(member: EtcdMember, nowMs: number): void {
    const { name } = member;
    const rest = this.members.filter(each => each !== member);
    const voters = rest.filter(({ isLearner }) => !isLearner);
    const seen = voters.filter(({ seenAtMs }) => nowMs - seenAtMs < unknownMs).length;
    if (this.hasQuorum() && voters.length > 0 && seen < Math.floor(voters.length / 2) + 1)
      this.#fault(`etcd loses its majority through the removal of ${name}`);
    this.members = rest;
  }

  #add(node: string, ip: string, addedAtMs: number, isLearner: boolean): string {
    this.#made += 1;
    const name = `${node}-${this.#made.toString(16).padStart(8, '0')}`;
    this.members.push({ id: this.#newId(), name, ip, isLearner, addedAtMs, seenAtMs: addedAtMs });
    return name;
  }

  #newId(): string {
    this.#ids += 1n;
    return `${firstId + this.#ids}`;
  }
}
