// Lists all integrations and controllers. The agent's settings, the `clusterctl doctor` checks and the member record are derived from this list.

import { k3s } from '../integrations/k3s/definition.ts';
import { slurm } from '../integrations/slurm/definition.ts';
import type { Definition } from '../reconcile/definition.ts';

export const definitions: readonly Definition[] = [
  slurm,
  k3s,
  { name: 'shares', create: async () => (await import('../controllers/shares/shares.ts')).sharesController },
  {
    name: 'users',
    create: async context => (await import('../controllers/users/users.ts')).usersController(context),
  },
  // Before the homes, so that a removed member has unmounted everything when they delete the fixed address.
  {
    name: 'data',
    needsNetwork: true,
    create: async context => (await import('../controllers/data/data.ts')).dataController(context),
  },
  {
    name: 'home',
    needsNetwork: true,
    flags: { replicated: 'Replicate the home folders of a new cluster from the start.' },
    create: async context => (await import('../controllers/homes/homes.ts')).homesController(context),
  },
  {
    name: 'logins',
    needsNetwork: true,
    create: async context => (await import('../controllers/logins/logins.ts')).loginsController(context),
  },
  {
    name: 'namespaces',
    needsNetwork: true,
    create: async context =>
      (await import('../controllers/namespaces/namespaces.ts')).namespacesController(context),
  },
  {
    name: 'backup',
    create: async context => (await import('../controllers/backups/backups.ts')).backupsController(context),
  },
  {
    name: 'notify',
    needsNoSystemd: true,
    create: async context =>
      (await import('../controllers/notifications/notifications.ts')).notificationsController(context),
  },
  {
    name: 'health',
    needsNetwork: true,
    create: async context => (await import('../controllers/health/health.ts')).healthController(context),
  },
  {
    name: 'sites',
    needsNoSystemd: true,
    create: async context => (await import('../controllers/sites/sites.ts')).sitesController(context),
  },
  {
    name: 'tailnet',
    needsNoSystemd: true,
    create: async context => (await import('../controllers/tailnet/tailnet.ts')).tailnetController(context),
  },
  {
    name: 'packages',
    flags: { mpi: 'Put Open MPI on the package list of a cluster that has no list yet.' },
    create: async context =>
      (await import('../controllers/packages/packages.ts')).packagesController(context),
  },
  {
    name: 'upgrade',
    needsNetwork: true,
    create: async context => (await import('../operations/upgrade/upgrade.ts')).upgradeController(context),
  },
  {
    name: 'console',
    create: async context => (await import('../controllers/console/console.ts')).consoleController(context),
  },
  {
    name: 'fence',
    needsNetwork: true,
    create: async context => (await import('../controllers/fence/fence.ts')).fenceController(context),
  },
  // After the services, so that a removed member closes their ports before it deletes its firewall.
  {
    name: 'firewall',
    needsNetwork: true,
    create: async context =>
      (await import('../controllers/firewall/firewall.ts')).firewallController(context),
  },
  {
    name: 'reboot',
    create: async context => (await import('../operations/reboot/member.ts')).rebootController(context),
  },
  {
    name: 'members',
    create: async () => (await import('../controllers/members/members.ts')).membersController,
  },
  { name: 'access', create: async () => (await import('../controllers/access/access.ts')).accessController },
];
