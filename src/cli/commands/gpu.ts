// `clusterctl gpu`: installs drivers, and shows the cards.
import type { Gpu__Output } from '../../api/gen/clusteros/v1/Gpu.ts';
import { downloadKey } from '../download.ts';
import { CliError, exitCode } from '../exit.ts';
import { readInput } from '../files.ts';
import { installTimeoutMs, moveTimeoutMsDefault } from '../limits.ts';
import { type Column, detailFormats, formats, printList } from '../output.ts';
import type { ChangeFlags } from '../settings.ts';
import { confirm, hint, note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { change } from './package.ts';

const examples = `Examples:
  clusterctl gpu enable   # install drivers on all present and future machines
  clusterctl gpu list     # show each card
  clusterctl doctor test  # run a small job on each kind of card
`;

const nvidiaUrl = 'https://developer.download.nvidia.com/compute/cuda/repos/debian13';
const nvidiaKeyPath = 'x86_64/8793F200.pub';

export function addGpu(program: Verb): void {
  const gpu = program
    .command('gpu')
    .description('Install GPU drivers, and show the cards.')
    .addHelpText('before', examples);
  gpu
    .verb(
      'enable',
      "Install a driver on each machine whose GPUs have none. This accepts NVIDIA's licence.",
      detailFormats,
      installTimeoutMs,
    )
    .option('--url <URL>', "NVIDIA's repository, or a mirror", nvidiaUrl)
    .option('--key <FILE>', 'public key of that repository (default: download it from there)')
    .option('--dry-run', 'check and show the changes, without applying them', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run(enable);
  gpu
    .verb('list', 'Show each GPU with its use and health. Exits with code 6 if one is failing.', formats)
    .run(list);
  gpu
    .verb(
      'accept',
      "Accept a machine's present number of GPUs, and forget their Xid errors.",
      ['table'],
      moveTimeoutMsDefault,
    )
    .argument('<NAME>', 'name or ID of the machine')
    .run(async ({ client, shell }, _flags, member: string) => {
      await client.acceptGpus({ member });
      note(shell, `${member} checks its GPUs again. Run "clusterctl gpu list" to see the result.`);
    });
}

/** Resolves with undefined if the download fails and no member needs the key. */
async function nvidiaKey({ client, shell }: Session, url: string): Promise<Buffer | undefined> {
  try {
    return await downloadKey(shell, url);
  } catch (error) {
    const problem = `cannot download NVIDIA's key (${(error as Error).message})`;
    const { members } = await client.listMembers();
    if (members.some(({ facts }) => facts?.gpus.some(({ vendor }) => vendor === 'nvidia')))
      throw new CliError(exitCode.failed, problem, `get ${url} on another computer, and use --key FILE`);
    return void note(shell, `${problem}. Run this command again when a machine has an NVIDIA card.`);
  }
}

async function enable(session: Session, flags: ChangeFlags & { url: string; key?: string }): Promise<number> {
  const url = flags.url.replace(/\/+$/, '');
  const key = await (flags.key ? readInput(flags.key) : nvidiaKey(session, `${url}/${nvidiaKeyPath}`));
  note(
    session.shell,
    "NVIDIA's drivers are not free software: https://www.nvidia.com/en-us/drivers/nvidia-license/",
  );
  if (!flags.dryRun)
    await confirm(
      session.shell,
      "This will install drivers on all machines, and accept NVIDIA's licence.",
      'enable',
      flags.yes ?? false,
    );
  const code = await change(session, flags, () => ({ gpuDrivers: { url, key: key?.toString('base64') } }));
  if (!flags.dryRun)
    hint(
      session.shell,
      'run "clusterctl gpu list". It says where a reboot, or a key for Secure Boot, is still needed',
    );
  return code;
}

type Row = Gpu__Output & { readonly member: string };

const known = (value: number, text: string) => (value < 0 ? '' : text);
const columns: readonly Column<Row>[] = [
  { title: 'MACHINE', cell: ({ member }) => member },
  { title: 'DEVICE', wide: true, cell: ({ device }) => device },
  { title: 'TYPE', cell: ({ type }) => type },
  { title: 'MODEL', cell: ({ model }) => model },
  {
    title: 'MEMORY (GIB)',
    cell: ({ usedMib, memoryMib }) =>
      known(memoryMib, `${known(usedMib, `${(usedMib / 1024).toFixed(1)}/`)}${Math.round(memoryMib / 1024)}`),
  },
  { title: 'USE', cell: ({ busyPercent }) => known(busyPercent, `${busyPercent} %`) },
  { title: 'TEMP', cell: ({ celsius }) => known(celsius, `${celsius} C`) },
  { title: 'JOBS', cell: ({ jobs }) => jobs.join(',') },
  { title: 'HEALTH', cell: ({ health, detail }) => `${health}${detail && `: ${detail}`}` },
];

async function list(session: Session): Promise<number> {
  const { client, shell } = session;
  const [{ nodes }, { members }] = await Promise.all([client.getWorkload(), client.listMembers()]);
  const rows = nodes.flatMap(({ member, gpus }) => gpus.map(each => ({ member, ...each })));
  await printList(
    session,
    { columns },
    rows.toSorted((a, b) => a.member.localeCompare(b.member)),
  );
  const silent = members.filter(
    each =>
      (each.facts?.gpuCount ?? 0) > 0 &&
      !nodes.some(node => node.member === each.name && node.memoryAvailableMib > 0),
  );
  for (const { name } of silent)
    note(shell, `${name} has GPUs, but did not answer in time. Try again in a minute.`);
  return silent.length > 0 || rows.some(({ health }) => health === 'failing')
    ? exitCode.unhealthy
    : exitCode.done;
}
