// `clusterctl member rename`: starts the operation that renames a member, and follows it.
import { followOperation } from '../follow.ts';
import { detailFormats, print } from '../output.ts';
import { confirmEffects } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

export function addRename(member: Verb): void {
  member
    .verb(
      'rename',
      'Give a machine another name. It keeps its identity, its tags and its host name.',
      detailFormats,
    )
    .argument('<NAME>', 'name or ID of the machine')
    .argument('<NEW>', 'the new name (lowercase letters, digits and -)')
    .option('--dry-run', 'show what would happen, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run(rename);
}

async function rename(
  session: Session,
  { dryRun, yes }: { readonly dryRun: boolean; readonly yes: boolean },
  member: string,
  name: string,
): Promise<void> {
  const { client, shell } = session;
  const { effects } = await client.renameMember({ member, name, dryRun: true });
  if (!(await confirmEffects(shell, effects, name, { dryRun, yes }))) return;
  const { operation } = await client.renameMember({ member, name });
  await followOperation(session, operation);
  await print(session, { name, operation }, `${member} is now named ${name}.\n`);
}
