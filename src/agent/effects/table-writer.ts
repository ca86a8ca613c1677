// Writes changed member records to the table store in batches. A failed write is retried later. The table is only a cache, so stopping the
// agent before the retry merely slows down the next start.
import type { MemberRecord } from '../../membership/member.ts';
import { tableRetryMs, tableWriteDelayMs } from '../limits.ts';
import type { Environment } from '../runtime/environment.ts';

export interface TableWriter {
  /** Schedules a record for writing. Passing undefined deletes the member's record. */
  put(id: string, record: MemberRecord | undefined): void;
  close(): Promise<void>;
}

/** @param onFailed called only for the first of several consecutive failures */
export function tableWriter(
  environment: Pick<Environment, 'tableStore' | 'setTimer'>,
  onFailed: (error: unknown) => void,
): TableWriter {
  const unsaved = new Map<string, MemberRecord | undefined>();
  let cancelTimer: (() => void) | undefined;
  let writing = Promise.resolve();
  let isFailing = false;

  const write = async () => {
    const taken = [...unsaved];
    unsaved.clear();
    const records = taken.flatMap(([, record]) => record ?? []);
    const forgotten = taken.flatMap(([id, record]) => (record ? [] : id));
    try {
      await environment.tableStore.save(records, forgotten);
      isFailing = false;
    } catch (error) {
      for (const [id, record] of taken) unsaved.getOrInsert(id, record);
      if (!isFailing) onFailed(error);
      isFailing = true;
    }
  };

  const schedule = () => {
    // Back off after a failure, because a full disk is unlikely to recover quickly.
    cancelTimer ??= environment.setTimer(isFailing ? tableRetryMs : tableWriteDelayMs, () => {
      writing = write().then(() => {
        cancelTimer = undefined;
        if (unsaved.size > 0) schedule();
      });
    });
  };

  return {
    put(id, record) {
      unsaved.set(id, record);
      schedule();
    },
    async close() {
      cancelTimer?.();
      await writing;
      await write();
      await environment.tableStore.close();
    },
  };
}
