// Tells AppArmor about the cluster's folders, because it keeps confined programs out of every place that it does not know.
import { confMark, keepFiles, textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { systemOf } from '../../host/os-release.ts';
import { isActive, runUnconfined, systemctl } from '../../host/systemd.ts';
import { databaseRules } from '../../integrations/slurm/accounting/database.ts';
import { homesFolder } from '../../model/home.ts';

const profiles = '/etc/apparmor.d';
const ownRule = ' # ClusterOS\n';

async function keepAppArmor(host: Host, isMember: boolean): Promise<void> {
  if (!(await host.listFolder(`${profiles}/tunables`)).includes('home.d')) return;
  const files: Record<string, string | undefined> = {
    [`${profiles}/tunables/home.d/clusteros`]: isMember
      ? `${confMark}\n@{HOMEDIRS}+=${homesFolder}/\n`
      : undefined,
  };
  const profile = (await systemOf(host)).release?.databaseProfile;
  if (profile !== undefined && (await textOf(host, `${profiles}/${profile}`)) !== undefined) {
    const file = `${profiles}/local/${profile}`;
    const others = (await textOrEmpty(host, file)).split(/(?<=\n)/).filter(line => !line.endsWith(ownRule));
    const own = isMember ? databaseRules.map(rule => `${rule},${ownRule}`) : [];
    files[file] = [...own, ...others].join('');
  }
  if ((await keepFiles(host, files)) && (await isActive(host, 'apparmor')))
    await systemctl(host, 'reload', '--no-block', 'apparmor');
}

const hasSnaps = async (host: Host) =>
  (await host.which('snap')) !== undefined && (await isActive(host, 'snapd.socket'));

/** The hosts on which snapd was seen not to have the shared homes. */
const checked = new WeakSet<Host>();

/** With the shared homes in `homedirs`, no snap starts while they are away (snapd, mount-support.c). On Ubuntu, that includes Firefox. */
async function freeSnaps(host: Host): Promise<void> {
  if (checked.has(host) || !(await hasSnaps(host))) return;
  // This fails while the setting has no value.
  const { stdout } = await host.run('snap', ['get', 'system', 'homedirs'], { timeoutMs: commandTimeoutMs });
  const present = stdout.trim().split(',').filter(Boolean);
  const others = present.filter(each => each !== homesFolder);
  if (others.length < present.length)
    await runUnconfined(host, [
      'snap',
      ...(others.length > 0 ? ['set', 'system', `homedirs=${others}`] : ['unset', 'system', 'homedirs']),
    ]);
  checked.add(host);
}

/** Without `isMember`, undoes the settings. @throws ServiceError */
export async function keepSandboxes(host: Host, isMember: boolean): Promise<void> {
  await keepAppArmor(host, isMember);
  await freeSnaps(host);
}
