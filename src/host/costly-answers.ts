// Limits the work that users can cause by asking. One answer is computed at a time, and the longer it took, the longer it is reused.

import { problemText } from '../model/problems/catalogue.ts';
import { SerialQueue } from './serial.ts';

const questionsMax = 8;

export class CostlyAnswers<Answer> {
  readonly #queue = new SerialQueue();
  readonly #kept = new Map<string, { readonly answer: Promise<Answer>; untilMs: number }>();

  readonly #lifeFactor: number;

  /** By default, repeating a question costs at most a hundredth of the time. */
  constructor(lifeFactor = 100) {
    this.#lifeFactor = lifeFactor;
  }

  /** Rejects if `compute` does, or if too many different questions were asked recently. */
  async get(question: string, compute: () => Promise<Answer>): Promise<Answer> {
    for (const [each, { untilMs }] of this.#kept) if (untilMs <= performance.now()) this.#kept.delete(each);
    const known = this.#kept.get(question);
    if (known) return await known.answer;
    if (this.#kept.size >= questionsMax) throw new Error(problemText('too-many-questions'));
    const entry = {
      untilMs: Number.POSITIVE_INFINITY,
      answer: this.#queue.run((): Promise<Answer> => {
        const startMs = performance.now();
        const keep = (factor: number) => () => {
          entry.untilMs = startMs + factor * (performance.now() - startMs);
        };
        const answer = compute();
        answer.then(keep(this.#lifeFactor), keep(this.#lifeFactor / 10));
        return answer;
      }),
    };
    this.#kept.set(question, entry);
    return await entry.answer;
  }
}
