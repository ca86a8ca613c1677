// Runs an interaction script with a few `Raft` nodes. Time advances and messages arrive only when a command says so. As in etcd's
// interaction tests, the script contains the expected output below each command.
import assert from 'node:assert/strict';
import type { Entry } from '../../../../src/election/entry.ts';
import type { ElectionMessage } from '../../../../src/election/messages.ts';
import { Outbox } from '../../../../src/election/outbox.ts';
import type { Configuration } from '../../../../src/election/quorum.ts';
import { Raft, type RaftMessage } from '../../../../src/election/raft.ts';
import { nothingSaved, type Saved } from '../../../../src/election/replica.ts';
import { afterSave } from '../../../simulation/disk.ts';

const clusterId = 'c'.repeat(32);

interface Node {
  raft: Raft;
  readonly outbox: Outbox;
  saved: Saved;
  up: boolean;
}

interface Flight {
  readonly from: string;
  readonly to: string;
  readonly message: ElectionMessage;
}

export class Script {
  readonly #nodes = new Map<string, Node>();
  #queue: Flight[] = [];
  #nowMs = 0;
  #lines: string[] = [];
  #request = 0;

  /** Runs one command and returns its output. @throws Error if the command is unknown */
  run(command: string): string {
    this.#lines = [];
    const [verb = '', ...words] = command.trim().split(/\s+/);
    const [name = ''] = words;
    switch (verb) {
      case 'voters':
        this.#form(words);
        break;
      case 'campaign':
        this.#campaign(name);
        break;
      case 'elect':
        this.#elect(name);
        break;
      case 'deliver':
        this.#deliver(words);
        break;
      case 'step':
        this.#step(words);
        break;
      case 'says':
        this.#acknowledge(words);
        break;
      case 'drop':
        this.#queue = this.#queue.filter(flight => !matches(flight, words));
        break;
      case 'propose':
        this.#request += 1;
        this.#on(name, raft => raft.leading?.propose(this.#request, payloadOf(words[1] ?? ''), this.#nowMs));
        break;
      case 'read':
        this.#request += 1;
        this.#on(name, raft => raft.leading?.read(this.#request, this.#nowMs));
        break;
      case 'transfer':
        this.#request += 1;
        this.#on(name, raft => raft.leading?.transfer(this.#request, words[1] ?? '', this.#nowMs));
        break;
      case 'lost':
        this.#on(name, raft => raft.lost(words[1] ?? '', this.#nowMs));
        break;
      case 'crash':
        this.#node(name).up = false;
        this.#queue = this.#queue.filter(({ to }) => to !== name);
        break;
      case 'restart':
        this.#restart(name);
        break;
      case 'wait':
        this.#nowMs += Number(name);
        break;
      case 'tick':
        this.#on(name, raft => raft.tick(this.#nowMs));
        break;
      case 'logs':
        for (const id of this.#nodes.keys()) this.#print(this.#logOf(id));
        break;
      default:
        throw new Error(`unknown command "${verb}"`);
    }
    return this.#lines.join('\n');
  }

  #print(line: string): void {
    this.#lines.push(line);
  }

  #node(id: string): Node {
    const node = this.#nodes.get(id);
    assert.ok(node, `unknown node "${id}"`);
    return node;
  }

  #form(ids: readonly string[]): void {
    const configuration: Configuration = { voters: ids, outgoing: [], learners: [] };
    const first: Entry = { index: 1, term: 1, payload: { kind: 'configuration', configuration } };
    for (const id of ids) {
      const saved: Saved = { ...nothingSaved, clusterId, term: 1, commitIndex: 1, entries: [first] };
      const outbox = new Outbox();
      const raft = new Raft(id, saved, outbox, () => 0, this.#nowMs);
      this.#nodes.set(id, { raft, outbox, saved, up: true });
      outbox.take(raft.replica);
    }
  }

  /** Advances time to the election timeout of this node. Only this node gets a tick, so the others do not campaign. */
  #campaign(id: string): void {
    const { raft } = this.#node(id);
    this.#nowMs = Math.max(this.#nowMs, raft.nextWakeMs());
    this.#on(id, each => each.tick(this.#nowMs));
  }

  /** Elects a node without printing each message. */
  #elect(id: string): void {
    this.#campaign(id);
    this.#deliver([]);
    const { role, term } = this.#node(id).raft;
    this.#lines = [`${id} is ${role} in term ${term}`];
  }

  /** "says b a 3" sends an acknowledgement of the entries up to 3 from b to a, as if b had received only some of a's entries. */
  #acknowledge([from = '', to = '', matchIndex]: readonly string[]): void {
    const { term } = this.#node(to).raft;
    const reply = {
      kind: 'append-reply',
      clusterId,
      term,
      success: true,
      conflictIndex: 0,
      round: 0,
    } as const;
    this.#queue.push({ from, to, message: { ...reply, matchIndex: Number(matchIndex) } });
  }

  #restart(id: string): void {
    const node = this.#node(id);
    node.raft = new Raft(id, node.saved, node.outbox, () => 0, this.#nowMs);
    node.up = true;
    node.outbox.take(node.raft.replica);
    this.#print(this.#logOf(id));
  }

  /**
   * Delivers the queued messages on the given links, and the replies to them, until none are left. Without links, delivers all messages. If
   * the first word is `votes`, delivers only votes and vote requests.
   */
  #deliver(links: readonly string[]): void {
    for (let steps = 0; steps < 1000; steps++) if (!this.#step(links)) return;
    throw new Error('the nodes never stop sending messages');
  }

  /** Delivers the first queued message on the given links. Returns false if there is none. */
  #step(links: readonly string[]): boolean {
    const at = this.#queue.findIndex(flight => matches(flight, links));
    const [flight] = at < 0 ? [] : this.#queue.splice(at, 1);
    if (!flight) return false;
    const { from, to, message } = flight;
    this.#print(`${from} to ${to}: ${textOf(message)}`);
    if (this.#node(to).up) this.#on(to, raft => raft.receive(from, message as RaftMessage, this.#nowMs));
    return true;
  }

  #on(id: string, act: (raft: Raft) => unknown): void {
    const node = this.#node(id);
    const { role: before, term: termBefore } = node.raft;
    act(node.raft);
    node.raft.stepDownIfRemoved(this.#nowMs);
    const output = node.outbox.take(node.raft.replica);
    if (output.save) node.saved = afterSave(node.saved, output.save);
    const { role, term } = node.raft;
    if (role !== before || term !== termBefore) this.#print(`  ${id} is ${role} in term ${term}`);
    for (const { index, payload } of output.committed)
      this.#print(`  ${id} commits ${index} (${nameOf(payload)})`);
    for (const { request, refused } of output.answers)
      this.#print(`  ${id} answers request ${request}: ${refused ?? 'done'}`);
    for (const { to, message } of [...output.early, ...output.sends]) {
      if (message.kind === 'vote-reply' && message.granted && !message.preVote)
        assert.deepEqual(
          [node.saved.term, node.saved.votedFor],
          [message.term, to],
          'I8: a vote is saved before it is sent',
        );
      this.#queue.push({ from: id, to, message });
    }
  }

  #logOf(id: string): string {
    const { raft, saved, up } = this.#node(id);
    const entries = saved.entries.map(({ index, term, payload }) => `${index}:${term}:${nameOf(payload)}`);
    const state = up ? `${raft.role}, term ${raft.term}, commit ${raft.commitIndex}` : 'down';
    return `${id} ${state}: ${entries.join(' ')}`;
  }
}

function matches({ from, to, message }: Flight, words: readonly string[]): boolean {
  const [first, ...links] = words[0] === 'votes' ? words : ['', ...words];
  if (first === 'votes' && !message.kind.startsWith('vote')) return false;
  return links.length === 0 || links.some(link => [`${from}>${to}`, `${from}>*`, `*>${to}`].includes(link));
}

const payloadOf = (name: string): Entry['payload'] => ({
  kind: 'command',
  command: { kind: 'admit', node: name, name },
});

function nameOf(payload: Entry['payload']): string {
  if (payload.kind !== 'command') return payload.kind === 'noop' ? 'noop' : 'voters';
  return payload.command.kind === 'admit' ? payload.command.name : payload.command.kind;
}

function textOf(message: ElectionMessage): string {
  switch (message.kind) {
    case 'vote-request': {
      const { term, lastLogIndex, lastLogTerm, transfer } = message;
      const kind = `${message.preVote ? 'pre-vote' : 'vote'}${transfer ? ' (leadership transfer)' : ''}`;
      return `requests a ${kind} in term ${term}, last entry ${lastLogIndex} of term ${lastLogTerm}`;
    }
    case 'vote-reply':
      return `${message.granted ? 'grants' : 'refuses'} a ${message.preVote ? 'pre-vote' : 'vote'}, term ${message.term}`;
    case 'append-request': {
      const { term, prevLogIndex, prevLogTerm, entries, commitIndex } = message;
      const names = entries.map(({ index, payload }) => `${index} (${nameOf(payload)})`).join(', ');
      return `appends ${names || 'nothing'} after ${prevLogIndex} of term ${prevLogTerm}, commit ${commitIndex}, term ${term}`;
    }
    case 'append-reply':
      return message.success
        ? `acknowledges up to ${message.matchIndex}, term ${message.term}`
        : `rejects the append, try ${message.conflictIndex}, term ${message.term}`;
    case 'timeout-now':
      return `requests an immediate campaign (leadership transfer), term ${message.term}`;
    case 'log-lost':
      return `reports a lost log, acknowledged up to ${message.matchIndex}, term ${message.term}`;
    default:
      return message.kind;
  }
}
