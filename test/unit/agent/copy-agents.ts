// Partial agents for tests of state copies. They have a real transport and real files, but no membership.
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type PeerAddress, PeerCalls } from '../../../src/agent/peers/calls.ts';
import type { PeerHandlers } from '../../../src/agent/peers/handlers.ts';
import type { PeerGate } from '../../../src/agent/peers/known-members.ts';
import type { GrpcPeerTransport } from '../../../src/agent/peers/transport.ts';
import { StateCopies } from '../../../src/agent/replication/state-copies.ts';
import { StateLink } from '../../../src/agent/replication/state-link.ts';
import { stateHandlers } from '../../../src/agent/replication/state-service.ts';
import { undoAfter } from '../../harness/undo-after.ts';
import { identityOf, loopbackTransport, membersOf } from './loopback.ts';
import { rules } from './replication/state-folder.ts';

export function setTimer(delayMs: number, run: () => void): () => void {
  const timer = setTimeout(run, delayMs);
  return () => clearTimeout(timer);
}

interface PeerOptions {
  readonly port?: number;
  readonly isAdmitted?: (id: string) => boolean;
  readonly gate?: PeerGate;
}

/** Starts an agent that serves the copies that `open` returns. */
export async function startPeer<Served extends Pick<StateCopies, 'partsFor' | 'content' | 'describe'>>(
  t: TestContext,
  number: number,
  open: (transport: GrpcPeerTransport) => Promise<Served>,
  { isAdmitted = () => true, gate, ...options }: PeerOptions = {},
) {
  const identity = identityOf(`side ${number}`);
  const members = membersOf(identity, { isAdmitted }, gate);
  const handlers = Promise.resolve({
    describeCopy: async () => copies.describe(),
  } as unknown as PeerHandlers);
  const { transport, id, address } = await loopbackTransport(identity, { members, handlers, ...options });
  const copies = await open(transport);
  transport.serve(stateHandlers(copies));
  await transport.open({ epoch: 1, boot: `${number}`, name: `side-${number}`, address }, () => {});
  undoAfter(t, () => transport.close());
  return { id, address, transport, copies };
}

export interface CopyAgent extends PeerAddress {
  readonly copies: StateCopies;
  readonly problems: readonly string[];
  /** The state folder, which already exists. */
  readonly folder: string;
  /** Moves the clock of the agent forward. */
  skip(durationMs: number): void;
  stop(): Promise<void>;
}

/** Starts agent `number` with its files below `parent`. Reuses the files of an earlier run. */
export async function startAgent(
  t: TestContext,
  parent: string,
  number: number,
  options: PeerOptions = {},
): Promise<CopyAgent> {
  const folder = join(parent, `${number}`, 'slurmctld');
  await mkdir(folder, { recursive: true });
  const problems: string[] = [];
  let skippedMs = 0;
  const open = (transport: GrpcPeerTransport) => {
    const calls = new PeerCalls(transport);
    undoAfter(t, () => calls.close());
    return StateCopies.open({
      service: 'slurm',
      rules,
      setTimer,
      folder: join(parent, `${number}`, 'copy'),
      nowMs: () => performance.now() + skippedMs,
      wallMs: () => Date.now(),
      link: peer => new StateLink(calls.connect(peer), setTimer),
      describe: peer => calls.describeCopy(peer),
      onProblem: why => problems.push(why),
    });
  };
  const { id, address, transport, copies } = await startPeer(t, number, open, options);
  undoAfter(t, () => copies.close());
  const skip = (durationMs: number) => {
    skippedMs += durationMs;
  };
  const stop = async () => {
    await copies.close();
    await transport.close();
  };
  return { id, address, copies, problems, folder, skip, stop };
}

export const portOf = ({ address }: PeerAddress) => Number(address.split(':').at(-1));
