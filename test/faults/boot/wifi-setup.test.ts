// Runs wifi-setup, both directly and through node-agent, with a fake tailscaled and a fake netplan. An open port represents another member.
// All output is searched for passphrases.
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { isInstalled } from '../../harness/lab/requirements.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { start } from '../../unit/boot/program.ts';
import { device, FakeTailscaled } from '../../unit/integrations/tailscale/fake-tailscaled.ts';

const settingsFor = (ssid: string) => `WIFI_SSID=${ssid}\nWIFI_KEY=canary-${ssid}\n`;

class Bench {
  readonly tailscaled: FakeTailscaled;
  readonly member: Server;
  readonly port: number;
  child: ChildProcess | undefined;

  private constructor(tailscaled: FakeTailscaled, member: Server, port: number) {
    this.tailscaled = tailscaled;
    this.member = member;
    this.port = port;
  }

  /** Starts a machine that reaches its tailnet through the network "home", with one other member. */
  static async start(): Promise<Bench> {
    const tailscaled = await FakeTailscaled.start();
    const tags = ['tag:cluster'];
    tailscaled.self = device('atlas', 1, { TailscaleIPs: ['127.0.0.1'], Tags: tags });
    tailscaled.peers = [device('borea', 2, { TailscaleIPs: ['127.0.0.1'], Tags: tags })];
    tailscaled.prefs.ControlURL = 'http://127.0.0.1:1';
    const member = createServer(socket => socket.destroy());
    await new Promise<void>(resolve => member.listen(0, '127.0.0.1', resolve));
    const { port } = member.address() as { port: number };
    const bench = new Bench(tailscaled, member, port);
    mkdirSync(bench.path('netplan'));
    const yaml = bench.path('netplan/60-clusteros-wifi.yaml');
    writeFileSync(
      bench.path('netplan.sh'),
      `#!/bin/sh\n[ "$1" = generate ] || cp '${yaml}' '${bench.path('applied')}'\n`,
      { mode: 0o755 },
    );
    bench.write('wifi.env', settingsFor('home'));
    assert.equal((await bench.run(['apply'])).exitCode, 0);
    return bench;
  }

  async dispose(): Promise<void> {
    this.child?.kill('SIGKILL');
    this.member.close();
    await this.tailscaled.dispose();
  }

  path(name: string): string {
    return join(this.tailscaled.folder, name);
  }
  read(name: string): string {
    return readFileSync(this.path(name), 'utf8');
  }
  write(name: string, text: string): string {
    writeFileSync(this.path(name), text);
    chmodSync(this.path(name), 0o600);
    return this.path(name);
  }
  get network(): string {
    return /canary-(\w+)/.exec(this.read('applied'))?.[1] ?? '';
  }
  /** Waits until this network is in use. */
  async untilOn(network: string): Promise<void> {
    await waitFor(() => this.network === network, { timeoutMs: 50_000, what: `the network ${network}` });
  }

  async set(ssid: string, ...args: readonly string[]) {
    const file = this.write('new.env', settingsFor(ssid));
    const where = ['--socket', this.tailscaled.socket, '--port', String(this.port)];
    return await this.run(['set', '--file', file, '--yes', ...where, ...args]);
  }

  async run([verb = '', ...args]: readonly string[], program: readonly string[] = ['wifi-setup']) {
    const [name = '', ...before] = program;
    const places = ['--settings', this.path('wifi.env'), '--netplan-dir', this.path('netplan')];
    const machine = ['--run-dir', this.path('run'), '--netplan', this.path('netplan.sh'), '--card', 'wlan0'];
    const { child, ended } = start(name, [...before, verb, ...places, ...machine, ...args]);
    this.child = child;
    const { exitCode, stdout, stderr } = await ended;
    return { exitCode, said: `${stderr}${stdout}` };
  }
}

function onBench(title: string, run: (bench: Bench) => Promise<void>): void {
  test(title, { timeout: 60_000 }, async () => {
    const bench = await Bench.start();
    try {
      await run(bench);
    } finally {
      await bench.dispose();
    }
  });
}

describe('wifi-setup', { concurrency: 3 }, () => {
  trialTests();
  validationTests();
  nodeAgentTests();
});

function trialTests(): void {
  onBench('new settings are kept if the other machine is reachable', async bench => {
    const { exitCode, said } = await bench.set('other');
    assert.equal(exitCode, 0, said);
    assert.match(said, /another machine is reachable \(currently borea\)[\s\S]*kept/);
    assert.equal(bench.read('wifi.env'), settingsFor('other'));
    assert.equal(bench.network, 'other');
    assert.equal(existsSync(bench.path('wifi.env.trial')), false);
    assert.match((await bench.run(['apply'])).said, /^nothing to do/);
  });

  onBench('if no machine is reachable, new settings are rolled back, and the exit code is 7', async bench => {
    const run = bench.set('nowhere', '--timeout', '2s');
    await bench.untilOn('nowhere');
    bench.member.close();
    const { exitCode, said } = await run;
    assert.equal(exitCode, 7, said);
    assert.match(
      said,
      /error: timed out after 2 s: lost the connection to borea.*the old WiFi settings were restored\nhint:/,
    );
    assert.equal(bench.network, 'home');
    assert.equal(bench.read('wifi.env'), settingsFor('home'));
  });

  onBench('if wifi-setup is killed during a trial, the next run restores the old settings', async bench => {
    const run = bench.set('nowhere');
    await bench.untilOn('nowhere');
    bench.child?.kill('SIGKILL');
    await run;
    assert.equal(bench.network, 'nowhere');
    assert.match((await bench.set('other')).said, /another WiFi change is in progress, or was interrupted/);
    const { exitCode, said } = await bench.run(['apply']);
    assert.equal(exitCode, 0);
    assert.match(said, /was interrupted .*restoring the old settings/);
    assert.equal(bench.network, 'home');
    assert.equal(existsSync(bench.path('wifi.env.trial')), false);
  });

  onBench(
    'closing the terminal does not stop a trial, but SIGTERM restores the old settings',
    async bench => {
      const run = bench.set('nowhere');
      await bench.untilOn('nowhere');
      bench.member.close();
      bench.child?.kill('SIGHUP');
      // The first check may have started before the signal. The third shows that the trial has continued after the second.
      const checks = () => bench.tailscaled.asked.filter(path => path.startsWith('status')).length;
      const wanted = checks() + 3;
      await waitFor(() => checks() >= wanted, { what: 'the trial to continue' });
      assert.equal(bench.network, 'nowhere');
      bench.child?.kill('SIGTERM');
      const { exitCode, said } = await run;
      assert.equal(exitCode, 1);
      assert.match(said, /interrupted; the old WiFi settings were restored/);
      assert.equal(bench.network, 'home');
    },
  );

  onBench('without tailscaled, the new settings are rolled back', async bench => {
    await bench.tailscaled.stop();
    const { exitCode, said } = await bench.set('other', '--timeout', '1s');
    assert.equal(exitCode, 7);
    assert.match(said, /tailscaled is not running/);
    assert.equal(bench.network, 'home');
  });
}

function validationTests(): void {
  onBench('a dry run, a missing terminal and an invalid file change nothing', async bench => {
    const dry = await bench.set('other', '--dry-run');
    assert.equal(dry.exitCode, 0);
    assert.match(dry.said, /now: "home".*\nwould try: "other"/);
    const file = bench.write('new.env', settingsFor('other'));
    const unasked = await bench.run(['set', '--file', file, '--socket', bench.tailscaled.socket]);
    assert.deepEqual([unasked.exitCode, /--yes/.test(unasked.said)], [2, true]);
    const wrong = await bench.run(['set', '--yes', '--file', bench.write('new.env', 'WIFI_SSID=canary\n')]);
    assert.equal(wrong.exitCode, 2);
    assert.match(wrong.said, /new\.env, line 1: WIFI_SSID is set without WIFI_KEY/);
    chmodSync(bench.write('new.env', settingsFor('other')), 0o644);
    const open = await bench.run(['set', '--yes', '--file', bench.path('new.env')]);
    assert.match(open.said, /can be read by others \(mode 0644\)/);
    assert.equal(bench.network, 'home');
  });

  onBench('an error of netplan is shown without the passphrase', async bench => {
    writeFileSync(bench.path('netplan.sh'), '#!/bin/sh\necho "bad value canary-other" >&2; exit 1\n');
    bench.write('wifi.env', settingsFor('other'));
    const { exitCode, said } = await bench.run(['apply']);
    assert.equal(exitCode, 2);
    assert.match(said, /netplan\.sh rejected the WiFi settings \(exit code 1\): bad value \(hidden\)/);
  });

  test('the real netplan accepts the generated YAML', {
    timeout: 60_000,
    ...(isInstalled('netplan') ? {} : { skip: 'needs netplan (package netplan.io)' }),
  }, async () => {
    const bench = await Bench.start();
    try {
      const real = `#!/bin/sh\n[ "$1" = apply ] || exec netplan "$@"\ncp '${bench.path('netplan/60-clusteros-wifi.yaml')}' '${bench.path('applied')}'\n`;
      writeFileSync(bench.path('netplan.sh'), real);
      const three = 'WIFI_SSID_2=three\nWIFI_KEY_2=canary-three\nWIFI_SECURITY_2=wpa3\n';
      bench.write('wifi.env', settingsFor('other') + three);
      const { exitCode, said } = await bench.run(['apply']);
      assert.equal(exitCode, 0, said);
      assert.equal(bench.network, 'other');
      // Debian 12 has netplan 0.106, which does not support WPA3.
      const knowsWpa3 = !/WPA3 needs netplan 1\.0/.test(said);
      assert.equal(bench.read('applied').includes('sae'), knowsWpa3);
      if (!knowsWpa3) {
        bench.write('wifi.env', three);
        const alone = await bench.run(['apply']);
        assert.deepEqual(
          [alone.exitCode, /hint: .*set WIFI_SECURITY=wpa2/.test(alone.said)],
          [2, true],
          alone.said,
        );
      }
      assert.deepEqual(readdirSync(bench.path('run')), []);
    } finally {
      await bench.dispose();
    }
  });
}

function nodeAgentTests(): void {
  onBench('"node-agent wifi set" uses the tailnet settings in node.yaml', async bench => {
    const yaml = bench.write(
      'node.yaml',
      `bind: 127.0.0.1:${bench.port}\nintegrations: {tailscale: {socket: ${bench.tailscaled.socket}}}\n`,
    );
    const file = bench.write('new.env', settingsFor('other'));
    const agent = ['node-agent', 'wifi', '--config', yaml];
    const { exitCode, said } = await bench.run(['set', '--file', file, '--yes'], agent);
    assert.equal(exitCode, 0, said);
    assert.match(said, /currently borea/);
    assert.equal(bench.network, 'other');
    assert.equal((await bench.run(['sett'], agent)).exitCode, 2);
  });
}
