// Starts Debian's etcd with its default settings, reads its log, and sends requests over a unix socket. A write is a put of one small key.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type Client,
  credentials,
  type GrpcObject,
  loadPackageDefinition,
  type ServiceClientConstructor,
} from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import type { AgentSpec } from '../testbed/agent-group.ts';
import { outputOf, packageVersion } from '../testbed/debian-package.ts';
import type { Connection, Contender } from './contender.ts';

const [peerPort, clientPort] = [2380, 2379];
/**
 * Name of the unix socket. etcd accepts no path here, and creates the socket in its working directory. The `:0` looks like a port, but is
 * part of the name.
 */
const socket = 'etcd.sock:0';
/** Removes the socket first, because etcd does not start if a killed process has left it behind. */
const startInFolder = `cd "$0" && rm -f ${socket} && exec "$@"`;
const protocol = fileURLToPath(new URL('etcd.proto', import.meta.url));

export const etcd: Contender = {
  name: 'etcd',
  prepare() {},
  argv(spec, specs) {
    const clients = `http://${spec.ip}:${clientPort}`;
    return [
      'sh',
      '-c',
      startInFolder,
      spec.folder,
      'etcd',
      '--name',
      spec.name,
      '--data-dir',
      join(spec.folder, 'data'),
      '--listen-peer-urls',
      peerUrl(spec),
      '--initial-advertise-peer-urls',
      peerUrl(spec),
      '--listen-client-urls',
      `${clients},unix://${socket}`,
      '--advertise-client-urls',
      clients,
      '--initial-cluster',
      specs.map(each => `${each.name}=${peerUrl(each)}`).join(','),
    ];
  },
  observation(line) {
    const own = / etcdserver: (?:re)?starting member ([0-9a-f]+) in cluster/.exec(line);
    if (own !== null) return { kind: 'known-as', name: own[1] ?? '' };
    const elected =
      /raft\.node: [0-9a-f]+ (?:elected leader|changed leader from [0-9a-f]+ to) ([0-9a-f]+) at term (\d+)/.exec(
        line,
      );
    if (elected === null) return undefined;
    return { kind: 'leader', leader: elected[1] ?? '', term: Number(elected[2]) };
  },
  connect: async (spec, timeoutMs) => connect(spec, timeoutMs),
  version() {
    const version = packageVersion('etcd-server');
    if (version !== undefined) return `etcd, Debian package ${version}`;
    return `${outputOf('etcd', '--version').split('\n')[0]}, not from a Debian package`;
  },
};

function peerUrl({ ip }: AgentSpec): string {
  return `http://${ip}:${peerPort}`;
}

type Call = (
  request: object,
  options: { readonly deadline: number },
  answer: (error: Error | null, reply?: unknown) => void,
) => void;

function connect(spec: AgentSpec, timeoutMs: number): Connection {
  const services = loadPackageDefinition(loadSync(protocol, { keepCase: true, longs: String }));
  const open = (name: string) => {
    const Service = (services.etcdserverpb as GrpcObject)[name] as ServiceClientConstructor;
    return new Service(`unix:${join(spec.folder, socket)}`, credentials.createInsecure(), {
      'grpc.initial_reconnect_backoff_ms': 250,
      'grpc.max_reconnect_backoff_ms': 250,
    });
  };
  const [store, maintenance] = [open('KV'), open('Maintenance')];
  const ask = <Reply>(client: Client, method: string, request: object) =>
    new Promise<Reply>((resolve, reject) => {
      const call = (client as unknown as Record<string, Call>)[method]?.bind(client);
      call?.(request, { deadline: Date.now() + timeoutMs }, (error, reply) => {
        if (error) reject(error);
        else resolve(reply as Reply);
      });
    });
  let written = 0;
  return {
    async status() {
      const { leader, raftIndex } = await ask<ClusterStatus>(maintenance, 'Status', {});
      const hasLeader = leader !== undefined && leader !== '0';
      return {
        isSettled: hasLeader,
        lastIndex: Number(raftIndex),
      };
    },
    async write() {
      written += 1;
      const [key, value] = ['bench', String(written)].map(text => Buffer.from(text));
      await ask(store, 'Put', { key, value });
    },
    close() {
      store.close();
      maintenance.close();
    },
  };
}

/** The part of the answer that the benchmark uses. 64-bit numbers are strings, and fields with the value zero are absent. */
interface ClusterStatus {
  readonly leader?: string;
  readonly raftIndex: string;
}
