// Records the machine on which a tailnet node signed in. tailscaled keeps its identity in a file, so two machines with copies of the same
// disk act as the same Tailscale node and compete for its address. Only their hardware distinguishes them, so the record stores a hardware
// identifier. The record contains no keys.
import { createHash } from 'node:crypto';
import { z } from 'zod';
import type { Host } from '../../host/host.ts';

export const enrolmentFile = '/var/lib/clusteros/tailnet.json';

export const enrolmentShape = z.object({ machine: z.string(), stableId: z.string() });
/** The record that is written when this machine signs in. */
export type Enrolment = z.infer<typeof enrolmentShape>;

/** Files that expose the serial number from the firmware or device tree. The first usable number identifies the machine. */
const serialFiles = [
  '/sys/class/dmi/id/product_uuid',
  '/sys/firmware/devicetree/base/serial-number',
] as const;

/** Placeholders that some manufacturers write instead of a serial number. */
const meaningless =
  /^(0+|f+|03000200040005000006000700080009|00020003000400050006000700080009|123456781234567890abcddeefaabbcc)$/;

/** A hash that identifies this hardware; undefined if it has no usable serial number. */
export async function machineIdentity(host: Host): Promise<string | undefined> {
  for (const file of serialFiles) {
    const bytes = await host.readFile(file).catch(() => undefined);
    const serial = new TextDecoder()
      .decode(bytes)
      .toLowerCase()
      .replace(/[^0-9a-z]/g, '');
    if (serial.length >= 8 && !meaningless.test(serial))
      return createHash('sha256').update(`clusteros machine ${serial}`).digest('hex').slice(0, 32);
  }
  return undefined;
}

/** Returns the record; undefined if it is missing or unreadable. */
export async function readEnrolment(
  host: Host,
  file: string = enrolmentFile,
): Promise<Enrolment | undefined> {
  try {
    const bytes = await host.readFile(file);
    return bytes && enrolmentShape.parse(JSON.parse(new TextDecoder().decode(bytes)));
  } catch {
    return undefined;
  }
}

/** Writes the record durably, and creates its folder if needed. */
export async function writeEnrolment(
  host: Host,
  enrolment: Enrolment,
  file: string = enrolmentFile,
): Promise<void> {
  const folder = file.slice(0, file.lastIndexOf('/'));
  if ((await host.listFolder(folder)).length === 0) await host.ensureFolder(folder, { mode: 0o700 });
  await host.writeFile(file, `${JSON.stringify(enrolment)}\n`, { mode: 0o600 });
}

/** How the record compares with the current hardware and tailnet node. */
export type EnrolmentVerdict =
  /** There is no usable record, or the hardware has no serial number. */
  | 'unknown'
  | 'same'
  /** tailscaled's state was created on another machine. */
  | 'cloned'
  /** The hardware matches the record, but the machine has since signed in as a different tailnet node. */
  | 'renewed';

/** @param stableId stable ID of the current node; undefined if this machine is not on a tailnet */
export function enrolmentVerdict(
  enrolment: Enrolment | undefined,
  machine: string | undefined,
  stableId: string | undefined,
): EnrolmentVerdict {
  if (!enrolment || machine === undefined) return 'unknown';
  // If the stable ID differs from the record, the machine has signed in again. It then has its own tailscaled state and is no longer a
  // clone.
  if (enrolment.machine !== machine)
    return stableId === undefined || stableId === enrolment.stableId ? 'cloned' : 'unknown';
  return stableId === undefined || stableId === enrolment.stableId ? 'same' : 'renewed';
}
