// One of a member's two DRBD devices, with the copy that is attached to it. What it was last given is noted in /run, like the device itself.
import { z } from 'zod';
import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { Device, type Link } from '../../integrations/drbd/drbd.ts';
import { Image } from '../../integrations/drbd/image.ts';
import { loadModules } from '../../integrations/drbd/requirements.ts';
import { muteServer, runFolder, stopServer, unmuteServer } from '../../integrations/nfs/server.ts';
import type { Copy } from '../../model/state/storage.ts';

const text = z.string();
const link = z.object({ ownIp: text, peerIp: text, pair: text, isSynchronous: z.boolean() });
export const noteShape = z.object({
  folder: text,
  link: link.optional(),
  /** Whether each write to the image is durable when it completes. */
  isSynchronous: z.boolean().optional(),
  /** The last stamp that was committed since the copy was attached, and the wall-clock time of that. */
  stamp: z.number().optional(),
  stampedAtMs: z.number().optional(),
  /** Set once the copy has been in sync since it was attached. */
  wasInSync: z.boolean().optional(),
  /** The piece that is being compared. Set until the log has its end, or the connection is lost. */
  comparing: z.object({ fromGib: z.number(), toGib: z.number() }).optional(),
  /** What the copy had in each block when it was found to differ, by the block's number. Empty if it could not be read. */
  digests: z.record(text, text).optional(),
  /** Set once losing the peer may no longer suspend the device. That connection must end before the standby can be current again. */
  isUnfenced: z.boolean().optional(),
});
export type Note = z.infer<typeof noteShape>;

/** Before 0.3.0. Its comparison begins again, and its disk gets flushes until it is attached again. */
export const formerNoteShape = noteShape
  .extend({ link: link.omit({ isSynchronous: true }).optional(), isComparing: z.boolean().optional() })
  .transform(
    ({ link, isComparing: _, ...note }): Note => ({
      ...note,
      link: link && { ...link, isSynchronous: false },
    }),
  );

export const resourcesOf = (host: Host) => [new Resource(host, 0), new Resource(host, 1)] as const;

/** All changes throw a ServiceError if they fail. */
export class Resource {
  readonly #host: Host;
  readonly #file: string;
  readonly number: Copy['deviceIndex'];
  readonly device: Device;

  constructor(host: Host, number: Copy['deviceIndex']) {
    this.#host = host;
    this.#file = `${runFolder}/resource-${number}.json`;
    this.number = number;
    this.device = new Device(host, number);
  }

  /** Undefined if the resource is free. */
  async note(): Promise<Note | undefined> {
    const saved = await textOf(this.#host, this.#file);
    return saved === undefined ? undefined : noteShape.parse(JSON.parse(saved));
  }

  /** Takes over a device that an agent from before 0.3.0 has attached. It may be serving, so it must not be closed. */
  async migrate(): Promise<void> {
    const formerFile = `${runFolder}/slot-${this.number}.json`;
    const saved = await textOf(this.#host, formerFile);
    if (saved === undefined) return;
    await this.#save(formerNoteShape.parse(JSON.parse(saved)));
    await this.#host.removeFile(formerFile);
  }

  async attach(image: Image): Promise<void> {
    await this.#save({ folder: image.folder });
    await loadModules(this.#host);
    const [data, metadata] = await image.open();
    const isSynchronous = await image.makeSynchronous(data);
    await this.remember({ isSynchronous });
    await this.device.attach(data, metadata, isSynchronous);
  }

  /** Does nothing if the resource is free. */
  async remember(change: Partial<Note>): Promise<void> {
    const saved = await this.note();
    if (saved) await this.#save({ ...saved, ...change });
  }

  async connect(link: Link): Promise<void> {
    await this.remember({ link, comparing: undefined, isUnfenced: false });
    await this.device.connect(link);
  }

  /** Call this only once the log says that the standby is stale. */
  async unfence(): Promise<void> {
    await this.remember({ isUnfenced: true });
    await this.device.unfence();
  }

  async disconnect(): Promise<void> {
    await this.device.disconnect((await this.note())?.link);
  }

  /** Stops serving the copy, and frees the resource. The files stay. */
  async close(): Promise<void> {
    const saved = await this.note();
    const state = await this.device.state();
    if (!saved) return;
    // The writes that fail here were never confirmed. Their clients must repeat them at the next server.
    if (state?.isPrimary) await muteServer(this.#host);
    if (state?.isSuspended) {
      await this.disconnect();
      await this.device.abandon();
    }
    if (state?.isPrimary) {
      await stopServer(this.#host);
      await unmuteServer(this.#host);
      await this.device.demote();
    }
    await this.disconnect();
    if (state) await this.device.remove();
    await new Image(this.#host, saved.folder).close();
    await this.#host.removeFile(this.#file);
  }

  #save(saved: Note): Promise<void> {
    return this.#host.writeFile(this.#file, JSON.stringify(saved), { mode: 0o600, isVolatile: true });
  }
}
