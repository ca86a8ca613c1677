// Keeps a shutdown from waiting for an NFS mount whose server is away. The agent has stopped by then, so systemd runs release.sh.
import { confMark, keepFiles } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { deviceNumberAt } from '../../host/mounts.ts';
import { readScript, withVariables } from '../../host/scripts.ts';
import { keepUnits } from '../../host/systemd.ts';
import { muting } from './server.ts';

const script = readScript(new URL('./release.sh', import.meta.url));
const scriptFileOf = (name: string) => `/run/clusteros-${name}-release.sh`;

interface Release {
  readonly folder: string;
  /** The server's, unless it is NFS's usual one. */
  readonly port: number;
  /** A file of ours, to which a write shows that the server responds. Without one, statfs(2) has to do. */
  readonly probe?: string;
  /** Of the DRBD devices below the mount. */
  readonly minors?: readonly number[];
  /** Whether to outlast a failover, which takes up to 90 s. */
  readonly waitsForFailover: boolean;
}

/** Lasts until the machine boots. @param name becomes a part of the unit's name @throws ServiceError */
export async function releaseAtShutdown(
  host: Host,
  name: string,
  { folder, port, probe = '', minors = [], waitsForFailover }: Release,
): Promise<void> {
  const unit = `clusteros-${name}-release.service`;
  const scriptFile = scriptFileOf(name);
  const variables = {
    folder,
    probe,
    answered: `${scriptFile}.answered`,
    device: (await deviceNumberAt(host, folder)) ?? 'none',
    minors: minors.join(' '),
    mute: muting,
    waits_for_failover: String(waitsForFailover),
    port,
  };
  await keepFiles(host, { [scriptFile]: withVariables(script, variables) });
  await keepUnits(host, {
    [`/run/systemd/system/${unit}`]: `${confMark}
[Unit]
Description=Give up ${folder} if it does not respond
DefaultDependencies=no
ConditionPathExists=${scriptFile}

[Service]
ExecStart=sh ${scriptFile}
`,
    [`/run/systemd/system/shutdown.target.d/clusteros-${name}.conf`]: `${confMark}\n[Unit]\nWants=${unit}\n`,
  });
}

/** Call this after an unmount. The kernel gives the device number to the next mount, which may be the lab's own. */
export const forgetRelease = (host: Host, name: string): Promise<void> => host.removeFile(scriptFileOf(name));
