// Limits the costly requests that viewers have open at once. Every user of a member is a viewer.
import type { EventEmitter } from 'node:events';
import type { AdminContext } from './handler.ts';
import { unavailable } from './refusal.ts';

export class Ration {
  #left: number;

  constructor(max: number) {
    this.#left = max;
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
    const cost = Number(caller.role === 'viewer');
    if (cost > this.#left)
      throw unavailable('busy', 'too many such requests are open: try again, or use sudo');
    this.#left -= cost;
    return () => {
      this.#left += cost;
    };
  }
}
