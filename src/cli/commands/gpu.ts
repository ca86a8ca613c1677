// `clusterctl gpu`: installs drivers, shows the cards, and tries them in jobs.
import type { Gpu__Output } from '../../api/gen/clusteros/v1/Gpu.ts';
import { readScript } from '../../host/scripts.ts';
import { CliError, exitCode } from '../exit.ts';
import { readInput } from '../files.ts';
import { installTimeoutMs, moveTimeoutMsDefault } from '../limits.ts';
import { runLocal } from '../local-program.ts';
import { type Column, detailFormats, formats, printList } from '../output.ts';
import { withProgress } from '../progress.ts';
import type { ChangeFlags } from '../settings.ts';
import { confirm, hint, note, plain } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { change } from './package.ts';

const examples = `Examples:
  clusterctl gpu enable   # install drivers on all present and future members
  clusterctl gpu list     # show each card
  clusterctl gpu test     # run a small job on each kind of card
`;

const nvidiaUrl = 'https://developer.download.nvidia.com/compute/cuda/repos/debian13';
const nvidiaKeyPath = 'x86_64/8793F200.pub';

export function addGpu(program: Verb): void {
  const gpu = program
    .command('gpu')
    .description('Install GPU drivers, and show and test the cards.')
    .addHelpText('before', examples);
  gpu
    .verb(
      'enable',
      "Install a driver on each member whose GPUs have none. This accepts NVIDIA's licence.",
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
      'test',
      'Run a small job on each kind of GPU of each member. Run this on a member.',
      ['table'],
      60_000,
    )
    .run(test);
  gpu
    .verb(
      'accept',
      "Accept a member's present number of GPUs, and forget their Xid errors.",
      ['table'],
      moveTimeoutMsDefault,
    )
    .argument('<NAME>', 'name or ID of the member')
    .run(async ({ client, shell }, _flags, member: string) => {
      await client.acceptGpus({ member });
      note(shell, `${member} checks its GPUs again. Run "clusterctl gpu list" to see the result.`);
    });
}

/** Resolves with undefined if the download fails and no member needs the key. */
async function downloadKey({ client, shell }: Session, url: string): Promise<Buffer | undefined> {
  try {
    if (!url.startsWith('https:')) throw new Error('a key cannot be trusted over plain http');
    note(shell, `downloading ${url}`);
    const [{ realHost }, { fetchOutside }] = await Promise.all([
      import('../../host/host.ts'),
      import('../../host/proxy.ts'),
    ]);
    const response = await fetchOutside(realHost(), url, { signal: AbortSignal.timeout(30_000) });
    if (!response.ok) throw new Error(`HTTP status ${response.status}`);
    return Buffer.from(await response.arrayBuffer());
  } catch (error) {
    const problem = `cannot download NVIDIA's key (${(error as Error).message})`;
    const { members } = await client.listMembers();
    if (members.some(({ facts }) => facts?.gpus.some(({ vendor }) => vendor === 'nvidia')))
      throw new CliError(exitCode.failed, problem, `get ${url} on another computer, and use --key FILE`);
    return void note(shell, `${problem}. Run this command again when a member has an NVIDIA card.`);
  }
}

async function enable(session: Session, flags: ChangeFlags & { url: string; key?: string }): Promise<number> {
  const url = flags.url.replace(/\/+$/, '');
  const key = await (flags.key ? readInput(flags.key) : downloadKey(session, `${url}/${nvidiaKeyPath}`));
  note(
    session.shell,
    "NVIDIA's drivers are not free software: https://www.nvidia.com/en-us/drivers/nvidia-license/",
  );
  if (!flags.dryRun)
    await confirm(
      session.shell,
      "This will install drivers on all members, and accept NVIDIA's licence.",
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
  { title: 'MEMBER', cell: ({ member }) => member },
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
  for (const { name } of silent) note(shell, `${name} has GPUs, but did not answer.`);
  return silent.length > 0 || rows.some(({ health }) => health === 'failing')
    ? exitCode.unhealthy
    : exitCode.done;
}

/** Uses CUDA's driver API, so that it needs no toolkit. On AMD, it only checks the access, because the programs bring their own ROCm. */
const probe = readScript(new URL('./gpu-probe.py', import.meta.url));

async function test(session: Session): Promise<number> {
  const { shell } = session;
  const listed = await list(session);
  const nodes = await runLocal(session, ['sinfo', '--noheader', '--Node', '--format=%N %R %G']);
  const kinds = new Map<string, readonly string[]>();
  for (const [node, partition, gres = ''] of nodes.split('\n').map(line => line.split(' ')))
    for (const [, kind] of gres.matchAll(/\b(gpu(?::[^:,(]+)?):\d/g))
      kinds.set(`${node} ${kind}`, [`--nodelist=${node}`, `--partition=${partition}`, `--gres=${kind}:1`]);
  if (kinds.size === 0)
    throw new CliError(exitCode.notFound, 'SLURM offers no GPU', 'run "clusterctl status"');
  const usual = ['--quiet', '--job-name=gpu-test', '--immediate=30', '--time=1', '--mem=768', '--chdir=/'];
  const jobs = [...kinds].map(async ([title, where]) => {
    const { isPassed, text } = await runLocal(session, [
      'srun',
      ...usual,
      ...where,
      'python3',
      '-c',
      probe,
    ]).then(
      output => ({ isPassed: true, text: `passed: ${output}` }),
      ({ message }) => ({
        isPassed: false,
        text: `${/Unable to allocate/.test(message) ? 'not tested' : 'FAILED'}: ${message}`,
      }),
    );
    shell.stdout.write(`${title} ${plain(text).trim()}\n`);
    return isPassed;
  });
  const results = await withProgress(session, Promise.all(jobs), async () => 'waiting for the test jobs');
  note(
    shell,
    'ClusterOS was developed without a real GPU. Please send this output to the project, also if everything passed.',
  );
  return results.includes(false) ? exitCode.unhealthy : listed;
}
