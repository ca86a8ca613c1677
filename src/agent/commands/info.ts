// `node-agent info`: shows this node's identity and settings, including the source of each setting. Works without a running agent and
// changes nothing.
import { version } from '../../api/version.ts';
import { type Config, settingNames, variableOf } from '../config.ts';
import { peekIdentity, readEpoch } from '../identity/identity.ts';

export async function info({ values, sources }: Config) {
  const identity = await peekIdentity(values.dataDir);
  return {
    id: identity?.id ?? null,
    epoch: await readEpoch(values.dataDir),
    version,
    settings: settingNames.map(name => ({
      name,
      value: values[name],
      source: sources[name],
      variable: variableOf(name),
    })),
  };
}

export function infoText({ id, epoch, settings }: Awaited<ReturnType<typeof info>>): string {
  const shown = settings.map(({ name, value, source }) => [name, shownValue(value), source]);
  const rows = [['SETTING', 'VALUE', 'SOURCE'], ...shown];
  const widths = [0, 1].map(column => Math.max(...rows.map(row => row[column]?.length ?? 0)));
  const table = rows.map(
    ([name = '', value = '', source = '']) =>
      `${name.padEnd(widths[0] ?? 0)}  ${value.padEnd(widths[1] ?? 0)}  ${source}`,
  );
  const who = id === null ? 'id       none (created on first start)' : `id       ${id}\nboots    ${epoch}`;
  return `${who}\nversion  ${version}\n\n${table.join('\n')}`;
}

/** Formats a value in the syntax of the CLUSTEROS_* variables, or as "-" if it is empty. */
function shownValue(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  const parts = Array.isArray(value) ? value : Object.entries(value).map(([key, text]) => `${key}=${text}`);
  return parts.join(',') || '-';
}
