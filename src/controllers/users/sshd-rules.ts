// Decides whether sshd's settings let a user log in with a key (sshd_config(5)). Pure.
import { problemText } from '../../model/problems/catalogue.ts';

/** A pattern of ssh_config(5). One for certain hosts only, such as ada@10.*, matches if `anyHost` is set. */
function matches(patterns: readonly string[], names: readonly string[], anyHost: boolean): boolean {
  return patterns.some(pattern => {
    const [user = '', from] = pattern.split('@');
    const text = user
      .replace(/[^\w*?]/g, '\\$&')
      .replaceAll('*', '.*')
      .replaceAll('?', '.');
    return (from === undefined || anyHost) && names.some(name => new RegExp(`^${text}$`).test(name));
  });
}

/**
 * Names the setting that keeps the user out, with the fix; undefined if there is none.
 * @param settings the output of `sshd -T` for this user
 */
export function loginObstacle(settings: string, name: string, groups: readonly string[]): string | undefined {
  const valuesOf = (key: string) =>
    [...settings.matchAll(new RegExp(`^${key} (.*)$`, 'gm'))].flatMap(([, text = '']) => text.split(' '));
  const excludes = (key: string, names: readonly string[]) =>
    valuesOf(key).length > 0 && !matches(valuesOf(key), names, true);
  const methods = valuesOf('authenticationmethods');
  const group = valuesOf('allowgroups').find(each => /^[a-z_][\w.-]*$/.test(each) && each !== 'sudo');

  if (matches(valuesOf('denyusers'), [name], false)) return `remove ${name} from DenyUsers`;
  if (excludes('allowusers', [name])) return `add ${name} to AllowUsers`;
  if (matches(valuesOf('denygroups'), groups, false)) return `remove the groups of ${name} from DenyGroups`;
  if (excludes('allowgroups', groups))
    return group ? problemText('group-not-allowed', { name, group }) : `add the group ${name} to AllowGroups`;
  if (valuesOf('pubkeyauthentication').includes('no')) return 'set PubkeyAuthentication yes';
  const acceptsKeys = methods.length === 0 || methods.includes('any') || methods.includes('publickey');
  return acceptsKeys ? undefined : 'add publickey to AuthenticationMethods';
}
