// Tests the errors, the hints and the exit codes of wait-for-tailscale for each state of tailscaled.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { pollPauseMs } from '../../../src/boot/tailnet/wait.ts';
import type { Status } from '../../../src/integrations/tailscale/schemas.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { device } from '../integrations/tailscale/fake-tailscaled.ts';
import { type Bench, onBench as onAnyBench } from './bench.ts';

/** A device whose addresses exist on every machine. */
const own = device('atlas', 1, { TailscaleIPs: ['::1', '127.0.0.1'], Tags: ['tag:cluster'] });

const onBench = (title: string, run: (bench: Bench) => Promise<void>) =>
  onAnyBench(title, async bench => {
    bench.tailscaled.self = own;
    await run(bench);
  });

/** Waits for two more requests to tailscaled, because the first may have been sent before the state changed. */
async function untilAsked({ tailscaled }: Bench): Promise<void> {
  const wanted = tailscaled.asked.length + 2;
  await waitFor(() => tailscaled.asked.length >= wanted, { what: 'two more requests to tailscaled' });
}

const wait = (bench: Bench, ...args: string[]) => bench.run('wait-for-tailscale', args);

describe('wait-for-tailscale', { concurrency: 3 }, () => {
  stateTests();
  errorTests();
  optionTests();
});

function stateTests(): void {
  onBench('the addresses of this machine are printed, IPv4 first', async bench => {
    bench.tailscaled.state = 'Running';
    const { exitCode, stdout, stderr } = await wait(bench);
    assert.equal(exitCode, 0, stderr);
    assert.equal(stdout.split('\n')[0], '127.0.0.1');
    assert.equal(stderr, '');
  });

  onBench('--quiet prints nothing on success', async bench => {
    bench.tailscaled.state = 'Running';
    assert.deepEqual(await wait(bench, '--quiet'), { exitCode: 0, stdout: '', stderr: '' });
  });

  const stages: readonly [Status['BackendState'], RegExp][] = [
    ['NoState', /tailscaled has just started/],
    ['Starting', /waiting for a response from its control server\nhint: check this machine's network/],
    ['NeedsLogin', /not signed in to a tailnet \(NeedsLogin\)\nhint: run "tailscale-auth"/],
    ['NeedsMachineAuth', /waiting for approval .*\nhint: approve it in the admin console/],
    ['Stopped', /switched off \(Stopped.*\nhint: run "tailscale-auth" or "tailscale up"/],
    ['InUseOtherUser', /in use by another user/],
  ];
  for (const [state, expected] of stages)
    onBench(`in the state ${state}, the exit code is 7, and the error contains a hint`, async bench => {
      bench.tailscaled.state = state;
      const { exitCode, stdout, stderr } = await wait(bench, '--timeout', '200ms');
      assert.equal(exitCode, 7);
      assert.match(stderr, expected);
      assert.match(stderr, /^waiting: .*\nerror: timed out after 0\.2 s: /);
      assert.equal(stdout, '');
    });
}

function errorTests(): void {
  onBench('without tailscaled, --quiet prints only the error', async bench => {
    await bench.tailscaled.stop();
    const { exitCode, stderr } = await wait(bench, '--timeout', '200ms', '--quiet');
    assert.equal(exitCode, 7);
    assert.match(
      stderr,
      /^error: timed out after 0\.2 s: tailscaled is not running: socket .* does not exist\nhint: install tailscale.*\n$/,
    );
  });

  onBench('a leftover socket without a tailscaled is reported as "not running"', async bench => {
    await bench.tailscaled.stop({ leavesSocket: true });
    const { exitCode, stderr } = await wait(bench, '--timeout', '200ms');
    assert.equal(exitCode, 7);
    assert.match(
      stderr,
      /tailscaled is not running: nothing is listening on .*\nhint: check "systemctl status tailscaled"/,
    );
  });

  onBench('an invalid response from tailscaled is reported', async bench => {
    bench.tailscaled.broken = { status: 200, body: '{"Version": 3}' };
    const { exitCode, stderr } = await wait(bench, '--timeout', '200ms');
    assert.equal(exitCode, 7);
    assert.match(
      stderr,
      /unexpected response from tailscaled to the status request \(Version: .*\)\nhint: check the version/,
    );
  });

  onBench('it is an error if no interface has the tailnet address', async bench => {
    bench.tailscaled.state = 'Running';
    bench.tailscaled.self = device('atlas', 1);
    const { exitCode, stderr } = await wait(bench, '--timeout', '200ms');
    assert.equal(exitCode, 7);
    assert.match(
      stderr,
      /its address 100\.64\.0\.1 is not assigned to any interface.*\nhint: check "ip address show tailscale0"/,
    );
    bench.tailscaled.hasTun = false;
    assert.match((await wait(bench, '--timeout', '200ms')).stderr, /hint: remove --tun=userspace-networking/);
  });

  onBench('each stage is reported once', async bench => {
    bench.tailscaled.state = 'NeedsLogin';
    const run = wait(bench, '--timeout', '30s');
    await untilAsked(bench);
    bench.tailscaled.state = 'Starting';
    await untilAsked(bench);
    bench.tailscaled.state = 'Running';
    const { exitCode, stderr } = await run;
    assert.equal(exitCode, 0, stderr);
    assert.equal(stderr.match(/NeedsLogin\)/g)?.length, 1);
    assert.equal(stderr.match(/waiting for a response from/g)?.length, 1);
  });
}

function optionTests(): void {
  onBench('an invalid duration is a usage error', async bench => {
    const { exitCode, stderr } = await wait(bench, '--timeout', 'soon');
    assert.equal(exitCode, 2);
    assert.match(stderr, /invalid value "soon" for --timeout/);
    assert.equal((await wait(bench, '--tiemout', '2m')).exitCode, 2);
  });

  const off = 'integrations: { tailscale: { enabled: false } }\n';
  for (const program of ['tailscale-auth', 'wait-for-tailscale'])
    onBench(`${program} does nothing if node.yaml disables the tailnet`, async bench => {
      writeFileSync(bench.nodeYaml, off);
      const { exitCode, stdout, stderr } = await bench.run(program, ['--timeout', '200ms']);
      assert.equal(exitCode, 0, stderr);
      assert.equal(stdout, '');
      assert.match(stderr, /^nothing to (do|wait for): .*node\.yaml disables the tailnet/);
      assert.deepEqual(bench.tailscaled.asked, []);
    });

  onBench('an invalid node.yaml is reported and does not disable the tailnet', async bench => {
    writeFileSync(bench.nodeYaml, `${off}: [`);
    bench.tailscaled.state = 'Running';
    const { exitCode, stdout, stderr } = await wait(bench);
    assert.equal(exitCode, 0, stderr);
    assert.match(stdout, /^127\.0\.0\.1\n/);
    assert.match(stderr, /node\.yaml is not valid YAML and will be ignored/);
  });

  for (const program of ['tailscale-auth', 'wait-for-tailscale'])
    onBench(`${program} --help lists the exit codes`, async bench => {
      const { exitCode, stdout } = await bench.run(program, ['--help']);
      assert.equal(exitCode, 0);
      assert.match(stdout, /Exit codes:/);
    });
}

test('tailscaled is polled twice a second at first, and every five seconds during a long wait', () => {
  assert.deepEqual([0, 5000, 20_000, 50_000, 86_400_000].map(pollPauseMs), [500, 500, 2000, 5000, 5000]);
});
