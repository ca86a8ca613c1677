// A fake machine whose only network is WiFi. netplan and the access points are fakes, time passes only in pauses, and the power can fail at
// any step.

import type { Reach } from '../../../src/boot/tailnet/reachability.ts';
import { applyWifi, type WifiMachine } from '../../../src/boot/wifi/apply.ts';
import { tryWifi, type WifiTrial } from '../../../src/boot/wifi/trial.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { Power } from './power.ts';

export const file = '/etc/clusteros/wifi.env';
export const netplanFile = '/etc/netplan/60-clusteros-wifi.yaml';
export const secretOf = (ssid: string) => `canary-${ssid}`;
export const settingsFor = (ssid: string) => `WIFI_SSID=${ssid}\nWIFI_KEY=${secretOf(ssid)}\n`;

class TimedHost extends MemoryHost {
  nowMs = 0;
  override async pause(durationMs = 0): Promise<void> {
    this.nowMs += durationMs;
  }
}

export class WifiBench {
  readonly host = new TimedHost();
  /** Access points through which the tailnet can be reached. */
  readonly good = new Set(['home', 'other']);
  /** The configuration that networkd uses. */
  applied = '';
  readonly said: string[] = [];
  readonly power = new Power();
  /** Returns netplan's error for a configuration; empty if the configuration is valid. */
  complaint: (text: string) => string = () => '';
  applyFails = false;
  /** Files that netplan has checked. */
  readonly checked = new Set<string>();
  readonly stop = new AbortController();
  /** Called each time the tailnet is checked. */
  onCheck: () => void = () => {};

  constructor() {
    const { host } = this;
    host.put('/sys/class/net/wlan0/carrier', '1\n');
    host.put('/sys/class/net/eth0/carrier', '0\n');
    host.programs.set('netplan', ([verb, , root]) => {
      const text = host.text(`${verb === 'generate' ? root : ''}${netplanFile}`);
      for (const path of host.files.keys())
        if (verb === 'generate' && path.startsWith(`${root}/`)) this.checked.add(path.slice(root?.length));
      const wrong = this.complaint(text);
      if (wrong !== '') return { exitCode: 1, stderr: `${root}${netplanFile}:7:3: ${wrong}\n  ${text}` };
      if (verb === 'apply' && this.applyFails) return { exitCode: 1, stderr: 'systemctl failed' };
      if (verb === 'apply') this.applied = text;
      return {};
    });
    host.programs.set('rm', ([, folder = '']) => {
      for (const path of host.files.keys()) if (path.startsWith(`${folder}/`)) host.files.delete(path);
      return {};
    });
    host.programs.set('systemd-run', () => ({}));
    host.programs.set('systemctl', () => ({}));
  }

  /** The machine that the functions under test use. Its power can fail. */
  get machine(): WifiMachine {
    return {
      host: this.power.supplied(this.host, ['writeFile', 'removeFile', 'rename', 'run', 'pause']),
      settings: file,
      netplanDir: '/etc/netplan',
      runDir: '/run/wifi-setup',
      netplan: 'netplan',
      say: line => this.said.push(line),
    };
  }

  /** Name of the network that the machine uses. */
  get network(): string {
    return /^ +"?(\w+)"?:\n +auth:/m.exec(this.applied)?.[1] ?? '';
  }

  get settings(): string {
    return this.host.text(file);
  }

  /** Applies settings for this network, and clears the recorded commands and messages. */
  async runsOn(ssid: string): Promise<this> {
    this.host.put(file, settingsFor(ssid));
    await applyWifi(this.machine);
    this.host.commands.length = 0;
    this.said.length = 0;
    return this;
  }

  trial(ssid: string, more: Partial<WifiTrial> = {}): WifiTrial {
    return {
      text: settingsFor(ssid),
      source: 'new.env',
      timeoutMs: 60_000,
      stop: this.stop.signal,
      look: async () => this.#look(),
      nowMs: () => this.host.nowMs,
      ...more,
    };
  }

  async set(ssid: string, more: Partial<WifiTrial> = {}): Promise<string> {
    return await tryWifi(this.machine, this.trial(ssid, more));
  }

  /** Boots the machine after a power failure: netplan's generator reads the files on the disk, then wifi-setup runs. */
  async boot(): Promise<string> {
    this.power.changesLeft = Number.POSITIVE_INFINITY;
    this.host.reboot();
    this.applied = this.host.text(netplanFile);
    return await applyWifi(this.machine);
  }

  /** Does what the systemd timer does after wifi-setup has been killed. */
  async timer(): Promise<string> {
    this.power.changesLeft = Number.POSITIVE_INFINITY;
    return await applyWifi(this.machine);
  }

  #look(): Reach {
    this.onCheck();
    const isReached = this.good.has(this.network);
    return { problem: '', peers: isReached ? ['borea'] : [], hasControl: isReached };
  }
}
