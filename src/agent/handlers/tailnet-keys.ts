// Uses an OAuth client to create Tailscale auth keys for new machines. The credentials are stored encrypted in the cluster state, so any
// member can use them. The credentials are never written to disk in plain text or returned by the admin API.
import { status } from '@grpc/grpc-js';
import { z } from 'zod';
import {
  AuthKeyError,
  createAuthKey,
  isPrivateWay,
  tailscaleApi,
} from '../../integrations/tailscale/auth-key.ts';
import { clientSecretFrom, problemOfClientSecret } from '../../integrations/tailscale/client-secret.ts';
import { tailnetKeyLifeMaxS } from '../limits.ts';
import { storeSecret } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { invalid, Refusal, rejected } from '../request/refusal.ts';

const secretName = 'tailscale/oauth-client';

const tag = z.string().regex(/^tag:[a-zA-Z][a-zA-Z0-9-]{0,49}$/, 'must be a tag, for example tag:cluster');
export const clientShape = z.strictObject({
  id: z.string().regex(/^[\x21-\x7e]{1,200}$/, 'must be ASCII text without spaces'),
  secret: z.string().regex(/^[\x21-\x7e]{1,500}$/, 'must be ASCII text without spaces'),
  isPreauthorized: z.boolean(),
  tags: z.array(tag).min(1, 'must contain at least one tag').max(16),
  apiUrl: z
    .url({ protocol: /^https?$/, error: 'must be a URL, for example https://headscale.example.com' })
    .refine(isPrivateWay, 'must use https, because plain http exposes the secret'),
});

/** Stores the OAuth client, or removes it when `id` is empty. Errors never contain the secret. @throws Refusal */
export const keepTailnetClient: Handler<'KeepTailnetClient'> = async (
  admin,
  { id, secret, tags, apiUrl },
) => {
  const found = clientSecretFrom(secret);
  const kept = { ...found, id, tags, apiUrl: found.apiUrl ?? (apiUrl === '' ? tailscaleApi : apiUrl) };
  const issue = clientShape.safeParse(kept).error?.issues[0];
  const wrong = problemOfClientSecret(secret);
  const problem = wrong ? `its secret ${wrong}` : issue && `${issue.path.join('.')}: ${issue.message}`;
  if (id !== '' && problem !== undefined) throw invalid('bad-client', `invalid OAuth client: ${problem}`);
  await storeSecret(admin, secretName, id === '' ? '' : JSON.stringify(kept));
  return {};
};

/** Creates an auth key with the stored OAuth client. @throws Refusal that explains the fix */
export const createTailnetKey: Handler<'CreateTailnetKey'> = async (
  { agent },
  { lifeS, tags, description },
) => {
  if (lifeS < 1 || lifeS > tailnetKeyLifeMaxS)
    throw invalid('bad-life', `invalid key lifetime: must be between 1s and ${tailnetKeyLifeMaxS / 86_400}d`);
  const { tags: own, apiUrl, ...client } = keptClient(agent);
  const given = tags.length === 0 ? own : tags;
  const wrong = given.find(each => !tag.safeParse(each).success);
  if (wrong !== undefined) throw invalid('bad-tag', `invalid tag ${wrong}: use a tag such as tag:cluster`);
  try {
    const { id, key } = await createAuthKey({ client, tags: given, description, lifeS, apiUrl });
    return { id, key, tags: given };
  } catch (error) {
    if (!(error instanceof AuthKeyError)) throw error;
    throw new Refusal(
      error.isTransient ? status.UNAVAILABLE : status.FAILED_PRECONDITION,
      error.reason,
      `${error.message}: ${error.fix}`,
    );
  }
};

function keptClient({ state, options: { sealer } }: AdminContext['agent']): z.infer<typeof clientShape> {
  const text = new TextDecoder().decode(sealer.open(state.secrets[secretName] ?? ''));
  if (text !== '') return clientShape.parse(JSON.parse(text));
  throw rejected(
    'no-client',
    'the OAuth client is missing or cannot be decrypted: store one with "clusterctl key tailnet keep-client --id ID --secret-file FILE"',
  );
}
