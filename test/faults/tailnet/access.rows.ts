// What a person's own computer may do with clusterctl and on the page. Tailscale says who she is.
import assert from 'node:assert/strict';
import { atHome } from '../../harness/cluster/cluster.ts';
import { askAs, until } from '../../harness/cluster/notebooks.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { grantAda, ipOf, pageOn, type Tailnet } from './start.ts';

async function assertExits(expected: number, host: Host, args: string): Promise<void> {
  const { exitCode, text } = await attempt(host, `clusterctl ${args}`);
  assert.equal(exitCode, expected, text);
}

const untilPageAnswers = (status: string, laptop: Host, ip: string) =>
  untilOutput(
    laptop,
    `curl -s -m 5 -o /dev/null -w '%{http_code}' http://${ip}:745/`,
    new RegExp(`^${status}\\n$`),
  );

export function accessRows(row: Row<Tailnet>): void {
  row(
    'a viewer can look, a person without a role cannot, and an empty list closes the port',
    async ({ a, laptop, undo, showsNo }) => {
      const ip = await ipOf(a);
      const shell = shellOn(laptop, '/root');
      await untilPageAnswers('200', laptop, ip);
      assert.match(await followDocs('tailscale status', shell), /node-a/);
      await followDocs('clusterctl cluster add lab atlas', shell, { values: { atlas: ip } });
      await followDocs('clusterctl cluster use NAME', shell, { values: { NAME: 'lab' } });
      assert.equal(await asRoot(laptop, 'clusterctl members -o name'), 'node-a\nnode-b\nnode-c\n');
      await assertExits(0, laptop, 'status');
      await assertExits(4, laptop, 'member drain node-b --reason test');
      await showsNo(a, 'member-drained');

      undo(() =>
        asRoot(a, 'for each in ada bob; do clusterctl user access grant $each viewer --account $each; done'),
      );
      await asRoot(a, 'clusterctl user access revoke ada');
      await untilPageAnswers('403', laptop, ip);
      await assertExits(4, laptop, `cluster add lab ${ip}`);
      await asRoot(a, 'clusterctl user access revoke bob');
      await untilPageAnswers('000', laptop, ip);
      await assertExits(3, laptop, `cluster add lab ${ip}`);
    },
  );

  row('a viewer can cancel her own job on the page, but no other', async ({ a, laptop, undo }) => {
    const submit = "sbatch --parsable -t 10 --mem=10 -D / -o /dev/null --wrap 'sleep 300'";
    const own = (await atHome(a, submit)).trim();
    const foreign = (await asRoot(a, submit)).trim();
    const page = await pageOn(laptop, undo);
    const jobs = `http://${await ipOf(a)}:745/#/jobs`;
    await page.goto(`${jobs}/${foreign}`);
    await page.locator('#why').waitFor();
    assert.equal(await page.getByRole('button', { name: /^Cancel/ }).count(), 0);
    assert.match(await askAs({ name: 'ada', page }, 'cancel', { id: foreign }), /^409 .*belongs to root/);
    await page.goto(`${jobs}/${own}`);
    await page.getByRole('button', { name: `Cancel job ${own}` }).click();
    await page.getByRole('button', { name: 'Confirm' }).click();
    await until(page, '#why', /was cancelled by (?!root)/);
    await untilOutput(a, 'squeue -h -o %i', new RegExp(`^${foreign}\\n$`));
  });

  row(
    'an operator drains with clusterctl and on the page, and the history names her',
    async ({ a, c, laptop, undo, shows }) => {
      const ip = await ipOf(a);
      await grantAda(a, undo, 'operator');
      undo(() => asRoot(a, 'clusterctl member resume node-b'));
      await asRoot(laptop, `clusterctl cluster add lab ${ip}; clusterctl member drain node-b --reason disk`);
      await shows(a, 'member-drained', { member: 'node-b', args: { reason: 'disk' } });
      await untilOutput(c, 'clusterctl events', /operator\.drain +node-b +ada drained/);
      await assertExits(4, laptop, 'member remove node-b --yes');

      const page = await pageOn(laptop, undo);
      await page.goto(`http://${ip}:745/#/machines/node-b`);
      await page.getByRole('button', { name: 'Resume' }).click();
      await page.getByRole('button', { name: 'Confirm' }).click();
      await page.getByRole('button', { name: 'Drain node-b' }).click();
      await page.getByLabel('Reason').fill('fan');
      await page.getByRole('button', { name: 'Confirm' }).click();
      await shows(a, 'member-drained', { member: 'node-b', args: { reason: 'fan' } });
      await page.goto(`http://${ip}:745/#/history`);
      for (const deed of ['resumed node-b', 'drained node-b: fan'])
        await until(page, '#history', `ada ${deed}`);
    },
  );

  row(
    "a program on a member does not get its owner's role, but her laptop does",
    async ({ a, b, c, laptop, undo }) => {
      const ip = await ipOf(c);
      await grantAda(a, undo, 'administrator');
      const me = `curl -s -H 'Content-Type: application/json' -d '{}' ${ip}:745/api/me`;
      await untilOutput(laptop, me, /"role":"administrator"/);
      const { name, role } = JSON.parse(await asRoot(b, me));
      assert.deepEqual([name, role], ['a user on node-b', 'viewer']);
      await asRoot(b, `clusterctl cluster add lab ${ip}`);
      undo(() => asRoot(b, 'clusterctl cluster remove lab'));
      await assertExits(4, b, 'member drain node-a --cluster lab');
    },
  );

  row(
    'a name, which a network could point anywhere, leads to the address and has no account',
    async ({ a, laptop }) => {
      const origin = `http://${await ipOf(a)}:745`;
      const curl = "curl -s -o /dev/null -w '%{http_code} %{redirect_url}' -H 'Host: other:745'";
      assert.equal(await asRoot(laptop, `${curl} ${origin}/`), `302 ${origin}/\n`);
      const post = "-H 'Content-Type: application/json' -d '{}'";
      assert.equal(await asRoot(laptop, `${curl} ${post} ${origin}/api/notebooks`), '403 \n');
    },
  );

  row(
    'an entry that names root starts nothing, and "user remove" ends the access',
    async ({ a, bobsLaptop, undo }) => {
      const page = await pageOn(bobsLaptop, undo);
      await page.goto(`http://${await ipOf(a)}:745/`);
      undo(() => asRoot(a, 'clusterctl user access grant bob viewer --account bob'));
      await asRoot(a, 'clusterctl user access grant bob viewer --account root');
      assert.match(await askAs({ name: 'bob', page }, 'start-notebook', { minutes: 5 }), /^403 .*not linked/);
      await asRoot(a, 'clusterctl user add eve; clusterctl user access grant bob viewer --account eve');
      await asRoot(a, 'clusterctl user remove eve --yes');
      const entries: { who: string }[] = await askJson(a, 'user access list');
      assert.deepEqual(
        entries.map(({ who }) => who),
        ['ada'],
      );
      await until(page, '#waiting', 'bob does not have access');
    },
  );
}
