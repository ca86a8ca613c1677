// Measures the data folders on this member.
import type { DataFolder } from '../../api/gen/clusteros/v1/DataFolder.ts';
import { deviceNumberAt } from '../../host/mounts.ts';
import { spaceAt } from '../../host/space.ts';
import { dataFoldersIn, pathOf } from '../../model/data.ts';
import type { AdminContext } from '../request/handler.ts';

/** A folder that takes longer than `timeoutMs` is not available. */
export function dataUsage(
  { agent, host }: Pick<AdminContext, 'agent' | 'host'>,
  timeoutMs: number,
): Promise<DataFolder[]> {
  const measured = dataFoldersIn(agent.state).map(async folder => {
    const path = pathOf(folder);
    const isMounted = (await deviceNumberAt(host, path)) !== undefined;
    const space = isMounted ? await spaceAt(host, path, timeoutMs).catch(() => undefined) : undefined;
    return {
      path,
      source: folder.source,
      readOnly: folder.readOnly,
      isAvailable: space !== undefined,
      sizeBytes: space?.bytes ?? 0,
      freeBytes: space?.roomBytes ?? 0,
    };
  });
  return Promise.all(measured);
}
