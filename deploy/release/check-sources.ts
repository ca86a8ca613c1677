// Fails if a part that we ship has a newer version at its source, or is near its end of support. A workflow runs this every day.
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { byVersion, type ShippedPart, shippedParts } from '../../src/model/shipped.ts';
import { BuildError, endWithBuildError, run } from '../package/tools.ts';
import { debianSourceVersions } from './debian.ts';
import { curl } from './downloads.ts';

/** The time that we need for a move to another branch, and that labs need to follow it. */
const noticeMs = 90 * 86_400_000;

/** Returns the versions that the source of a part has. @throws Error */
function versionsOf({ source }: ShippedPart, work: string): readonly string[] {
  switch (source.kind) {
    case 'debian':
      return Object.values(debianSourceVersions([source.name], work));
    case 'npm':
      return JSON.parse(run('npm', ['view', source.name, 'versions', '--json']));
    case 'pypi':
      return [JSON.parse(curl(`https://pypi.org/pypi/${source.name}/json`)).info.version];
    case 'github': {
      const tags = run('git', ['ls-remote', '--tags', '--refs', `https://github.com/${source.name}`]);
      // This leaves out the release candidates.
      return tags.match(/(?<=refs\/tags\/v)[\d.]+(\+\w+)?$/gm) ?? [];
    }
  }
}

/**
 * Says what the maintainers must do about a part. Pure.
 * @param versions those that its source has
 * @param all the whole table, which may have other branches of the same part
 */
export function findingsFor(
  part: ShippedPart,
  versions: readonly string[],
  all: readonly ShippedPart[],
  nowMs: number,
): readonly string[] {
  const { name, version, branch, supportEnds, source } = part;
  const isNewestBranch = all.find(each => each.name === name) === part;
  const sorted = versions.toSorted(byVersion);
  const newest = sorted.findLast(each => branch === undefined || each.startsWith(`${branch}.`));
  const findings: string[] = [];
  if (newest === undefined) findings.push(`${source.name} lists no such version`);
  else if (newest !== version) findings.push(`${source.name} has ${newest}`);
  // A part of which we ship several branches must always have the newest one.
  const hasBranches = all.filter(each => each.name === name).length > 1;
  if (hasBranches && isNewestBranch && sorted.at(-1) !== newest)
    findings.push(`${source.name} has the new branch of ${sorted.at(-1)}`);
  const dueMs = Date.parse(supportEnds ?? '') - (isNewestBranch ? noticeMs : 0);
  if (nowMs > dueMs) findings.push(`the last day of its support is ${supportEnds}`);
  return findings;
}

if (import.meta.main)
  await endWithBuildError(async () => {
    using work = mkdtempDisposableSync(join(tmpdir(), 'clusteros-sources-'));
    let failures = 0;
    for (const part of shippedParts) {
      // One source that is down must not hide the others.
      const findings = await Promise.try(versionsOf, part, work.path).then(
        versions => findingsFor(part, versions, shippedParts, Date.now()),
        error => [`cannot ask its source: ${error.message}`],
      );
      console.log(`${part.name} ${part.version}: ${findings.join('; ') || 'up to date'}`);
      if (findings.length > 0) failures += 1;
    }
    if (failures > 0)
      throw new BuildError(
        `${failures} of ${shippedParts.length} parts need attention\nhint: read their changes, update src/model/shipped.ts, and make a release`,
      );
  });
