// Lets the kernel forward the members' requests to the servers of this machine's data folders. storage-rules.ts says what may pass.
import { textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { tryRun } from '../../host/run-checked.ts';
import { runUnconfined, setKernelParameter } from '../../host/systemd.ts';
import { linkPrefix } from '../../integrations/nftables/storage-rules.ts';

/** Exists while this machine may have our settings. Names the interface on which we have switched forwarding on, if we have. */
const recordFile = '/run/clusteros-forwarding';

const settingsFolder = '/proc/sys/net/ipv4/conf';
const settingOf = (device: string) => `${settingsFolder}/${device}/forwarding`;
const isOn = async (host: Host, file: string) => (await textOrEmpty(host, file)).trim() === '1';
const isOff = async (host: Host, file: string) => (await textOrEmpty(host, file)).trim() === '0';
const isRouter = (host: Host) => isOn(host, '/proc/sys/net/ipv4/ip_forward');

/** Whether nobody but us wants this interface to forward. */
export async function forwardsOnlyForUs(host: Host, device: string): Promise<boolean> {
  if (await isRouter(host)) return false;
  return (await textOf(host, recordFile)) === device || !(await isOn(host, settingOf(device)));
}

/** Call this once the table is loaded. tailscaled creates its interface again when it restarts. @throws ServiceError */
export async function startForwarding(host: Host, device: string): Promise<void> {
  const record = (text: string) => host.writeFile(recordFile, text, { mode: 0o600, isVolatile: true });
  if ((await textOf(host, recordFile)) === undefined) await record('');
  if (await isOff(host, settingOf(device))) {
    await record(device);
    await setKernelParameter(host, settingOf(device), '1');
  }
  // Switching ip_forward off does that for every interface, and the servers' answers would be dropped.
  for (const link of (await host.listFolder(settingsFolder)).filter(name => name.startsWith(linkPrefix)))
    if (await isOff(host, settingOf(link))) await setKernelParameter(host, settingOf(link), '1');
  await keepAccepted(host, true);
}

/** Call this before the rules leave the table. @throws ServiceError */
export async function stopForwarding(host: Host): Promise<void> {
  const device = await textOf(host, recordFile);
  if (device === undefined) return;
  const isOurs = device !== '' && !(await isRouter(host)) && (await isOn(host, settingOf(device)));
  if (isOurs) await setKernelParameter(host, settingOf(device), '0');
  await keepAccepted(host, false);
  await host.removeFile(recordFile);
}

/** Docker and ufw drop what is forwarded, and accepting it in our own table would not override them. */
async function keepAccepted(host: Host, isWanted: boolean): Promise<void> {
  const listing = await tryRun(host, 'iptables', ['-S', 'FORWARD'], { timeoutMs: commandTimeoutMs });
  if (listing === undefined) return;
  const isNeeded = isWanted && /DROP|REJECT|-j ufw/.test(listing);
  for (const side of ['-i', '-o']) {
    const rule = ['FORWARD', side, `${linkPrefix}+`, '-j', 'ACCEPT'];
    const isThere = listing.includes(`-A ${rule.join(' ')}\n`);
    if (isThere !== isNeeded) await runUnconfined(host, ['iptables', isNeeded ? '-I' : '-D', ...rule]);
  }
}
