// Lists all integrations. The agent's settings, the `clusterctl doctor` checks and the member record are derived from this list.

import { k3s } from '../integrations/k3s/definition.ts';
import { slurm } from '../integrations/slurm/definition.ts';
import type { Definition } from '../reconcile/definition.ts';

export const definitions: readonly Definition[] = [
  slurm,
  k3s,
  { name: 'shares', create: async () => (await import('../controllers/shares/shares.ts')).sharesIntegration },
  {
    name: 'users',
    create: async context => (await import('../controllers/users/users.ts')).usersIntegration(context),
  },
  {
    name: 'home',
    create: async context =>
      (await import('../controllers/homes/homes.ts')).homeIntegration(
        context,
        (await import('../controllers/homes/wanted-homes.ts')).wantedHomes,
      ),
  },
  {
    name: 'logins',
    create: async context => (await import('../controllers/logins/logins.ts')).loginsIntegration(context),
  },
  {
    name: 'backup',
    create: async context => (await import('../controllers/backups/backups.ts')).backupIntegration(context),
  },
  {
    name: 'notify',
    create: async context =>
      (await import('../controllers/notifications/notifications.ts')).notifyIntegration(context),
  },
  {
    name: 'health',
    create: async context => (await import('../controllers/health/health.ts')).healthIntegration(context),
  },
  {
    name: 'packages',
    create: async context =>
      (await import('../controllers/packages/packages.ts')).packagesIntegration(context),
  },
  {
    name: 'upgrade',
    create: async context => (await import('../operations/upgrade/upgrade.ts')).upgradeIntegration(context),
  },
  {
    name: 'console',
    create: async context => (await import('../controllers/console/console.ts')).consoleIntegration(context),
  },
  // After the services, so that a removed member closes their ports before it deletes its firewall.
  {
    name: 'firewall',
    create: async context =>
      (await import('../controllers/firewall/firewall.ts')).firewallIntegration(context),
  },
  { name: 'access', create: async () => (await import('../controllers/access/access.ts')).accessIntegration },
];
