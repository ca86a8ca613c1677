// Signing in, discovery and the doctor with the real tailscaled, on hosts without systemd. The agents are only members.
import { sharedCluster } from '../../harness/rows/shared-cluster.ts';
import { missingForTailnet } from '../../harness/tailnet/tools.ts';
import { agentRows } from './agents.rows.ts';
import { type Devices, startDevices, untilWhole } from './devices.ts';
import { signInRows } from './sign-in.rows.ts';

const row = sharedCluster<Devices>({
  missing: missingForTailnet(),
  start: startDevices,
  settle: async devices => {
    await devices.spare.forget();
    await untilWhole(devices);
  },
});

signInRows(row);
agentRows(row);
