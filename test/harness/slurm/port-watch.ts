// Detects whether two members serve the same port at the same time. A host outside the cluster connects to the port on all members ten
// times a second, and records which members accept. If two members accept at the same time, their turns interleave.
import assert from 'node:assert/strict';
import { programsPath } from '../image/programs-disk.ts';
import type { Host } from '../lab/host.ts';
import { waitFor } from '../wait-for.ts';

interface Taken {
  readonly host: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** Begins to watch slurmctld's port on all members. Their firewalls must trust `bystander`. */
export async function watchControllers(bystander: Host, members: readonly Host[]) {
  const script = `${programsPath}/test/harness/fixtures/port-asker.ts`;
  const ips = members.map(({ ip }) => ip);
  const asker = await bystander.spawn([`${programsPath}/node_modules/.bin/node`, script, '6817', ...ips]);
  const turns = () => turnsOf(asker.stdout.map(line => JSON.parse(line)));
  const explain = () => [...turns(), ...asker.stderr].join('\n');
  await waitFor(() => turns().length > 0, { what: 'a controller to answer', timeoutMs: 60_000, explain });
  return {
    end: () => asker.kill('SIGKILL'),
    /** Fails unless exactly these hosts have served, one after the other. */
    async assertTurns(...hosts: readonly Host[]) {
      await waitFor(() => turns().length >= hosts.length, { what: 'the last controller to answer', explain });
      assert.deepEqual(
        turns(),
        hosts.map(({ ip }) => ip),
      );
    },
  };
}

/** Returns the address for each turn, in order. An address has another turn if a different address accepted a connection in between. */
export function turnsOf(taken: readonly Taken[]): readonly string[] {
  const inOrder = taken.toSorted((a, b) => a.toMs - b.toMs);
  return inOrder.map(({ host }) => host).filter((host, at, all) => host !== all[at - 1]);
}
