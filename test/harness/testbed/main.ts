// The command `bed`. It sends each verb to the process that holds the testbed (holder.ts).
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { Reply } from './holder.ts';

const usage = `usage: bed NAME VERB ...

A testbed has Debian 13 hosts with systemd, and the package from "make package". Needs root.
With OWN_KERNEL=1, "up" gives each host a kernel of its own, with job limits, NFS and DRBD. These hosts are slower.

  up HOSTS [MEMBERS]   start hosts a, b, c... at 100.64.0.1...; the first MEMBERS (default: all) form a cluster
  on a 'SHELL'         run a script as root
  as a USER 'SHELL'    run a script as a user
  root a               print the path of the host's file system
  ns a                 print the name of its network namespace
  install a            install the package, the settings and the key, but do not start the agent
  off a                cut the power, which loses the data that was not synced
  boot a               switch the host on
  cut a b              drop all packets between two hosts
  oneway a b           drop all packets from a to b
  isolate a            unplug the host
  heal                 end all cuts and isolations
  down                 remove the testbed and its disks`;

const [name = '', verb = '', ...args] = process.argv.slice(2);
const folder = `/run/clusteros-beds/${name}`;
const socket = join(folder, 'control');

async function ask(...words: readonly string[]): Promise<readonly string[]> {
  const reply = (await json(connect(socket).end(JSON.stringify(words))).catch(() => {
    throw new Error(`the testbed ${name} is not running: run "bed ${name} up 3"`);
  })) as Reply;
  if ('error' in reply) throw new Error(reply.error);
  return reply.lines;
}

async function prepareKernel(): Promise<void> {
  const { buildKernel, kernelPackages, missingForKernel } = await import('../kernel/build.ts');
  const { installPackages } = await import('../lab/requirements.ts');
  installPackages('hosts with their own kernel', kernelPackages);
  const missing = missingForKernel();
  if (missing !== undefined) throw new Error(`cannot use OWN_KERNEL=1: ${missing}`);
  await buildKernel();
}

async function up(hosts = '', members = hosts): Promise<void> {
  if (!/^\d+ \d+$/.test(`${hosts} ${members}`) || Number(members) > Number(hosts))
    throw new Error('"up" needs a number of hosts, and at most as many members');
  if (await ask('ns', 'a').catch(() => false))
    throw new Error(`the testbed ${name} is already running: run "bed ${name} down" first`);
  const kernels = process.env.OWN_KERNEL === '1' ? 'own' : 'shared';
  if (kernels === 'own') await prepareKernel();
  // The first time, this takes minutes and prints its progress.
  const { labTree } = await import('../cluster/cluster.ts');
  const tree = labTree();
  if (Number(hosts) === 0) return;
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const log = openSync(join(folder, 'log'), 'w');
  const holder = spawn(
    process.execPath,
    [join(import.meta.dirname, 'holder.ts'), socket, tree, hosts, members, kernels],
    {
      detached: true,
      stdio: ['ignore', log, log, 'ipc'],
    },
  );
  const [news] = await Promise.race([once(holder, 'message'), once(holder, 'exit')]);
  if (news !== 'ready') throw new Error(readFileSync(join(folder, 'log'), 'utf8').trim());
  holder.disconnect();
  holder.unref();
}

/** Replaces this process with a command on a host. */
async function enter(host: string, command: readonly string[]): Promise<void> {
  const env = {
    HOME: '/root',
    LANG: 'C.UTF-8',
    TERM: 'xterm',
    PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin',
  };
  // Node.js ignores SIGPIPE, and the command would inherit that.
  process.execve?.(
    '/usr/bin/env',
    ['env', '--default-signal', ...(await ask('enter', host)), ...command],
    env,
  );
}

if (!/^\w[\w.-]*$/.test(name) || !/^[a-z]+$/.test(verb) || !usage.includes(`\n  ${verb} `)) {
  console.error(usage);
  process.exit(2);
}
try {
  const [host = '', ...words] = args;
  if (process.getuid?.() !== 0) throw new Error('a testbed needs root');
  if (verb === 'up') await up(...args);
  else if (verb === 'on') await enter(host, ['bash', '-c', words.join(' ')]);
  else if (verb === 'as')
    await enter(host, ['runuser', '-l', words[0] ?? '', '-c', words.slice(1).join(' ')]);
  else for (const line of await ask(verb, ...args)) console.log(line);
} catch (error) {
  console.error(`error: ${(error as Error).message}`);
  process.exit(1);
}
