// Encodes and decodes the reason that a node sends when it rejects a peer's stream.
import { Metadata, type ServiceError, status } from '@grpc/grpc-js';
import type { SignedClaim } from '../../membership/member.ts';
import type { UnreachableReason } from '../runtime/environment.ts';
import { ForeignDevice } from './known-members.ts';
import type { Call } from './peer-stream.ts';

const codes: Partial<Record<UnreachableReason, status>> = {
  duplicate: status.ALREADY_EXISTS,
  superseded: status.ABORTED,
  removed: status.PERMISSION_DENIED,
  'old-key': status.UNAUTHENTICATED,
};

/**
 * Metadata key for the signed record that a node sends as evidence when it rejects a stream. The value contains the record's fields, one
 * per line.
 */
const proofKey = 'record-bin';

/** Rejects a stream that the peer has opened. @param proof signed record that proves the reason */
export function refuse(call: Call, reason: UnreachableReason, details: string, proof?: SignedClaim): void {
  const metadata = new Metadata();
  if (proof) metadata.set(proofKey, Buffer.from([proof.body, proof.publicKey, proof.signature].join('\n')));
  call.emit('error', { code: codes[reason] ?? status.FAILED_PRECONDITION, details, metadata });
}

export interface Refusal {
  readonly reason: UnreachableReason;
  readonly detail: string;
  readonly proof?: SignedClaim;
}

/** Returns the reason why a connection attempt failed. @param hasTicket whether this node has a ticket instead of a cluster key */
export function refusalFrom(error: Partial<ServiceError> & Error, hasTicket: boolean): Refusal {
  const { code, details = error.message, metadata } = error;
  if (error instanceof ForeignDevice) return { reason: 'device', detail: error.message };
  const detail = /Last error: (.*?)\.? Resolution note/s.exec(details)?.[1] ?? details;
  const reason = (Object.keys(codes) as UnreachableReason[]).find(each => codes[each] === code);
  if (reason) {
    const [record] = metadata?.get(proofKey) ?? [];
    const [body = '', publicKey = '', signature = ''] = record?.toString().split('\n') ?? [];
    return { reason, detail, proof: { body, publicKey, signature } };
  }
  if (/ECONNREFUSED/.test(detail)) return { reason: 'refused', detail };
  const problem = certificateProblem(detail);
  if (hasTicket && problem?.reason === 'key-refused')
    return {
      reason: 'old-key',
      detail:
        'this machine\'s ticket is invalid or has expired: create a new ticket with "clusterctl invite" on a machine of the cluster',
    };
  return problem ?? { reason: 'no-answer', detail };
}

/**
 * Any node with the cluster key could falsely claim that a newer instance of this node is running. The claim must therefore include that
 * instance's record, which only this node's key can sign. Returns a protocol error if this proof is missing or invalid.
 */
export function checkedRefusal(refusal: Refusal, isLaterBoot: (proof: SignedClaim) => boolean): Refusal {
  const { reason, detail, proof } = refusal;
  if (reason !== 'superseded' || (proof && isLaterBoot(proof))) return refusal;
  return { reason: 'protocol', detail: `${detail}, but the peer provided no proof` };
}

/**
 * Returns the problem with a peer's certificate, or undefined if the TLS handshake failed for another reason.
 * @param error OpenSSL message or code
 */
export function certificateProblem(error: string): Refusal | undefined {
  if (/expired|not.yet.valid/i.test(error))
    return {
      reason: 'clock',
      detail: 'the peer sent a certificate that is not currently valid: check the clocks on both machines',
    };
  if (/certificate|unknown ca|self.signed|unable.to|signature|decrypt error/i.test(error))
    return {
      reason: 'key-refused',
      detail: 'the peer sent no certificate, or one that was signed with a different cluster key',
    };
  return undefined;
}
