// Puts findings into words. Pure.
import { listed } from '../text.ts';
import { catalogue, hintOf, wordsOf } from './catalogue.ts';
import { render } from './entry.ts';
import type { Observed } from './finding.ts';
import { type Finding, isAlarm } from './finding.ts';

/** The line of `clusterctl status` that a finding belongs to. */
export const checkOf = ({ code, service }: Finding): string => catalogue[code].check ?? service;

/** The word in the second column of that line. */
export function stateOf(finding: Finding): string {
  const { state, severity } = catalogue[finding.code];
  if (finding.severity === 'notice') return 'ok';
  const isHarmlessNow = finding.severity === 'progress' && severity !== 'progress';
  if (isHarmlessNow) return finding.cause ? 'waiting' : 'starting';
  if (state !== undefined) return render(state, finding.args);
  if (severity === 'progress') return 'starting';
  return finding.isFailing ? 'failing' : 'warning';
}

/** @param members all that have this problem */
export function findingText(finding: Finding, members: readonly string[] = [finding.member]): string {
  const { code, args, member, reporter } = finding;
  const names = listed(members);
  if (reporter === '') return wordsOf({ code, args: { ...args, member: names } }).text;
  const { text } = wordsOf(finding);
  return member === reporter ? `${names}: ${text}` : text;
}

/** The texts of the findings. A problem that several members share appears only once. */
export function textsOf(findings: readonly Finding[]): readonly string[] {
  // The verb of such a text is in the singular.
  const standsAlone = ({ code, reporter, member }: Finding) =>
    reporter === '' ? catalogue[code].text.startsWith('{member} ') : member !== reporter;
  const groups = Map.groupBy(findings, each => findingText(each, standsAlone(each) ? [each.member] : []));
  return [...groups.values()].flatMap(same => {
    const members = [...new Set(same.map(({ member }) => member))];
    return same.slice(0, 1).map(first => findingText(first, members));
  });
}

/** What to do, in whole sentences; empty if nothing, or if it is enough to fix the cause. */
export function adviceOn(finding: Finding): string {
  const isNeeded = finding.cause ? catalogue[finding.code].keepsFix && isAlarm(finding) : isAlarm(finding);
  if (!isNeeded) return '';
  const usual = finding.reporter === '' ? '' : `Run "clusterctl service show ${finding.service}".`;
  return hintOf(finding) || usual;
}

/** What `cause` means for the cluster. That every member's roles notice it too is left out. */
export function consequencesOf(cause: Finding, all: readonly Finding[]): readonly Finding[] {
  const isAboutCluster = ({ reporter, member }: Finding) => reporter !== member || reporter === '';
  // The text of a lost quorum says this already.
  const isRepeated = (each: Finding) =>
    cause.code === 'quorum-lost' && ['leader', 'machines'].includes(checkOf(each));
  return all.filter(each => each.cause === cause && isAboutCluster(each) && !isRepeated(each));
}

/** What a problem is about, which together with its code tells it from others. */
export function subjectOf({ code, args, member }: Observed): string {
  const { subject } = catalogue[code];
  return subject === undefined ? member : render(subject, args);
}
