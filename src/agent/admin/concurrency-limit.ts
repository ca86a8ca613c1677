// Limits the costly requests that viewers have open at once. Every user of a member is a viewer.
import type { EventEmitter } from 'node:events';
import { ifReadable } from '../../model/section.ts';
import { settingsIn } from '../../model/users.ts';
import type { AdminContext } from '../request/handler.ts';
import { unavailable } from '../request/refusal.ts';

/** The same text for all the ways in which one person can ask, and one text for all callers who could be anybody. */
export function personOf({ agent, caller: { uid, account, grantee } }: AdminContext): string {
  const own =
    uid ??
    (account === ''
      ? undefined
      : ifReadable(() => settingsIn(agent.state))?.users.find(({ name }) => name === account)?.uid);
  return own === undefined ? grantee : `UID ${own}`;
}

export class ConcurrencyLimit {
  readonly #max: number;
  /** The caller of each open request. */
  readonly #open: string[] = [];

  /** One person gets at most a third of `max`, so a third stays free even if she also asks without a name. */
  constructor(max: number) {
    this.#max = max;
  }

  /** Counts a request until its work has ended, even if the caller has gone. */
  calls<Request, Reply>(answer: (admin: AdminContext, request: Request) => Promise<Reply>): typeof answer {
    return async (admin, request) => {
      const release = this.#take(admin);
      return await answer(admin, request).finally(release);
    };
  }

  streams<Call extends EventEmitter>(answer: (admin: AdminContext, call: Call) => void): typeof answer {
    return (admin, call) => {
      call.once('close', this.#take(admin));
      answer(admin, call);
    };
  }

  #take(admin: AdminContext): () => void {
    if (admin.caller.role !== 'viewer') return () => {};
    const key = personOf(admin);
    const own = this.#open.filter(each => each === key);
    if (this.#open.length >= this.#max || own.length >= this.#max / 3)
      throw unavailable('busy', 'too many such requests are open: try again, or use sudo');
    this.#open.push(key);
    return () => void this.#open.splice(this.#open.indexOf(key), 1);
  }
}
