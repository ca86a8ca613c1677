// Runs the gluster command and parses its output.

import { parseXml, XmlElement } from '@rgrove/parse-xml';
import type { Host } from '../../host/host.ts';
import { addressOf } from '../../host/host-names.ts';
import { waitUntil } from '../../host/wait-until.ts';
import { ServiceError } from '../../model/service-error.ts';
import { glusterTimeoutMs } from './limits.ts';
import { files, noPython, volumeName } from './names.ts';

export interface Volume {
  readonly isStarted: boolean;
  /** IP addresses of the machines that store a copy of the volume. */
  readonly copies: readonly string[];
  readonly options: Readonly<Record<string, string>>;
}

/** The volume that holds the home folders; undefined if GlusterFS has no such volume on this machine. */
export async function volumeOn(host: Host): Promise<Volume | undefined> {
  const { output, error } = await query(host, `volume info ${volumeName}`);
  if (/does not exist/.test(error)) return undefined;
  const [volume] = elements(output, 'volume');
  if (!volume) throw unanswered('volume info', error);
  return {
    isStarted: textOf(volume, 'statusStr') === 'Started',
    copies: elements(volume, 'brick').map(ipOf),
    options: Object.fromEntries(
      elements(volume, 'option').map(each => [textOf(each, 'name'), textOf(each, 'value')]),
    ),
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
  const { output, error } = await query(host, 'peer status');
  if (!output) throw unanswered('peer status', error);
  return Promise.all(
    elements(output, 'peer').map(async peer => {
      const names = elements(peer, 'hostname').map(({ text }) => text);
      const address = names.find(name => /^([\d.]+|[\da-f]*:[\da-f:.]+)$/i.test(name));
      return {
        ip: address ?? (await addressOf(host, names[0] ?? '')),
        isConnected: textOf(peer, 'connected') === '1',
        hasJoined: textOf(peer, 'stateStr') === 'Peer in Cluster',
        isKnownByAddress: address !== undefined,
      };
    }),
  );
}

/** Runs a command with --xml, whose exit code can be 0 even if glusterd has refused. `output` is absent after an error. */
async function query(host: Host, command: string): Promise<{ output?: XmlElement; error: string }> {
  const { stdout, stderr } = await run(host, `${command} --xml`);
  try {
    const { root } = parseXml(stdout);
    if (root && textOf(root, 'opRet') === '0') return { output: root, error: '' };
    return { error: textOf(root, 'opErrstr') || stdout };
  } catch {
    // gluster answers in plain text if it cannot reach glusterd.
    return { error: `${stderr}${stdout}` };
  }
}

/** The elements with this name, at any depth. */
const elements = (parent: XmlElement | null | undefined, name: string): readonly XmlElement[] =>
  (parent?.children ?? []).flatMap(child =>
    child instanceof XmlElement ? (child.name === name ? [child] : elements(child, name)) : [],
  );

const textOf = (parent: XmlElement | null, name: string) => elements(parent, name)[0]?.text.trim() ?? '';

const ipOf = (brick: XmlElement) => textOf(brick, 'name').split(':/')[0] ?? '';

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

export interface HealStatus {
  /** Number of files that are not in sync across all copies. */
  readonly files: number;
  /** Whether there is a file of which GlusterFS cannot tell the good copy. */
  readonly hasSplitBrain: boolean;
  /** Whether a file is being copied at this moment. */
  readonly isHealing?: boolean;
  /** Addresses of the copies that do not respond. */
  readonly offline: readonly string[];
}

export async function healStatus(host: Host): Promise<HealStatus> {
  const command = `volume heal ${volumeName} info summary`;
  const { output, error } = await query(host, command);
  if (!output) throw failed(command, error);
  const bricks = elements(output, 'brick');
  // A copy that does not respond has "-" for each number.
  const total = (name: string) => bricks.reduce((sum, each) => sum + (Number(textOf(each, name)) || 0), 0);
  return {
    files: total('totalNumberOfEntries'),
    hasSplitBrain: total('numberOfEntriesInSplitBrain') > 0,
    ...(total('numberOfEntriesPossiblyHealing') > 0 && { isHealing: true }),
    offline: bricks.filter(each => textOf(each, 'status') !== 'Connected').map(ipOf),
  };
}

/** The paths that the copies have yet to agree on. An object whose path is unknown is left out. @throws ServiceError */
export async function pathsToHeal(host: Host): Promise<readonly string[]> {
  const command = `volume heal ${volumeName} info`;
  const { output, error } = await query(host, command);
  if (!output) throw failed(command, error);
  return [...new Set(elements(output, 'file').map(({ text }) => text))].filter(path => path.startsWith('/'));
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
    env: { PYTHON: noPython },
  });

/** This machine's glusterd answers a query alone, so the fault is here, and another member can take over as the coordinator. */
function unanswered(query: string, why: string): ServiceError {
  return new ServiceError('glusterd-unavailable', false, failed(query, why).message, true);
}

/** GlusterFS allows one change at a time, so an error often just means that another change is still running. The next pass retries. */
function failed(command: string, why: string): ServiceError {
  return new ServiceError('gluster-failed', false, `"gluster ${command}" failed: ${why}`, true);
}
