// Checks the text of the udev rules for WiFi cards that are plugged in after boot. test/vm/wifi.test.ts tests them with a card.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../..', import.meta.url));

test('for a new WiFi card, udev restarts wifi-setup and wpa_supplicant without waiting for them', () => {
  const text = readFileSync(`${root}/deploy/udev/90-clusteros-wifi.rules`, 'utf8');
  const rules = text.split('\n').filter(line => line !== '' && !line.startsWith('#'));
  const what = rules.map(rule => /RUN\+="\/bin\/systemctl --no-block (\S+ \S+)"$/.exec(rule)?.[1]);
  // try-restart does nothing if wpa_supplicant is not running. In that case, netplan starts it.
  assert.deepEqual(what, ['restart wifi-setup.service', 'try-restart netplan-wpa-$name.service']);
  const unit = readFileSync(`${root}/deploy/systemd/wifi-setup.service`, 'utf8');
  // Because of this condition, wifi-setup does not start on a machine without WiFi settings.
  assert.match(unit, /^ConditionPathExists=\|\/etc\/clusteros\/wifi\.env$/m);
});
