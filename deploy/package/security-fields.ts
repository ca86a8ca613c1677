// The control fields from which the agent learns about the security of our packages (src/model/shipped.ts).
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { controlFields, type ShippedPart, shipped } from '../../src/model/shipped.ts';

/** @param debianVersions the version of each of Debian's source packages that it was built from, by name */
export function supportFields(
  { supportEnds }: Pick<ShippedPart, 'supportEnds'>,
  debianVersions: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const sources = Object.entries(debianVersions).map(([name, version]) => `${name} (= ${version})`);
  return {
    ...(supportEnds && { [controlFields.supportEnds]: supportEnds }),
    ...(sources.length > 0 && { [controlFields.builtUsing]: sources.join(', ') }),
  };
}

/** A release of our own code is a security update if CHANGELOG.md has another entry that begins with "Security", or if Node.js has changed. */
export function ownSecurityLevel(root: string): Record<string, string> {
  const fixes = readFileSync(join(root, 'CHANGELOG.md'), 'utf8').match(/^- \W*Security\b/gm) ?? [];
  return { [controlFields.securityLevel]: `${fixes.length}+node${shipped.node.version}` };
}
