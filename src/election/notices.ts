// Creates notices for the operator and suppresses duplicates.
import { conflictsRememberedMax } from './limits.ts';
import type { Conflict, ElectionEffect } from './messages.ts';

export class Notices {
  readonly #effects: ElectionEffect[];
  #last = '';
  readonly #conflicts = new Set<string>();

  constructor(effects: ElectionEffect[]) {
    this.#effects = effects;
  }

  /** Reports what this node has done or is waiting for, unless the text is unchanged since the last report. */
  news(reason: 'founded' | 'waiting', text: string): void {
    if (this.#last !== text) this.#effects.push({ kind: 'notice', reason, text });
    this.#last = text;
  }

  /** Reports a conflict with the node or cluster `other`. Suppresses duplicates, because many members can trigger the same report. */
  conflict(reason: Conflict, other: string, text: string): void {
    const key = `${reason} ${other}`;
    if (this.#conflicts.has(key)) return;
    if (this.#conflicts.size >= conflictsRememberedMax) this.#conflicts.clear();
    this.#conflicts.add(key);
    this.#effects.push({ kind: 'notice', reason, text });
  }
}
