// Replaces one section of a cluster's configuration, as an operator would with an editor.

/** A sed script that deletes a top-level key of the document. */
export const withoutSection = (section: string) => `/^${section}:/,/^[a-z]/{/^${section}:/d;/^ /d}`;

/** The shell command that applies the present configuration, with `settings` (one line of YAML) in place of a section. */
export function configureLine(section: string, settings: string, flags = '--yes'): string {
  const document = `clusterctl config show | sed '${withoutSection(section)}'; cat <<END\n${section}: ${settings}\nEND`;
  return `{ ${document}\n} | clusterctl config apply -f - ${flags}`;
}

export const configureCommand = (section: string, settings: object, flags: string): readonly string[] => [
  'sh',
  '-c',
  configureLine(section, JSON.stringify(settings).replace(/[\\$`]/g, '\\$&'), flags),
];
