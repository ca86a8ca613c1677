// Checks whether the SLURM versions that members report are compatible. Pure.
import type { ViewNode } from '../../../model/view.ts';
import { olderSlurmdMonthsMax } from '../limits.ts';

/** The installed version, such as `22.05.8`; undefined when the machine does not report one. */
export function versionOf(node: Pick<ViewNode, 'facts'> | undefined): string | undefined {
  return node?.facts.versions?.slurm;
}

/** Extracts the release from a version, such as `22.05` from `22.05.8`. Returns undefined if the version is invalid. */
export function releaseOf(version: string | undefined): string | undefined {
  return /^\d\d\.\d\d(?=\.|$)/.exec(version ?? '')?.[0];
}

/** Whether a slurmctld from the `controller` release is compatible with a slurmd from the `worker` release. */
export function accepts(controller: string, worker: string): boolean {
  const olderMonths = monthOf(controller) - monthOf(worker);
  return olderMonths >= 0 && olderMonths <= olderSlurmdMonthsMax;
}

/** Converts a release to a number of months. Releases are named YY.MM. */
function monthOf(release: string): number {
  const [year = 0, month = 0] = release.split('.').map(Number);
  return year * 12 + month;
}

/** A comment for a daemon's configuration file. After an upgrade of SLURM, the next agent finds the file outdated and restarts the daemon. */
export function versionComment(node: Pick<ViewNode, 'facts'> | undefined): string {
  return `# For SLURM ${versionOf(node) ?? 'of an unknown version'}.\n`;
}

/** Whether the member has SLURM 24.11 or later. Older releases lack some of what ClusterOS configures. */
export const isCurrentRelease = (node: ViewNode | undefined): boolean =>
  (releaseOf(versionOf(node)) ?? '') >= '24.11';
