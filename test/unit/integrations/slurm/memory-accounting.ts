// Fakes of MariaDB and slurmdbd for a fake machine. The database is a text file.
import type { MemoryHost, Program } from '../../host/memory-host.ts';

const content = '/var/lib/slurm/accounting/data/content';
const grant = '/var/lib/slurm/accounting/data/grant';
/** While this file exists, the database does not know the cluster. */
export const unregisteredFile = '/run/unregistered';
const failed = (stderr: string) => ({ exitCode: 1, stderr });
/** Wraps a function that returns nothing. */
const done =
  (run: (args: readonly string[]) => void): Program =>
  args => {
    run(args);
    return {};
  };

export function giveAccounting(host: MemoryHost): void {
  const env = host.programs.get('env');
  const setpriv = host.programs.get('setpriv');
  const programs: Readonly<Record<string, Program>> = {
    'mariadb-install-db': done(() => host.put(content, '')),
    mariadbd: done(() => {}),
    sh: done(() => host.startProcess('mariadbd', '/run/clusteros-database/started.pid')),
    mariadb: args => {
      if (!host.runs('mariadbd')) return failed("Can't connect to local server through socket");
      const statements = args.at(-1) ?? '';
      if (statements.includes('GRANT')) host.put(grant, '');
      if (statements.startsWith('DROP')) host.put(content, '');
      const [, source] = /SOURCE (\S+);/.exec(statements) ?? [];
      if (source !== undefined) {
        // Like the real client, exit with code 0 after an error in the file, unless this option is given.
        if (/^ERROR$/m.test(host.text(source)))
          return args.includes('--abort-source-on-error') ? failed('ERROR 1064') : {};
        host.put(content, host.text(source).replace(/-- Dump completed\n$/, ''));
      }
      return statements.startsWith('SHOW') ? { stdout: `Handler_write\t${accountsOf(host).length}\n` } : {};
    },
    setpriv: (args, ...rest) =>
      args[0] === '--reuid=slurm' && args[3]?.startsWith('mariadb') && !host.files.has(grant)
        ? failed("ERROR 1698 (28000): Access denied for user 'slurm'@'localhost'")
        : (setpriv?.(args, ...rest) ?? {}),
    'mariadb-dump': done(args => {
      const file = args.find(each => each.startsWith('--result-file='))?.slice('--result-file='.length);
      host.put(file ?? '', `${accountsOf(host)}-- Dump completed\n`);
    }),
    gzip: args => {
      const file = args.at(-1) ?? '';
      const text = host.text(file);
      if (!args.includes('--decompress')) host.put(`${file}.gz`, `gzip ${text}`);
      else if (!text.startsWith('gzip ')) return failed(`gzip: ${file}: not in gzip format`);
      else host.put(file.slice(0, -3), text.slice(5));
      host.files.delete(file);
      return {};
    },
    tail: args => ({ stdout: /.*\n?$/.exec(host.text(args.at(-1) ?? '').trimEnd())?.[0] ?? '' }),
    rm: done(args => {
      for (const path of host.files.keys()) if (path.startsWith(`${args.at(-1)}/`)) host.files.delete(path);
    }),
    slurmdbd: done(() => {}),
    useradd: done(args => host.users.set(args.at(-1) ?? '', 990)),
    sacctmgr: () => ({ stdout: host.files.has(unregisteredFile) ? '' : 'lab|9728\n' }),
    sdiag: () => ({ stdout: 'DBD Agent queue size: 0\n' }),
    env: (args, on, input) => {
      if (!args.includes('slurmdbd')) return env?.(args, on, input) ?? {};
      if (!host.runs('mariadbd'))
        return failed('fatal: The database must be up when starting the database daemon');
      host.startProcess('slurmdbd', '/run/slurmdbd.pid');
      return {};
    },
  };
  for (const [name, run] of Object.entries(programs)) host.programs.set(name, run);
}

export function accountsOf(host: MemoryHost): string {
  return host.text(content);
}

export function record(host: MemoryHost, job: string): void {
  host.put(content, `${accountsOf(host)}${job}\n`);
}
