// Reads this member's logs, and collects its part of a support bundle.
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { runChecked } from '../../host/run-checked.ts';
import type { Command } from '../../host/systemd.ts';
import { files as slurmFiles } from '../../integrations/slurm/names.ts';
import type { RequestOf } from '../../model/requests.ts';
import { messageOf } from '../../model/service-error.ts';
import { upgradeLog } from '../../model/upgrade.ts';
import type { ClusterView } from '../../model/view.ts';

const timeoutMs = 20_000;
/** With about 20 parts, a member's bundle stays under gRPC's limit of 4 MiB. */
const partBytesMax = 128 * 1024;

/** The programs that write to a file instead of the journal. */
const logFiles = new Map<string, string>([
  ['slurmd', slurmFiles.workerLog],
  ['slurmctld', slurmFiles.controllerLog],
  ['slurmdbd', slurmFiles.accountingLog],
  ['apt', '/var/log/apt/term.log'],
  ['upgrade', upgradeLog],
]);

/** @throws Error for the operator */
export async function readLog(
  host: Host,
  { unit, lines, cursor }: RequestOf<'console.log'>,
): Promise<{ text: string; cursor: string }> {
  const file = logFiles.get(unit.replace(/\.service$/, ''));
  if (file !== undefined) {
    const { text, size } = await host.readEnd(file, 4 * partBytesMax, Number(cursor) || 0);
    return {
      text:
        cursor === ''
          ? text
              .split(/(?<=\n)/)
              .slice(-lines)
              .join('')
          : text,
      cursor: String(size),
    };
  }
  const args = [
    unit === 'kernel' ? '--dmesg' : `--unit=${unit}`,
    '--quiet',
    '--output=short-iso',
    '--show-cursor',
  ];
  const range = cursor === '' ? [`--lines=${lines}`] : [`--after-cursor=${cursor}`, '--lines=2000'];
  const stdout = await runChecked(host, 'journalctl', [...args, ...range], {
    timeoutMs,
    explain: ({ stderr }) => new Error(`journalctl failed: ${stderr.trim()}`),
  });
  const end = /(?<=^|\n)-- cursor: (\S+)\n$/.exec(stdout);
  return { text: stdout.slice(0, end?.index), cursor: end?.[1] ?? (stdout === '' ? cursor : '') };
}

const bundledUnits = [
  'node-agent',
  'tailscaled',
  'tailscale-auth',
  'k3s',
  'k3s-agent',
  'kernel',
  ...logFiles.keys(),
];
/** None of these prints a key, a job script or the arguments of a process. */
const bundledCommands: Readonly<Record<string, readonly Command[]>> = {
  system: [
    ['uname', '-a'],
    ['cat', '/etc/os-release'],
    ['uptime'],
    ['free', '-m'],
    ['df', '-h', '--local'],
    ['cat', '/proc/drbd'],
    ['ip', '-brief', 'address'],
    ['ip', 'route'],
    ['systemctl', '--failed'],
  ],
  settings: [
    ['node-agent', 'info'],
    ['cat', slurmFiles.slurmConf],
    ['nft', 'list', 'table', 'inet', 'clusteros'],
  ],
  slurm: [['timeout', '10', 'sinfo', '--Node', '--long']],
  packages: [['dpkg-query', '--show']],
};

/** Replaces known secrets, and anything that looks like a key or a password. Pure. */
export function redacted(text: string, secrets: readonly string[]): string {
  return secrets
    .filter(secret => secret.length >= 8)
    .reduce((rest, secret) => rest.replaceAll(secret, '[redacted]'), text)
    .replace(/\b([th]skey-|invite1_|ticket:|K10[0-9a-f]{64}::)[\w:+/=.-]+/g, '$1[redacted]')
    .replace(
      /(login\.tailscale\.com\/a\/|\/register\/|(?:password|pass|secret|token)=)[^\s"]+/gi,
      '$1[redacted]',
    )
    .replace(/:\/\/[^\s/@]{1,200}@/g, '://[redacted]@')
    .replace(/(ran as root on [^:\n]{0,2000}: ).*/g, '$1[redacted]');
}

/** Resolves with the content of each file, by name. */
export async function bundleOf(
  host: Host,
  view: ClusterView,
  configDir: string,
): Promise<Record<string, string>> {
  const privateFiles = await Promise.all(
    ['cluster.key', 'tailscale.env', 'wifi.env'].map(name => textOrEmpty(host, `${configDir}/${name}`)),
  );
  const secrets = [
    privateFiles[0]?.trim() ?? '',
    ...[...privateFiles.join('\n').matchAll(/^\w*(?:KEY|SECRET|PASSWORD|SSID)\w*=["']?(.*?)["']?\r?$/gm)].map(
      ([, value = '']) => value,
    ),
    ...view.secretNames.flatMap(name =>
      (['utf8', 'hex', 'base64', 'base64url'] as const).map(form =>
        Buffer.from(view.secret(name) ?? []).toString(form),
      ),
    ),
  ];
  const parts: Record<string, string> = {};
  const add = (name: string, text: string) => {
    if (text !== '')
      parts[name] = redacted(text, secrets)
        .replace(/[^\n\t -~]/g, '?')
        .slice(-partBytesMax);
  };
  for (const unit of bundledUnits)
    add(
      `${unit}.log`,
      await readLog(host, { unit, lines: 1000, cursor: '' }).then(({ text }) => text, messageOf),
    );
  for (const [name, commands] of Object.entries(bundledCommands)) {
    let text = '';
    for (const [program, ...args] of commands) {
      const { stdout, stderr } = await host.run(program, args, { timeoutMs });
      text += `${stdout}${stderr}`;
    }
    add(`${name}.txt`, text);
  }
  return parts;
}
