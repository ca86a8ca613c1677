// Disk, partition and file system IDs are derived by hashing all build inputs, rather than generated randomly. The same
// inputs therefore produce an identical image, and different images have different IDs.
import { createHash } from 'node:crypto';

export interface DiskNumbers {
  readonly rootUuid: string;
  /** Volume ID of a FAT file system: eight hexadecimal digits. */
  readonly espId: string;
  readonly settingsId: string;
  readonly diskGuid: string;
  /** GUIDs of the partitions, in order. */
  readonly partitionGuids: readonly string[];
  /** Seed for ext4's directory hashes. */
  readonly hashSeed: string;
}

/** @param inputs everything that the image is built from, as text or checksums */
export function diskNumbers(inputs: readonly string[]): DiskNumbers {
  const digits = (what: string) =>
    createHash('sha256')
      .update(JSON.stringify([what, ...inputs]))
      .digest('hex');
  /** UUID version 8, whose content the application defines (RFC 9562, section 5.8). */
  const uuid = (what: string) =>
    digits(what).replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*$/, '$1-$2-8$3-8$4-$5');
  const id = (what: string) => digits(what).slice(0, 8).toUpperCase();
  return {
    rootUuid: uuid('root'),
    espId: id('esp'),
    settingsId: id('settings'),
    diskGuid: uuid('disk'),
    hashSeed: uuid('names'),
    partitionGuids: [1, 2, 3, 4].map(number => uuid(`partition ${number}`)),
  };
}
