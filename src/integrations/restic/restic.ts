// Runs restic in a systemd unit that outlives the agent. Root reads and writes users' files here, so it sees the home folders through a
// private mount with `nosymfollow` (mount(8)): the kernel follows no link in them, whenever a user creates it.

import { randomUUID } from 'node:crypto';
import { keepFiles, logEnd, textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { isBusy } from '../../host/systemd.ts';
import { waitUntil } from '../../host/wait-until.ts';
import { secretKeys, secretOf, settingsIn } from '../../model/backup.ts';
import { oneLine } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import { ask } from '../apt/apt.ts';
import { mountOptions } from '../gluster/consistency.ts';
import { files as homeFiles, volumeName } from '../gluster/names.ts';

/** Only root can enter this folder. */
export const workFolder = '/run/clusteros-backup';
/** The top of every snapshot. It contains `home` and `cluster.json`. */
export const topFolder = `${workFolder}/top`;

/** With a UID appended, this file has the path that is being restored. It is on the volume, because any storage member may continue. */
const unfinished = `${topFolder}/home/.unfinished-restore-`;

/** The start of every script. */
const prelude = `set -eu -o pipefail
trap 'echo $? >"$0.exit"' EXIT
trap 'fail it was stopped' TERM
fail() { echo "Fatal: $*" >&2; exit 1; }
command -v restic >/dev/null || fail 'restic is not installed: run "clusterctl package add restic"'
[[ $(restic restore --help) = *--include-xattr* ]] || fail 'restic is older than 0.18: use --member with a member that runs Debian 13'
export LC_ALL=C RESTIC_REPOSITORY="$(cat ${workFolder}/repository)" RESTIC_PASSWORD_FILE=${workFolder}/password
export RESTIC_CACHE_DIR=/var/cache/clusteros-restic RESTIC_PROGRESS_FPS=0.3
ssh='-oBatchMode=yes -oStrictHostKeyChecking=accept-new -oServerAliveInterval=60'
[ ! -s ${workFolder}/sshKey ] || ssh="$ssh -i${workFolder}/sshKey"
# Without this capability, restic does not see the attributes that GlusterFS keeps on its copy.
restic=(setpriv --bounding-set=-sys_admin restic --retry-lock=10m --option "sftp.args=$ssh")
case $RESTIC_REPOSITORY in /*)
  folder=$(realpath -m "$RESTIC_REPOSITORY")
  for each in "$folder" "$RESTIC_REPOSITORY"; do while [ "$each" != / ]; do
    [ -z "$(find "$each" -maxdepth 0 \\( -uid +999 ! -uid 65534 -o ! -type l -perm /002 \\) 2>/dev/null)" ] || fail "users can change $each: give it to root"
    each=$(dirname "$each")
  done; done
esac
# restic itself would keep trying for a quarter of an hour.
open() { timeout 45 "\${restic[@]}" --no-lock cat config >/dev/null || { code=$?; [ $code != 124 ] || fail 'the repository does not answer'; return $code; }; }
# usage: attach ro|rw SOURCE. The source is "copy" for this member's own copy, or its address for the whole volume.
attach() {
  mkdir -p ${topFolder}/home ${workFolder}/volume
  if [ "$2" = copy ]; then
    source=${homeFiles.copy}
    [ -d $source/.glusterfs ] || fail 'the copy of the home folders is missing'
  else
    source=${workFolder}/volume
    mount -t glusterfs -o ${mountOptions.join()},no-root-squash=yes "$2:/${volumeName}" $source && mountpoint -q $source || fail 'cannot mount the home folders'
  fi
  mount --bind -o "$1,nosymfollow,nodev,nosuid" $source ${topFolder}/home
  [[ $(findmnt -no options ${topFolder}/home) = *nosymfollow* ]] || fail 'this kernel cannot mount with nosymfollow'
}
`;

/** Each script writes its answer to the file descriptor 3. */
const scripts = {
  /** usage: CLUSTER-ID SOURCE CREATE. An empty source leaves the home folders out. */
  backup: `open || { [ $? = 10 ] && [ "$3" = create ] && "\${restic[@]}" init; }
"\${restic[@]}" unlock
[ -z "$2" ] || attach ro "$2"
cd ${topFolder}
# Inodes differ between the copies. Exit code 3 means that some files could not be read, which is normal for those that have just gone.
"\${restic[@]}" backup --host "$1" --ignore-inode --exclude '${topFolder}/home/.glusterfs*' --exclude ${topFolder}/home/.health --exclude '${unfinished}*' cluster.json \${2:+home} || {
  [ $? = 3 ] || exit 1
  unread=$(sed -nE '/^error: /{/no such file|not a directory|changed type|too many levels|name too long/!{p;q}}' "$0.log")
  [ -z "$unread" ] || fail "some files could not be read: \${unread##*: }"
}
"\${restic[@]}" forget --host "$1" --keep-within 1d --keep-daily 7 --keep-weekly 4 --keep-monthly 6 --prune --quiet`,
  list: `open
"\${restic[@]}" --no-lock snapshots --json >&3`,
  /** usage: SNAPSHOT */
  state: `"\${restic[@]}" --no-lock dump "$1" /cluster.json >&3`,
  /** usage: ADDRESS PATH OVERWRITE DRY-RUN UID HOME SNAPSHOT... Uses the first snapshot that has the path. */
  restore: `entry() { "\${restic[@]}" --no-lock ls --json "$snapshot" "$1" | sed -n 2p; }
for snapshot in "\${@:7}"; do
  found=$(entry "$2")
  [ -n "$found" ] || continue
  # The name may have belonged to somebody else then.
  [[ $5 = 0 || $(entry "$6") = *,\\"uid\\":$5,* ]] || continue
  attach rw "$1"
  echo "$snapshot" >&3
  mark=${unfinished}$5
  if [ "$4" = false ]; then
    # restic sets the owners last. The half-written files of an interrupted run would otherwise count as restored.
    [ ! -s "$mark" ] || [ ! -e "$(cat "$mark")" ] ||
      find "$(cat "$mark")" -user root -cnewer "$mark" ! -path '${unfinished}*' \\( -type f -perm 600 -o -type d -empty \\) -delete
  fi
  # restic would also reset the modes of the folders above the path, so start in the nearest one that exists.
  base=\${2%/*}
  until [ -d "${topFolder}$base" ]; do base=\${base%/*}; done
  below=\${2#"$base"/}
  [ "$4" = true ] || (umask 077; echo "${topFolder}$base/\${below%%/*}" >"$mark")
  pattern=$(sed 's/[\\\\*?[]/\\\\&/g' <<<"\${2#"$base"}")
  "\${restic[@]}" --no-lock restore "$snapshot:$base/" --target "${topFolder}$base" --include "$pattern" --include-xattr 'user.*' --overwrite "$3" --dry-run="$4" || {
    # A file that restic could not fill looks complete. A name can forge lines of the log, so stay below the path.
    sed -nE 's/^ignoring error for (\\/[^:]*): .*/\\1/p' "$0.log" | while IFS= read -r name; do
      file=${topFolder}$base$name
      [[ $3$4 != neverfalse || $base$name/ != "$2"/* || $name = */../* || ! -f $file ]] || mv -nT "$file" "$file.incomplete-$$"
    done
    exit 1
  }
  [ "$4" = true ] || rm "$mark"
  exit
done
fail 'no backup has this path'`,
};

export type TaskKind = keyof typeof scripts;

export interface TaskStatus {
  readonly state: 'none' | 'running' | 'done' | 'failed';
  /** The progress, the summary or the error. */
  readonly text: string;
  readonly answer: string;
}

/** One run of a script. Only one task with the same name runs at a time. */
export class Task {
  readonly #host: Host;
  readonly #unit: string;
  readonly #file: string;

  constructor(host: Host, name: string) {
    this.#host = host;
    this.#unit = `clusteros-restic-${name}.service`;
    this.#file = `${workFolder}/task-${name}`;
  }

  /** @throws Error if the task is running, or cannot start */
  async start(view: ClusterView, kind: TaskKind, ...args: readonly string[]): Promise<void> {
    const [host, file] = [this.#host, this.#file];
    if (await isBusy(host, this.#unit)) throw new Error(`another ${kind} is running: wait for it to end`);
    if (secretOf(view, 'password') === '')
      throw new Error('the password is missing: run "clusterctl home backup set" with --password-file');
    await host.ensureFolder(workFolder, { mode: 0o700 });
    await this.forget();
    const inputs = Object.fromEntries(secretKeys.map(key => [`${workFolder}/${key}`, secretOf(view, key)]));
    // The arguments are in a file, because systemd would expand them.
    const script = `mapfile -d '' given <"$0.args"; set -- "\${given[@]}"; exec 3>"$0.answer"\n${prelude}${scripts[kind]}\n`;
    await keepFiles(
      host,
      {
        ...inputs,
        [`${workFolder}/repository`]: settingsIn(view).repository,
        [`${file}.args`]: args.map(each => `${each}\0`).join(''),
        [file]: script,
      },
      0o600,
    );
    const properties = [
      'PrivateMounts=yes',
      'Nice=10',
      'CPUWeight=20',
      'IOWeight=20',
      'RuntimeMaxSec=7d',
      `EnvironmentFile=${workFolder}/environment`,
      `StandardOutput=append:${file}.log`,
    ];
    await ask(
      host,
      'systemd-run',
      '--quiet',
      '--collect',
      `--unit=${this.#unit}`,
      ...properties.map(each => `--property=${each}`),
      'bash',
      file,
    );
  }

  async status(): Promise<TaskStatus> {
    const [host, file] = [this.#host, this.#file];
    if ((await textOf(host, file)) === undefined) return { state: 'none', text: '', answer: '' };
    const isRunning = await isBusy(host, this.#unit);
    const log = await logEnd(host, `${file}.log`);
    const last = (pattern: RegExp) => oneLine(log.match(pattern)?.at(-1) ?? '');
    if (isRunning)
      return { state: 'running', text: last(/^\[[\d:]+\] .*/gm) || 'opening the repository', answer: '' };
    if ((await textOf(host, `${file}.exit`)) === '0\n')
      return {
        state: 'done',
        text: last(/^(Summary: |processed \d).*/gm),
        answer: await textOrEmpty(host, `${file}.answer`),
      };
    const isFull = /no space left|quota exceeded|507 Insufficient/i.test(log);
    const why =
      last(/(?<=^ignoring error for ).*/gm).replaceAll(topFolder, '') ||
      last(/(?<=^Fatal: |"message":"Fatal: ).*/gm) ||
      `restic ended early: see the logs in ${workFolder}`;
    return { state: 'failed', text: isFull ? 'the target is full: free some space' : why, answer: '' };
  }

  /** Keeps the log of one earlier run. */
  async forget(): Promise<void> {
    for (const end of ['', '.exit', '.answer', '.args']) await this.#host.removeFile(`${this.#file}${end}`);
    await this.#host.rename(`${this.#file}.log`, `${workFolder}/last.log`);
  }
}

/** Runs a short task, and resolves with its answer. @throws Error */
export async function answerOf(
  host: Host,
  view: ClusterView,
  kind: TaskKind,
  ...args: readonly string[]
): Promise<string> {
  const task = new Task(host, randomUUID());
  await task.start(view, kind, ...args);
  await waitUntil(
    host,
    { timeoutMs: 120_000, pollMs: 500 },
    async () => (await task.status()).state !== 'running',
  );
  const { state, text, answer } = await task.status();
  await task.forget();
  if (state !== 'done')
    throw new Error(
      `cannot read ${settingsIn(view).repository}: ${state === 'running' ? 'it is too slow' : text}`,
    );
  return answer;
}
