// `tailscale-auth`: signs this machine in to its tailnet automatically at boot. Does nothing if the machine is already signed in.
// Never prints secrets.
import { realHost } from '../host/host.ts';
import { isPrivateWay } from '../integrations/tailscale/auth-key.ts';
import { enrolmentFile } from '../integrations/tailscale/enrolment.ts';
import { defaultSocket, tailscaleLocalApi } from '../integrations/tailscale/local-api.ts';
import { BootError, exitCode, newProgram, runProgram, timeoutMsFrom } from './exit.ts';
import { signInTimeoutMsDefault } from './limits.ts';
import { Secrets } from './secrets.ts';
import { nodeSettings, nodeSettingsFile } from './tailnet/node-settings.ts';
import { defaultSettingsFile, readSettings } from './tailnet/settings.ts';
import { SignIn } from './tailnet/sign-in.ts';

const program = newProgram(
  'tailscale-auth',
  'Sign this machine in to its tailnet. Does nothing if the machine is already signed in with the right tags. If an OAuth client is configured, the command uses it to create a single-use key. If there is no OAuth client, or if that attempt fails, the command uses TAILSCALE_AUTHKEY.',
  `
Settings in the file (mode 0600), one NAME=VALUE per line:
  TAILSCALE_OAUTH_CLIENT_ID      ID of an OAuth client that has the auth_keys
                                 scope and this machine's tags
  TAILSCALE_OAUTH_CLIENT_SECRET  secret of that OAuth client
  TAILSCALE_AUTHKEY              auth key, from the admin console or from
                                 "clusterctl key tailnet create"
  TAILSCALE_TAGS                 this machine's tags (default: tag:cluster)
  TAILSCALE_HOSTNAME             name in the tailnet (default: the host name)
  TAILSCALE_LOGIN_SERVER         control server (default: Tailscale)
Each setting can also be a systemd credential of the same name (LoadCredentialEncrypted=).

Exit codes:
  0    this machine is on the tailnet, or node.yaml disables the tailnet
  1    temporary failure of the network, the API or tailscaled; try again
  2    invalid usage, or missing or invalid settings
  4    retrying will not help, for example because the key was rejected or this
       disk is a copy; the hint says what to do`,
)
  // Do not name this option --env-file. Node.js handles that option itself, even when it follows the script name, and would pass the
  // secrets to all child processes as environment variables.
  .option(
    '--settings <FILE>',
    `read settings from this file (default: the systemd credential tailscale.env, then ${defaultSettingsFile})`,
  )
  .option(
    '--config <FILE>',
    'node-agent settings file. If it disables the tailnet, this command does nothing',
    nodeSettingsFile,
  )
  .option(
    '--timeout <DURATION>',
    'stop trying after this time, such as 90s or 2m',
    `${signInTimeoutMsDefault / 60_000}m`,
  )
  .option('--dry-run', 'show what would be done, without changing anything')
  .option('--renew', 'sign in again if this machine is on the tailnet but some of its tags are missing')
  .option('--socket <PATH>', 'path to the tailscaled socket', defaultSocket)
  .option('--tailscale <PROGRAM>', 'the tailscale command', 'tailscale')
  .option('--api-url <URL>', 'URL of the API that creates keys (default: the login server, or Tailscale)')
  .option('--enrolment-file <FILE>', 'file that records which machine signed in', enrolmentFile);

const secrets = new Secrets();
async function main(): Promise<number> {
  program.parse();
  const flags = program.opts<{
    settings?: string;
    config: string;
    timeout: string;
    dryRun?: boolean;
    renew?: boolean;
    socket: string;
    tailscale: string;
    apiUrl?: string;
    enrolmentFile: string;
  }>();
  const { hasTailnet } = await nodeSettings(realHost(), console.error, flags.config);
  if (!hasTailnet) {
    console.error(`nothing to do: ${flags.config} disables the tailnet`);
    return exitCode.done;
  }
  const settings = await readSettings(flags.settings, process.env.CREDENTIALS_DIRECTORY);
  secrets.add(settings.oauth?.secret, settings.authKey);
  refusePlainHttp(settings.oauth && (flags.apiUrl ?? settings.loginServer));
  const signIn = new SignIn({
    settings,
    secrets,
    api: tailscaleLocalApi(flags.socket),
    host: realHost(),
    tailscale: flags.tailscale,
    apiUrl: flags.apiUrl,
    enrolmentFile: flags.enrolmentFile,
    timeoutMs: timeoutMsFrom(flags.timeout),
    isDryRun: flags.dryRun ?? false,
    mayRenew: flags.renew ?? false,
    say: text => console.error(secrets.hide(text)),
  });
  console.log(secrets.hide(await signIn.run()));
  return exitCode.done;
}

/** @throws BootError if the API does not use TLS, which would expose the OAuth client secret to others on the network */
function refusePlainHttp(url: string | undefined): void {
  if (!url) return;
  if (!URL.canParse(url))
    throw BootError.usage(
      `invalid value "${url}" for --api-url`,
      'use a URL such as https://headscale.example.com',
    );
  if (isPrivateWay(url)) return;
  throw BootError.usage(
    `the OAuth client secret would be sent to ${new URL(url).hostname} unencrypted`,
    'use https, or an auth key instead of an OAuth client',
  );
}

await runProgram(main, secrets.hide);
