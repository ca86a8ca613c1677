// Creates the scratch space of this machine.

import { scratchFolder } from '../model/scratch.ts';
import type { Host } from './host.ts';

export async function createScratch(host: Host): Promise<void> {
  if (!(await host.sizeOf(scratchFolder))) await host.ensureFolder(scratchFolder, { mode: 0o755 });
}
