// Collects outgoing messages and responses, and returns them together with the state that must be saved before they are sent.
import type { Entry } from './entry.ts';
import type { Answer, ElectionMessage, Save, Send } from './messages.ts';
import type { Replica } from './replica.ts';

export interface Output {
  /**
   * Append requests that may be sent before `save` is durable. This is safe because the leader counts its own log towards a quorum only
   * after the save (Raft dissertation, section 10.2.1).
   */
  readonly early: readonly Send[];
  readonly save: Save | undefined;
  readonly sends: readonly Send[];
  readonly committed: readonly Entry[];
  readonly answers: readonly Answer[];
}

export class Outbox {
  #sends: Send[] = [];
  readonly #answers: Answer[] = [];

  send(to: string, message: ElectionMessage): void {
    this.#sends.push({ to, message });
  }

  /** Responds to a request, unless `request` is 0, which means that no response is expected. */
  answer(request: number, index: number, refused?: string): void {
    if (request !== 0) this.#answers.push({ request, index, refused });
  }

  refuse(request: number, refused: string): void {
    this.answer(request, 0, refused);
  }

  /** Returns all output since the last call, including any unsaved changes in `replica`. */
  take(replica: Replica): Output {
    const { isVoteSaved } = replica;
    const durableIndex = replica.log.savedIndex();
    const save = replica.takeSave();
    const isEarly = ({ message }: Send) =>
      message.kind === 'append-request' && isVoteSaved && message.commitIndex <= durableIndex;
    const sends = this.#sends;
    this.#sends = [];
    return {
      early: save ? sends.filter(isEarly) : [],
      save,
      sends: save ? sends.filter(send => !isEarly(send)) : sends,
      committed: replica.takeCommitted(),
      answers: this.#answers.splice(0),
    };
  }
}
