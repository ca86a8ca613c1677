// The faults of a tailnet that several rows use.
import type { Fault } from '../rows/faults.ts';
import type { ControlServer } from './control-server.ts';

export const controlServerCrash = (control: ControlServer): Fault => ({
  name: 'a crash of the control server',
  cause: () => control.kill(),
  hasHappened: () =>
    control.nodes().then(
      () => false,
      () => true,
    ),
  cure: () => control.start(),
});
