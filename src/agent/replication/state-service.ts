// Serves state copies to peers over gRPC. Only admitted members are allowed to call this service.
import { type ServerWritableStream, status } from '@grpc/grpc-js';
import type { ContentPiece } from '../../api/gen/clusteros/v1/ContentPiece.ts';
import type { FetchContentsRequest__Output } from '../../api/gen/clusteros/v1/FetchContentsRequest.ts';
import type { FetchManifestRequest__Output } from '../../api/gen/clusteros/v1/FetchManifestRequest.ts';
import { contentPieceBytes } from '../limits.ts';
import { callerOf } from '../peers/caller.ts';
import type { KnownMembers } from '../peers/known-members.ts';
import { sendAll } from '../send-all.ts';
import type { StateCopies } from './state-copies.ts';

export function stateHandlers(
  copies: Pick<StateCopies, 'partsFor' | 'content'>,
  members: Pick<KnownMembers, 'isAdmitted'>,
) {
  const answer =
    <Request, Reply>(reply: (request: Request, caller: string) => AsyncIterable<Reply>) =>
    (call: ServerWritableStream<Request, Reply>): void => {
      const id = callerOf(call);
      if (members.isAdmitted(id)) sendAll(call, reply(call.request, id));
      else
        call.emit('error', {
          code: status.PERMISSION_DENIED,
          details: 'only members of the cluster may read state copies',
        });
    };
  return {
    FetchManifest: answer((held: FetchManifestRequest__Output, caller) => copies.partsFor(caller, held)),
    FetchContents: answer(({ sha256 }: FetchContentsRequest__Output) => piecesOf(copies, sha256)),
  };
}

async function* piecesOf(
  copies: Pick<StateCopies, 'content'>,
  hashes: readonly Buffer[],
): AsyncGenerator<ContentPiece> {
  for (const hash of hashes) {
    const content = await copies.content(hash.toString('hex'));
    if (!content) yield { gone: true };
    else
      for (let at = 0; at === 0 || at < content.length; at += contentPieceBytes)
        yield { data: content.subarray(at, at + contentPieceBytes) };
  }
}
