// Lets every container see the shared folders, the data folders and the scratch space, also one that a workflow engine starts with Apptainer itself.
import { keepBlock } from '../../../host/blocks.ts';
import { textOf } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { fuseHelpers } from '../../../model/containers.ts';
import { dataFolder, sharedFolder } from '../../../model/folders.ts';
import { scratchFolder, scratchReadyFile } from '../../../model/scratch.ts';

const conf = '/etc/apptainer/apptainer.conf';
const binaryPath = `binary path = ${fuseHelpers}:$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`;

/** Does nothing without Apptainer. Without `isMember`, undoes the settings. */
export async function keepApptainerConf(host: Host, isMember: boolean): Promise<void> {
  const present = (await textOf(host, conf))?.split('\n');
  if (!present) return;
  const atTop = await host.listFolder('/');
  // Apptainer fails if a folder is missing, and would hang on a dead one.
  const folders = [
    ...[sharedFolder, dataFolder].filter(each => atTop.includes(each.slice(1))),
    ...((await textOf(host, scratchReadyFile)) === undefined ? [] : [scratchFolder]),
  ];
  const hasOwnPath = present.some(line => /^\s*binary path\s*=\s*\S/.test(line) && line !== binaryPath);
  const lines = [...folders.map(each => `bind path = ${each}`), ...(hasOwnPath ? [] : [binaryPath])];
  await keepBlock(host, conf, isMember ? lines : []);
}
