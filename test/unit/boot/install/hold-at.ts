// Makes cluster-os-install wait at a chosen step, so that a test can interrupt it there. The installer runs other programs in every step. In
// this folder, each of these programs is replaced by a script that waits once the installer has announced the step.

/** Programs that the steps of an installation run. Each step runs at least one of them. */
export const stepPrograms = ['sfdisk', 'mke2fs', 'blkid', 'mount', 'umount', 'chroot'];

export interface Hold {
  /** Text that the installer prints at the start of the step. */
  readonly words: string;
  /** File with the output of the installer. */
  readonly output: string;
  /** The script creates this folder when it starts to wait. It stops waiting when the folder contains the file `go`. */
  readonly marker: string;
}

/** Maximum time to wait, in seconds, if the test has ended in the meantime. */
const holdMaxS = 600;

/**
 * Returns the script. Put it in a folder at the start of PATH, under the name of each program. It waits after the real program has ended. If
 * the installer were killed while sfdisk is writing to a blank disk, the next installation would ask before it erases the disk.
 */
export function holdScript({ words, output, marker }: Hold): string {
  return `#!/bin/sh
PATH=\${PATH#*:}
grep -qF '${words}' '${output}' || exec "\${0##*/}" "$@"
"\${0##*/}" "$@"
result=$?
mkdir '${marker}' 2> /dev/null || exit $result
for second in $(seq ${holdMaxS}); do
  [ -e '${marker}/go' ] && break
  sleep 1
done
exit $result
`;
}
