// `clusterctl member`: shows and changes one member.
import type { Verb } from '../verb.ts';
import { addApprove } from './approval.ts';
import { addDrain } from './member-drain.ts';
import { addReboot } from './member-reboot.ts';
import { addRemove } from './member-remove.ts';
import { addRename } from './member-rename.ts';
import { addShow } from './member-show.ts';
import { addTag } from './member-tag.ts';
import { addMembers } from './members.ts';
import { addShare } from './share.ts';
import { addVoterOverrides } from './voters.ts';

const examples = `Examples:
  clusterctl member show atlas                   # show atlas and its links
  clusterctl member tag atlas site=north gpu-    # set one tag and remove another
  clusterctl member drain atlas                  # prepare atlas for maintenance
`;

export function addMember(program: Verb): void {
  const member = program
    .command('member')
    .description(
      'Show, tag, drain, reboot, rename or remove a machine, divide it between jobs and pods, or choose whether it votes.',
    )
    .addHelpText('before', examples);
  addMembers(member, 'list');
  addShow(member);
  addTag(member);
  addVoterOverrides(member);
  addApprove(member);
  addRename(member);
  addRemove(member);
  addDrain(member);
  addReboot(member);
  addShare(member);
}
