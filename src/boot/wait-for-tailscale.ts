// `wait-for-tailscale`: waits until this machine can use its tailnet address.
import { realHost } from '../host/host.ts';
import { defaultSocket, tailscaleLocalApi } from '../integrations/tailscale/local-api.ts';
import { exitCode, newProgram, runProgram, timeoutMsFrom } from './exit.ts';
import { waitTimeoutMsDefault } from './limits.ts';
import { nodeSettings, nodeSettingsFile } from './tailnet/node-settings.ts';
import { waitUntilReady } from './tailnet/wait.ts';

const program = newProgram(
  'wait-for-tailscale',
  'Wait until this machine can use its tailnet address, then print the address.',
  `
Exit codes:
  0    the address is ready, or node.yaml disables the tailnet
  2    invalid usage
  4    permission to access tailscaled was denied
  7    timeout; the error message says what is missing and what to do`,
)
  .option(
    '--timeout <DURATION>',
    'stop waiting after this time, such as 90s, 2m or infinity',
    `${waitTimeoutMsDefault / 60_000}m`,
  )
  .option('--quiet', 'print only errors')
  .option('--socket <PATH>', 'path to the tailscaled socket', defaultSocket)
  .option(
    '--config <FILE>',
    'node-agent settings file. If it disables the tailnet, this command does not wait',
    nodeSettingsFile,
  );

async function main(): Promise<number> {
  program.parse();
  const {
    timeout,
    quiet = false,
    socket,
    config,
  } = program.opts<{ timeout: string; quiet?: boolean; socket: string; config: string }>();
  const { hasTailnet } = await nodeSettings(realHost(), console.error, config);
  if (!hasTailnet) {
    if (!quiet) console.error(`nothing to wait for: ${config} disables the tailnet`);
    return exitCode.done;
  }
  const { addresses } = await waitUntilReady(tailscaleLocalApi(socket), {
    timeoutMs: timeoutMsFrom(timeout),
    onStage: ({ text, fix }) => {
      if (!quiet) console.error(`waiting: ${text}${fix === '' ? '' : `; ${fix}`}`);
    },
  });
  if (!quiet) console.log(addresses.join('\n'));
  return exitCode.done;
}

await runProgram(main);
