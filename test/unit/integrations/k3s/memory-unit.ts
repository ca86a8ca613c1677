// Fakes of `systemctl` and `journalctl` for a fake machine that runs k3s as a systemd unit.
import type { MemoryK3s, MemoryMachine } from './memory-k3s.ts';

const kindOf = (unit: string) => (unit.startsWith('k3s-agent') ? 'agent' : 'server');
/** The file that stands for the journal of the unit's last run. */
export const logOf = (kind: string) => `/var/log/journal/k3s-${kind}`;

const dropInOf = (unit: string) => `/etc/systemd/system/${unit}.d/10-clusteros.conf`;
const leave = (kind: string) => `/run/clusteros/k3s-${kind}.may-start`;

export function addK3sUnits(world: MemoryK3s, machine: MemoryMachine): void {
  const { host } = machine;
  const [systemctl, journalctl] = [host.programs.get('systemctl'), host.programs.get('journalctl')];
  let invocations = 0;
  // runUnconfined starts mount with it.
  if (!host.programs.has('timeout')) host.programs.set('timeout', () => ({}));
  if (!host.programs.has('useradd')) host.programs.set('useradd', () => ({}));
  host.programs.set('systemctl', (args, ...rest) => {
    if (!args.some(each => each.startsWith('k3s'))) return systemctl?.(args, ...rest) ?? {};
    world.advance();
    const [verb = ''] = args;
    const kind = kindOf(args.find(each => each.endsWith('.service')) ?? '');
    const runs = machine.life?.kind === kind;
    switch (verb) {
      case 'show': {
        if (args.includes('--property=ActiveState')) return { stdout: runs ? 'active\n' : 'inactive\n' };
        const hasStarted = runs || host.text(logOf(kind)) !== '';
        return { stdout: hasStarted ? `${kind}-${invocations}\n` : '\n' };
      }
      case 'start':
        if (
          host.text(dropInOf(args.at(-1) ?? '')).includes('ConditionPathExists=/run/') &&
          !host.files.has(leave(kind))
        )
          return {};
        if (
          host.text(`/etc/systemd/system/${args.at(-1)}`) === '' &&
          host.text(`/usr/lib/systemd/system/${args.at(-1)}`) === ''
        )
          return { exitCode: 5, stderr: `Failed to start ${args.at(-1)}: Unit not found.\n` };
        invocations += 1;
        host.put(logOf(kind), '');
        if (!runs) world.begin(machine, kind, `/run/${kind}.pid`);
        return {};
      case 'stop':
        if (runs && !machine.habits.hangs) world.kill(machine);
        return {};
      default:
        return {};
    }
  });
  host.programs.set('journalctl', (args, ...rest) => {
    const kind = /^_SYSTEMD_INVOCATION_ID=(\w+)-/.exec(args[0] ?? '')?.[1];
    if (kind === undefined) return journalctl?.(args, ...rest) ?? {};
    world.advance();
    return { stdout: host.text(logOf(kind)) };
  });
}
