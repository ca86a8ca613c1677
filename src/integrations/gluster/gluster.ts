// Runs the gluster command and parses its output.

import type { Host } from '../../host/host.ts';
import { addressOf } from '../../host/host-names.ts';
import { waitUntil } from '../../host/wait-until.ts';
import { ServiceError } from '../../model/service-error.ts';
import { glusterTimeoutMs } from './limits.ts';
import { files, volumeName } from './names.ts';

export interface Volume {
  readonly isStarted: boolean;
  /** IP addresses of the machines that store a copy of the volume. */
  readonly copies: readonly string[];
  readonly options: Readonly<Record<string, string>>;
}

/** The volume that holds the home folders; undefined if GlusterFS has no such volume on this machine. */
export async function volumeOn(host: Host): Promise<Volume | undefined> {
  const { exitCode, stdout, stderr } = await run(host, `volume info ${volumeName}`);
  if (exitCode === 0) return volumeFrom(stdout);
  if (/does not exist/.test(stderr)) return undefined;
  throw unanswered('volume info', stderr);
}

/** Parses the output of `gluster volume info home`. */
function volumeFrom(text: string): Volume {
  const lines = text.split('\n').map(line => {
    const at = line.indexOf(': ');
    return [line.slice(0, at), line.slice(at + 2).trim()] as const;
  });
  const copies = lines
    .filter(([key]) => /^Brick\d+$/.test(key))
    .map(([, value]) => value.split(':/')[0] ?? '');
  return {
    isStarted: lines.some(([key, value]) => key === 'Status' && value === 'Started'),
    copies,
    options: Object.fromEntries(lines.filter(([key]) => /^[a-z]+\.[\w.-]+$/.test(key))),
  };
}

/** Another machine in this machine's GlusterFS pool. */
export interface Peer {
  readonly ip: string;
  /** Stays true for up to half a minute after GlusterFS has lost contact with the machine. */
  readonly isConnected: boolean;
  /** Whether the handshake after its invitation is over. */
  readonly hasJoined: boolean;
  /** glusterd knows the machine that invited it only by name, if its address has one. */
  readonly isKnownByAddress: boolean;
}

/**
 * Reads the XML, because the text output skips the first of a peer's names on the assumption that it is the current one. After glusterds
 * have exchanged their lists, the skipped name can be the address (GlusterFS 11.1, gf_cli_output_peer_hostnames).
 * @throws ServiceError
 */
export async function peersOn(host: Host): Promise<readonly Peer[]> {
  const { exitCode, stdout: xml, stderr } = await run(host, 'peer status --xml');
  // With --xml, the exit code is 0 even if glusterd has refused.
  if (exitCode !== 0 || elements(xml, 'opRet')[0] !== '0')
    throw unanswered('peer status', elements(xml, 'opErrstr')[0] ?? `${stderr}${xml}`);
  return Promise.all(
    elements(xml, 'peer').map(async peer => {
      const names = elements(peer, 'hostname');
      const address = names.find(name => /^([\d.]+|[\da-f]*:[\da-f:.]+)$/i.test(name));
      return {
        ip: address ?? (await addressOf(host, names[0] ?? '')),
        isConnected: elements(peer, 'connected')[0] === '1',
        hasJoined: elements(peer, 'stateStr')[0] === 'Peer in Cluster',
        isKnownByAddress: address !== undefined,
      };
    }),
  );
}

/** The contents of all elements with this name. Enough for gluster's XML, which has no attributes and never nests an element in itself. */
const elements = (xml: string, name: string): readonly string[] =>
  [...xml.matchAll(new RegExp(`<${name}>(.*?)</${name}>`, 'gs'))].map(([, content = '']) => content);

/**
 * Adds the machine at `ip` to the pool, or tells the pool this address of a peer. The command returns before the handshake is over. A peer
 * that completes it during a change gets the commit without the lock and never answers, which blocks all changes for minutes.
 * @throws ServiceError
 */
export async function probePeer(host: Host, ip: string): Promise<void> {
  const command = `peer probe ${ip}`;
  await gluster(host, command);
  const hasJoined = async () => (await peersOn(host)).some(each => each.ip === ip && each.hasJoined);
  if (!(await waitUntil(host, { timeoutMs: glusterTimeoutMs, pollMs: 500 }, hasJoined)))
    throw failed(command, 'the handshake did not end: see "gluster peer status"');
}

interface HealStatus {
  /** Number of files that are not in sync across all copies. */
  readonly files: number;
  /** Whether there is a file of which GlusterFS cannot tell the good copy. */
  readonly hasSplitBrain: boolean;
  /** Addresses of the copies that do not respond. */
  readonly offline: readonly string[];
}

export async function healStatus(host: Host): Promise<HealStatus> {
  const text = await gluster(host, `volume heal ${volumeName} info summary`);
  const counts = [...text.matchAll(/^Total Number of entries: (\d+)$/gm)];
  return {
    files: counts.reduce((sum, [, count]) => sum + Number(count), 0),
    hasSplitBrain: /^Number of entries in split-brain: [1-9]/m.test(text),
    offline: [...text.matchAll(/^Brick (\S+):\/\S+\nStatus: (?!Connected)/gm)].map(([, ip = '']) => ip),
  };
}

/** The GlusterFS brick name for the copy on the machine at `ip`. */
export const placeOn = (ip: string) => `${ip}:${files.copy}`;

/** Resolves with the output. @param command space-separated arguments @throws ServiceError with gluster's error message */
export async function gluster(host: Host, command: string): Promise<string> {
  const { exitCode, stdout, stderr } = await run(host, command);
  if (exitCode !== 0) throw failed(command, `${stderr}${stdout}`);
  return stdout;
}

const run = (host: Host, command: string) =>
  host.run('gluster', ['--mode=script', '--log-level=WARNING', ...command.split(' ')], {
    timeoutMs: glusterTimeoutMs,
  });

/** This machine's glusterd answers a query alone, so the fault is here, and another member can take over as the coordinator. */
function unanswered(query: string, why: string): ServiceError {
  return new ServiceError('glusterd-unavailable', false, failed(query, why).message, true);
}

/** GlusterFS allows one change at a time, so an error often just means that another change is still running. The next pass retries. */
function failed(command: string, why: string): ServiceError {
  return new ServiceError('gluster-failed', false, `"gluster ${command}" failed: ${why}`, true);
}
