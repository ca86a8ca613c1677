// `first-boot`: creates the machine-id, the SSH host keys and the host name on the first boot, and detects a disk that comes from another
// machine. Does nothing on later boots. Never deletes files.
import { hostname } from 'node:os';
import { realHost } from '../host/host.ts';
import { Changes, exitCode, newProgram, runProgram } from './exit.ts';
import { createIdentity } from './first-boot/identity.ts';

const program = newProgram(
  'first-boot',
  "Initialise this machine on its first boot: create the machine-id and SSH host keys, and replace the image's default host name. If the disk comes from another machine, move the old identity aside and join as a new machine.",
  `
Replaces a default host name, such as "debian", with "name" from node.yaml or
TAILSCALE_HOSTNAME from tailscale.env. If neither is set, the new name is
"node-" followed by the last six digits of the first network card's MAC address.
Never changes a host name that an operator has chosen.

Exit codes:
  0    success, or nothing to do
  1    failure; try again
  2    invalid usage
  4    permission denied`,
)
  .option('--dry-run', 'show what would be done, without changing anything')
  .option('--adopt', 'keep the identity stored on this disk; use this when moving a machine to new hardware');

async function main(): Promise<number> {
  program.parse();
  const { dryRun = false, adopt = false } = program.opts<{ dryRun?: boolean; adopt?: boolean }>();
  const changes = new Changes(dryRun);
  await createIdentity(realHost(), adopt, changes.act, console.error);
  if (changes.count === 0) console.log(`nothing to do on ${hostname()}`);
  return exitCode.done;
}

await runProgram(main);
