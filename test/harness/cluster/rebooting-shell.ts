// Runs documented commands that include `reboot`, which a lab host cannot do by itself.

import { exec } from '../exec.ts';
import { type Shell, shellOn } from '../guide.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { untilOutput } from './observe.ts';

export const rebootingShell =
  (lab: Lab, host: Host): Shell =>
  async line => {
    if (line !== 'reboot')
      return await shellOn(host, '/root')(`export DEBIAN_FRONTEND=noninteractive; ${line}`);
    await exec(host, 'sync');
    await lab.powerOff(host.name);
    await lab.powerOn(host.name);
    await untilOutput(host, 'clusterctl wait --for leader && echo up', /^up/m);
    return { exitCode: 0, stdout: '', stderr: '' };
  };
