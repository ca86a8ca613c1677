// Fails if a part that we ship has a newer version at its source, or is near its end of support. A workflow runs this every day.
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { byVersion, shippedParts, upstreamSlurm, type WatchedPart } from '../../src/model/shipped.ts';
import { BuildError, endWithBuildError, run } from '../package/tools.ts';
import { debianSourceVersions } from './debian.ts';
import { curl } from './downloads.ts';

/** The time that we need for a move to another branch, and that labs need to follow it. */
const noticeMs = 90 * 86_400_000;

const watchedParts = [...shippedParts, upstreamSlurm];

/** Finds the releases in the output of `git ls-remote`, without the release candidates. Pure. */
export function versionsInTags(tags: string): readonly string[] {
  const usual = tags.match(/(?<=refs\/tags\/v)[\d.]+(\+\w+)?$/gm) ?? [];
  // SLURM 26.05.5 has the tag slurm-26-05-5-1.
  const ofSlurm = tags.match(/(?<=refs\/tags\/slurm-)\d+-\d+-\d+(?=-\d+$)/gm) ?? [];
  return [...usual, ...ofSlurm.map(each => each.replaceAll('-', '.'))];
}

/** Returns the versions that the source of a part has. @throws Error */
function versionsOf({ source }: WatchedPart, work: string): readonly string[] {
  switch (source.kind) {
    case 'debian':
      return Object.values(debianSourceVersions([source.name], work));
    case 'npm':
      return JSON.parse(run('npm', ['view', source.name, 'versions', '--json']));
    case 'pypi':
      return [JSON.parse(curl(`https://pypi.org/pypi/${source.name}/json`)).info.version];
    case 'github':
      return versionsInTags(
        run('git', ['ls-remote', '--tags', '--refs', `https://github.com/${source.name}`]),
      );
  }
}

/**
 * Says what the maintainers must do about a part. Pure.
 * @param versions those that its source has
 * @param all the whole table, which may have other branches of the same part
 */
export function findingsFor(
  part: WatchedPart,
  versions: readonly string[],
  all: readonly WatchedPart[],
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
    for (const part of watchedParts) {
      // One source that is down must not hide the others.
      const findings = await Promise.try(versionsOf, part, work.path).then(
        versions => findingsFor(part, versions, watchedParts, Date.now()),
        error => [`cannot ask its source: ${error.message}`],
      );
      console.log(`${part.name} ${part.version}: ${findings.join('; ') || 'up to date'}`);
      if (findings.length > 0) failures += 1;
    }
    if (failures > 0)
      throw new BuildError(
        `${failures} of ${watchedParts.length} parts need attention\nhint: read their changes, update src/model/shipped.ts, and make a release`,
      );
  });
