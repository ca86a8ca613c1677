// Shows and changes a service's settings. Validates new settings before they are committed, then waits for the service to apply them.
import type { SettingsReply } from '../../api/gen/clusteros/v1/SettingsReply.ts';
import { isReachable } from '../../membership/member.ts';
import { newerSettings } from '../../reconcile/controller.ts';
import type { Agent } from '../agent.ts';
import { historyMessageMax, responseMarginMs, settingsFollowedMsMax } from '../limits.ts';
import { decide, refusalTexts, storeSecret } from './decide.ts';
import type { Handler } from './handler.ts';
import { invalid, rejected } from './refusal.ts';
import { exclusiveOf, integrationNamed } from './services.ts';

export const showSettings: Handler<'ShowSettings'> = async ({ agent }, { service }) => {
  const inForce = integrationNamed(agent, service).settings.inForce(agent.state.settings[service]);
  if (!inForce) throw rejected('newer-settings', newerSettings);
  return { settings: jsonOf(inForce), ...progressOf(agent, service) };
};

/** Changes a service's settings. With `dryRun`, returns the changes without applying them. */
export const configure: Handler<'Configure'> = async (admin, { service, settings, from, dryRun, force }) => {
  const { agent, host } = admin;
  const judged = await integrationNamed(agent, service).settings.judge(host, agent.view(), valueIn(settings));
  if ('refused' in judged) throw invalid('bad-settings', `invalid settings: ${judged.refused}`);
  const changes = [...judged.changes];
  const harms = [...judged.harms];
  if (!dryRun && changes.length > 0) {
    if (harms.length > 0 && !force)
      throw rejected(
        'jobs-would-end',
        `these settings would terminate ${harms.join('; ')}. To apply them anyway, use --force`,
      );
    // The leader checks this too, but the secrets are stored by then. They come first, so that no member sees settings without them.
    if ((agent.state.settings[service]?.version ?? 0) > from)
      throw rejected('settings-changed-meanwhile', refusalTexts['settings-changed-meanwhile']);
    for (const [name, text] of Object.entries(judged.secrets ?? {})) await storeSecret(admin, name, text);
    const summary = changes.join('; ').slice(0, historyMessageMax);
    await decide(admin, { kind: 'configure', service, from, settings: judged.settings, summary });
    const leftMs = (admin.deadline?.leftMs() ?? Number.POSITIVE_INFINITY) - responseMarginMs;
    await agent.until(() => progressOf(agent, service).followed, Math.min(leftMs, settingsFollowedMsMax));
  }
  return { settings: jsonOf(judged.settings), changes, harms, ...progressOf(agent, service) };
};

/**
 * Returns whether a service has applied its current settings and, if it has not, the reason. Depending on the service, the settings must be
 * applied either on every reachable member or only on the holder of the exclusive role.
 */
function progressOf(agent: Agent, service: string) {
  const { version = 0 } = agent.state.settings[service] ?? {};
  const { onEveryMember } = integrationNamed(agent, service).settings;
  const exclusive = exclusiveOf(agent, service);
  const waiting = agent.records().flatMap(({ id, state, services }) => {
    const mustFollow = onEveryMember
      ? version > 0 && isReachable(state) && agent.isAdmitted(id)
      : id === exclusive?.node;
    if (!mustFollow) return [];
    // A member sends a report for each of its roles, but only one of these reports contains the applied settings version.
    const reports = services.filter(
      each => each.service === service && (onEveryMember || each.token === exclusive?.token),
    );
    if (reports.some(each => each.settingsVersion === version)) return [];
    const detail = reports.find(each => each.detail !== '')?.detail;
    const name = agent.nameOf(id);
    return [
      detail ? `${name}: ${detail}` : `${name} has not yet reported that it is using the latest settings`,
    ];
  });
  return {
    version,
    followed: waiting.length === 0,
    detail: waiting.sort().join('; '),
  } satisfies SettingsReply;
}

function valueIn(json: Buffer): unknown {
  try {
    return JSON.parse(json.toString('utf8'));
  } catch {
    throw invalid('bad-settings', 'invalid settings: not valid JSON');
  }
}

const jsonOf = (settings: Readonly<Record<string, unknown>>) => Buffer.from(JSON.stringify(settings));
