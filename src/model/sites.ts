// Groups the members into sites: by the tag `site`, or else by the distances that they measure (src/controllers/sites). Pure.

import { statusIn } from './statuses.ts';
import { isLaptop } from './tags.ts';
import type { ClusterView, ViewNode } from './view.ts';

export const service = 'sites';
/** A round trip takes longer than this between sites. WiFi in one building needs up to 5 ms, and a write to /cluster several round trips. */
export const farMs = 15;

export const distanceReport = ({ reports }: ViewNode) => reports.find(each => each.service === service);

/** Whether it is too early to choose by sites, because one of the members is still measuring. */
export const isMeasuring = (members: readonly ViewNode[]): boolean =>
  members.some(
    each =>
      each.capabilities.includes('measures-distance') &&
      (distanceReport(each)?.state ?? 'starting') === 'starting',
  );

/** A laptop travels, so nobody should depend on where it is. */
const bySeniority = (a: ViewNode, b: ViewNode) =>
  Number(isLaptop(a)) - Number(isLaptop(b)) || a.admittedAt - b.admittedAt;

/**
 * The members whose site `node` may take if they are near, best first: those with the tag, and then those that were admitted earlier. This
 * order leaves no circles, and a newcomer changes nothing for the others.
 */
export function landmarksFor(nodes: ClusterView['nodes'], node: ViewNode): readonly ViewNode[] {
  if (node.tags.site) return [];
  return nodes
    .filter(each => each.tags.site || bySeniority(each, node) < 0)
    .toSorted((a, b) => Number(!a.tags.site) - Number(!b.tags.site) || bySeniority(a, b));
}

/** The ID of the landmark that the member has found; empty if it has found none, and undefined if it has never looked. */
function nearOf(node: ViewNode): string | undefined {
  const report = distanceReport(node);
  return report?.status ? (statusIn(report, 'sites').near ?? '') : node.facts.near;
}

/** Returns the number of each member's site, by its ID. The site of the oldest member is 1. */
export function sitesOf({ nodes }: Pick<ClusterView, 'nodes'>): ReadonlyMap<string, number> {
  const sorted = nodes.toSorted(bySeniority);
  const keyOf = (node: ViewNode): string => {
    if (node.tags.site) return `tag ${node.tags.site}`;
    const near = nearOf(node);
    const landmarks = near === '' ? [] : landmarksFor(nodes, node);
    // Until a member knows better, it is at the first site.
    const landmark = landmarks.find(({ id }) => id === near) ?? landmarks[0];
    return landmark ? keyOf(landmark) : `member ${node.id}`;
  };
  const keys = sorted.map(keyOf);
  const distinct = [...new Set(keys)];
  return new Map(sorted.map(({ id }, at) => [id, distinct.indexOf(keys[at] ?? '') + 1]));
}
