// What the agent on a host with systemd uses, according to the kernel, so that looking costs the agent nothing.

import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';

const group = '/sys/fs/cgroup/clusteros.slice/node-agent.service';

/** The processor time of the agent with all its children, in milliseconds. The daemons have units of their own. */
export const usedMs = (host: Host): number =>
  Number(/^usage_usec (\d+)/m.exec(host.readFile(`${group}/cpu.stat`))?.[1]) / 1000;

export interface AgentSize {
  readonly pid: number;
  readonly residentBytes: number;
  /** The part of `residentBytes` in which a leak would show. The rest are pages of files, which the kernel drops and reads again at will. */
  readonly anonymousBytes: number;
  readonly descriptors: number;
}

/** @throws Error if the agent is not running */
export async function sizeOfAgent(host: Host): Promise<AgentSize> {
  const status = await exec(
    host,
    'cd /proc/$(systemctl show --property=MainPID --value node-agent); cat status; echo Open: $(ls fd | wc -l)',
  );
  const field = (name: string) => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(status)?.[1]);
  return {
    pid: field('Pid'),
    residentBytes: field('VmRSS') * 1024,
    anonymousBytes: field('RssAnon') * 1024,
    descriptors: field('Open'),
  };
}
