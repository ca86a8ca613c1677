// Reads the kernel's mount table (proc_pid_mounts(5)), which never waits for a file system. Pure.

export const mountsFile = '/proc/self/mounts';

export interface Mount {
  readonly folder: string;
  readonly type: string;
  readonly options: readonly string[];
}

export function mountsFrom(text: string): readonly Mount[] {
  return text.split('\n').flatMap(line => {
    const [, folder, type = '', options = ''] = line.split(' ');
    const unescaped = folder?.replace(/\\([0-7]{3})/g, (_, code) =>
      String.fromCharCode(Number.parseInt(code, 8)),
    );
    return unescaped ? { folder: unescaped, type, options: options.split(',') } : [];
  });
}

export const isWithin = (path: string, folder: string) =>
  folder === '/' || `${path}/`.startsWith(`${folder}/`);

/** The mount that has `path`, which must contain no link. */
export const mountOf = (mounts: readonly Mount[], path: string): Mount | undefined =>
  mounts
    .filter(({ folder }) => isWithin(path, folder))
    .toSorted((a, b) => a.folder.length - b.folder.length)
    .at(-1);

/** The UID of the user who has mounted this with FUSE; undefined for every other mount. Root cannot look into it, and it may hang. */
export function userOf({ type, options }: Mount): number | undefined {
  const uid = options.find(each => each.startsWith('user_id='))?.slice('user_id='.length);
  return (type.startsWith('fuse') && Number(uid)) || undefined;
}
