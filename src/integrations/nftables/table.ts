// Installs the nftables table, notices when it is changed or deleted, and has systemd load it again at boot.

import { isMissing } from '../../host/child-process.ts';
import { confMark, isGenerated, textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { runChecked, succeeds } from '../../host/run-checked.ts';
import { systemctl } from '../../host/systemd.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { ServiceError, unexpected } from '../../model/service-error.ts';
import { table } from './ruleset.ts';
import { storageInputChain } from './storage-rules.ts';

const unit = 'clusteros-firewall.service';
const unitFile = `/etc/systemd/system/${unit}`;
const rulesFile = '/etc/clusteros/firewall.nft';

/** Containers and users start at boot, long before the agent has its tailnet address. nftables.service deletes all tables when it starts. */
const unitText = `${confMark}
[Unit]
Description=Firewall of ClusterOS
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target
After=local-fs.target nftables.service
PartOf=nftables.service
ReloadPropagatedFrom=nftables.service
ConditionPathExists=${rulesFile}

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=nft --file ${rulesFile}
ExecReload=nft --file ${rulesFile}

[Install]
WantedBy=sysinit.target
`;

const nft = (host: Host, args: readonly string[], input = '') =>
  host.run('nft', args, { timeoutMs: commandTimeoutMs, input });

/** Whether the kernel has the rules for the replicated storage. */
export const guardsStorage = async (host: Host): Promise<boolean> =>
  await succeeds(host, 'nft', ['list', 'chain', table, storageInputChain], { timeoutMs: commandTimeoutMs });

/** Whether the kernel has the rules for the data folder at this port. */
export async function guardsPort(host: Host, port: number): Promise<boolean> {
  const { stdout } = await nft(host, ['--numeric', 'list', 'chain', table, storageInputChain]);
  return new RegExp(`dport \\{[^}]* ${port}\\b`).test(stdout);
}

export class Table {
  readonly #name: string;
  /** The script that was last loaded, and the table as the kernel listed it afterwards. */
  #loaded = { script: '', listing: '' };
  #isEnabled = false;

  constructor(name = table) {
    this.#name = name;
  }

  /** Loads `script` unless the kernel already has exactly this table. @throws ServiceError `firewall-off` */
  async keep(host: Host, script: string): Promise<void> {
    const list = () => nft(host, ['list', 'table', this.#name]);
    if (script === this.#loaded.script && (await list()).stdout === this.#loaded.listing) return;
    const loading = await nft(host, ['--file', '-'], script);
    const outcome = loading.exitCode === 0 ? await list() : loading;
    const { stdout, stderr } = outcome;
    if (outcome.exitCode === 0) {
      this.#loaded = { script, listing: stdout };
      return;
    }
    const output = stderr.split('\n')[0]?.replace(/^.*Error: /, '') ?? '';
    throw new ServiceError(
      isMissing(outcome) ? newProblem('nft-missing') : newProblem('firewall-off', { output }),
    );
  }

  /** Saves `script` for the next boot. */
  async save(host: Host, script: string): Promise<void> {
    if ((await textOf(host, rulesFile)) !== script) await host.writeFile(rulesFile, script, { mode: 0o600 });
    if (this.#isEnabled) return;
    const link = `/etc/systemd/system/sysinit.target.wants/${unit}`;
    if ((await textOf(host, link)) !== unitText) {
      await host.writeFile(unitFile, unitText, { mode: 0o644 });
      await systemctl(host, 'enable', '--now', unit);
    }
    this.#isEnabled = true;
  }
}

/** Deletes the table, its saved copy and the unit. @throws ServiceError */
export async function removeTable(host: Host): Promise<void> {
  if (await isGenerated(host, unitFile)) {
    await systemctl(host, 'disable', '--now', unit);
    await host.removeFile(unitFile);
  }
  await host.removeFile(rulesFile);
  await deleteTable(host, table);
}

/** @throws ServiceError */
export async function deleteTable(host: Host, name: string): Promise<void> {
  // Declaring the table first makes the deletion succeed even if the table does not exist.
  await runChecked(host, 'nft', ['--file', '-'], {
    timeoutMs: commandTimeoutMs,
    input: `table ${name}\ndelete table ${name}\n`,
    isHarmless: isMissing,
    explain: ({ stderr }) => unexpected(`cannot delete the nftables table "${name}": ${stderr}`),
  });
}
