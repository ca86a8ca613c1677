// Creates the integrations that the agent runs. To add an integration, add it to the list in `allIntegrations`.
import { dirname, join } from 'node:path';
import type { Logger } from 'pino';
import { accessIntegration } from '../../integrations/access/access.ts';
import type { Counterparts } from '../../integrations/counterparts.ts';
import { homeIntegration } from '../../integrations/home/home.ts';
import { realHost } from '../../integrations/host.ts';
import type { Integration } from '../../integrations/integration.ts';
import { kubeClient } from '../../integrations/k3s/api/kube-client.ts';
import { k3sIntegration } from '../../integrations/k3s/k3s.ts';
import { retryWithBackoff } from '../../integrations/reconciler.ts';
import { copiedState } from '../../integrations/slurm/names.ts';
import { slurmIntegration } from '../../integrations/slurm/slurm.ts';
import { usersIntegration } from '../../integrations/users/users.ts';
import type { AdminContext } from '../admin/handler.ts';
import { saveRecords } from '../admin/services.ts';
import type { Config } from '../config.ts';
import { StateCopies } from '../replication/state-copies.ts';
import { StateLink } from '../replication/state-link.ts';
import type { Environment } from '../runtime/environment.ts';
import { usageError } from '../start-error.ts';

/** The parts of the agent that integrations use. */
interface AgentParts {
  readonly copies: StateCopies;
  readonly wallMs: () => number;
  /** Resolves when the agent has started. */
  readonly admin: Promise<AdminContext>;
}

function allIntegrations({ values }: Config, { copies, wallMs, admin }: AgentParts): Integration[] {
  const { dataDir } = values;
  const counterparts = (service: string): Counterparts => ({
    ask: async (peer, question) => (await admin).peers.counterpart(peer, service, question),
  });
  return [
    slurmIntegration({
      fencingFile: join(dataDir, 'fencing.json'),
      takenFile: join(dataDir, 'slurm-taken'),
      retry: retryWithBackoff,
      copies,
      record: async records => saveRecords(await admin, 'slurm', records),
      startsAccounting: values['integrations.slurm.accounting'],
      counterparts: counterparts('slurm'),
    }),
    k3sIntegration({
      fencingFile: join(dataDir, 'fencing-k3s.json'),
      markFile: join(dataDir, 'k3s.json'),
      retry: retryWithBackoff,
      kube: kubeClient(),
      wallMs,
      counterparts: counterparts('k3s'),
    }),
    // Do not store this list in the data folder. An installation from a USB stick copies the accounts but not the data folder, and
    // ClusterOS needs the list to manage the copied accounts.
    usersIntegration(join(dirname(values.clusterKey), 'accounts.json')),
    homeIntegration({ fencingFile: join(dataDir, 'fencing-home.json'), retry: retryWithBackoff }),
    accessIntegration,
  ];
}

/** Returns the integrations that are not disabled. @throws StartError if a required integration is not installed */
export async function enabledIntegrations(config: Config, parts: AgentParts): Promise<Integration[]> {
  const integrations: Integration[] = [];
  for (const integration of allIntegrations(config, parts)) {
    const enabled = config.values[`integrations.${integration.name as 'slurm' | 'k3s'}.enabled`];
    if (enabled === true) await requireInstalled(integration);
    if (enabled !== false) integrations.push(integration);
  }
  return integrations;
}

const missingTexts: Readonly<Record<string, string>> = {
  slurm:
    'integrations.slurm.enabled is true, but slurmctld and slurmd are not installed: ' +
    'run "apt-get install slurm-wlm munge", or change the setting to auto',
  k3s:
    'integrations.k3s.enabled is true, but no usable k3s binary was found: ' +
    'copy the k3s binary to /usr/local/bin, or change the setting to auto',
};

/** @throws StartError if the settings require an integration whose programs are not installed */
async function requireInstalled({ name, capabilities }: Integration): Promise<void> {
  const found = await capabilities(realHost());
  if (!found.some(capability => capability.startsWith(`${name}-`)))
    throw usageError(missingTexts[name] ?? `${name} is not installed`);
}

interface CopyParts {
  /** Resolves when the agent has started. */
  readonly admin: Promise<AdminContext>;
  readonly log: Logger;
  readonly clocks: Pick<Environment, 'nowMs' | 'wallMs' | 'setTimer'>;
}

/** Opens this node's copy of the SLURM controller's state folder. */
export function openCopies(dataDir: string, { admin, log, clocks }: CopyParts): Promise<StateCopies> {
  return StateCopies.open({
    ...copiedState,
    ...clocks,
    folder: join(dataDir, 'copies', 'slurm-controller'),
    link: peer =>
      new StateLink(
        admin.then(({ peers }) => peers.connect(peer)),
        clocks.setTimer,
      ),
    describe: async peer => (await admin).peers.describeCopy(peer),
    onProblem: why =>
      log.warn({ event: 'copy.failed' }, `the local copy of the SLURM queue is out of date: ${why}`),
  });
}
