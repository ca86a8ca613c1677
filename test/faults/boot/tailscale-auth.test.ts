// Tests the result, the exit code and the hint of tailscale-auth for the possible responses from the API and the control server. bench.ts
// searches the output of every run for secrets.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe } from 'node:test';
import { waitFor } from '../../harness/wait-for.ts';
import { onBench, staticKey } from '../../unit/boot/bench.ts';
import { client, complaint, goodToken, mintedKey } from '../../unit/boot/fake-api.ts';
import { permanent, temporary, withKey } from '../../unit/boot/sign-in-errors.ts';
import { device } from '../../unit/integrations/tailscale/fake-tailscaled.ts';

// Run several tests at once, because they mostly wait for retries and for processes to start.
describe('tailscale-auth', { concurrency: 3 }, () => {
  errorTests();
  oauthTests();
  authKeyTests();
  tailscaleUpTests();
  startupTests();
  retryTests();
});

function errorTests(): void {
  for (const [kind, cases] of Object.entries({ permanent, temporary }))
    for (const [what, prepare, exitCode, output, ...args] of cases)
      onBench(`a ${kind} error: ${what}`, async bench => {
        bench.oauth();
        prepare(bench);
        const run = await bench.auth(...args);
        assert.equal(run.exitCode, exitCode, run.stderr);
        assert.match(run.stderr, output);
        // A retry cannot help after a permanent error.
        const requests = bench.api.questions.filter(({ path }) => path.endsWith('/token'));
        if (kind === 'permanent') assert.ok(requests.length <= 1);
      });

  onBench('a missing settings file is named in the error', async bench => {
    const { exitCode, stderr } = await bench.run('tailscale-auth', [
      '--settings',
      '/nonexistent/tailscale.env',
    ]);
    assert.equal(exitCode, 2);
    assert.match(stderr, /^error: .*\/nonexistent\/tailscale\.env/);
    // Node.js would interpret --env-file itself, and pass the secrets to all child processes.
    assert.doesNotMatch((await bench.run('tailscale-auth', ['--help'])).stdout, /--env-file/);
  });
}

function oauthTests(): void {
  onBench(
    'with an OAuth client, a single-use, tagged, pre-authorised key is created and passed in a file',
    async bench => {
      bench.oauth({ TAILSCALE_HOSTNAME: 'atlas', TAILSCALE_TAGS: 'tag:cluster' });
      const keys: (string | undefined)[] = [];
      const { onCommand } = bench.tailscaled;
      bench.tailscaled.onCommand = (args, key) => {
        keys.push(key);
        return onCommand(args, key);
      };
      const { exitCode, stdout } = await bench.auth();
      assert.equal(exitCode, 0);
      assert.match(
        stdout,
        /^signed in .*: atlas\.lab\.ts\.net is on the tailnet as 100\.64\.0\.1, .*tag:cluster\n$/,
      );
      const [token, key] = bench.api.questions;
      assert.deepEqual(Object.fromEntries(new URLSearchParams(token?.body)), {
        client_id: client.id,
        client_secret: client.secret,
        grant_type: 'client_credentials',
      });
      assert.equal(key?.path, '/api/v2/tailnet/-/keys');
      assert.equal(key?.authorization, `Bearer ${(goodToken.body as { access_token: string }).access_token}`);
      assert.deepEqual(JSON.parse(key?.body ?? ''), {
        capabilities: {
          devices: {
            create: { reusable: false, ephemeral: false, preauthorized: true, tags: ['tag:cluster'] },
          },
        },
        expirySeconds: 300,
        description: 'clusteros atlas',
      });
      assert.deepEqual(keys, [mintedKey]);
      const [command] = bench.tailscaled.commands;
      assert.deepEqual(
        command?.map(arg => arg.replace(/file:.*/, 'file:...')),
        [
          'up',
          '--auth-key=file:...',
          '--accept-dns=false',
          '--advertise-tags=tag:cluster',
          '--hostname=atlas',
          '--timeout=20s',
        ],
      );
    },
  );

  onBench(
    'if the machine is on the tailnet with its tags, nothing is changed and no key is requested',
    async bench => {
      bench.tailscaled.onCommand([], undefined);
      bench.oauth();
      for (let round = 0; round < 2; round += 1) {
        const { exitCode, stdout } = await bench.auth();
        assert.equal(exitCode, 0);
        assert.match(stdout, /^nothing to do: atlas/);
      }
      assert.deepEqual(bench.api.questions, []);
      assert.deepEqual(bench.tailscaled.commands, []);
    },
  );
}

function authKeyTests(): void {
  onBench('TAILSCALE_AUTHKEY is used without the API', async bench => {
    bench.settings({ TAILSCALE_AUTHKEY: staticKey, TAILSCALE_LOGIN_SERVER: 'https://control.example.com' });
    const { exitCode, stdout } = await bench.auth();
    assert.equal(exitCode, 0);
    assert.match(stdout, /TAILSCALE_AUTHKEY/);
    assert.ok(bench.tailscaled.commands[0]?.includes('--login-server=https://control.example.com'));
    assert.deepEqual(bench.api.questions, []);
  });

  for (const [what, answer] of [
    ['an invalid OAuth client', complaint(401, 'API token invalid')],
    ['an API that does not answer', undefined],
  ] as const)
    onBench(`with ${what}, TAILSCALE_AUTHKEY is used instead, and this is reported`, async bench => {
      bench.oauth({ TAILSCALE_AUTHKEY: staticKey });
      bench.api.tokens = [answer];
      const { exitCode, stdout, stderr } = await bench.auth('--timeout', '6s');
      assert.equal(exitCode, 0, stderr);
      assert.match(
        stderr,
        /signing in with the OAuth client failed: .*\n(.*\n)?trying TAILSCALE_AUTHKEY instead/,
      );
      assert.match(stdout, /signed in with TAILSCALE_AUTHKEY/);
    });

  onBench(
    'a redirect from the API is not followed, so that no secret is sent to another server',
    async bench => {
      bench.oauth();
      bench.api.tokens = [
        { status: 307, body: '', headers: { Location: `${bench.api.url}/elsewhere/oauth/token` } },
      ];
      const { exitCode } = await bench.auth('--timeout', '2s');
      assert.equal(exitCode, 1);
      assert.ok(!bench.api.questions.some(({ path }) => path.includes('elsewhere')));
    },
  );
}

function tailscaleUpTests(): void {
  onBench(
    'Tailscale settings that an operator has changed are kept, and --reset is never used',
    async bench => {
      bench.settings(withKey);
      const { onCommand } = bench.tailscaled;
      bench.tailscaled.onCommand = (args, key) =>
        args.includes('--accept-routes')
          ? onCommand(args, key)
          : {
              exitCode: 1,
              stderr: `Error: changing settings via 'tailscale up' requires mentioning all\nnon-default flags. To proceed, either re-run your command with --reset or\nuse the command below to explicitly mention the current value of\nall non-default settings:\n\n\ttailscale up ${args.slice(1).join(' ')} --accept-routes --hostname='my box' --operator=ada\n\n`,
            };
      const { exitCode, stderr } = await bench.auth();
      assert.equal(exitCode, 0, stderr);
      assert.deepEqual(bench.tailscaled.commands[1]?.slice(-3), [
        '--accept-routes',
        '--hostname=my box',
        '--operator=ada',
      ]);
      for (const args of bench.tailscaled.commands) assert.ok(!args.includes('--reset'));
    },
  );

  onBench(
    'if the control server rejects the requested tags, the next attempt requests no tags',
    async bench => {
      bench.settings(withKey);
      const { onCommand } = bench.tailscaled;
      bench.tailscaled.onCommand = (args, key) => {
        if (args.includes('--advertise-tags=')) return onCommand(args, key);
        return {
          exitCode: 1,
          stderr: 'backend error: requested tags [tag:cluster] are invalid or not permitted',
        };
      };
      const { exitCode, stderr } = await bench.auth();
      assert.equal(exitCode, 0, stderr);
      assert.equal(bench.tailscaled.commands.length, 2);
    },
  );

  onBench('with --renew, a machine without its tag signs in again', async bench => {
    bench.tailscaled.onCommand([], undefined);
    bench.tailscaled.self = device('atlas', 1);
    bench.settings(withKey);
    bench.tailscaled.onCommand = () => {
      bench.tailscaled.self = device('atlas', 1, { Tags: ['tag:cluster'] });
      return { exitCode: 0, stderr: '' };
    };
    const renewed = await bench.auth('--renew');
    assert.equal(renewed.exitCode, 0, renewed.stderr);
    assert.ok(bench.tailscaled.commands[0]?.includes('--force-reauth'));
  });

  onBench('if tailscaled is switched off, it is switched on without a key', async bench => {
    const { tailscaled } = bench;
    const { onCommand } = tailscaled;
    onCommand([], undefined);
    tailscaled.state = 'Stopped';
    bench.oauth();
    const { exitCode, stdout } = await bench.auth();
    assert.equal(exitCode, 0);
    assert.match(stdout, /^switched on: /);
    assert.deepEqual(tailscaled.commands, [['up']]);
    assert.deepEqual(bench.api.questions, []);
  });
}

function startupTests(): void {
  onBench('tailscale-auth waits until tailscaled has started', async bench => {
    bench.settings(withKey);
    await bench.tailscaled.stop();
    bench.env.NODE_OPTIONS = `--import=${import.meta.resolve('../../unit/boot/report-socket-errors.ts')}`;
    const run = bench.auth();
    let stderr = '';
    bench.child?.stderr?.on('data', text => (stderr += text));
    await waitFor(() => stderr.split('connect ENOENT').length > 2, {
      what: 'two attempts to reach tailscaled',
      explain: () => stderr,
    });
    await bench.tailscaled.listen();
    assert.equal((await run).exitCode, 0);
  });

  onBench('--dry-run prints the plan and changes nothing', async bench => {
    bench.oauth({ TAILSCALE_AUTHKEY: staticKey });
    const { exitCode, stdout } = await bench.auth('--dry-run');
    assert.equal(exitCode, 0);
    assert.match(
      stdout,
      /would request a single-use key from 127\.0\.0\.1:\d+ for tag:cluster; if that fails, use TAILSCALE_AUTHKEY/,
    );
    assert.match(stdout, /would run: tailscale up --auth-key=file:/);
    assert.deepEqual([bench.api.questions, bench.tailscaled.commands], [[], []]);
    assert.ok(!existsSync(bench.enrolmentFile));
  });

  onBench(
    'the systemd credential tailscale.env replaces the file, and credentials of single settings override it',
    async bench => {
      const folder = join(bench.tailscaled.folder, 'credentials');
      mkdirSync(folder);
      writeFileSync(join(folder, 'tailscale.env'), 'TAILSCALE_HOSTNAME=fromfile\n', { mode: 0o400 });
      writeFileSync(join(folder, 'TAILSCALE_AUTHKEY'), `${staticKey}\n`, { mode: 0o400 });
      const keys: (string | undefined)[] = [];
      const { onCommand } = bench.tailscaled;
      bench.tailscaled.onCommand = (args, key) => {
        keys.push(key);
        return onCommand(args, key);
      };
      const args = ['--tailscale', bench.program, '--enrolment-file', bench.enrolmentFile];
      const { exitCode, stderr } = await bench.run('tailscale-auth', args, { CREDENTIALS_DIRECTORY: folder });
      assert.equal(exitCode, 0, stderr);
      assert.deepEqual(keys, [staticKey]);
      assert.ok(bench.tailscaled.commands.flat().includes('--hostname=fromfile'));
    },
  );

  onBench('a copied disk does not sign in', async bench => {
    bench.tailscaled.onCommand([], undefined);
    bench.settings(withKey);
    assert.equal((await bench.auth()).exitCode, 0);
    // If this hardware has no serial number, there is no record, and a copied disk cannot be detected.
    if (!existsSync(bench.enrolmentFile)) return;
    const written = JSON.parse(readFileSync(bench.enrolmentFile, 'utf8')) as {
      machine: string;
      stableId: string;
    };
    assert.equal(written.stableId, 'n1CNTRL');
    writeFileSync(bench.enrolmentFile, JSON.stringify({ ...written, machine: 'another' }));
    const { exitCode, stderr } = await bench.auth();
    assert.equal(exitCode, 4);
    assert.match(
      stderr,
      /state belongs to another machine[\s\S]*rm \/var\/lib\/tailscale\/tailscaled\.state/,
    );
  });
}

function retryTests(): void {
  onBench('if a key was used up by an attempt whose response was lost, a new key is created', async bench => {
    bench.oauth();
    const { onCommand, health } = bench.tailscaled;
    let count = 0;
    bench.tailscaled.onCommand = (args, key) => {
      count += 1;
      bench.tailscaled.health =
        count === 1 ? ['You are logged out. The last login error was: authkey already used'] : health;
      return count === 1
        ? { exitCode: 1, stderr: 'backend error: authkey already used' }
        : onCommand(args, key);
    };
    const { exitCode, stderr } = await bench.auth();
    assert.equal(exitCode, 0, stderr);
    assert.match(stderr, /response was lost: creating a new key/);
    assert.equal(bench.api.questions.filter(({ path }) => path.endsWith('/keys')).length, 2);
  });

  onBench('if tailscaled repeats the error of an earlier attempt, "tailscale up" runs again', async bench => {
    bench.settings(withKey);
    const { onCommand } = bench.tailscaled;
    bench.tailscaled.health = ['You are logged out. The last login error was: authkey already used'];
    bench.tailscaled.onCommand = (args, key) =>
      bench.tailscaled.commands.length === 1
        ? { exitCode: 1, stderr: 'backend error: authkey already used' }
        : onCommand(args, key);
    const { exitCode, stderr } = await bench.auth();
    assert.equal(exitCode, 0, stderr);
    assert.equal(bench.tailscaled.commands.length, 2);
  });

  onBench(
    'if tailscaled repeats an earlier error about the tags, the tags are requested again',
    async bench => {
      bench.settings(withKey);
      const { onCommand } = bench.tailscaled;
      const words = 'requested tags [tag:cluster] are invalid or not permitted';
      bench.tailscaled.health = [`You are logged out. The last login error was: ${words}`];
      bench.tailscaled.onCommand = (args, key) =>
        bench.tailscaled.commands.length === 1
          ? { exitCode: 1, stderr: `backend error: ${words}` }
          : onCommand(args, key);
      const { exitCode, stderr } = await bench.auth();
      assert.equal(exitCode, 0, stderr);
      assert.ok(bench.tailscaled.commands[1]?.includes('--advertise-tags=tag:cluster'), stderr);
    },
  );
}
