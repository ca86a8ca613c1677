// Keeps a shutdown from waiting for shared folders that are away. The agent has stopped by then, so systemd runs release.sh.
import { confMark, keepFiles } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { deviceNumberAt } from '../../host/mounts.ts';
import { readScript, withVariables } from '../../host/scripts.ts';
import { keepUnits } from '../../host/systemd.ts';
import { nfsPort, probeFolder, sharedFolder } from '../../model/home.ts';
import { muting } from './server.ts';

const unit = 'clusteros-home-release.service';
const scriptFile = '/run/clusteros-home-release.sh';
const script = readScript(new URL('./release.sh', import.meta.url));

/**
 * Lasts until the machine boots.
 * @param minors of the DRBD devices
 * @param isAttended whether somebody waits for the shutdown. Otherwise, it outlasts a failover, which takes up to 90 s
 * @throws ServiceError
 */
export async function releaseAtShutdown(
  host: Host,
  member: string,
  minors: readonly number[],
  isAttended: boolean,
): Promise<void> {
  const device = (await deviceNumberAt(host, sharedFolder)) ?? 'none';
  const variables = {
    folder: sharedFolder,
    probe: `${probeFolder}/${member}`,
    answered: `${scriptFile}.answered`,
    device,
    minors: minors.join(' '),
    mute: muting,
    is_attended: String(isAttended),
    port: nfsPort,
  };
  await keepFiles(host, { [scriptFile]: withVariables(script, variables) });
  await keepUnits(host, {
    [`/run/systemd/system/${unit}`]: `${confMark}
[Unit]
Description=Give up shared folders that do not respond
DefaultDependencies=no
ConditionPathExists=${scriptFile}

[Service]
ExecStart=sh ${scriptFile}
`,
    '/run/systemd/system/shutdown.target.d/clusteros-home.conf': `${confMark}\n[Unit]\nWants=${unit}\n`,
  });
}

/** Call this after an unmount. The kernel gives the device number to the next mount, which may be the lab's own. */
export const forgetRelease = (host: Host): Promise<void> => host.removeFile(scriptFile);
