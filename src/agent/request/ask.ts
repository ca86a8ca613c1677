// Sends an operator's request to a member that can handle it.
import type { ServiceError } from '@grpc/grpc-js';
import { status } from '@grpc/grpc-js';
import type { AnswerTo, RequestName, RequestOf } from '../../model/requests.ts';
import type { ViewNode } from '../../model/view.ts';
import { serviceCallTimeoutMs } from '../limits.ts';
import { memberNamed } from './decide.ts';
import type { AdminContext } from './handler.ts';
import { Refusal, rejected, unavailable } from './refusal.ts';

type Asking = Pick<AdminContext, 'agent' | 'peers'>;

/** @throws Refusal `nobody-answers` if the member is unreachable, and `member-failed` if it refuses */
export async function askMember<Name extends RequestName>(
  { peers }: Asking,
  node: ViewNode,
  name: Name,
  request: RequestOf<Name>,
  timeoutMs = serviceCallTimeoutMs,
): Promise<AnswerTo<Name>> {
  return await peers.ask(node, name, request, timeoutMs).catch(({ code, message }: ServiceError) => {
    const isSilent = [status.UNAVAILABLE, status.DEADLINE_EXCEEDED, status.CANCELLED].includes(code);
    throw (isSilent ? unavailable : rejected)(
      isSilent ? 'nobody-answers' : 'member-failed',
      `${node.name}: ${message}`,
    );
  });
}

/** The admitted member with this name or ID. @throws Refusal unless it is online */
export function onlineMember(admin: Asking, name: string): ViewNode {
  const { id } = memberNamed(admin, name);
  const node = admin.agent.view().nodes.find(each => each.id === id);
  if (!node || node.state === 'dead' || node.state === 'left')
    throw unavailable('nobody-answers', `${name} is offline, or not in the cluster`);
  return node;
}

/**
 * Asks the candidates in order, until one is reachable.
 * @param ifNone the error if there is no candidate
 * @throws Refusal
 */
export async function askFirst<Name extends RequestName>(
  admin: Asking,
  candidates: readonly ViewNode[],
  ifNone: Refusal,
  name: Name,
  request: RequestOf<Name>,
): Promise<{ readonly answer: AnswerTo<Name>; readonly member: string }> {
  let problem = ifNone;
  for (const node of candidates)
    try {
      return { answer: await askMember(admin, node, name, request), member: node.name };
    } catch (error) {
      if (!(error instanceof Refusal && error.reason === 'nobody-answers')) throw error;
      problem = error;
    }
  throw problem;
}
