// One cluster of three releases. node-a has Debian 13, a GPU, MySQL and Debian's SLURM. node-b has Debian 12, and node-c stands in for Ubuntu.
import assert from 'node:assert/strict';
import { attempt } from '../../harness/cluster/observe.ts';
import { shortenWaits } from '../../harness/cluster/short-waits.ts';
import { must } from '../../harness/command.ts';
import { relocation } from '../../harness/containers/apptainer.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards, libcuda } from '../../harness/gpu/stand-ins.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { shareFolders, succeeds } from '../../harness/release/clean-machines.ts';
import { versionsOf } from '../../harness/release/site.ts';
import { sourceLine, standIns } from './commands.ts';
import { startWithRelease, type World } from './served.ts';

export type Mixed = Awaited<ReturnType<typeof startMixed>>;

export const mysql = 'mysql-server-core-8.0';
export const ssh = 'ssh -i /root/key -o StrictHostKeyChecking=no -o LogLevel=ERROR';

/** Runs a script in a login of ada, who comes from node-a. Resolves with all output, and a last line with the exit code unless that is 0. */
export async function loginOn(host: Host, from: Host, script: string): Promise<string> {
  host.writeFile('/opt/script', `exec 2>&1\nexport APPTAINER_NO_HTTPS=true\n${script}\n`);
  const { exitCode, text } = await attempt(from, `${ssh} -n ada@${host.ip} bash -e /opt/script`);
  return exitCode === 0 ? text : `${text}exit ${exitCode}\n`;
}

async function giveAPast(host: Host): Promise<void> {
  await succeeds(
    host,
    `systemctl mask slurmd && apt-get update && apt-get install --yes --no-install-recommends slurmd ${mysql} </dev/null &&
sed -i '/^Package: munge$/,/^$/s/^Version: .*/Version: 0.5.16-1/' /var/lib/dpkg/status`,
  );
  assert.deepEqual(await versionsOf([host], 'munge'), ['0.5.16-1']);
  await giveCards(host, [cards.t4]);
  const library = [
    '-shared',
    '-fPIC',
    '-Wl,-soname,libcuda.so.1',
    '-o',
    host.outside('/usr/lib/libcuda.so.1'),
  ];
  must('gcc', [...library, '-xc', '-'], { input: libcuda });
}

async function setUp({ a, b, c, site, served }: World) {
  const members = [a, b, c];
  site.publish(standIns, [{ name: mysql, fields: { Provides: 'virtual-mysql-server-core' } }]);
  for (const host of members) {
    host.writeFile('/etc/apt/sources.list.d/stand-ins.list', sourceLine(site, standIns));
    await shortenWaits(host);
  }
  await giveAPast(a);
  const init = await succeeds(a, `${served.line} --yes`);
  await shareFolders(a);

  const [ticket = ''] = /invite1_\S+/.exec(init.stdout) ?? assert.fail('no ticket');
  let isTicketInArguments = false;
  await succeeds(b, init.stdout, async () => {
    const { stdout } = await b.run(['sh', '-c', 'cat /proc/[0-9]*/cmdline; sleep 0.5']);
    isTicketInArguments ||= stdout.includes(ticket);
  });
  const withTwo = await attempt(a, 'clusterctl wait --for healthy --timeout 2m');
  await succeeds(c, await asRoot(a, 'clusterctl invite'));

  for (const host of members) await asRoot(host, `${relocation}; ldconfig`);
  await asRoot(a, "ssh-keygen -q -t ed25519 -N '' -f key; clusterctl user add ada --ssh-key key.pub");
  await asRoot(a, 'clusterctl project add vision --user ada');
  await waitForHealthy(a);
  return {
    members,
    /** What happened during the setup. `withTwo`: the wait for a healthy cluster before node-c has joined. */
    seen: { init: init.text.replace(ticket, '...'), spentLine: init.stdout, isTicketInArguments, withTwo },
    /** Runs a script in a login of ada on node-a, like {@link loginOn}. */
    ada: (script: string) => loginOn(a, a, script),
  };
}

export const startMixed = () => startWithRelease({ suites: ['trixie', 'bookworm', 'forky'] }, setUp);
