// Makes a later version of ClusterOS from this checkout, by the rules in docs/compatibility.md.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { clusterVersionMax } from '../../../src/model/state/cluster-state.ts';

const root = join(import.meta.dirname, '../../..');
export const nextClusterVersion = clusterVersionMax + 1;

type Edit = readonly [file: string, after: string, added: string];

/** A new log command, which the leader proposes without looking at the version, and a new field in the member record. */
const edits: readonly Edit[] = [
  ['model/state/cluster-state.ts', 'export const clusterVersionMax =', '1 +'],
  ['model/state/command.ts', 'const commands = {', "'set-banner': z.object({ banner: text }),"],
  [
    'model/state/apply-command.ts',
    'switch (command.kind) {',
    "case 'set-banner': return { banner: command.banner };",
  ],
  ['model/state/versions.ts', 'switch (command.kind) {', `case 'set-banner': return ${nextClusterVersion};`],
  [
    'agent/commands/start.ts',
    'recordHistory(agent);',
    "setInterval(async () => agent.consensus.leads && !agent.state.banner && log.info({ event: 'banner.' + ((await agent.consensus.decide({ kind: 'set-banner', banner: 'hello' })) ?? 'set') }), 1000);",
  ],
  ['membership/claim-codec.ts', 'const claimShape = z.object({', 'rack: count.optional(),'],
  ['membership/claim-codec.ts', 'claimText(claim: Claim): string {', 'claim = { ...claim, rack: 7 };'],
];

/** Every member of the later version reports a role in this new state. */
export const newReportState: readonly Edit[] = [
  ['model/report.ts', 'const reportStates = [', "'warming',"],
  ['../proto/clusteros/v1/types.proto', 'REPORT_STATE_UNSPECIFIED = 0;', 'REPORT_STATE_WARMING = 99;'],
  [
    'agent/loops/service-reconciler.ts',
    'this.#reports.set(group, reports);',
    "this.#reports.set('oven', [{ service: 'oven', role: 'oven', token: 0, state: 'warming', step: '', detail: '' }]);",
  ],
];

/** Copies what a build needs to `folder`. */
export function copyCheckout(folder: string): void {
  for (const name of [
    'bin',
    'src',
    'proto',
    'deploy',
    'docs',
    'examples',
    'package.json',
    'CHANGELOG.md',
    'SECURITY.md',
  ])
    cpSync(join(root, name), join(folder, name), { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
}

/** Writes a checkout of the later version to `folder`. */
export function writeNextVersion(folder: string, more: readonly Edit[] = []): void {
  copyCheckout(folder);
  for (const [file, after, added] of [...edits, ...more]) {
    const path = join(folder, 'src', file);
    const text = readFileSync(path, 'utf8');
    assert.ok(text.includes(after), `src/${file} no longer contains: ${after}`);
    writeFileSync(path, text.replace(after, `${after} ${added}`));
  }
}
