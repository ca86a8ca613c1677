// Limits the costly requests that viewers have open at once. Every user of a member is a viewer.
import type { EventEmitter } from 'node:events';
import type { AdminContext } from '../request/handler.ts';
import { unavailable } from '../request/refusal.ts';

export class ConcurrencyLimit {
  readonly #max: number;
  /** The caller of each open request. */
  readonly #open: string[] = [];

  /** One caller gets at most half of `max`. */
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

  #take({ caller }: AdminContext): () => void {
    if (caller.role !== 'viewer') return () => {};
    const key = `${caller.name} ${caller.uid}`;
    const own = this.#open.filter(each => each === key);
    if (this.#open.length >= this.#max || own.length >= this.#max / 2)
      throw unavailable('busy', 'too many such requests are open: try again, or use sudo');
    this.#open.push(key);
    return () => void this.#open.splice(this.#open.indexOf(key), 1);
  }
}
