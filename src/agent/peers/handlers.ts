// The requests that members send to each other on behalf of an operator or an integration.
import type { handleUnaryCall } from '@grpc/grpc-js';
import type { PeerServiceHandlers } from '../../api/gen/clusteros/v1/PeerService.ts';

/** The request kinds, named after their methods in `peer.proto`. */
export const requestKinds = [
  'usage',
  'links',
  'confirm',
  'recordVersion',
  'handOver',
  'decide',
  'counterpart',
  'expectKey',
  'describeCopy',
] as const;

/**
 * The handler for each kind of request. `asker` is the id of the calling node. A handler rejects with an Error that can be shown to an
 * operator.
 */
export type PeerHandlers = {
  [Kind in (typeof requestKinds)[number]]: PeerServiceHandlers[Capitalize<Kind>] extends handleUnaryCall<
    infer Request,
    infer Reply
  >
    ? (request: Request, asker: string) => Promise<Reply>
    : never;
};
