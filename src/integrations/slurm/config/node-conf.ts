// Writes SLURM's configuration on each node, for slurmd, job steps and SLURM's commands. When another node becomes the controller,
// slurm.conf changes, and slurmd must reread it. SLURM's commands read the file every time they run.

import { basename, dirname } from 'node:path';
import { isGenerated, textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { pluginFor } from '../../../model/containers.ts';
import { isPath, storageInUse } from '../../../model/home.ts';
import { settingsIn } from '../../../model/slurm.ts';
import type { ClusterView } from '../../../model/view.ts';
import { pidOf, slurmd } from '../daemons/daemons.ts';
import { maskUnits } from '../daemons/packaged-units.ts';
import { files, folders, mungeKey } from '../names.ts';
import { controllerCandidates, ownNode } from '../plan/candidates.ts';
import { isCurrentRelease, releaseOf, versionOf } from '../plan/versions.ts';
import { keepApptainerConf } from './apptainer-conf.ts';
import { generate } from './generated-files.ts';
import { jobFiles, keepAdoption, namespaceFiles } from './job-files.ts';
import { keepLocalCommands } from './local-commands.ts';
import { keepOriginals } from './originals.ts';
import { allowsNamespaces, hasOwnOpenMode, slurmConfText } from './slurm-conf.ts';

/** Marker that stays at the end of slurm.conf until the agent has asked slurmd to reread the file. */
const unread = '# Not read by slurmd yet.\n';

/** The desired slurm.conf for this node. */
export function nodeConfText(view: ClusterView): string {
  const controllers = controllerCandidates(view).map(({ name, ip }) => ({ hostName: name, ip }));
  const settings = settingsIn(view);
  const [first] = controllers;
  const accounting = settings.accounting.enabled && first ? { accountingHost: first.ip } : {};
  const { clusterName } = view;
  return slurmConfText({
    clusterName,
    controllers,
    settings,
    hasScratch: hasLogins(view),
    hasNamespaces: hasNamespaces(view),
    confines: confines(view),
    hasPmix: isCurrentRelease(ownNode(view)),
    ...accounting,
  });
}

const hasLogins = (view: ClusterView, node = ownNode(view)) => node?.capabilities.includes('logins') === true;

/** Whether each job on the node gets its own /tmp and /dev/shm. Earlier releases of SLURM lack CloneNSScript. */
export const hasNamespaces = (view: ClusterView, node = ownNode(view)) =>
  hasLogins(view, node) && isCurrentRelease(node) && allowsNamespaces(settingsIn(view));

/** Whether this node limits jobs to the resources that they requested. */
export function confines(view: ClusterView): boolean {
  return ownNode(view)?.capabilities.includes('slurm-cgroups') === true;
}

/**
 * Writes the configuration files that are missing or outdated.
 * @param serves whether the first controller in slurm.conf is responding. If slurmd reads the file while that controller is down, slurmd
 * tries each controller in turn and stops accepting jobs for more than ten seconds (observed with 22.05)
 */
export async function keepNodeConf(host: Host, view: ClusterView, serves: boolean): Promise<void> {
  await maskUnits(host);
  await keepOriginals(host, view.secret(mungeKey.name));
  await ensureOperatorConf(host);
  const ips = view.nodes.map(({ ip }) => ip).filter(ip => /^[\d.]+$/.test(ip));
  // First write the files that slurm.conf refers to, because jobs fail without them.
  let isNew = false;
  const storage = storageInUse(view);
  const setup = {
    ips,
    device: host.interfaceWith(view.self.ip),
    confines: confines(view),
    plugin: await pluginOn(host, view),
    release: releaseOf(versionOf(ownNode(view))),
    hasNfs: storage !== 'none' && !isPath(storage),
    hasOwnOpenMode: hasOwnOpenMode(settingsIn(view)),
  };
  for (const file of [...jobFiles(setup), ...(hasNamespaces(view) ? namespaceFiles : [])])
    if (await generate(host, file)) isNew = true;
  if (!allowsNamespaces(settingsIn(view)) && (await isGenerated(host, files.namespaceConf)))
    await host.removeFile(files.namespaceConf);
  if (hasLogins(view)) {
    await keepAdoption(host, hasNamespaces(view) && confines(view));
    await keepApptainerConf(host, true);
    await keepLocalCommands(host, settingsIn(view).failoverSeconds);
  }
  const text = nodeConfText(view);
  const present = await textOrEmpty(host, files.slurmConf);
  if (!isNew && (present === text || (present === `${text}${unread}` && !serves))) return;
  const pid = await pidOf(host, slurmd);
  if (pid !== undefined) {
    // Write the file before sending the signal, because SLURM's commands read the file every time they run. If the agent crashes in
    // between, the trailing marker tells the next pass to send the signal.
    await host.writeFile(files.slurmConf, `${text}${unread}`, { mode: 0o644 });
    if (!serves) return;
    await host.signal(pid, 'SIGHUP');
  }
  await host.writeFile(files.slurmConf, text, { mode: 0o644 });
}

/** Undefined for a SLURM that is too old, and for an agent that runs from a checkout. */
async function pluginOn(host: Host, view: ClusterView): Promise<string | undefined> {
  const plugin = pluginFor(releaseOf(versionOf(ownNode(view))) ?? '');
  return (await host.listFolder(dirname(plugin))).includes(basename(plugin)) ? plugin : undefined;
}

/**
 * Creates local.conf, where an operator can add slurm.conf lines. The file must exist even if it sets nothing, because slurm.conf includes
 * it.
 */
async function ensureOperatorConf(host: Host): Promise<void> {
  if ((await host.readFile(files.operatorConf)) !== undefined) return;
  await host.ensureFolder(folders.conf, { mode: 0o755 });
  await host.writeFile(files.operatorConf, operatorConfText, { mode: 0o644 });
}

/** Deletes local.conf, unless an operator has changed it. */
export async function removeOperatorConf(host: Host): Promise<void> {
  if ((await textOrEmpty(host, files.operatorConf)) === operatorConfText)
    await host.removeFile(files.operatorConf);
}

const operatorConfText = `# Lines of slurm.conf(5) for this machine only. ClusterOS reads this file and never changes it. To change the settings
# of all machines, run "clusterctl config edit".
`;

/** The slurm.conf lines that the operator has added on this machine, without comments and blank lines. */
export async function operatorLines(host: Host): Promise<string> {
  const lines = (await textOrEmpty(host, files.operatorConf)).split('\n');
  return lines
    .filter(line => !/^\s*(#|$)/.test(line))
    .map(line => `${line}\n`)
    .join('');
}
