// Recognises and validates the files that users put on the settings partition. Has no side effects. Problem descriptions are printed and
// written to the stick, so they never quote file contents.
import { BootError, type Problem } from '../exit.ts';
import { settingsBytesMax } from '../limits.ts';
import { settingsFrom, signInSettings } from '../tailnet/settings.ts';
import { wifiSettingsFrom } from '../wifi/settings.ts';
import { sshKeysProblem } from './ssh-keys.ts';

export const partitionLabel = 'CLUSTEROS';

const folder = '/etc/clusteros';
/** The files to import, and where to install them. */
export const targets = {
  'cluster.key': `${folder}/cluster.key`,
  'tailscale.env': `${folder}/tailscale.env`,
  'wifi.env': `${folder}/wifi.env`,
  authorized_keys: '/root/.ssh/authorized_keys',
  'node.yaml': `${folder}/node.yaml`,
} as const;
export type ImportedFile = keyof typeof targets;
export const importedFiles = Object.keys(targets) as ImportedFile[];
/** Files that contain secrets. */
export const secretNames: ReadonlySet<ImportedFile> = new Set(['cluster.key', 'tailscale.env', 'wifi.env']);

/** Names of the report files that import-settings writes to the partition. */
export const takenFile = 'TAKEN.txt';
export const problemsFile = 'PROBLEMS.txt';
const ownFiles = new Set(['readme.txt', takenFile.toLowerCase(), problemsFile.toLowerCase()]);
/**
 * Prefix added to a file's name while the file is being wiped. After an interruption, the next run wipes the file without reading it,
 * because the machine already has a copy.
 */
export const wipePrefix = 'clusteros-wipe-';
/** Filler file for overwriting free space. If this file already exists, an earlier run was interrupted. */
export const wipeRestFile = `${wipePrefix}rest`;
/** Files that macOS, Windows and Linux create on a stick automatically. */
const systemFiles =
  /^(\._.*|\.ds_store|\.fseventsd|\.spotlight-v100|\.trash.*|\.temporaryitems|\.documentrevisions-v100|\.apdisk|\.volumeicon\.icns|\.metadata_never_index|system volume information|\$recycle\.bin|recycler|desktop\.ini|thumbs\.db|autorun\.inf|indexervolumeguid|wpsettings\.dat|fsck\d{4}\.rec|lost\+found)$/;

export interface Sorted {
  /** Maps each file to the names under which it was found. A file that appears under several names is not imported. */
  readonly found: ReadonlyMap<ImportedFile, readonly string[]>;
  readonly leftovers: readonly string[];
  readonly unknown: readonly string[];
}

/** Groups the file and folder names on a partition by kind. Folder names end in a slash. */
export function sorted(names: readonly string[]): Sorted {
  const found = new Map<ImportedFile, string[]>();
  const leftovers: string[] = [];
  const unknown: string[] = [];
  for (const name of names) {
    const lower = name.toLowerCase();
    // Notepad appends ".txt" to the name, and Windows hides this extension.
    const known = importedFiles.find(each => lower === each || lower === `${each}.txt`);
    if (known !== undefined) found.set(known, [...(found.get(known) ?? []), name]);
    else if (lower.startsWith(wipePrefix)) leftovers.push(name);
    else if (!ownFiles.has(lower) && !systemFiles.test(lower.replace(/\/$/, ''))) unknown.push(name);
  }
  return { found, leftovers, unknown };
}

/** Decodes a text file and converts its line endings to LF. Returns a problem description if the file is too large, empty or not text. */
export function textFrom(bytes: Uint8Array): string | Problem {
  if (bytes.length > settingsBytesMax)
    return {
      why: `is too large for a settings file (more than ${settingsBytesMax} bytes)`,
      fix: 'check that it is the right file',
    };
  // Windows marks UTF-16 with a byte order mark.
  const mark = Buffer.from(bytes.subarray(0, 2)).toString('hex');
  const encoding = mark === 'fffe' ? 'utf-16le' : mark === 'feff' ? 'utf-16be' : 'utf-8';
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    text = '?\0';
  }
  // If a stick was unplugged too early, its files may be empty or contain only zeros.
  if (/^[\s\0]*$/.test(text))
    return {
      why: 'is empty',
      fix: 'copy the file to the stick again, and eject the stick before you unplug it',
    };
  if (text.includes('\0')) return { why: 'is not UTF-8 text', fix: 'save it as plain text in UTF-8' };
  return `${text.replace(/\r\n?/g, '\n').trimEnd()}\n`;
}

/** Validates a file's content and returns the problem, if any. node.yaml is validated by the agent instead (`nodeYamlProblem`). */
export function contentProblem(name: Exclude<ImportedFile, 'node.yaml'>, text: string): Problem | undefined {
  if (name === 'cluster.key') return clusterKeyProblem(text);
  if (name === 'authorized_keys') return sshKeysProblem(text);
  try {
    if (name === 'wifi.env') wifiSettingsFrom(name, text);
    else signInSettings(settingsFrom(text, name), name);
    return undefined;
  } catch (error) {
    if (!(error instanceof BootError)) throw error;
    // The message contains line numbers and setting names, but no values.
    return { why: error.message.replace(`${name}, `, ''), fix: error.fix };
  }
}

/**
 * Checks the format of a cluster key or ticket: 32 bytes in base64. A test verifies that this check agrees with the agent's check in
 * cluster-key.ts. Returns undefined if the key is valid.
 */
export function clusterKeyProblem(text: string): Problem | undefined {
  const trimmed = text.replace(/^ticket:/, '').trim();
  const key = Buffer.from(trimmed, 'base64');
  if (key.length === 32 && key.toString('base64') === trimmed) return undefined;
  return {
    why: `must be 32 bytes in base64 (44 characters), but has ${trimmed.length} characters`,
    fix: 'copy the complete file from a machine of the cluster, or create a new key with "clusterctl key create"',
  };
}

/** Converts an error from `node-agent info --config` to a problem description, omitting any setting values. */
export function nodeYamlProblem(stderr: string): Problem {
  // Include only the error position or text that looks like a setting name (letters and dots). Anything else may be a secret.
  const [place] =
    /at line \d+, column \d+|(unknown )?setting [A-Za-z.]{1,40}(?= (in|\(from) )/.exec(stderr) ?? [];
  return {
    why: `was rejected by the agent${place === undefined ? '' : ` (${place})`}`,
    fix: 'run "node-agent info" to see the valid settings',
  };
}
