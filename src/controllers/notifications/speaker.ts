// Sends the cluster's problems from exactly one member, and remembers what it has sent.
import { z } from 'zod';
import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { hasQuorum, isHere } from '../../model/drains.ts';
import { service } from '../../model/notify.ts';
import { isLaptop } from '../../model/tags.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Context } from '../../reconcile/definition.ts';
import { Alerts, type Announced } from './alerts.ts';
import type { Message } from './webhook.ts';

export type SpeakerParts = Pick<Context, 'findings' | 'leader' | 'record' | 'dataDir'>;
type Send = (host: Host, view: ClusterView, message: Omit<Message, 'cluster'>) => Promise<void>;

const isLed = (view: ClusterView, leader: string) =>
  hasQuorum(view) && view.nodes.some(each => each.id === leader && isHere(each));

/**
 * The ID of the member that speaks for the cluster: the leader, or else the first member that is left. All that are left see the same
 * members, so they agree without a vote. A laptop that sees no leader has probably left the lab, and says nothing. Pure.
 * @param leader the last one that this member knows
 */
export function speakerIn(view: ClusterView, leader: string): string | undefined {
  if (isLed(view, leader)) return leader;
  const left = view.nodes.filter(each => isHere(each) && !isLaptop(each));
  return (left.find(({ standing }) => standing === 'voter') ?? left[0])?.id;
}

/** Changes to the announced problems, by key. Null stands for one that has ended. The other side of a partition may make changes too. */
export const changesShape = z.record(z.string(), z.string().nullable());
type Changes = Readonly<z.infer<typeof changesShape>>;

function announcedIn(view: ClusterView, changes: Changes): Announced {
  const saved = view.serviceRecords.find(each => each.service === service)?.fields;
  const entries = Object.entries({ ...saved, ...changes }).filter(([, text]) => text !== null);
  return Object.fromEntries(entries.map(([key, text]) => [key, String(text)]));
}

export class Speaker {
  readonly #parts: SpeakerParts;
  readonly #send: Send;
  /** Has what this member has announced while that is not in the cluster state, which takes a leader. */
  readonly #unsavedFile: string;
  #alerts = new Alerts();
  /** The content of that file, which a full disk may not have taken. Undefined until the file has been read. */
  #unsaved: Changes | undefined;

  constructor(parts: SpeakerParts, send: Send) {
    this.#parts = parts;
    this.#send = send;
    this.#unsavedFile = `${parts.dataDir}/announced.json`;
  }

  /** Rejects if a message could not be sent. It is then still due. */
  async speak(host: Host, view: ClusterView): Promise<void> {
    const leader = await this.#parts.leader();
    const unsaved = this.#unsaved ?? (await this.#read(host));
    this.#unsaved = unsaved;
    const isSpeaker = speakerIn(view, leader) === view.self.id;
    if (!isSpeaker) this.#alerts = new Alerts();
    const announced = announcedIn(view, unsaved);
    const alert =
      isSpeaker &&
      this.#alerts.next({ findings: await this.#parts.findings(), announced, nowMs: view.nowMs });
    if (alert) {
      // From the wrong side of a partition, all others look dead.
      const witness = isLed(view, leader) ? '' : `\nThis is the cluster as ${view.self.name} sees it.`;
      await this.#send(host, view, { ...alert.message, text: `${alert.message.text}${witness}` });
      this.#unsaved = {
        ...unsaved,
        ...alert.added,
        ...Object.fromEntries(alert.ended.map(key => [key, null])),
      };
    }
    if (Object.keys(this.#unsaved).length === 0) return;
    // A member that has just returned may not have the other side's record yet.
    const canSave = isLed(view, leader) && view.isCurrent;
    if (canSave && (await this.#record(announcedIn(view, this.#unsaved)))) {
      this.#unsaved = {};
      await host.removeFile(this.#unsavedFile);
    } else if (alert) await host.writeFile(this.#unsavedFile, JSON.stringify(this.#unsaved), { mode: 0o600 });
  }

  /** A damaged file only repeats a message. */
  async #read(host: Host): Promise<Changes> {
    const text = await textOf(host, this.#unsavedFile);
    return await Promise.try(() => changesShape.parse(JSON.parse(text ?? ''))).catch(() => ({}));
  }

  #record(fields: Announced): Promise<boolean> {
    return this.#parts.record([
      { key: 'announced', event: '', message: Object.keys(fields).join(' '), fields },
    ]);
  }
}
