// Sends a request to an integration in the same process, through the same validation as between two agents.

import type { Host } from '../../../src/host/host.ts';
import type { AnswerTo, RequestName, RequestOf } from '../../../src/model/requests.ts';
import { answerFrom } from '../../../src/model/requests.ts';
import type { Integration } from '../../../src/reconcile/controller.ts';
import { answerRequest } from '../../../src/reconcile/counterparts.ts';

export async function request<Name extends RequestName>(
  { requests }: Pick<Integration, 'requests'>,
  host: Host,
  name: Name,
  input: RequestOf<Name>,
  asker = 'asker',
): Promise<AnswerTo<Name>> {
  return answerFrom(name, await answerRequest(requests, host, { name, json: JSON.stringify(input), asker }));
}
