// Removes a lab after the process that started it has ended, unless `keep` was called. Each lab has its own janitor process.
import { readRecord, removeLab } from './leftovers.ts';

const lab = process.argv[2] ?? '';
process.stdin.resume();
process.stdin.once('end', async () => {
  if (readRecord(lab)?.isKept !== true) await removeLab(lab);
});
