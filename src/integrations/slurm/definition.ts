// Declares the SLURM integration to the agent.

import { newProblem } from '../../model/problems/catalogue.ts';
import { messageOf } from '../../model/service-error.ts';
import type { Definition } from '../../reconcile/definition.ts';
import { slurmVersion } from './capabilities.ts';
import { mungeKey, service } from './names.ts';

export const slurm: Definition = {
  name: service,
  // The accounting uses the controller's munged, and reports no key.
  key: { ...mungeKey, roles: ['controller', 'worker'] },
  software: {
    aboutEnabled: '`auto` uses SLURM if it is installed.',
    notInstalled: newProblem('slurm-required'),
    prerequisites: ['munge'],
    version: slurmVersion,
    warnings: async host => {
      const { vulnerabilitiesOn } = await import('./vulnerabilities.ts');
      return await vulnerabilitiesOn(host).catch(error => [
        newProblem('vulnerabilities-unknown', { cause: messageOf(error) }),
      ]);
    },
  },
  flags: {
    accounting:
      'Enable job accounting when SLURM starts for the first time, or as soon as a machine has `slurmdbd` and MariaDB.',
    fifo: 'With `accounting`, let jobs start in the order of their submission, without fair share.',
  },
  copiedState: {
    role: 'controller',
    title: 'the SLURM queue',
    // Do not copy the heartbeat file, or files that slurmctld is still writing.
    rules: { excluded: name => name.endsWith('.new') || name === 'heartbeat', formerSuffix: '.old' },
  },
  create: async context =>
    (await import('./slurm.ts')).slurmIntegration({
      ...context,
      fencingFile: `${context.dataDir}/fencing.json`,
      takenFile: `${context.dataDir}/slurm-taken`,
      trialFile: `${context.dataDir}/slurm-trial`,
      startsAccounting: context.flag('accounting'),
      startsFifo: context.flag('fifo'),
    }),
};
