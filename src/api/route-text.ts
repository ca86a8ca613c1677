// Describes a job's ports, and how to open them, in the same words for clusterctl and the page.
import { allListed, countText } from '../model/text.ts';
import type { JobPort__Output } from './gen/clusteros/v1/JobPort.ts';
import type { JobPorts__Output } from './gen/clusteros/v1/JobPorts.ts';
import type { Route__Output } from './gen/clusteros/v1/Route.ts';
import type { Tunnel__Output } from './gen/clusteros/v1/Tunnel.ts';

/** With `localhost`, ssh is content with one of two addresses, and the browser might use the other. */
const localIp = '127.0.0.1';

export const tunnelLink = ({ localPort }: Tunnel__Output) => `http://${localIp}:${localPort}/`;

export const linkOf = ({ link, tunnel }: Route__Output) => link || (tunnel ? tunnelLink(tunnel) : '');

export function tunnelCommand({ user, host, localPort, target, port, job }: Tunnel__Output): string {
  const local = `${localIp}:${localPort}`;
  // zsh takes brackets for a pattern.
  const ports = target.includes(':') ? `"${local}:[${target}]:${port}"` : `${local}:${target}:${port}`;
  // If the local port is taken, the link would lead to another server.
  const forward = `-o ExitOnForwardFailure=yes -L ${ports} ${user}@${host}`;
  // cat ends with the job, and also when she ends ssh.
  return job ? `ssh ${forward} srun --jobid=${job} --overlap -N1 -n1 cat` : `ssh -N ${forward}`;
}

/** Introduces the command. @param link the direct one, if there is one */
export const tunnelText = (link: string) =>
  `${link ? 'If that fails, run' : 'Run'} this on your own computer, and leave it running:`;

export const portTitle = ({ port, node, program }: JobPort__Output) => `Port ${port} on ${node} (${program})`;

export function audienceText({ notebook, isShared, isPrivate }: JobPort__Output, owner: string): string {
  if (notebook)
    return `This is a notebook. For its secret link, run "clusterctl workspace start ${notebook} --jupyter".`;
  if (isPrivate) return `It is private to ${owner}.`;
  const why = isShared ? 'It is in the range for sharing' : `${owner} is not a user of the cluster`;
  return `${why}: other users can connect too.`;
}

/** Says what the list leaves out. */
export function missingPortsTexts({ others, unknownOn }: JobPorts__Output): string[] {
  const more = `The job has ${countText(others, 'more port')}. To list them, run "ss -ltnp" on its machines.`;
  const unknown = `The ports on ${allListed(unknownOn)} are unknown: no answer, or an older version of ClusterOS. Run "ss -ltnp" there.`;
  return [...(others > 0 ? [more] : []), ...(unknownOn.length > 0 ? [unknown] : [])];
}
