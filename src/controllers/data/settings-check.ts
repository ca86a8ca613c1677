// Validates a change of the data folders, and says what it will do. It changes no file.
import {
  type DataFolder,
  type Inspection,
  isOfMember,
  nextPort,
  pathOf,
  settingsFrom,
  settingsIn,
  sourceOf,
} from '../../model/data.ts';
import { isHere } from '../../model/drains.ts';
import { surveyTimeoutS } from '../../model/file-plan.ts';
import { isIpv4 } from '../../model/home.ts';
import { oneLine } from '../../model/one-line.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { listed } from '../../model/text.ts';
import { settingsIn as userSettingsIn } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';
import type { SettingsValidator } from '../../reconcile/controller.ts';
import type { Counterparts } from '../../reconcile/counterparts.ts';
import type { Context } from '../../reconcile/definition.ts';
import { surveyAccounts } from '../../reconcile/survey.ts';
import { contentsLines } from './plan.ts';

const isSame = (a: DataFolder, b: DataFolder) =>
  a.name === b.name && a.source === b.source && a.readOnly === b.readOnly;

const accessOf = ({ readOnly }: DataFolder) => (readOnly ? 'read-only' : 'for reading and writing');

export const settingsValidator = ({ counterparts }: Pick<Context, 'counterparts'>): SettingsValidator => ({
  onEveryMember: true,
  async validate(_host, view, wanted, context) {
    const given = settingsFrom(wanted);
    if ('refused' in given) return given;
    const before = settingsIn(view);
    const removed = before.folders.filter(each => !given.folders.some(other => isSame(each, other)));
    const changes = removed.map(each => `remove ${pathOf(each)}. Its files stay in ${each.source}`);
    const disruptions = await Promise.all(removed.map(each => removalText(view, counterparts, each)));
    const folders: DataFolder[] = [];
    let { lastPort } = before;
    for (const [at, folder] of given.folders.entries()) {
      if (folders.some(({ name }) => name === folder.name))
        return { refused: `the name ${folder.name} is listed twice`, path: ['folders', at, 'name'] };
      const known = before.folders.find(each => isSame(each, folder));
      if (known) {
        folders.push(known);
        continue;
      }
      // A backup knows the disk, whose machine may not have joined yet.
      const found = context?.isRestored
        ? { disk: folder.served?.disk, lines: [] }
        : await examine(view, counterparts, folder, context?.isDryRun === true);
      if ('refused' in found) return { ...found, path: ['folders', at, 'source'] };
      const taken = [...before.folders, ...folders].filter(each => !removed.includes(each));
      if (found.disk)
        lastPort = nextPort(
          lastPort,
          taken.flatMap(({ served }) => served?.port ?? []),
        );
      const { name, source, readOnly } = folder;
      folders.push({
        name,
        source,
        readOnly,
        ...(found.disk && { served: { port: lastPort, disk: found.disk } }),
      });
      changes.push(
        `add ${pathOf(folder)} from ${source}, ${accessOf(folder)}`,
        ...found.lines.map(line => `- ${oneLine(line)}`),
        '- it has only this copy, and is in no backup',
      );
      disruptions.push(`open ${source} to the users of all machines, as far as the modes of its files allow`);
    }
    const added = folders.filter(each => !before.folders.includes(each)).map(({ name }) => name);
    return { settings: { folders, added, lastPort }, changes, disruptions };
  },
});

/** Resolves with the disk of a member's folder, and with the lines for the plan. */
async function examine(
  view: ClusterView,
  counterparts: Counterparts,
  { source }: DataFolder,
  isDryRun: boolean,
): Promise<
  { readonly refused: string } | { readonly disk: Inspection['disk']; readonly lines: readonly string[] }
> {
  const { machine } = sourceOf({ source });
  const member = view.nodes.find(({ name }) => name === machine);
  const asked = member ?? view.nodes.find(({ id }) => id === view.self.id);
  if (!asked || !isHere(asked)) return { refused: problemText('data-no-answer', { machine }) };
  if (member && !isIpv4(member.ip))
    return { refused: `${machine} needs an IPv4 address as "bind" in node.yaml` };
  const request = { source, isOwn: member !== undefined, isRecent: !isDryRun };
  const answer = await counterparts.ask(asked, 'data.inspect', request, 1000 * surveyTimeoutS.request);
  if (!answer) return { refused: problemText('data-no-answer', { machine: asked.name }) };
  if ('refused' in answer) {
    const where = member
      ? `on ${machine},`
      : `${machine} is not in the cluster, and mounting it as an NFS server has failed:`;
    return { refused: `${where} ${answer.refused}` };
  }
  const { contents, disk, remarks } = answer;
  const survey = await surveyAccounts(
    view,
    counterparts,
    contents.owners.map(({ uid }) => String(uid)),
  );
  const people = { cluster: userSettingsIn(view), survey };
  return { disk, lines: [...contentsLines(contents, people), ...remarks] };
}

/** Continues "This will". */
async function removalText(
  view: ClusterView,
  counterparts: Counterparts,
  folder: DataFolder,
): Promise<string> {
  const answers = view.nodes.filter(isHere).map(async node => {
    const users = (await counterparts.ask(node, 'data.users', { name: folder.name })) ?? [];
    return users.map(user => `${user} on ${node.name}`);
  });
  const users = (await Promise.all(answers)).flat().sort();
  const sentences = [
    `unmount ${pathOf(folder)}, so programs that use it can fail`,
    ...(users.length > 0 ? [`Those of ${listed(users)} have it open`] : []),
    isOfMember(folder)
      ? `On ${sourceOf(folder).machine}, a program keeps what it has open until it ends. On other machines, it loses what it has not saved`
      : 'A program keeps what it has open until it ends',
  ];
  return sentences.join('. ');
}
