// A bare machine with ClusterOS, Tailscale and an auth key for a real control server.
import { randomBytes } from 'node:crypto';
import type { DiskMachine } from '../disk/disk-machine.ts';
import { exec } from '../exec.ts';
import { buildTools } from '../tailnet/tools.ts';
import { bareMachine } from './bare-machine.ts';
import { bareRoot, type Release } from './bare-root.ts';
import { ControlServer } from './control-server.ts';
import { installClusterOs, installTailscale, writeInto } from './installed.ts';
import { watchedFolder } from './janitor.ts';

export interface TailnetMachine {
  readonly control: ControlServer;
  readonly machine: DiskMachine;
  /** Cuts the power, and stops the control server. */
  remove(): Promise<void>;
}

/** Creates the machine and boots it. @param install adds files to the machine's root disk before the first boot */
export async function bootOnTailnet(
  release: Release,
  install: (tree: string) => void = () => {},
): Promise<TailnetMachine> {
  buildTools();
  const control = await ControlServer.start();
  const folder = watchedFolder('clusteros-vm-');
  let machine: DiskMachine | undefined;
  const remove = async () => {
    await machine?.powerOff();
    folder.remove();
    await control.stop();
  };
  try {
    const key = await control.createKey({ tags: ['tag:cluster'], life: '2h' });
    const signIn = `TAILSCALE_AUTHKEY=${key}\nTAILSCALE_LOGIN_SERVER=${control.url}\n`;
    const root = await bareRoot(folder.path, release, tree => {
      installClusterOs(tree);
      installTailscale(tree);
      writeInto(tree, 'etc/clusteros/tailscale.env', signIn, 0o600);
      writeInto(tree, 'etc/clusteros/cluster.key', `${randomBytes(32).toString('base64')}\n`, 0o600);
      install(tree);
    });
    machine = await bareMachine(folder.path, root, control.port);
    await machine.powerOn();
    return { control, machine, remove };
  } catch (error) {
    await remove();
    throw error;
  }
}

export const isAgentActive = async (machine: DiskMachine) =>
  (await machine.run(['systemctl', 'is-active', 'node-agent'])).stdout === 'active\n';

export const failedUnits = (machine: DiskMachine) =>
  exec(machine, ['systemctl', '--failed', '--plain', '--no-legend']);

/** Returns the last journal entries of these units since the boot. */
export async function journalOf(machine: DiskMachine, units: readonly string[]): Promise<string> {
  const argv = ['journalctl', '-b', '--no-pager', '-o', 'short-monotonic', '-n', '60'];
  return (await machine.run([...argv, ...units.flatMap(each => ['-u', each])])).stdout;
}
