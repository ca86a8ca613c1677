// The kernel's forwarding between the members and the server of a data folder.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startForwarding } from '../../../src/controllers/firewall/forwarding.ts';
import { MemoryHost } from '../host/memory-host.ts';

test('forwarding returns in both directions, and nowhere else, after ip_forward was switched off', async () => {
  const host = new MemoryHost();
  const settingOf = (device: string) => `/proc/sys/net/ipv4/conf/${device}/forwarding`;
  const devices = ['eth0', 'clusteros602', 'wlan0'];
  for (const device of devices) host.put(settingOf(device), '0\n');
  host.programs.set('timeout', args => {
    host.put(args[args.indexOf('tee') + 1] ?? '', '1\n');
    return {};
  });
  await startForwarding(host, 'eth0');
  assert.deepEqual(
    devices.map(device => host.text(settingOf(device))),
    ['1\n', '1\n', '0\n'],
  );
});
