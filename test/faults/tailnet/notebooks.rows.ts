// Notebooks, a job's ports and an editor, from the laptops of two people whom Tailscale identifies.
import assert from 'node:assert/strict';
import {
  asPerson,
  lureTheBrowser,
  misuseThePage,
  startBoth,
  until,
} from '../../harness/cluster/notebooks.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { installUv } from '../../harness/cluster/people.ts';
import { openedIn, startTunnel, useEditor } from '../../harness/cluster/tunnels.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { ipOf, pageOn, type Tailnet } from './start.ts';

export function notebookRows(row: Row<Tailnet>): void {
  row(
    'two people start notebooks on one machine, and bob gets nothing of hers',
    async ({ a, laptop, bobsLaptop, said, undo }) => {
      const [, address = ''] = /Web page: +(\S+)/.exec(said.welcome) ?? assert.fail(said.welcome);
      assert.equal(await asPerson(a, 'ada', 'clusterctl user sign-in'), `${address}/\n`);
      await installUv([a], a, '127.0.0.1');
      const open = async (name: string, device: Host) => {
        const page = await pageOn(device, undo);
        await page.goto(address);
        await until(page, '#me', name);
        return { name, page };
      };
      const scene = await startBoth(a, await open('ada', laptop), await open('bob', bobsLaptop));
      await lureTheBrowser(scene);
      await misuseThePage(scene);
    },
  );

  row(
    'her laptop opens a private port by its link, and a port on localhost through SSH',
    async ({ a, laptop, undo }) => {
      const ip = await ipOf(a);
      const serve = 'python3 -m http.server 7001 & python3 -m http.server -b 127.0.0.1 7002';
      const submit = `mkdir -p site; cd site; echo results >index.html; sbatch --parsable -t 20 --mem 100 -w node-a --wrap '${serve}'`;
      const id = (await asPerson(a, 'ada', submit)).trim();
      const text = await untilOutput(
        laptop,
        `ssh ada@${ip} clusterctl job show ${id}`,
        /^Port 7001 .*^Port 7002 /ms,
      );
      const [, open = '', local = ''] = text.split(/^(?=Port )/m);
      assert.equal(openedIn(open), `http://${ip}:7001/`);
      await startTunnel(laptop, local);
      const page = await pageOn(laptop, undo);
      for (const block of [open, local]) {
        await page.goto(openedIn(block));
        await until(page, 'body', 'results');
      }
      await page.goto(`http://${ip}:745/#/jobs/${id}`);
      await until(page, '.ports a', openedIn(open));
    },
  );

  row('an editor works, and its sshd is not among the ports', async ({ a, laptop }) =>
    useEditor(laptop, { ip: await ipOf(a) }, 'ada'),
  );
}
