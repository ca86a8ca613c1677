// Slows down whoever writes too much to Kubernetes. On each server, the agent answers the admission webhook of its own API server
// (kubernetes.io, "Dynamic Admission Control"). While the agent is away, all writes pass.
import { z } from 'zod';
import { messageOf } from '../../../model/service-error.ts';
import type { Manifest, Objects } from '../api/objects.ts';
import { WebhookServer } from '../api/webhook-server.ts';
import { objectKibMax } from '../limits.ts';
import { throttlePort } from '../names.ts';
import { isNewPod, isPerson, named, peoplesNamespaces, writes } from './cel.ts';
import { manifestOf } from './manifests.ts';
import { ownName } from './names.ts';
import { storedMibMax, type Verdict, WriteBudget } from './write-budget.ts';

/** @param authority the certificate of the servers' CA, in base64 */
export const webhookManifest = (authority: string): Manifest =>
  manifestOf('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', ownName, {
    webhooks: [
      {
        name: 'writes.clusteros.io',
        clientConfig: { url: `https://127.0.0.1:${throttlePort}/`, caBundle: authority },
        namespaceSelector: peoplesNamespaces,
        rules: [writes('*', ['*/*'])],
        // One small write to a deployment can make its controller write hundreds of pods.
        matchConditions: named({ applies: `${isPerson} || ${isNewPod}` }),
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        failurePolicy: 'Ignore',
      },
    ],
  });

const reviewShape = z.object({
  request: z.object({
    uid: z.string(),
    namespace: z.string(),
    resource: z.object({ resource: z.string() }),
    userInfo: z.object({ username: z.string() }),
  }),
});
type Request = z.infer<typeof reviewShape>['request'];

/** The longest text before the objects is a name, which a policy has limited by then. */
const headBytesMax = 8 * objectKibMax * 1024;

/** Reads an AdmissionReview without parsing its objects, which come last and may have megabytes. @throws Error if it is none */
async function reviewIn(
  body: AsyncIterable<Buffer>,
): Promise<{ readonly request: Request; readonly bytes: number }> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    if (bytes < headBytesMax) chunks.push(chunk);
    bytes += chunk.length;
  }
  const start = Buffer.concat(chunks);
  // Within a string, the quotation marks would be escaped.
  const head = start.toString('utf8', 0, start.indexOf(',"object":'));
  return { request: reviewShape.parse(JSON.parse(`${head}}}`)).request, bytes };
}

function statusOf(verdict: Verdict, { namespace, userInfo }: Request): object | undefined {
  if (verdict.kind === 'allowed') return undefined;
  if (verdict.kind === 'full')
    return {
      code: 403,
      message: `the ConfigMaps and Secrets of ${namespace} hold ${storedMibMax} MiB: delete some, and keep data in a volume`,
    };
  const message = `too much is being written to the namespace ${namespace}: try again in ${verdict.waitS} s`;
  // kubectl and Helm wait and try again. A controller would do that too, and keep everybody else waiting.
  const isController = userInfo.username.startsWith('system:serviceaccount:kube-system:');
  return {
    code: 429,
    reason: 'TooManyRequests',
    message,
    ...(!isController && { details: { retryAfterSeconds: verdict.waitS } }),
  };
}

const dataKinds = ['configmaps', 'secrets'];
/** Each may have a MiB, and the agent parses a page in one piece. */
const dataPageSize = 5;

export class Throttle {
  readonly server = new WebhookServer(
    body => this.review(body),
    error => {
      this.#problem = messageOf(error);
    },
  );
  readonly #objects: Objects;
  readonly #budgets = new Map<string, WriteBudget>();
  #problem: string | undefined;

  constructor(objects: Objects) {
    this.#objects = objects;
  }

  /** Returns why a review or a measurement has failed since the last call; undefined if none has. */
  takeProblem(): string | undefined {
    const problem = this.#problem;
    this.#problem = undefined;
    return problem;
  }

  /** Answers an AdmissionReview. @throws Error if the body is none */
  async review(body: AsyncIterable<Buffer>): Promise<object> {
    const { request, bytes } = await reviewIn(body);
    const budget = this.#budgets.getOrInsertComputed(request.namespace, () => new WriteBudget());
    const write = { bytes, isData: dataKinds.includes(request.resource.resource) };
    if (budget.startsMeasuring(write, performance.now())) void this.#measure(request.namespace, budget);
    const status = statusOf(budget.admit(write, performance.now()), request);
    return {
      apiVersion: 'admission.k8s.io/v1',
      kind: 'AdmissionReview',
      response: { uid: request.uid, allowed: !status, status },
    };
  }

  async #measure(namespace: string, budget: WriteBudget): Promise<void> {
    const size = z.unknown().transform(object => JSON.stringify(object).length);
    try {
      let bytes = 0;
      for (const kind of dataKinds)
        for await (const each of this.#objects.each(
          `/api/v1/namespaces/${namespace}/${kind}`,
          size,
          dataPageSize,
        ))
          bytes += each;
      budget.storedBytes = bytes;
    } catch (error) {
      this.#problem = messageOf(error);
    }
  }
}
