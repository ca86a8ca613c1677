// Selects and counts log lines about members, such as suspicions and wrongly reported failures.
import type { Cluster } from './cluster.ts';
import type { ObservationKind } from './contender.ts';
import type { LogEvent } from './watched-agent.ts';

export interface Selection {
  readonly kind: ObservationKind;
  readonly sinceMs: number;
  /** Select only lines about these members. */
  readonly about?: (member: string) => boolean;
  /** Select only lines from these agents. */
  readonly by?: (name: string) => boolean;
}

/** Returns the matching log lines, in order of arrival. */
export function selectEvents(
  { events }: Cluster,
  { kind, sinceMs, about = () => true, by = () => true }: Selection,
): LogEvent[] {
  return events.filter(
    each => each.kind === kind && each.atMs >= sinceMs && about(each.member) && by(each.by),
  );
}

/** Formats the number of members and the number of log lines about them, such as "0" or "**2** (5 marks)". */
export function marksText(marks: readonly LogEvent[]): string {
  const members = new Set(marks.map(({ member }) => member)).size;
  return members === 0 ? '0' : `**${members}** (${marks.length} marks)`;
}
