// The data folders, and the room on their disks.
import type { DataFolder__Output } from '../../api/gen/clusteros/v1/DataFolder.ts';
import { sizeText } from '../../model/text.ts';
import { type Column, Share, State, Table } from '../parts.tsx';

const columns: readonly Column<DataFolder__Output>[] = [
  { title: 'Folder', cell: ({ path }) => <code>{path}</code> },
  { title: 'From', style: 'wide', cell: ({ source }) => source },
  { title: 'Access', style: 'wide', cell: ({ readOnly }) => (readOnly ? 'read-only' : 'read and write') },
  {
    title: 'Room',
    cell: ({ isAvailable, sizeBytes, freeBytes }) =>
      isAvailable ? (
        <Share of={1 - freeBytes / sizeBytes}>
          {sizeText(freeBytes)} of {sizeText(sizeBytes)} free
        </Share>
      ) : (
        <State word="warn">no response</State>
      ),
  },
];

export function DataFolders({ folders }: { readonly folders: readonly DataFolder__Output[] }) {
  if (folders.length === 0) return null;
  return (
    <>
      <div class="bar">
        <h2>Data folders</h2>
        <span class="end quiet">They are in no backup.</span>
      </div>
      <Table label="Data folders" columns={columns} rows={folders} idOf={({ path }) => path} />
    </>
  );
}
