// Says whether a person could still get into this machine after her removal or her expiry, by ways that ClusterOS does not manage.
import { readRecord } from '../../host/account-record.ts';
import { textOrEmpty } from '../../host/file-text.ts';
import { entriesOf } from '../../host/getent.ts';
import type { RequestHandlers } from '../../reconcile/counterparts.ts';

/** sshd's default for AuthorizedKeysFile. */
const rootKeyFiles = ['/root/.ssh/authorized_keys', '/root/.ssh/authorized_keys2'];

export const remainingAccessRequests = (listFile: string): RequestHandlers => ({
  async 'users.remainingAccess'(host, { people }) {
    const { users: created } = await readRecord(host, listFile);
    const names = people.map(({ name }) => name);
    const accounts = new Set((await entriesOf(host, 'passwd', names)).map(([name]) => name));
    const texts = await Promise.all(rootKeyFiles.map(path => textOrEmpty(host, path)));
    // A line may begin with options.
    const words = new Set(
      texts
        .join('\n')
        .replace(/^\s*#.*/gm, '')
        .split(/\s+/),
    );
    return {
      withOwnAccount: names.filter(name => accounts.has(name) && !Object.hasOwn(created, name)),
      withRootKey: people.filter(({ keys }) => keys.some(key => words.has(key))).map(({ name }) => name),
    };
  },
});
