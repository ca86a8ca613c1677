// Limits of this folder, with units and rationale.
/** Interval between checks for changes in a state folder. The interval is short because changes that have not yet been copied are lost if the machine fails. */
export const statePollMs = 100;
/** Minimum pause after scanning a state folder, as a multiple of the scan time. With 10 000 jobs, a scan takes 0.1 s. */
export const stateRestShare = 5;
/** Maximum interval between full scans of a state folder. Full scans are needed because the more frequent checks (`statePollMs`) do not detect appends to files in nested subfolders. */
export const stateScanMs = 5000;
/** Maximum number of times to recheck a file that is missing from a state folder. SLURM briefly removes a file before it renames the new version into place. */
export const missingChecksMax = 8;
/** Delay between checks for a missing file. In total, the checks take far longer than SLURM needs to replace a file, but finish well before SLURM saves its state again. */
export const missingCheckMs = 4;
/** Resolution of file timestamps: one 10 ms timer tick plus a margin. If a file was modified less than this long before a scan, the next scan reads it again, because a second write in the same tick would not change the timestamp. */
export const changeTimeGrainMs = 12;
/** Number of files to read or write in parallel in a state folder. Node.js has only four I/O threads, so this leaves one free for the Raft log. */
export const stateFilesAtOnce = 3;
/** Maximum size of a state folder's file list, in bytes. This is ample for 200 000 files. */
export const fileListBytesMax = 64 * 1024 * 1024;
/** Maximum number of files in one copy of a state folder. This is ample for 50 000 jobs with two files each. It also keeps the manifest below 50 MB. */
export const copyFilesMax = 200_000;
/** Maximum size of one file in a copy of a state folder, in bytes. A file is held in memory while it is sent. The state file for 100 000 queued jobs is less than half this size. */
export const copyFileBytesMax = 256 * 1024 * 1024;
/** Maximum total size of the files in a copy of a state folder, in bytes. A standby node may need up to three times this much disk space. */
export const copyBytesMax = 1024 * 1024 * 1024;
/** Maximum length of a path in a copy of a state folder, in bytes. SLURM's paths are far shorter. */
export const copyPathBytesMax = 255;
/** Maximum size of a file that is hashed on the agent's main thread, in bytes. Hashing such a file takes at most a few milliseconds. Larger files are hashed on another thread. */
export const pieceBytes = 1024 * 1024;
/** Number of list entries to process per batch, so that a long list does not block the agent's event loop. */
export const pieceEntries = 1000;
/** Size of the write buffer for copied files, in bytes. Buffering lets one disk sync cover many files. */
export const storeBatchBytes = 4 * 1024 * 1024;
/** Minimum free disk space, in bytes, needed to reopen the database of copied files after a failed write. When it reopens, LevelDB flushes its log (about 4 MiB) to a new table and runs a compaction. */
export const storeRoomBytesMin = 16 * 1024 * 1024;
/** Maximum number of files to sync individually. Above this limit, the entire file system is synced instead. That is faster, but it also waits for other programs' writes. */
export const syncEachMax = 256;
/** Number of replaced state folders to keep: the latest one, and an older one in case the latest replacement was a mistake. */
export const formerFoldersKept = 2;
