// Checks the Tailscale that a machine has already. Changes nothing.
import { hostOf } from '../agent/address.ts';
import type { Host } from '../host/host.ts';
import { grantsFor } from '../integrations/tailscale/grants.ts';
import type { Prefs, Status } from '../integrations/tailscale/schemas.ts';
import { stageOf } from '../integrations/tailscale/stage.ts';
import { expiryProblem, shieldsProblem, sshProblem } from '../integrations/tailscale/warnings.ts';
import type { Problem } from '../model/problems/catalogue.ts';
import { newProblem, wordsOf } from '../model/problems/catalogue.ts';
import type { Finding } from './checks.ts';

function here(problem: Problem | undefined, isWarning: boolean): Finding | undefined {
  if (!problem) return undefined;
  const { text, fix } = wordsOf(problem);
  return { why: `on this machine, ${text.replace(/^its /, 'the ')}`, fix, isWarning };
}

/** @param nowMs milliseconds since the Unix epoch */
export function tailnetFindings(status: Status, prefs: Prefs, nowMs: number): readonly Finding[] {
  const { BackendState, Self, TUN } = status;
  // Signing in would change the settings of somebody's own Tailscale.
  if (BackendState === 'Stopped' || (BackendState === 'NeedsLogin' && Self?.Expired))
    return [
      { why: 'Tailscale is switched off on this machine, or its key has expired', fix: 'run "tailscale up"' },
    ];
  const isOn = BackendState === 'Running';
  const { text: why, fix } = stageOf(status, new Set());
  const found: readonly (Finding | false | undefined)[] = [
    isOn && !TUN && { why, fix },
    here(shieldsProblem(prefs), false),
    here(sshProblem(prefs), true),
    isOn && here(expiryProblem(Self, nowMs), true),
    isOn &&
      Self?.Tags.length === 0 && {
        why: "this machine stays its owner's on the tailnet, so the cluster's users can reach from here what the owner can",
        fix: 'if that is too much, see "Machines without the tag" in security.md',
        isWarning: true,
      },
  ];
  return found.flatMap(each => each || []);
}

/** The snap keeps its socket elsewhere, and has none of the units that the agent waits for. */
export async function snapFindings(host: Host): Promise<readonly Finding[]> {
  if (!(await host.listFolder('/var/snap')).includes('tailscale') || (await host.which('tailscaled')))
    return [];
  const fix =
    'run "snap remove tailscale", install the package from tailscale.com/download, and run "tailscale up"';
  return [{ why: 'Tailscale is installed as a snap, which ClusterOS cannot use', fix }];
}

/** Tries for some seconds to find a direct path to a member. @param peer its HOST:PORT */
export async function relayFindings(host: Host, peer: string): Promise<readonly Finding[]> {
  const ip = hostOf(peer);
  const { exitCode, stdout } = await host.run('tailscale', ['ping', '--c=5', '--timeout=2s', ip], {
    timeoutMs: 30_000,
  });
  const problem =
    exitCode !== 0 &&
    /via DERP/.test(stdout) &&
    here(newProblem('relay-before-joining', { names: ip }), true);
  return problem ? [problem] : [];
}

/** Continues the fix for a cluster that does not answer. @param peers HOST:PORT */
export const policyFix = ({ Self }: Status, peers: readonly string[]): string =>
  `A restricted tailnet policy needs the grant ${grantsFor([Self?.TailscaleIPs[0] ?? '', ...peers.map(hostOf)])}; "clusterctl invite grants" on a machine of the cluster prints all`;
