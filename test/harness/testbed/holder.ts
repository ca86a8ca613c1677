// Holds one testbed until `bed NAME down`, and carries out the verbs that main.ts sends.
// usage: holder.ts SOCKET TREE HOSTS MEMBERS own|shared
import { globSync, rmSync, statSync } from 'node:fs';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { json } from 'node:stream/consumers';
import { ownArchitecture } from '../../../deploy/package/architectures.ts';
import { installDeb, newCluster } from '../cluster/installed-package.ts';
import { untilBooted } from '../cluster/systemd-cluster.ts';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';

export type Reply = { readonly lines: readonly string[] } | { readonly error: string };

const [socket = '', tree = '', hostCount, memberCount, kernels] = process.argv.slice(2);
const pattern =
  process.env.CLUSTEROS_TEST_PACKAGE ??
  join(import.meta.dirname, `../../../dist/clusteros_*_${ownArchitecture}.deb`);
const [deb] = globSync(pattern).sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs);
if (deb === undefined) {
  console.error(`no package matches ${pattern}: run "make package"`);
  process.exit(1);
}

const lab = await Lab.start({
  hosts: Number(hostCount),
  tree,
  ownDisks: true,
  ownKernels: kernels === 'own' ? {} : undefined,
});
const members = lab.hosts.slice(0, Number(memberCount));
const configure = newCluster(members, false);

async function install(host: Host): Promise<void> {
  await installDeb(host, deb);
  configure(host);
  await exec(host, 'sync --file-system /');
}

async function perform(verb: string, one: string, other: string): Promise<readonly string[]> {
  if (verb === 'enter') return lab.host(one).enterCommand();
  if (verb === 'root') return [lab.host(one).outside('')];
  if (verb === 'ns') return [lab.host(one).port.namespace];
  const action = {
    install: () => install(lab.host(one)),
    off: () => lab.powerOff(one),
    boot: () => lab.powerOn(one).then(() => untilBooted(lab.host(one))),
    cut: () => lab.cut(one, other),
    oneway: () => lab.cutOneWay(one, other),
    isolate: () => lab.isolate(one),
    heal: () => lab.heal(),
    async down() {
      await lab.stop().finally(() => {
        server.close(() => process.exit(0));
        rmSync(dirname(socket), { recursive: true });
      });
    },
  }[verb];
  if (!action) throw new Error(`unknown verb "${verb}"`);
  await action();
  return [];
}

const server = createServer({ allowHalfOpen: true }, async client => {
  client.on('error', console.error);
  const send = (reply: Reply) => client.end(JSON.stringify(reply));
  try {
    const [verb = '', one, other] = (await json(client.iterator({ destroyOnReturn: false }))) as string[];
    send({ lines: await perform(verb, `node-${one ?? ''}`, `node-${other ?? ''}`) });
  } catch (error) {
    send({ error: (error as Error).message });
  }
});

await Promise.all(lab.hosts.map(untilBooted));
await Promise.all(members.map(install));
await Promise.all(
  members.map(host => exec(host, 'systemctl enable --now --no-block node-agent; sync --file-system /')),
);
rmSync(socket, { force: true });
server.listen(socket, () => process.send?.('ready'));
