// Diagnoses this machine. Stops at the first failure, because each check depends on the earlier ones. The checks change nothing and work
// without a running agent.

import type { AdminClient } from '../../api/admin-client.ts';
import { AdminError } from '../../api/admin-client.ts';
import { askHealth } from '../../api/health.ts';
import { hasSystemd } from '../../host/systemd.ts';
import { addressOf } from '../address.ts';
import { peerPort } from '../limits.ts';
import { definitions } from '../registry.ts';
import { agentFinding, leaderFinding, peersFinding, portFinding, serviceFindings } from './cluster-checks.ts';
import { type Finding, note } from './finding.ts';
import {
  clockFinding,
  dnsFinding,
  keyFinding,
  linkFinding,
  type MachineInputs,
  tailnetFindings,
  tailnetStage,
} from './machine-checks.ts';

/** Yields a finding for each check, and stops after the first failed check. */
export async function* diagnose(
  machine: MachineInputs,
  agent: Pick<AdminClient, 'getStatus' | 'getHealth'>,
): AsyncGenerator<Finding> {
  for await (const finding of walk(machine, agent)) {
    yield finding;
    if (finding.state === 'broken') return;
  }
}

async function* walk(
  machine: MachineInputs,
  agent: Pick<AdminClient, 'getStatus' | 'getHealth'>,
): AsyncGenerator<Finding> {
  yield await clockFinding(machine);
  yield await linkFinding(machine);
  const stage = await tailnetStage(machine);
  yield await dnsFinding(machine, stage);
  yield* tailnetFindings(machine, stage);
  yield await keyFinding(machine);
  try {
    const status = await agent.getStatus();
    yield agentFinding(status);
    yield await portFinding(machine.host, status.address, true);
    const health = await askHealth(agent);
    yield peersFinding(status, health.members);
    yield leaderFinding(health);
    if (!(await hasSystemd(machine.host)))
      yield note(
        'systemd',
        'this machine does not run systemd, so it joins without users, firewall, SLURM or Kubernetes',
        'boot it with systemd',
      );
    for (const definition of definitions) yield* serviceFindings(machine.host, definition, health);
  } catch (error) {
    if (!(error instanceof AdminError)) throw error;
    // The agent cannot start if another program is using its port, so check the port first. Skip this check if the agent is hung, because
    // the agent itself then holds the port.
    const ip = machine.bindIsSet ? undefined : stage?.addresses[0];
    if (error.reason === 'no-agent')
      yield await portFinding(machine.host, ip ? addressOf(ip, peerPort) : machine.bind, false);
    yield agentFinding(error);
  }
}
