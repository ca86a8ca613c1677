// Lets the agent know which user of this machine is asking.
import { type SignedRequest, signedText } from '../model/signed-request.ts';
import { runLocal } from './local-program.ts';
import type { Session } from './verb.ts';

/** Resolves with a credential from munge(1) for this one request; empty for root, and over the tailnet. */
export const credentialFor = async (session: Session, request: SignedRequest): Promise<string> =>
  session.isLocalUser ? await runLocal(session, ['munge'], { input: signedText(request) }) : '';
