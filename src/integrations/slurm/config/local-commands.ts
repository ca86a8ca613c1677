// Puts the commands that users expect, and that the packages lack, into /usr/local/bin. A file of the lab with such a name stays.
import { confMark } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { readScript, withVariables } from '../../../host/scripts.ts';
import { runUnconfined } from '../../../host/systemd.ts';
import { accountingMoveS } from '../limits.ts';
import { files } from '../names.ts';
import { generate } from './generated-files.ts';

const folder = '/usr/local/bin';
/** @param programs the folder with SLURM's own commands */
export const accountingClient = (waitS: number, programs = '/usr/bin') =>
  withVariables(
    readScript(new URL('./accounting-client.sh', import.meta.url)),
    { _wait_s: waitS, _programs: programs },
    confMark,
  );

const scripts = (failoverS: number) => ({
  [files.accountingClient]: accountingClient(failoverS + accountingMoveS),
  [files.seff]: withVariables(readScript(new URL('./seff.sh', import.meta.url)), {}, confMark),
  [files.singularity]: withVariables(readScript(new URL('./singularity.sh', import.meta.url)), {}, confMark),
});

/** @param failoverS how long a controller must be unreachable before another takes over @throws ServiceError */
export async function keepLocalCommands(host: Host, failoverS: number): Promise<void> {
  for (const [path, text] of Object.entries(scripts(failoverS)))
    await generate(host, { path, text, mode: 0o755 });
  const local = await host.listFolder(folder);
  const packaged = (name: string) => host.versionOf(`/usr/bin/${name}`);
  const link = async (name: string, target: string) => {
    // The agent's own /usr is read-only.
    if (!local.includes(name)) await runUnconfined(host, ['ln', '-s', target, `${folder}/${name}`]);
  };
  for (const name of ['sacct', 'sacctmgr', 'sreport'])
    if (await packaged(name)) await link(name, files.accountingClient);
  if (!(await packaged('seff'))) await link('seff', files.seff);
  if ((await packaged('apptainer')) && !(await packaged('singularity')))
    await link('singularity', files.singularity);
}

/** @throws ServiceError */
export async function removeLocalCommands(host: Host): Promise<void> {
  for (const target of Object.keys(scripts(0)))
    if ((await host.readFile(target)) !== undefined)
      await runUnconfined(host, ['find', folder, '-maxdepth', '1', '-lname', target, '-delete']);
}
