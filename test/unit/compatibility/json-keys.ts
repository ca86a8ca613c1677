// Finds the keys that clusterctl prints with `-o json`. A fake agent fills in every field of every reply.
import assert from 'node:assert/strict';
// biome-ignore lint/correctness/noUnresolvedImports: it is a CommonJS module
import protobuf from 'protobufjs';
import { schema } from '../../../src/api/schema.ts';
import { configShape } from '../../../src/model/config.ts';
import { clusterctl } from '../cli/clusterctl.ts';
import { fakeAgent, type Replies } from '../cli/fake-agent.ts';

/** Commands that print JSON and need only an agent, with their arguments. `config diff` stands for all that change the configuration. */
const commandLines: Readonly<Record<string, string>> = {
  'backup list': '',
  'backup restore': '--file /dev/null --yes',
  'backup versions': '/cluster/x',
  'cluster leader': '',
  'cluster voters': '',
  'config diff': '-f /dev/null',
  'config show': '',
  doctor: '',
  events: '',
  'gpu list': '',
  'home data list': '',
  'home repair': '--yes',
  'home usage': '',
  'home use-copy': 'x --yes',
  'home use-disk': 'x /dev/x --yes',
  'home verify': '',
  invite: '',
  'invite approval': '',
  'invite grants': '',
  'job show': '1',
  'k3s snapshot list': '',
  'key rotate': '--dry-run',
  'key tailnet create': '',
  'member drain': 'x --no-wait',
  'member reboot': 'x --yes --no-wait',
  'member remove': 'x --yes --force',
  'member rename': 'x y --yes',
  'member resume': 'x',
  'member share list': '',
  'member show': 'x',
  members: '',
  operations: '',
  'package list': '',
  'package source list': '',
  'project list': '',
  run: '-- true',
  'service recovered-jobs': '',
  'service show': 'slurm',
  status: '',
  top: '',
  upgrade: '--dry-run',
  'upgrade status': '',
  'user access list': '',
  'user find': 'x',
  'user list': '',
  'user sign-in': '',
  'user usage': '',
  version: '',
};

const config = configShape.parse({
  users: [{ name: 'x', uid: 20_000 }],
  projects: [{ name: 'y' }],
  packages: ['xy'],
  aptSources: [{ name: 'xy', url: 'https://example.com', suite: 'x', key: 'eA==' }],
  shares: [{}],
  access: [{ who: 'x', role: 'viewer' }],
});

/** All work has ended well, so that no command waits or fails. */
const samples: Readonly<Record<string, unknown>> = {
  progress: '',
  failure: '',
  state: 'done',
  isServed: true,
};
const preferredWords = ['done', 'alive'];

function sampleOf({ name, resolvedType, type }: protobuf.Field, outer: readonly unknown[]): unknown {
  if (resolvedType instanceof protobuf.Type) return messageOf(resolvedType, outer);
  if (resolvedType) return preferredWords.find(word => word in resolvedType.values) ?? 1;
  return samples[name] ?? { string: 'x', bytes: Buffer.from('x'), bool: false }[type] ?? 1;
}

/** The keys of a map are data, so it stays empty. @param outer the messages around this one, which it must not repeat for ever */
function messageOf(message: protobuf.Type, outer: readonly unknown[] = []): object {
  const types = [...outer, message];
  const fields = message.fieldsArray.filter(field => !field.map && !types.includes(field.resolvedType));
  const filled = (field: protobuf.Field) =>
    field.repeated ? [sampleOf(field, types)] : sampleOf(field, types);
  return Object.fromEntries(fields.map(field => [field.name, filled(field)]));
}

function filledReplies(): Replies {
  const { nestedArray } = protobuf.Root.fromJSON(schema)
    .resolveAll()
    .lookup('clusteros.v1') as protobuf.Namespace;
  const methods = nestedArray.flatMap(each => (each instanceof protobuf.Service ? each.methodsArray : []));
  const replies = methods.map(({ name, resolvedResponseType, responseStream }) => {
    const reply = messageOf(resolvedResponseType as protobuf.Type);
    return [`${name[0]?.toLowerCase()}${name.slice(1)}`, responseStream ? [reply] : reply];
  });
  return { ...Object.fromEntries(replies), getConfig: { json: JSON.stringify(config) } };
}

/** Such as `.problems[].code`. */
function keysIn(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return value.flatMap(each => keysIn(each, `${path}[]`));
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) => [
    `${path}.${key}`,
    ...keysIn(each, `${path}.${key}`),
  ]);
}

export async function jsonKeys(): Promise<string[]> {
  await using agent = await fakeAgent(filledReplies());
  const found: string[] = [];
  for (const [command, args] of Object.entries(commandLines)) {
    const env = { CLUSTERCTL_ENDPOINT: agent.endpoint };
    const { stdout, stderr } = await clusterctl(`${command} -o json ${args}`, { env });
    const keys = keysIn(JSON.parse(stdout || '{}'));
    assert.notEqual(keys.length, 0, `"clusterctl ${command}" has printed no keys: ${stderr}`);
    found.push(...keys.map(key => `clusterctl ${command} -o json ${key}`));
  }
  return found;
}
