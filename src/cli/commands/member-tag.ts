// `clusterctl member tag`: sets and removes tags on a member. Each member stores its own tags.

import type { Tags } from '../../model/members.ts';
import { usageError } from '../exit.ts';
import { tagsText } from '../member-text.ts';
import { detailFormats, print } from '../output.ts';
import { note, plain } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

const examples = `Examples:
  clusterctl member tag atlas site=north gpu=a100
  clusterctl member tag atlas gpu-
  clusterctl member tag atlas site=south --dry-run
`;

export function addTag(member: Verb): void {
  member
    .verb(
      'tag',
      'Set or remove tags on a machine. All machines can read the tags, so never put a secret in a tag.',
      detailFormats,
    )
    .argument('<NAME>', 'name or ID of the machine')
    .argument('<CHANGE...>', 'KEY=VALUE to set a tag, KEY- to remove it')
    .option('--dry-run', 'show the changes without making them', false)
    .addHelpText('before', examples)
    .run(tag);
}

async function tag(
  session: Session,
  { dryRun }: { readonly dryRun: boolean },
  member: string,
  words: readonly string[],
): Promise<void> {
  const { client, shell } = session;
  const change = changeFrom(words);
  if (![undefined, 'server', 'workstation', 'laptop'].includes(change.set.kind))
    note(
      shell,
      `kind=${change.set.kind} is only a label. The kinds with an effect are server, workstation and laptop.`,
    );
  const { tags } = await client.tagMember({ member, dryRun, ...change });
  await print(session, tags, `${plain(tagsText(tags))}\n`);
  if (dryRun)
    note(
      shell,
      `Nothing was changed. Current tags: ${tagsText((await client.getMember({ member })).member?.tags ?? {})}.`,
    );
}

/** Parses `key=value` and `key-`. @throws CliError if an argument has neither form */
function changeFrom(words: readonly string[]): { readonly set: Tags; readonly remove: string[] } {
  const set: Record<string, string> = {};
  const remove: string[] = [];
  const seen = new Set<string>();
  for (const word of words) {
    const [, key = '', value] = /^([^=]+)(?:=(.*)|-)$/s.exec(word) ?? [];
    // Reject `__proto__`, because a plain object silently ignores assignments to this key.
    if (key === '' || key === '__proto__')
      throw usageError(`invalid tag "${word}"`, 'use KEY=VALUE to set a tag, or KEY- to remove it');
    if (seen.has(key)) throw usageError(`tag "${key}" is specified more than once`, 'use each key once');
    seen.add(key);
    if (value === undefined) remove.push(key);
    else set[key] = value;
  }
  return { set, remove };
}
