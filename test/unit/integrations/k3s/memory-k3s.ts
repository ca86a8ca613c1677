// A fake k3s cluster on fake machines, with a model of etcd's quorum and the Kubernetes API. Uses no timers, random numbers or real
// processes. Each call first computes what has happened since the previous call.
import assert from 'node:assert/strict';
import { files, folders } from '../../../../src/integrations/k3s/names.ts';
import { MemoryHost, type Program } from '../../host/memory-host.ts';
import { MemoryEtcd } from './memory-etcd.ts';
import { MemoryKube } from './memory-kube.ts';
import { authorityText, configOf, end, hashOf, type Life, live, removed } from './memory-process.ts';
import { addK3sUnits } from './memory-unit.ts';

export interface Habits {
  /** Milliseconds that k3s needs to start. */
  startMs: number;
  /** Milliseconds from the registration of the node until it is ready. */
  readyMs: number;
  /** Milliseconds from then until a server has labelled its node. */
  labelMs: number;
  /** If set, k3s only logs this line, and then exits if `ends` is true. */
  failure: { readonly line: string; readonly ends: boolean } | undefined;
  /** k3s ignores SIGTERM. */
  hangs: boolean;
}

export interface MemoryMachine {
  readonly name: string;
  ip: string;
  readonly host: MemoryHost;
  readonly habits: Habits;
  /** The running k3s process, if there is one. */
  life: Life | undefined;
}

interface JoinToken {
  readonly text: string;
  /** The node that the token was created for. */
  readonly node: string;
  readonly untilMs: number;
}

/** This file prevents another reset until k3s has started (pkg/cluster/managed.go). */
const flag = `${folders.database}/reset-flag`;
/** Time that a learner needs to copy the whole datastore. */
const learnMs = 5000;
/** Time that k3s needs to remove a member from etcd. */
const removeMs = 3000;
/** Time after which k3s removes a learner that makes no progress (learnerMaxStallTime). */
const stallMs = 300_000;

export class MemoryK3s {
  readonly machines = new Map<string, MemoryMachine>();
  readonly kube = new MemoryKube();
  readonly etcd: MemoryEtcd;
  readonly nowMs: () => number;
  /** Machines that have initialised a cluster, in order. */
  readonly founders: string[] = [];
  /** Maximum number of founders: one, and one more for each cluster that an operator has discarded. */
  foundersMax = 1;
  /** Attempts to reset a datastore, in order: the name of the machine, and the snapshot if it used one. */
  readonly resets: string[] = [];
  /** Events that must never happen, but did. */
  readonly faults: string[] = [];
  readonly #tokens: JoinToken[] = [];
  #serverSecret = '';
  #words = 0;

  constructor(nowMs: () => number) {
    this.nowMs = nowMs;
    const isStarted = (member: string) =>
      [...this.machines.values()].some(each => each.life?.member === member);
    this.etcd = new MemoryEtcd(isStarted, what => this.faults.push(what));
  }

  /** Number of clusters that have been created. It also identifies the current cluster. */
  get cluster(): number {
    return this.founders.length;
  }

  /** Adds a machine with k3s. Replaces the machine that has the same address, if there is one. */
  add(name: string, ip: string, host = new MemoryHost()): MemoryMachine {
    const former = this.machines.get(ip);
    if (former) this.powerOff(former);
    const habits: Habits = { startMs: 1000, readyMs: 2000, labelMs: 1500, failure: undefined, hangs: false };
    const machine: MemoryMachine = { name, ip, host, habits, life: undefined };
    this.machines.set(ip, machine);
    host.accepting = (there, port) => {
      this.advance();
      const asked = this.machines.get(there);
      return port === 6443 && asked?.life?.kind === 'server' && asked.life.member !== '';
    };
    const signal = host.signal.bind(host);
    host.signal = async (pid, word) => {
      this.advance();
      return machine.habits.hangs && word !== 'SIGKILL' ? true : signal(pid, word);
    };
    host.interfaceWith = wanted => (wanted === machine.ip ? 'tailscale0' : undefined);
    host.programs.set('k3s', this.#command(machine));
    host.programs.set('sync', () => ({}));
    host.programs.set('rm', args => {
      for (const path of host.files.keys()) if (path.startsWith(`${args.at(-1)}/`)) host.files.delete(path);
      return {};
    });
    host.programs.set('cp', args => {
      const [from = '', to = ''] = args.slice(-2);
      for (const [path, file] of [...host.files])
        if (path.startsWith(`${from}/`)) host.files.set(`${to}${path.slice(from.length)}`, file);
      return {};
    });
    // A snapshot with the text "foreign" was taken with a different server token.
    host.programs.set('grep', args => ({ exitCode: host.text(args.at(-1) ?? '') === 'foreign' ? 1 : 0 }));
    addK3sUnits(this, machine);
    return machine;
  }

  /** Changes the address of a machine. Its programs keep running. */
  readdress(machine: MemoryMachine, ip: string): void {
    this.advance();
    this.machines.delete(machine.ip);
    machine.ip = ip;
    this.machines.set(ip, machine);
  }

  /** Starts k3s. */
  begin(machine: MemoryMachine, kind: Life['kind'], pidFile: string): void {
    const { host } = machine;
    for (const path of [files.serverToken, files.joinToken])
      assert.ok((host.files.get(path)?.mode ?? 0o600) === 0o600, `only root can read ${path}`);
    const pid = host.startProcess(`k3s-${kind}`, pidFile);
    machine.life = {
      kind,
      pid,
      startedAtMs: this.nowMs(),
      config: configOf(machine),
      secret: host.text(files.serverToken).trim().split(':').at(-1) ?? '',
      member: '',
      node: '',
      said: '',
    };
  }

  /** Advances all k3s processes and etcd to the current time. */
  advance(): void {
    for (const machine of this.machines.values()) {
      if (machine.life && !machine.host.processes.has(machine.life.pid)) machine.life = undefined;
      if (machine.life) live(this, machine, machine.life);
    }
    this.etcd.see(this.nowMs());
    this.etcd.promote(this.nowMs(), learnMs, stallMs);
    if (this.answers()) this.#takeOut();
  }

  /** Returns whether the k3s server on this machine accepts requests and etcd has a quorum. */
  isUp({ life }: MemoryMachine): boolean {
    const member = this.etcd.members.find(({ name }) => name === life?.member);
    return life?.kind === 'server' && member !== undefined && !member.isLearner && this.etcd.hasQuorum();
  }

  anyServer(): MemoryMachine | undefined {
    return [...this.machines.values()].find(each => this.isUp(each));
  }

  answers(): boolean {
    return this.anyServer() !== undefined;
  }

  /** Called when the first server creates a cluster. */
  found(token: string, machine: string): void {
    this.founders.push(machine);
    if (this.founders.length > this.foundersMax) this.faults.push(`${machine} creates a second cluster`);
    if (this.founders.length > 1) {
      this.etcd.members = [];
      this.kube.nodes.clear();
      this.kube.passwords.clear();
    }
    this.#serverSecret = token;
  }

  /**
   * Returns why a token is rejected, or an empty string if it is valid.
   * @param as `server`, or the name of the node that joins as an agent
   */
  whyRefused(token: string, as: string): string {
    const [, hash, secret] = /^K10([0-9a-f]{64})::(.+)$/.exec(token) ?? [];
    if (hash === undefined)
      return 'failed to normalize token; must be in format K10<CA-HASH>::<USERNAME>:<PASSWORD> or <PASSWORD>';
    const own = hashOf(authorityText(this.cluster));
    if (hash !== own)
      return `token CA hash does not match the Cluster CA certificate hash: ${hash} != ${own}`;
    if (as === 'server') return secret === `server:${this.#serverSecret}` ? '' : '401 Unauthorized';
    const made = this.#tokens.find(({ text }) => text === token);
    if (made && made.node !== as) this.faults.push(`${as} joins with the token of ${made.node}`);
    return made && made.untilMs > this.nowMs() ? '' : '401 Unauthorized';
  }

  /**
   * Replaces the server token. Like k3s v1.35.1, a server accepts the token with which it was started, even if the datastore already has a
   * new token. Returns false if the server rejects the former token.
   */
  replaceToken({ life }: MemoryMachine, former: string, next: string): boolean {
    if (life?.secret !== former) return false;
    this.#serverSecret = next;
    return true;
  }

  /** Returns whether the datastore is encrypted with the token `secret`. */
  opensWith(secret: string): boolean {
    return secret === this.#serverSecret;
  }

  newWord(): string {
    this.#words += 1;
    return this.#words.toString(16).padStart(32, '0');
  }

  /** Removes a member through etcd's API. Returns the error from etcd, or an empty string on success. */
  removeMember(id: string): string {
    const member = this.etcd.members.find(each => each.id === id);
    const why = this.etcd.takeOut(id, this.nowMs());
    if (member && why === '') this.#endMember(member.name);
    return why;
  }

  kill(machine: MemoryMachine): void {
    this.advance();
    if (machine.life) machine.host.processes.delete(machine.life.pid);
    machine.life = undefined;
  }

  powerOff(machine: MemoryMachine): void {
    this.kill(machine);
    machine.host.reboot();
  }

  /** Deletes the datastore and everything else that k3s has stored on this machine. */
  wipe(machine: MemoryMachine): void {
    this.kill(machine);
    for (const path of machine.host.files.keys())
      if (path.startsWith(`${folders.data}/`)) machine.host.files.delete(path);
  }

  /** All tokens. They may appear only in files that only root can read, and in answers to the right node. */
  secrets(): readonly string[] {
    const halves = this.#tokens.map(({ text }) => text.slice(text.indexOf('::') + 2));
    return [...halves, ...(this.#serverSecret === '' ? [] : [this.#serverSecret])];
  }

  /** Returns the places where an unauthorised reader could find a token. @param reported reports, decisions and logs, by name */
  leaks(reported: ReadonlyMap<string, string>): readonly string[] {
    const places = new Map(reported);
    for (const { name, host } of this.machines.values()) {
      for (const [i, command] of host.commands.entries()) places.set(`${name}: command ${i}`, command);
      for (const [path, { mode }] of host.files)
        if (mode !== 0o600) places.set(`${name}: ${path}`, host.text(path));
    }
    const secrets = this.secrets();
    return [...places].filter(([, text]) => secrets.some(each => text.includes(each))).map(([what]) => what);
  }

  /** @throws AssertionError if there was a fault, or if an unauthorised reader could find a token */
  check(reported: ReadonlyMap<string, string> = new Map()): void {
    this.advance();
    assert.deepEqual(this.faults, []);
    assert.deepEqual(this.leaks(reported), [], 'no unauthorised reader can find a token');
  }

  /** k3s removes a member from etcd some time after its node got this annotation (pkg/etcd/member_controller.go). */
  #takeOut(): void {
    for (const node of this.kube.nodes.values()) {
      const member = node.annotations['etcd.k3s.cattle.io/node-name'];
      if (member === undefined || node.annotations['etcd.k3s.cattle.io/remove'] !== 'true') continue;
      if (node.annotations['etcd.k3s.cattle.io/removed-node-name'] === member) continue;
      node.removedAtMs ??= this.nowMs() + removeMs;
      if (this.nowMs() < node.removedAtMs) continue;
      this.#removeMember(member);
      node.annotations = { ...node.annotations, 'etcd.k3s.cattle.io/removed-node-name': member };
    }
  }

  #removeMember(name: string): void {
    const member = this.etcd.members.find(each => each.name === name);
    if (member) this.etcd.remove(member, this.nowMs());
    this.#endMember(name);
  }

  #endMember(member: string): void {
    for (const machine of this.machines.values())
      if (machine.life?.member === member) end(machine, `level=fatal msg="${removed}"`);
  }

  /** Like `kubectl delete node`. If the node is a server, k3s also removes it from etcd. */
  deleteNode(name: string): void {
    const member = this.kube.nodes.get(name)?.annotations['etcd.k3s.cattle.io/node-name'];
    if (member !== undefined && this.etcd.members.some(each => each.name === member))
      this.#removeMember(member);
    this.kube.deleteNode(name);
  }

  /** Runs `k3s server --cluster-reset`, which reduces etcd to this one member with its current address (pkg/etcd, Reset). */
  #reset(machine: MemoryMachine, args: readonly string[]): ReturnType<Program> {
    this.advance();
    const { host } = machine;
    const config = configOf(machine);
    const fails = (why: string) => ({ exitCode: 1, stderr: `level=fatal msg="${why}"\n` });
    this.resets.push([machine.name, ...args.slice(2)].join(' '));
    if (machine.life) return fails('listen tcp 127.0.0.1:2379: bind: address already in use');
    if (config['cluster-init'] !== true)
      return fails('invalid flag use; --server is not allowed with --cluster-reset');
    if (host.text(flag) !== '') return fails('reset-flag is there: start without --cluster-reset');
    const snapshot = args.find(each => each.startsWith('--cluster-reset-restore-path='))?.split('=')[1];
    if (snapshot !== undefined && host.text(snapshot) !== 'good')
      return fails(`snapshot file ${snapshot} cannot be read`);
    const [, kept] = host.text(`${folders.members}/wal`).trim().split(' ');
    if (kept === undefined && snapshot === undefined) return fails('no datastore');
    if (snapshot !== undefined && host.text(files.keptToken) === '')
      return fails(`${files.keptToken} does not exist, please pass --token to complete the restoration`);
    const stored = kept ?? `${config['node-name']}-0000000f`;
    for (const other of this.machines.values())
      if (other !== machine && other.life?.kind === 'server')
        this.faults.push(`${other.name} still serves while ${machine.name} resets the datastore`);
    this.etcd.reset(stored, String(config['node-ip']), this.nowMs());
    host.put(flag, 'now');
    if (kept === undefined) {
      host.put(`${folders.members}/wal`, `${this.cluster} ${stored}`);
      host.put(files.authority, authorityText(this.cluster));
      host.files.set(files.kubeconfig, { content: new Uint8Array([10]), mode: 0o600, owner: 'root' });
    }
    return {
      stderr: 'Managed etcd cluster membership has been reset, restart without --cluster-reset flag now\n',
    };
  }

  #command(machine: MemoryMachine): Program {
    return args => {
      if (args[0] === '--version') return { stdout: 'k3s version v1.34.9+k3s1 (abcdef12)\n' };
      if (args[0] === 'server' && args[1] === '--cluster-reset') return this.#reset(machine, args);
      if (args[0] !== 'token' || args[1] !== 'create') return { exitCode: 1, stderr: 'No help topic\n' };
      this.advance();
      if (!this.isUp(machine))
        return {
          exitCode: 1,
          stderr: 'level=fatal msg="Get \\"https://127.0.0.1:6443\\": connection refused"\n',
        };
      const minutes = Number.parseInt(args[args.indexOf('--ttl') + 1] ?? '', 10);
      const node = (args[args.indexOf('--description') + 1] ?? '').replace('clusteros: ', '');
      const word = this.newWord();
      const text = `K10${hashOf(authorityText(this.cluster))}::${word.slice(-6)}.${word.slice(-16)}`;
      this.#tokens.push({ text, node, untilMs: this.nowMs() + minutes * 60_000 });
      return { stdout: `${text}\n` };
    };
  }
}
