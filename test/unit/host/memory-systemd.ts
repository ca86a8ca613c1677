// Fakes of systemd's commands. A transient unit runs its command at once, and no unit stays active.
import type { Program } from './memory-host.ts';

/** Like systemd, replaces "$$" with "$", and removes variables, because none are set. */
const expanded = (text: string) =>
  text.replace(/\$\$|\$\{[^}]*\}|\$\w+/g, found => (found === '$$' ? '$' : ''));

export function systemdPrograms(): Readonly<Record<string, Program>> {
  const journals = new Map<string, string>();
  return {
    'systemd-run': (args, host, input, env) => {
      const options = args.slice(0, args.indexOf('--'));
      const command = args.slice(options.length + 1);
      if (options.includes('--scope')) return host.runNow(command, input, env);
      const { exitCode, stdout, stderr } = host.runNow(command.map(expanded));
      const log = /StandardOutput=append:(\S+)/.exec(options.join(' '))?.[1];
      if (log) host.put(log, `${stdout}${stderr}`);
      else journals.set(options.find(each => each.startsWith('--unit=')) ?? '', stderr);
      return exitCode !== 0 && options.includes('--service-type=oneshot')
        ? { exitCode: 1, stderr: 'Job failed because the control process exited with error code.' }
        : {};
    },
    choom: (args, host, input, env) => host.runNow(args.slice(args.indexOf('--') + 1), input, env),
    journalctl: ([unit = '']) => ({ stdout: journals.get(unit) ?? '' }),
    systemctl: ([verb, ...units], host) => {
      for (const path of units.map(unit => `/etc/systemd/system/${unit}`)) {
        if (verb === 'mask') host.put(path, '');
        if (verb === 'unmask') host.files.delete(path);
      }
      return verb === 'is-active' ? { exitCode: 3 } : {};
    },
  };
}
