// Reads the next job ID and job environments from slurmctld's binary state files. Pure.
import { jobIdMax } from '../../../model/limits.ts';

const mark = 'PROTOCOL_VERSION';
/**
 * The protocol versions of SLURM 22.05 (38 << 8) to 24.11 (42 << 8). The format was verified with job_state files from 22.05.8 and 24.11.5,
 * which begin with the same fields.
 */
const versions = { oldest: 0x2600, newest: 0x2a00 };

/**
 * Returns the ID after the last assigned job ID, or 0 if slurmctld has not assigned any. Returns undefined if `bytes` is not the beginning
 * of a job_state file from SLURM 22.05 to 24.11. The file begins with big-endian fields: the marker's length, the marker and a zero byte, a
 * 16-bit version, a 64-bit time and a 32-bit job ID.
 */
export function nextJobIdIn(bytes: Uint8Array): number | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const markEnd = 4 + mark.length + 1;
  if (bytes.byteLength < markEnd + 14) return undefined;
  if (new TextDecoder('latin1').decode(bytes.subarray(4, markEnd)) !== `${mark}\0`) return undefined;
  const version = view.getUint16(markEnd);
  const id = view.getUint32(markEnd + 10);
  return version >= versions.oldest && version <= versions.newest && id <= jobIdMax ? id : undefined;
}

/**
 * The variables in a job's `environment` file, with their bytes unchanged (latin1); undefined when the file is incomplete. The file
 * contains a 32-bit count and then NAME=value strings, each followed by a zero byte. Numbers are little-endian, as on all supported
 * machines.
 */
export function environmentFrom(bytes: Uint8Array): ReadonlyMap<string, string> | undefined {
  if (bytes.byteLength < 4) return undefined;
  const count = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(0, true);
  const texts = Buffer.from(bytes.subarray(4)).toString('latin1').split('\0');
  if (texts.length <= count) return undefined;
  return new Map(
    texts.slice(0, count).map(text => {
      const at = text.indexOf('=');
      return [text.slice(0, at), text.slice(at + 1)];
    }),
  );
}
