// What the agent on a host with systemd uses, read from outside so that looking costs it nothing.
import { readdirSync, readFileSync } from 'node:fs';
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
export function sizeOfAgent(host: Host): AgentSize {
  // The first process is the oldest.
  const pid = Number.parseInt(host.readFile(`${group}/cgroup.procs`), 10);
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const bytesOf = (field: string) => Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(status)?.[1]) * 1024;
  return {
    pid,
    residentBytes: bytesOf('VmRSS'),
    anonymousBytes: bytesOf('RssAnon'),
    descriptors: readdirSync(`/proc/${pid}/fd`).length,
  };
}
