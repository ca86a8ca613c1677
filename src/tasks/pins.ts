// Remembers which backup an unfinished restore uses. A backup that is made meanwhile lacks the missing files, so it must not take its place.
// The pins are in the shared folders, because another member may continue.
import { createHash } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { z } from 'zod';
import { parseStored } from '../model/stored.ts';
import { stagingIn } from './work.ts';

/** After this time, nobody is expected to repeat the restore. */
const pinLifeMs = 30 * 86_400_000;

/** `sinceMs` is when the first attempt began. `snapshot` is empty until it has chosen one. */
export const pinShape = z.object({ sinceMs: z.number(), snapshot: z.string() });
export type Pin = z.infer<typeof pinShape>;

/** A power cut can leave the file of a pin empty. */
function pinIn(file: string): Pin | undefined {
  const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
  return text.endsWith('}') ? parseStored(pinShape, text, file) : undefined;
}

export class Pins {
  readonly #folder: string;

  /** @param top the top of the shared folders */
  constructor(top: string) {
    this.#folder = stagingIn(top, 'pins');
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
  }

  #fileOf(key: string): string {
    return `${this.#folder}/${createHash('sha256').update(key).digest('hex')}`;
  }

  get(key: string): Pin | undefined {
    return pinIn(this.#fileOf(key));
  }

  set(key: string, pin: Pin): void {
    writeFileSync(`${this.#fileOf(key)}.new`, JSON.stringify(pin), { flush: true });
    renameSync(`${this.#fileOf(key)}.new`, this.#fileOf(key));
  }

  delete(key: string): void {
    rmSync(this.#fileOf(key), { force: true });
  }

  /** Deletes the pins that have expired, and returns the snapshots of the others. */
  expire(nowMs: number): readonly string[] {
    for (const file of this.#files()) if (nowMs - lstatSync(file).mtimeMs >= pinLifeMs) rmSync(file);
    return this.snapshots();
  }

  snapshots(): readonly string[] {
    return this.#files().flatMap(file => pinIn(file)?.snapshot ?? []);
  }

  #files(): readonly string[] {
    return readdirSync(this.#folder).map(name => `${this.#folder}/${name}`);
  }
}
