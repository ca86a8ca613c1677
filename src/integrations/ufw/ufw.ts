// Lets the members through ufw, if the machine's owner has agreed to that. Accepting a packet in our own table would not override it.
import { textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { runChecked } from '../../host/run-checked.ts';
import { isActive, runUnconfined } from '../../host/systemd.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';

/** `clusterctl init` and `join` create this file with the owner's consent. */
export const consentFile = '/etc/clusteros/open-ufw';
const comment = 'ClusterOS';

export const hasUfw = async (host: Host): Promise<boolean> =>
  /^ENABLED=yes/m.test(await textOrEmpty(host, '/etc/ufw/ufw.conf')) &&
  (await host.which('ufw')) !== undefined;

/** Says that this machine blocks the members, with the fix for its kind of firewall. @param network contains all members */
export async function firewallAdvice(host: Host, device: string, network: string): Promise<Problem> {
  const isTailnet = device.startsWith('tailscale');
  if (await hasUfw(host))
    return newProblem('ufw-blocks', { source: isTailnet ? `in on ${device}` : `from ${network}` });
  if (await isActive(host, 'firewalld'))
    return newProblem('firewalld-blocks', {
      source: isTailnet ? `interface=${device}` : `source=${network}`,
    });
  return newProblem('firewall-blocks', { source: isTailnet ? `on ${device}` : `from ${network}` });
}

export interface Openings {
  /** The interface with this member's address. */
  readonly device: string | undefined;
  readonly members: readonly string[];
  /** Ports and ranges such as `24000:24999` for machines that are not members: people's computers, and a machine that is about to join. */
  readonly ports: readonly (number | string)[];
  readonly hasKubernetes: boolean;
}

/** The rules in the words of "ufw show added". Pure. */
export function rulesFor({ device, members, ports, hasKubernetes }: Openings): readonly string[] {
  if (device === undefined) return [];
  return [
    ...members.map(ip => `allow in on ${device} from ${ip}`),
    ...ports.map(port => `allow in on ${device} to any port ${port} proto tcp`),
    ...(hasKubernetes ? ['allow in on cni0'] : []),
  ];
}

/** What ufw had, and what was wanted, when the two last matched on a host. ufw takes a tenth of a second to start. */
const matched = new WeakMap<Host, string>();

/** Makes `rules` the only rules with our comment. Does nothing without consent. @throws ServiceError, Error */
export async function keepUfw(host: Host, rules: readonly string[]): Promise<void> {
  if ((await textOf(host, consentFile)) === undefined || !(await host.which('ufw'))) return;
  const state = async () => `${rules} ${await textOrEmpty(host, '/etc/ufw/user.rules')}`;
  if (matched.get(host) === (await state())) return;
  const stdout = await runChecked(host, 'ufw', ['show', 'added'], {
    timeoutMs: commandTimeoutMs,
    explain: ({ stderr }) => new Error(`"ufw show added" failed: ${stderr}`),
  });
  const present = [...stdout.matchAll(/^ufw (.*?)(?: comment '(.*)')?$/gm)];
  for (const [, rule = '', its] of present)
    if (its === comment && !rules.includes(rule))
      await runUnconfined(host, ['ufw', 'delete', ...rule.split(' ')]);
  // The first matching rule decides, and one of the owner's may deny.
  for (const rule of rules.filter(each => !present.some(([, its]) => its === each)))
    await runUnconfined(host, ['ufw', 'prepend', ...rule.split(' '), 'comment', comment]);
  matched.set(host, await state());
}
