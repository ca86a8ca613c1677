// The notifications controller: sends the cluster's problems, and SLURM's mail, to the lab's webhook.
import { Backoff } from '../../host/backoff.ts';
import { keepFiles } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { files, folders } from '../../integrations/slurm/names.ts';
import {
  formatIn,
  hasHeartbeat,
  heartbeatSecret,
  secretName,
  service,
  settingsFrom,
} from '../../model/notify.ts';
import { oneLine } from '../../model/one-line.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem, problemText } from '../../model/problems/catalogue.ts';
import { messageOf } from '../../model/service-error.ts';
import { someOf } from '../../model/text.ts';
import { type ClusterView, secretText } from '../../model/view.ts';
import type { Controller, RoleGroup, SettingsValidator } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';
import { heartbeatGroup, sendHeartbeat } from './heartbeat.ts';
import type { SpeakerParts } from './speaker.ts';
import { Speaker } from './speaker.ts';
import type { Message } from './webhook.ts';
import { formatOf, post } from './webhook.ts';

/** Number of jobs that one message names. */
const jobsMax = 10;

const settings: SettingsValidator = {
  async validate(_host, view, wanted) {
    const after = settingsFrom(wanted);
    if ('refused' in after) return after;
    const {
      webhook,
      heartbeatUrl,
      heartbeat = false,
      format = webhook ? formatOf(new URL(webhook)) : 'off',
    } = after;
    const sends = format !== 'off';
    const newWebhook = sends ? (webhook ?? secretText(view, secretName)) : '';
    const newHeartbeat = heartbeat ? (heartbeatUrl ?? secretText(view, heartbeatSecret)) : '';
    const parts = [
      {
        name: secretName,
        what: 'webhook',
        address: newWebhook,
        isSame: format === formatIn(view),
        effect: sends ? `send notifications to ${hostOf(newWebhook)} as ${format}` : 'send no notifications',
      },
      {
        name: heartbeatSecret,
        what: 'heartbeat',
        address: newHeartbeat,
        isSame: heartbeat === hasHeartbeat(view),
        effect: heartbeat
          ? `ping ${hostOf(newHeartbeat)} while the cluster has a leader`
          : 'send no heartbeat',
      },
    ];
    const replaced = parts.filter(({ name, address }) => address !== secretText(view, name));
    return {
      settings: { format, ...(heartbeat && { heartbeat }) },
      secrets: Object.fromEntries(replaced.map(({ name, address }) => [name, address])),
      disruptions: replaced
        .filter(({ address }) => address === '')
        .map(({ what }) => `forget the address of the ${what}`),
      changes: parts.filter(each => !each.isSame || replaced.includes(each)).map(({ effect }) => effect),
    };
  },
};

/** A restored configuration may have no address yet. */
const hostOf = (address: string) => URL.parse(address)?.host ?? 'the address that is set later';

async function send(host: Host, view: ClusterView, message: Omit<Message, 'cluster'>): Promise<void> {
  const format = formatIn(view);
  const address = secretText(view, secretName);
  if (format === 'off' || address === '') throw new Error(problemText('webhook-missing'));
  await post(host, address, format, { cluster: view.clusterName, ...message });
}

type Parts = SpeakerParts & Pick<Context, 'view'>;

export function notificationsController(parts: Parts) {
  return {
    name: service,
    settings,
    requests: {
      'notify.test': async host =>
        send(host, await parts.view(), { event: 'test', text: 'Notifications work.' }),
      'notify.testHeartbeat': async host => sendHeartbeat(host, await parts.view()),
    },
    roleGroups: [sendingGroup(parts), heartbeatGroup(parts)],
  } satisfies Controller;
}

function sendingGroup(parts: Parts): RoleGroup {
  const speaker = new Speaker(parts, send);
  const retries = new Backoff(10_000, 300_000);
  let failed: { readonly problem: Problem; readonly version: number } | undefined;
  return {
    name: 'webhook',
    async pass(host, view) {
      const version = view.settings[service]?.version;
      if (version === undefined) return [];
      const isOn = formatIn(view) !== 'off';
      if (await host.sizeOf(folders.mail))
        await keepFiles(host, { [files.hasWebhook]: isOn ? '' : undefined });
      if (!isOn) return [];
      if (failed?.version !== version || retries.tryNow(view.nowMs))
        failed = await speaker
          .speak(host, view)
          .then(() => sendMail(host, view))
          .then(
            () => undefined,
            error => ({ problem: newProblem('not-sent', { cause: messageOf(error) }), version }),
          );
      const problem = secretText(view, secretName) === '' ? newProblem('webhook-missing') : failed?.problem;
      return problem ? [{ ...readyReport(service, 'webhook'), problems: [problem] }] : [];
    },
  };
}

/** Sends what SLURM's MailProg has left on this member, in one message. */
async function sendMail(host: Host, view: ClusterView): Promise<void> {
  const paths = (await host.listFolder(folders.mail))
    .filter(name => name.startsWith('mail.'))
    .map(name => `${folders.mail}/${name}`);
  if (paths.length === 0) return;
  const lines: string[] = [];
  for (const path of paths) lines.push(oneLine((await host.readEnd(path, 1000)).text));
  // One user's large array must not hide the others' jobs.
  const shown = [...Map.groupBy(lines, line => line.split(':')[0]).values()].flatMap(own =>
    own.map((line, at) => ({ line, at })),
  );
  const inOrder = shown.toSorted((a, b) => a.at - b.at).map(({ line }) => line);
  await send(host, view, { event: 'job', text: someOf(inOrder, { shownMax: jobsMax, separator: '\n' }) });
  for (const path of paths) await host.removeFile(path);
}
