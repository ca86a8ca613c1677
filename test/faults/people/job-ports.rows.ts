// ada reaches the servers in her jobs from her laptop, by what `job show` prints.
import assert from 'node:assert/strict';
import { assertUsable } from '../../harness/cluster/browser.ts';
import { controllerOf } from '../../harness/cluster/cluster.ts';
import { askAs, openLaptop, until } from '../../harness/cluster/notebooks.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { allowNetwork, type Researchers } from '../../harness/cluster/researchers.ts';
import { openedIn, sshLineIn, startTunnel } from '../../harness/cluster/tunnels.ts';
import { firstJobs, serverHeadings } from '../../harness/first-jobs.ts';
import { replaced } from '../../harness/guide.ts';
import { asRoot } from '../../harness/journey.ts';
import { stoppedAgent } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';

/** Follows a section of her guide, and resolves with the job and with what `job show` prints once TensorBoard listens. */
async function startAsInGuide({ a, outside, submit }: Researchers, heading: string) {
  const { script } = firstJobs.find(each => each.heading === heading) ?? assert.fail(heading);
  const [sbatch = '', show = ''] = script.split('\n');
  const id = await submit(sbatch);
  const text = await untilOutput(
    outside,
    `ssh ada@${a.ip} '${replaced(show, { ID: id })}'`,
    /^Port \d+ .*\(tensorboard\)/m,
  );
  return { id, text: text.slice(text.search(/^Port /m)) };
}

const servers = `mkdir /tmp/site; hostname >/tmp/site/index.html; port=7000
for address in 127.0.0.1 ::1 0.0.0.0 :: $(hostname); do
  port=$((port + 1)); python3 -m http.server -d /tmp/site -b $address $port &
done
wait`;

export function jobPortRows(row: Row<Researchers>): void {
  row('she opens her own TensorBoard through SSH, and a shared one by its link', async lab => {
    const { a, outside, undo } = lab;
    await allowNetwork(a, undo, `${outside.ip}/32`);
    const log =
      'from tensorboard.summary import Writer; w = Writer("runs/a"); w.add_scalar("loss", 1, 0); w.close()';
    await lab.ada(`uv run -q --with tensorboard python -c '${log}'`);
    const [own, shared] = await Promise.all(serverHeadings.map(heading => startAsInGuide(lab, heading)));
    assert.ok(own && shared);
    await lab.untilJob(own.id, { ports: /"port":6006,.*"isPrivate":true/ });
    await lab.untilJob(shared.id, { ports: /"port":24006,[^}]*"isShared":true/ });
    assert.match(openedIn(shared.text), /^http:\/\/100\.64\.0\.\d:24006\/$/);
    assert.match(await asRoot(outside, `curl -fsS ${openedIn(shared.text)}data/runs`), /"a"/);
    await startTunnel(outside, own.text);
    await using laptop = await openLaptop(lab);
    await until((await laptop.visit('ada', openedIn(own.text))).page, 'scalar-card', 'loss');
    const { page } = await laptop.signIn('ada');
    await page.goto(`http://${a.ip}:745/#/jobs/${own.id}`);
    await until(page, '.ports code', sshLineIn(own.text));
    await assertUsable(page);
    assert.match(await askAs(await laptop.signIn('bob'), 'job', { id: own.id }), /"ports":null/);
    assert.equal((await lab.askAs('bob', `job show ${own.id}`)).ports, null);
  });

  row('the lines work for every address on each machine, and a silent machine is unknown', async lab => {
    const { a, b, c, outside, inject, untilJob } = lab;
    const id = await lab.submit(`cat >serve.sh <<'END'\n${servers}\nEND
sbatch -t 20 -w node-b,node-c --mem 300 --wrap 'srun bash serve.sh'`);
    const text = await untilOutput(
      outside,
      `ssh ada@${a.ip} clusterctl job show ${id}`,
      /(^Port 700\d .*?){10}/ms,
    );
    // srun listens too, but does not count.
    const { others, unknownOn } = (await untilJob(id, {})).ports;
    assert.deepEqual([others, unknownOn], [0, []]);
    for (const block of text.split(/^(?=Port )/m).slice(1)) {
      await startTunnel(outside, block);
      assert.equal(await asRoot(outside, `curl -fsS ${openedIn(block)}`), `${/node-./.exec(block)}\n`, block);
    }
    const [silent, other] = (await controllerOf(lab.lab)) === c ? [b, c] : [c, b];
    await inject(stoppedAgent(silent));
    await untilJob(id, {
      ports: new RegExp(`"node":"${other.name}","port":7001.*"unknownOn":\\["${silent.name}"\\]`),
    });
  });
}
