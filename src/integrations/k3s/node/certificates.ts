// Warns before the k3s certificates on this machine expire. k3s renews them only at startup, and only within 120 days of expiry
// (docs.k3s.io, cli/certificate). Without a restart, k3s stops working after a year.
import { X509Certificate } from 'node:crypto';
import type { Host } from '../../../host/host.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { certificateWarningMs } from '../limits.ts';
import { folders } from '../names.ts';
import { type Kind, unitOf } from './service-unit.ts';

/** Returns a message that lists the expiring certificates and explains how to renew them, or undefined if none are expiring. */
export async function certificateProblem(
  host: Host,
  kind: Kind,
  nowMs: number,
): Promise<Problem | undefined> {
  const folder = `${folders.data}/${kind === 'server' ? 'server/tls' : 'agent'}`;
  // Skip CA certificates, because a restart does not renew them.
  const names = (await host.listFolder(folder)).filter(name => name.endsWith('.crt') && !/-ca\./.test(name));
  const ending: string[] = [];
  for (const name of names)
    if (endOf(await host.readFile(`${folder}/${name}`)) < nowMs + certificateWarningMs) ending.push(name);
  return ending.length === 0
    ? undefined
    : newProblem('certificates-end', { unit: unitOf(kind), names: ending.join(', ') });
}

/** The certificate's expiry time; infinity if the file cannot be parsed, for example because k3s is still writing it. */
function endOf(pem: Uint8Array | undefined): number {
  try {
    return new X509Certificate(pem ?? '').validToDate.getTime();
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}
