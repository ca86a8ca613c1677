// Lists all integrations. The agent's settings, the `clusterctl doctor` checks and the member record are derived from this list.
import type { Definition } from './definition.ts';
import { k3s } from './k3s/definition.ts';
import { slurm } from './slurm/definition.ts';

export const definitions: readonly Definition[] = [
  slurm,
  k3s,
  { name: 'shares', create: async () => (await import('./shares/shares.ts')).sharesIntegration },
  { name: 'users', create: async context => (await import('./users/users.ts')).usersIntegration(context) },
  {
    name: 'home',
    create: async context =>
      (await import('./home/home.ts')).homeIntegration(
        context,
        (await import('./wanted-homes.ts')).wantedHomes,
      ),
  },
  {
    name: 'logins',
    create: async context => (await import('./logins/logins.ts')).loginsIntegration(context),
  },
  {
    name: 'backup',
    create: async context => (await import('./backup/backup.ts')).backupIntegration(context),
  },
  {
    name: 'notify',
    create: async context => (await import('./notify/notify.ts')).notifyIntegration(context),
  },
  {
    name: 'health',
    create: async context => (await import('./health/health.ts')).healthIntegration(context),
  },
  {
    name: 'packages',
    create: async context => (await import('./packages/packages.ts')).packagesIntegration(context),
  },
  {
    name: 'upgrade',
    create: async context => (await import('./upgrade/upgrade.ts')).upgradeIntegration(context),
  },
  {
    name: 'console',
    create: async context => (await import('./console/console.ts')).consoleIntegration(context),
  },
  // After the services, so that a removed member closes their ports before it deletes its firewall.
  {
    name: 'firewall',
    create: async context => (await import('./firewall/firewall.ts')).firewallIntegration(context),
  },
  { name: 'access', create: async () => (await import('./access/access.ts')).accessIntegration },
];
