// A cluster in memory for tests of the configuration, with the real validators and the real state machine.
import { applyConfig, getConfig, presentConfig } from '../../../src/agent/handlers/config.ts';
import { backupText, restoreState } from '../../../src/agent/handlers/state-backup.ts';
import { addUser } from '../../../src/agent/handlers/users.ts';
import { sealerFrom } from '../../../src/agent/identity/sealing.ts';
import { definitions } from '../../../src/agent/registry.ts';
import { noCaller } from '../../../src/agent/request/caller.ts';
import type { AdminContext } from '../../../src/agent/request/handler.ts';
import { tagsIn } from '../../../src/model/members.ts';
import type { RequestOf } from '../../../src/model/requests.ts';
import { applyCommand } from '../../../src/model/state/apply-command.ts';
import { emptyState } from '../../../src/model/state/cluster-state.ts';
import type { Command } from '../../../src/model/state/command.ts';
import type { ClusterView } from '../../../src/model/view.ts';
import type { Context } from '../../../src/reconcile/definition.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { clusterView, viewNode } from '../model/views.ts';
import { request } from '../reconcile/requests.ts';

const sealer = sealerFrom(new Uint8Array(32), count => new Uint8Array(count));

/** A cluster of one member, atlas, whose log commits at once. */
export async function newCluster() {
  const counterparts = { ask: async () => null };
  const context = {
    dataDir: '/data',
    configDir: '/etc',
    flag: () => false,
    nowMs: () => 0,
    wallMs: () => 0,
    counterparts,
  } as unknown as Context;
  const controllers = await Promise.all(definitions.map(({ create }) => create(context)));
  const { requests = {} } = controllers.find(({ name }) => name === 'users') ?? {};
  const host = new MemoryHost();
  host.programs.set('getent', () => ({ exitCode: 2 }));
  host.programs.set('stat', () => ({ exitCode: 1, stderr: '' }));
  // These check a new apt source.
  for (const program of ['timeout', 'rm']) host.programs.set(program, () => ({}));
  const log: Command[] = [];
  const commit = (command: Command) => {
    const { state, refused = '' } = applyCommand(agent.state, command, log.push(command));
    agent.state = state;
    return { refused, index: 0 };
  };
  const agent = {
    state: emptyState,
    options: { id: 'a', controllers, sealer },
    leadership: { leader: 'a' },
    consensus: { logIndexes: { applied: 0 } },
    nowMs: 0,
    wallMs: 0,
    record: () => undefined,
    records: () => [],
    until: async () => {},
    isAdmitted: (id: string): boolean => Object.hasOwn(agent.state.nodes, id),
    view: (): ClusterView => {
      const { settings, secrets } = agent.state;
      const self = viewNode({ id: 'a', name: 'atlas', tags: tagsIn(agent.state, 'atlas') });
      return clusterView({ self, nodes: [self], settings, secret: name => sealer.open(secrets[name] ?? '') });
    },
  };
  const peers = {
    ask: async (_node: unknown, name: string, input: RequestOf<'users.remainingAccess'>) =>
      name === 'users.remainingAccess' ? await request({ requests }, host, name, input) : [],
    confirm: async () => ({ index: 0 }),
    decide: async (_leader: unknown, command: Command) => commit(command),
  };
  const admin = { agent, host, peers, caller: noCaller } as unknown as AdminContext;
  commit({ kind: 'admit', node: 'a', name: 'atlas' });
  return {
    admin,
    agent,
    host,
    peers,
    log,
    commit,
    show: async () => (await getConfig(admin, {})).document ?? '',
    apply: (document: string, more = {}) =>
      applyConfig(admin, {
        document,
        fileName: 'lab.yaml',
        dryRun: false,
        force: false,
        reinstate: [],
        webhook: '',
        heartbeatUrl: '',
        ...more,
      }),
    add: (name: string, uid?: number) =>
      addUser(admin, {
        user: { name, groups: [], sshKeys: [], renumberIn: [], ...(uid && { uid }) },
        tailscaleLogin: '',
        dryRun: false,
        force: false,
      }),
    uidOf: (name: string) => presentConfig(agent.state).users.find(each => each.name === name)?.uid,
    backup: () => backupText({ atMs: 1, index: 1, state: agent.state }),
    restore: (text: string, more = {}) =>
      restoreState(admin, text, { dryRun: false, isNewCluster: false, ...more }),
  };
}
