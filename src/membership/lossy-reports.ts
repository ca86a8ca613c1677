// For each member, counts how many other members report that their link to it is lossy.
import { isEnded, type MemberRecord } from './member.ts';

export class LossyReports {
  /** Maps each member to the members that report a lossy link to it. */
  readonly #observers = new Map<string, Set<string>>();

  /** Returns how many members report a lossy link to `id`. */
  about(id: string): number {
    return this.#observers.get(id)?.size ?? 0;
  }

  /** Updates the counts when a member's record changes. Returns the members whose counts have changed. */
  replace(before: MemberRecord | undefined, after: MemberRecord): ReadonlySet<string> {
    const lossyOf = (record: MemberRecord | undefined) =>
      record && !isEnded(record.state) ? record.lossy : [];
    const [former, latter] = [new Set(lossyOf(before)), new Set(lossyOf(after))];
    for (const subject of former.difference(latter)) {
      const observers = this.#observers.get(subject);
      observers?.delete(after.id);
      if (observers?.size === 0) this.#observers.delete(subject);
    }
    for (const subject of latter.difference(former)) {
      const observers = this.#observers.get(subject) ?? new Set();
      this.#observers.set(subject, observers.add(after.id));
    }
    const touched = former.symmetricDifference(latter);
    touched.delete(after.id);
    return touched;
  }
}
