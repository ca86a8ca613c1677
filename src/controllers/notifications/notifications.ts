// The notifications controller: sends the cluster's problems, and SLURM's mail, to the lab's webhook.
import { Backoff } from '../../host/backoff.ts';
import { keepFiles } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { files, folders } from '../../integrations/slurm/names.ts';
import { isHere } from '../../model/drains.ts';
import { formatIn, secretName, service, settingsFrom } from '../../model/notify.ts';
import { rebootsIn, stepOf } from '../../model/operations.ts';
import { messageOf, oneLine } from '../../model/service-error.ts';
import { someOf } from '../../model/text.ts';
import { type ClusterView, secretText } from '../../model/view.ts';
import type { Controller, RoleGroup, SettingsValidator } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';
import { Alerts } from './alerts.ts';
import type { Message } from './webhook.ts';
import { formatOf, post } from './webhook.ts';

/** Number of jobs that one message names. */
const jobsMax = 10;

const settings: SettingsValidator = {
  async validate(_host, view, wanted) {
    const after = settingsFrom(wanted);
    if ('refused' in after) return after;
    const { webhook, format = webhook ? formatOf(new URL(webhook)) : 'off' } = after;
    const address = format === 'off' ? '' : (webhook ?? secretText(view, secretName));
    const isSame = format === formatIn(view) && address === secretText(view, secretName);
    const change =
      format === 'off'
        ? 'send no notifications'
        : `send notifications to ${URL.parse(address)?.host ?? 'the webhook of "clusterctl cluster notify set"'} as ${format}`;
    return {
      settings: { format },
      secrets: address === secretText(view, secretName) ? {} : { [secretName]: address },
      disruptions:
        format === 'off' && secretText(view, secretName) !== '' ? ['forget the address of the webhook'] : [],
      changes: isSame ? [] : [change],
    };
  },
};

const missingText = 'no webhook is set: run "clusterctl cluster notify set"';

async function send(host: Host, view: ClusterView, message: Omit<Message, 'cluster'>): Promise<void> {
  const format = formatIn(view);
  const address = secretText(view, secretName);
  if (format === 'off' || address === '') throw new Error(missingText);
  await post(host, address, format, { cluster: view.clusterName, ...message });
}

type Parts = Pick<Context, 'view' | 'problems' | 'leader' | 'record'>;

export function notificationsController(parts: Parts) {
  return {
    name: service,
    settings,
    requests: {
      'notify.test': async host =>
        send(host, await parts.view(), { event: 'test', text: 'Notifications work.' }),
    },
    roleGroups: [sendingGroup(parts)],
  } satisfies Controller;
}

function sendingGroup(parts: Parts): RoleGroup {
  const sendHealth = healthSender(parts);
  const retries = new Backoff(10_000, 300_000);
  let failed: { readonly detail: string; readonly version: number } | undefined;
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
        failed = await sendHealth(host, view)
          .then(() => sendMail(host, view))
          .then(
            () => undefined,
            error => ({ detail: oneLine(messageOf(error)), version }),
          );
      const detail = secretText(view, secretName) !== '' ? failed?.detail : missingText;
      return detail ? [{ ...readyReport(service, 'webhook'), reason: 'not-sent', detail }] : [];
    },
  };
}

/** The leader speaks for the cluster. Without a leader, the first voter that is left does. What was said is in the cluster state. */
function healthSender({ problems, leader, record }: Parts) {
  let alerts = new Alerts();
  /** What this member has announced, while that is not in the cluster state yet. */
  let unsaved: readonly string[] | undefined;
  const save = async () => {
    if (!unsaved || (await leader()) === '') return;
    const fields = Object.fromEntries(unsaved.map(key => [key, 1]));
    if (await record([{ key: 'announced', event: '', message: unsaved.join(' '), fields }]))
      unsaved = undefined;
  };
  return async (host: Host, view: ClusterView) => {
    await save();
    const speaker =
      (await leader()) || view.nodes.find(each => each.standing === 'voter' && isHere(each))?.id;
    if (speaker !== view.self.id) {
      alerts = new Alerts();
      return;
    }
    const alert = alerts.next({
      problems: await problems(),
      announced:
        unsaved ?? Object.keys(view.serviceRecords.find(each => each.service === service)?.fields ?? {}),
      isRebooting: rebootsIn(view).some(each => ['reboot', 'check'].includes(stepOf(each))),
      nowMs: view.nowMs,
    });
    if (alert?.message) await send(host, view, alert.message);
    unsaved = alert?.announced ?? unsaved;
    await save();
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
