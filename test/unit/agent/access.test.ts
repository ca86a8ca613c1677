// Tests that every request of the admin API needs the role in the table, over a real gRPC connection.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Client, credentials, Server, ServerCredentials, status } from '@grpc/grpc-js';
import { adminHandlers, requests } from '../../../src/agent/admin/requests.ts';
import type { Caller } from '../../../src/agent/request/caller.ts';
import type { AdminContext } from '../../../src/agent/request/handler.ts';
import { denied } from '../../../src/agent/request/refusal.ts';
import { apiMethods } from '../../../src/api/proto.ts';
import { accessRoles } from '../../../src/model/access.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';

const service = apiMethods;

/** Sends an empty request for each method, and returns the names of the methods that refuse the caller. */
async function refusedTo(t: TestContext, callerOf: () => Promise<Caller>): Promise<readonly string[]> {
  const server = new Server();
  // The requests that pass the check fail later, because there is no agent.
  server.addService(
    service,
    adminHandlers({ agent: { options: {}, state: { settings: {} } } } as AdminContext, callerOf),
  );
  const address = `unix:${join(await temporaryFolder(t), 'socket')}`;
  await new Promise<void>((resolve, reject) =>
    server.bindAsync(address, ServerCredentials.createInsecure(), error =>
      error ? reject(error) : resolve(),
    ),
  );
  const client = new Client(address, credentials.createInsecure());
  t.after(() => {
    client.close();
    server.forceShutdown();
  });
  const refused: string[] = [];
  for (const [name, method] of Object.entries(service))
    if ((await codeOf(client, method)) === status.PERMISSION_DENIED) refused.push(name);
  return refused.sort();
}

type Method = (typeof service)[keyof typeof service];

/** The status code of an empty request. */
function codeOf(client: Client, method: Method): Promise<status | undefined> {
  const { path, responseStream } = method;
  const deadline = Date.now() + 5000;
  const serialize = () => Buffer.alloc(0);
  const deserialize = (bytes: Buffer) => bytes;
  return new Promise(resolve => {
    if (!responseStream) {
      client.makeUnaryRequest(path, serialize, deserialize, {}, { deadline }, error => resolve(error?.code));
      return;
    }
    const call = client.makeServerStreamRequest(path, serialize, deserialize, {}, { deadline });
    call.on('error', error => resolve((error as { readonly code?: status }).code));
    call.on('end', () => resolve(undefined));
    call.resume();
  });
}

for (const [rank, role] of accessRoles.entries())
  test(`${role}: the requests that need a higher role are refused`, async t => {
    const wanted = Object.entries(requests)
      .filter(([, [needed]]) => accessRoles.indexOf(needed) > rank)
      .map(([name]) => name);
    const caller: Caller = { name: 'ada', grantee: 'ada', role, account: '' };
    // A viewer without an account owns no jobs.
    if (role === 'viewer') wanted.push('CancelJob');
    // Nobody has a notebook or a link without a user of the cluster.
    wanted.push('ListNotebooks', 'StartNotebook', 'CreateSignIn');
    // Without a munge credential, only an administrator may ask about backups, repair a project or get a kubeconfig.
    if (role !== 'administrator')
      wanted.push(
        'ListBackups',
        'ListVersions',
        'RestoreFiles',
        'GetRestoreStatus',
        'RepairProject',
        'CreateKubeconfig',
      );
    assert.deepEqual(await refusedTo(t, async () => caller), wanted.sort());
  });

test('a caller without a role is refused everything', async t => {
  const refused = await refusedTo(t, () => Promise.reject(denied('no access')));
  assert.deepEqual(refused, Object.keys(service).sort());
});
