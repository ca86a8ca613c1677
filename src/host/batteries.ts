// Reads the batteries that power this machine (the kernel's sysfs-class-power).
import { textOrEmpty } from './file-text.ts';
import type { Host } from './host.ts';

const folder = '/sys/class/power_supply';

/** Returns the status of each, such as `Discharging`. */
export async function batteryStates(host: Host): Promise<readonly string[]> {
  const states: string[] = [];
  for (const name of await host.listFolder(folder)) {
    // A driver may fail to answer for a device that was just unplugged.
    const read = async (file: string) =>
      (await textOrEmpty(host, `${folder}/${name}/${file}`).catch(() => '')).trim();
    const status = await read('status');
    // A wireless mouse has a battery too.
    if (status !== '' && (await read('scope')) !== 'Device' && !/^(USB|Mains)/.test(await read('type')))
      states.push(status);
  }
  return states;
}
