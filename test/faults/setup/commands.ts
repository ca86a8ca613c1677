// What the rows of this area ask of commands and of apt.
import assert from 'node:assert/strict';
import { globSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../harness/cluster/observe.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { type Site, versionsOf } from '../../harness/release/site.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Tools } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';

type StandIn = Exclude<Parameters<Site['publish']>[1][number], string>;

/** Resolves with the output. */
export async function assertExits(expected: number, host: Host, script: string, token = /^/) {
  const { exitCode, text } = await attempt(host, script);
  assert.equal(exitCode, expected, text);
  assert.match(text, token);
  return text;
}

/** The mirror has hundreds of packages, so its index takes seconds. Stand-ins come from this small repository. */
export const standIns = 'stand-ins';

export const sourceLine = (site: Site, path: string) =>
  `deb [signed-by=/etc/apt/keyrings/site.gpg] ${site.url}/${path} trixie main\n`;

/** Offers packages until the row ends, so that no later upgrade finds them. */
export function offer({ site, undo }: { site: Site } & Pick<Tools, 'undo'>, debs: readonly StandIn[]): void {
  site.publish(standIns, debs);
  undo(() => {
    for (const { name } of debs)
      for (const file of globSync(join(site.folder, standIns, `pool/${name}_*`))) rmSync(file);
    site.publish(standIns, []);
  });
}

/** Installs packages as a machine's owner would, and purges them when the row ends. */
export async function installByHand(hosts: readonly Host[], names: string, undo: Tools['undo']) {
  const onAll = (script: string) => Promise.all(hosts.map(host => asRoot(host, script)));
  undo(() =>
    onAll(
      `apt-get -o DPkg::Lock::Timeout=60 purge --yes --allow-change-held-packages $(dpkg-query -Wf '\${Package} ' ${names} || true)`,
    ),
  );
  await onAll(`apt-get update; apt-get -o DPkg::Lock::Timeout=60 install --yes ${names}`);
}

export const untilVersions = (hosts: readonly Host[], name: string, expected: readonly string[]) =>
  waitFor(async () => String(await versionsOf(hosts, name)) === String(expected), {
    what: `${name} to have the versions ${expected}`,
    timeoutMs: 240_000,
    explain: async () => String(await versionsOf(hosts, name)),
  });

/** Waits until the latest upgrade is in this state, and each of its machines is at the step `done` or `failed`. */
export async function untilUpgrade(state: 'done' | 'failed', host: Host): Promise<void> {
  let seen = '';
  const hasEnded = async () => {
    const status = await askJson(host, 'upgrade status');
    seen = JSON.stringify(status);
    return status.state === state && status.members.every(({ step }: { step: string }) => step === state);
  };
  await waitFor(hasEnded, { what: `the upgrade to be ${state}`, timeoutMs: 300_000, explain: () => seen });
}

/** The plan of an upgrade, with each change as `NAME=VERSION`. */
export async function planOn(host: Host, flags = '') {
  const { changes, notes, rebooting } = await askJson(host, `upgrade --dry-run ${flags}`);
  const targets = changes.map(({ name, to }: { name: string; to: string }) => `${name}=${to}`);
  return { targets: [...new Set<string>(targets)].sort(), notes: notes.join('\n'), rebooting };
}

export const scheduleNow = `clusterctl upgrade --schedule "$(date '+%a %H:%M')" --yes`;
export const scheduleOff = 'clusterctl upgrade --schedule off --yes';
