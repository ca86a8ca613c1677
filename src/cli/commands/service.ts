// `clusterctl service`: shows which members run a service, moves its exclusive role, replaces its key and changes its settings.
import { Argument } from 'commander';
import type { ServicePart__Output } from '../../api/gen/clusteros/v1/ServicePart.ts';
import type { ServiceStatus__Output } from '../../api/gen/clusteros/v1/ServiceStatus.ts';
import { spanText } from '../../model/text.ts';
import { exitCode, usageError } from '../exit.ts';
import { moveTimeoutMsDefault } from '../limits.ts';
import { detailFormats, formats, type Noun, printList } from '../output.ts';
import { type Session, type Verb, wordFrom } from '../verb.ts';
import { type RotateFlags, rotateKey } from './key.ts';
import { addRecovered } from './recovered-jobs.ts';

const examples = `Examples:
  clusterctl service show slurm                          # show the controller, the standbys and the workers
  clusterctl service move slurm --to atlas               # move the controller to atlas; jobs continue
  clusterctl service rotate-key slurm                    # replace the munge key; jobs continue
`;

const partNoun: Noun<ServicePart__Output> = {
  columns: [
    { title: 'ROLE', widthMin: 10, cell: ({ report }) => report?.role ?? '' },
    { title: 'MACHINE', widthMin: 6, cell: ({ member }) => member },
    { title: 'STATE', widthMin: 8, cell: stateText },
    { title: 'COPY', widthMin: 7, cell: copyText },
    { title: 'TOKEN', wide: true, cell: ({ report }) => String(report?.token ?? '') },
    { title: 'DETAIL', cell: ({ report }) => report?.detail ?? '' },
  ],
  name: ({ member }) => member,
};

/** If a member is dead or has left the cluster, its last report is stale. */
const isGone = ({ memberState }: ServicePart__Output) => memberState === 'dead' || memberState === 'left';

function stateText(part: ServicePart__Output): string {
  const { memberState, report } = part;
  return isGone(part) ? memberState : report?.reason || (report?.state ?? '');
}

function copyText({ holds, copy, behindMs }: ServicePart__Output): string {
  if (holds) return copy === 'current' ? 'source' : copy;
  return copy === 'behind' ? `${spanText(behindMs)} behind` : copy;
}

export function addService(program: Verb): void {
  const service = program
    .command('service')
    .description('Show or move a service such as SLURM, or list the jobs recovered after a failover.')
    .addHelpText('before', examples);
  service
    .verb(
      'show',
      'Show which machines run a service. The COPY column shows whether each standby has a current copy of the state.',
      formats,
    )
    .argument('<SERVICE>', anyService)
    .run(async (session, _flags, name: string) =>
      printService(session, await session.client.getService({ service: name })),
    );
  service
    .verb(
      'move',
      'Move the exclusive role of a service, such as the SLURM controller. Waits until the role is ready on the target machine.',
      formats,
      moveTimeoutMsDefault,
    )
    .addArgument(movable())
    .option('--to <NAME>', 'name or ID of the standby that takes over the role (default: any standby)', '')
    .allowExcessArguments()
    .hook('preAction', ({ args: [, extra] }) => {
      if (extra !== undefined)
        throw usageError(`unexpected argument "${extra}"`, `to choose the target machine, use --to ${extra}`);
    })
    .run(async (session, { to }, name: string) =>
      printService(session, await session.client.moveService({ service: name, member: to })),
    );
  service
    .verb(
      'rotate-key',
      "Replace a service's key on all machines. Waits until all reachable machines are using the new key.",
      detailFormats,
      moveTimeoutMsDefault,
    )
    .addArgument(movable())
    .option('--dry-run', 'show which machines would get a new key, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run((session, flags: RotateFlags, name: string) => rotateKey(session, flags, name));
  addRecovered(service);
}

const anyService = 'name of the service: slurm, k3s, home or users';

/** Creates a SERVICE argument that accepts only services with an exclusive role and their own key. */
function movable(): Argument {
  const names = ['slurm', 'k3s'] as const;
  // `choices` is only for shell completion. The custom parser makes the error message match those of other arguments.
  return new Argument('<SERVICE>', 'name of the service')
    .choices(names)
    .argParser(text => wordFrom('SERVICE', text, names));
}

/** Prints a service's roles. Returns exit code 6 if the exclusive role is not ready. */
async function printService(session: Session, reply: ServiceStatus__Output): Promise<number> {
  const { service, parts } = reply;
  const value = parts.map(({ report, ...part }) => ({ ...part, ...report }));
  await printList(session, partNoun, parts, { service, parts: value });
  const holders = parts.filter(({ holds }) => holds);
  const isServed =
    holders.length === 0
      ? parts.every(({ copy }) => copy === '')
      : holders.some(each => !isGone(each) && each.report?.state === 'ready');
  return isServed ? exitCode.done : exitCode.unhealthy;
}
