// Finds the settings that are valid, but can have no effect in this cluster. Pure.
import { isPersonal } from './access.ts';
import type { ClusterConfig } from './config.ts';
import { defaultSettings as k3sDefaults } from './k3s.ts';
import { fifoLine } from './slurm.ts';

export interface Circumstances {
  readonly hasTailnet: boolean;
  readonly hasSudo: boolean;
  readonly hasK3s: boolean;
}

function idleSettings(
  { users, projects, home, slurm, access, pageNetworks, k3s, packages }: ClusterConfig,
  has: Circumstances,
): string[] {
  const isListed = (name: string) => packages.some(each => each.name === name);
  const forAccounting = 'without accounting: see "Turn on accounting" in slurm.md';
  const ofUsers = users.flatMap(({ name, shares, maxJobs, maxCores, maxGpus, groups }) => [
    ...Object.entries({ shares, maxJobs, maxCores, maxGpus })
      .filter(([, value]) => value !== undefined && !slurm.accounting.enabled)
      .map(([key, value]) => `${key} ${value} of ${name} has no effect ${forAccounting}`),
    ...(shares !== undefined && slurm.extra.includes(fifoLine)
      ? [
          `shares ${shares} of ${name} has no effect without fair share: remove ${fifoLine} from the SLURM settings`,
        ]
      : []),
    ...(groups.includes('sudo') && !has.hasSudo && !isListed('sudo')
      ? [`${name} cannot use sudo, which is not installed: run "clusterctl package add sudo"`]
      : []),
  ]);
  const ofAccess = (has.hasTailnet ? [] : access).map(
    ({ who, role }) =>
      `${who} cannot connect as ${role}, because only Tailscale can identify people, and the cluster does not use it`,
  );
  const ofAccounts = access
    .filter(each => each.account !== undefined && !isPersonal(each))
    .map(
      ({ who, account }) => `the account ${account} of ${who} has no effect: grant it to one person's login`,
    );
  const ofNetworks = (has.hasTailnet ? pageNetworks : [])
    .filter(network => !/^(100\.|fd7a:|0\.0\.0\.0\/0)/.test(network))
    .map(
      network =>
        `${network} cannot reach the page, which is only on the tailnet: allow 100.64.0.0/10 instead`,
    );
  const ofK3s = Object.entries(has.hasK3s || isListed('clusteros-k3s') ? {} : k3s)
    .filter(([key, value]) => JSON.stringify(value) !== JSON.stringify(Reflect.get(k3sDefaults, key)))
    .map(([key]) => `the Kubernetes setting ${key} has no effect until you run "clusterctl k3s enable"`);
  const ofQuotas = (home.storage === 'replicated' ? [] : [...users, ...projects])
    .filter(({ quota }) => quota !== undefined)
    .map(
      ({ name, quota }) =>
        `the quota ${quota} of ${name} has no effect, because only replicated folders have quotas`,
    );
  return [...ofUsers, ...ofQuotas, ...ofAccess, ...ofAccounts, ...ofNetworks, ...ofK3s];
}

/** Names each setting that a change adds in vain, or deprives of its effect, with the reason and the fix. */
export function idleAfter(before: ClusterConfig, after: ClusterConfig, has: Circumstances): string[] {
  const known = idleSettings(before, has);
  return idleSettings(after, has).filter(text => !known.includes(text));
}
