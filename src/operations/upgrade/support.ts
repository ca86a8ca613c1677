// Finds the packages of ours that lack security fixes although no update is pending: their support has ended, or Debian has fixed their
// source since they were built. This needs no contact with our release, whose server may have been off for months.
import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { systemOf } from '../../host/os-release.ts';
import { installedOn, refresh } from '../../integrations/apt/apt.ts';
import {
  type Fields,
  installedRecords,
  isOlder,
  type Offer,
  offersOf,
} from '../../integrations/apt/records.ts';
import { releaseFiles } from '../../model/install-line.ts';
import { controlFields, shippedParts, upstreamDebian } from '../../model/shipped.ts';
import type { NewerSource, SupportEnd } from '../../model/statuses.ts';
import { isOurs } from './pending.ts';

/** A machine with another system has Debian's lists of sources here, where its own apt never looks. */
export const debianLists = '/var/cache/apt/clusteros-debian';
const debianOptions = [
  `Dir::Etc::SourceList=${releaseFiles.debianSources}`,
  'Dir::Etc::SourceParts=/dev/null',
  `Dir::State::Lists=${debianLists}`,
  'Dir::Cache::pkgcache=',
  'Dir::Cache::srcpkgcache=',
  'Acquire::GzipIndexes=true',
].map(each => `-o${each}`);
/** Backports and testing always have newer versions, which our build does not take. */
const debianSuites = new RegExp(`^(${upstreamDebian.suite}|stable)(-security)?$`);

const runsUpstreamDebian = async (host: Host) => (await systemOf(host)).name === upstreamDebian.name;

const needsDebianLists = async (host: Host) =>
  (await textOf(host, releaseFiles.debianSources)) !== undefined && !(await runsUpstreamDebian(host));

/** Downloads Debian's lists, unless the machine has them anyway. Resolves with the problem; undefined if there is none. */
export async function refreshDebianLists(host: Host): Promise<string | undefined> {
  if (!(await needsDebianLists(host))) return undefined;
  await host.ensureFolder(debianLists, { mode: 0o755 });
  const error = await refresh(host, ...debianOptions);
  return (
    error &&
    `cannot ask Debian for fixes of our packages: put a mirror in ${releaseFiles.debianSources}, or delete that file (${error.message})`
  );
}

/** @throws ServiceError */
export async function ourPackages(host: Host): Promise<readonly Fields[]> {
  return await installedRecords(host, [...(await installedOn(host)).keys()].filter(isOurs));
}

/** Pure. */
export function supportEndsIn(packages: readonly Fields[], wallMs: number): readonly SupportEnd[] {
  const today = new Date(wallMs).toISOString().slice(0, 10);
  return packages.flatMap(
    ({ Package: name = '', Version: version = '', [controlFields.supportEnds]: day = '' }) =>
      /^\d{4}-\d\d-\d\d$/.test(day) && day < today ? [{ name, version, day }] : [],
  );
}

/** What this machine's lists offer of a source package, or of a binary package from it. */
async function debianOffers(host: Host, name: string): Promise<readonly Offer[]> {
  if (await needsDebianLists(host)) {
    const hasLists = (await host.listFolder(debianLists)).length > 0;
    return hasLists ? await offersOf(host, [name], debianOptions) : [];
  }
  const binaries = shippedParts.flatMap(({ source }) =>
    source.kind === 'debian' && source.name === name ? [source.binary] : [],
  );
  return (await runsUpstreamDebian(host)) ? await offersOf(host, binaries) : [];
}

/** The newest version of a source package of Debian 13 in this machine's lists, but at least `floor`. */
async function newestSource(host: Host, name: string, floor: string): Promise<string> {
  const offers = await debianOffers(host, name);
  let newest = floor;
  for (const offer of offers.filter(({ suite }) => debianSuites.test(suite))) {
    // "+b1" marks another build of the same source.
    const version = offer.version.replace(/\+b\d+$/, '');
    if (await isOlder(host, newest, version)) newest = version;
  }
  return newest;
}

/** @throws ServiceError */
export async function newerSourcesOf(
  host: Host,
  packages: readonly Fields[],
): Promise<readonly NewerSource[]> {
  const found: NewerSource[] = [];
  for (const { Package: ours = '', [controlFields.builtUsing]: sources = '' } of packages)
    for (const [, name = '', built = ''] of sources.matchAll(/([\w.+-]+) \(= (\S+)\)/g)) {
      const version = await newestSource(host, name, built);
      if (version !== built) found.push({ name, version, ours });
    }
  return found;
}
