// Tells AppArmor and snapd about the cluster's folders. They keep confined programs out of every place that they do not know.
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

/** The setting as it was last seen or made on each host. */
const knowsHomes = new WeakMap<Host, boolean>();

/** See snapcraft.io/docs/home-outside-home. snapd accepts only a folder that exists. */
async function keepSnaps(host: Host, isMember: boolean): Promise<void> {
  if (knowsHomes.get(host) === isMember || !(await hasSnaps(host))) return;
  if (
    isMember &&
    (await host.run('test', ['-d', homesFolder], { timeoutMs: commandTimeoutMs })).exitCode !== 0
  )
    return;
  // This fails while the setting has no value.
  const { stdout } = await host.run('snap', ['get', 'system', 'homedirs'], { timeoutMs: commandTimeoutMs });
  const present = stdout.trim().split(',').filter(Boolean);
  const wanted = [...present.filter(each => each !== homesFolder), ...(isMember ? [homesFolder] : [])];
  if (present.includes(homesFolder) !== isMember)
    await runUnconfined(host, [
      'snap',
      ...(wanted.length > 0 ? ['set', 'system', `homedirs=${wanted}`] : ['unset', 'system', 'homedirs']),
    ]);
  knowsHomes.set(host, isMember);
}

/** Without `isMember`, undoes the settings. @throws ServiceError */
export async function keepSandboxes(host: Host, isMember: boolean): Promise<void> {
  await keepAppArmor(host, isMember);
  await keepSnaps(host, isMember);
}
