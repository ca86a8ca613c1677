// The shell scripts of a member's turn. They run outside the agent, because they replace it, and must work if the new one does not. Pure.
import { confMark } from '../../host/file-text.ts';
import { agentUnit } from '../../host/systemd.ts';
import { aptGet, aptUnit, keepSettings, unattended } from '../../integrations/apt/apt.ts';
import { upgradeLog } from '../../model/upgrade.ts';

export const watchdogUnit = 'clusteros-rollback.service';
/** The agent creates this file while it is in contact with the cluster, and the watchdog deletes it. */
export const contactFile = '/run/clusteros-upgrade.contact';
/** While this file exists, GRUB boots the previous kernel by default. */
export const kernelPin = '/etc/default/grub.d/90-clusteros-upgrade.cfg';
/** Starts a line in {@link kernelPin} that names a kernel which later upgrades must not try again. */
export const failedKernelMark = '# failed: ';
const silenceS = 600;
/** An installation restarts the agent twice at most. */
const agentStartsMax = 7;

/** The scripts run in the turn's folder, and leave their results there as files. */
const start = `#!/bin/sh
${confMark}
cd "$(dirname "$0")" || exit
export ${unattended.slice(1).join(' ')}
exec >>${upgradeLog} 2>&1
finish() { sync; echo "$2" >"$1.new"; mv "$1.new" "$1"; sync; }
agent_run() { systemctl show --value --property=InvocationID ${agentUnit}; }
# Stopping k3s leaves the pods running, and the agent starts it again.
stop_k3s() { for unit in k3s k3s-agent; do ! systemctl is-active --quiet $unit || systemctl stop $unit; done; }`;

/**
 * Packs an installed package again, because its repository may no longer have this version. Leaves out the settings files: dpkg would take
 * an operator's changes for the package's own, and overwrite them at the next upgrade.
 */
const repack = `repack() {
  [ ! -e "$1.deb" ] || return 0
  info=/var/lib/dpkg/info/$1
  rm -rf tree; mkdir -p tree/DEBIAN
  dpkg-query --status "$1" | awk '/^[^ ]/ { skip = /^(Status|Conffiles|Config-Version):/ } !skip' >tree/DEBIAN/control
  for part in postinst prerm postrm triggers md5sums; do [ ! -e "$info.$part" ] || cp -p "$info.$part" "tree/DEBIAN/$part"; done
  grep '^/usr' "$info.list" | tar -c --no-recursion --ignore-failed-read --files-from=- | tar -xp -C tree
  dpkg-deb -Znone --build tree "$1.new"; sync; mv "$1.new" "$1.deb"; rm -rf tree
}`;

/** Makes the running kernel GRUB's default, and lets a kernel that panics reboot (grub-mkconfig(8), grub-reboot(8)). */
const kernelFunctions = `entry() { grep -o "gnulinux-$1-advanced-[^']*" /boot/grub/grub.cfg | head -n 1 | grep .; }
pin_kernel() {
  update-grub
  default=$(entry "$(uname -r)")
  mkdir -p /etc/default/grub.d
  printf '%s\\n' '${confMark}' "GRUB_DEFAULT='$default'" GRUB_DISABLE_SUBMENU=y GRUB_SAVEDEFAULT=false 'GRUB_CMDLINE_LINUX_DEFAULT="$GRUB_CMDLINE_LINUX_DEFAULT panic=30"' >${kernelPin}
  update-grub
}`;

interface Installation {
  /** Arguments of `apt-get install`: NAME=VERSION. */
  readonly targets: readonly string[];
  /** The installed packages of ClusterOS among them. */
  readonly ours: readonly string[];
  readonly pinsKernel: boolean;
}

export const installScript = ({ targets, ours, pinsKernel }: Installation) => `${start}
${repack}
${kernelFunctions}
trap 'code=$?; [ $code = 0 ] || finish result $code' EXIT
set -e
for name in ${ours.join(' ')}; do repack $name; done
${pinsKernel ? 'pin_kernel' : ''}
before=$(agent_run)
${aptGet.join(' ')} -oDPkg::Lock::Timeout=600 install --no-remove --mark-auto ${targets.join(' ')}
[ ! -e clusteros-k3s.deb ] || { stop_k3s; before=$(agent_run); }
# A new agent detects the new versions, and none of its reports is older than the installation.
[ "$before" != "$(agent_run)" ] || systemctl restart ${agentUnit}
finish result 0
`;

/** Boots the kernel `$1` once. */
export const tryKernelScript = `${kernelFunctions}\nnext=$(entry "$1") && grub-reboot "$next" && sync`;

/** @param kernel the kernel that ran before the turn */
export const watchdogScript = (kernel: string) => `${start}
silent=0 starts=0 seen=
until [ -e failure ]; do
  sleep 2
  if rm ${contactFile} 2>/dev/null; then silent=0; else silent=$((silent + 2)); fi
  run=$(agent_run)
  [ "\${run:-$seen}" = "$seen" ] || { seen=$run; starts=$((starts + 1)); }
  [ $silent -lt ${silenceS} ] || finish failure 'the agent had no contact with the cluster for ${silenceS / 60} minutes'
  [ $starts -lt ${agentStartsMax} ] || finish failure 'the new agent kept exiting'
done
[ ! -e rolled-back ] || exit 0
echo "rolling back: $(cat failure)"
journalctl --unit=${agentUnit} --lines=30 --no-pager
# dpkg may be waiting for an agent that never becomes ready.
while systemctl is-active --quiet ${aptUnit}; do
  [ "$(systemctl is-active ${agentUnit})" != activating ] || systemctl stop ${agentUnit}
  sleep 2
done
code=0
if ls ./*.deb; then
  before=$(agent_run)
  for attempt in 1 2 3 4 5 6; do dpkg --install ${keepSettings.join(' ')} ./*.deb; code=$?; [ $code != 0 ] || break; sleep $((attempt * 10)); done
  [ ! -e clusteros-k3s.deb ] || { stop_k3s; before=$(agent_run); }
  [ "$before" != "$(agent_run)" ] && systemctl is-active ${agentUnit} || systemctl restart --no-block ${agentUnit}
fi
if [ -e ${kernelPin} ]; then
  grub-editenv - unset next_entry
  [ ! -e kernel ] || [ "$(cat kernel)" = '${kernel}' ] || echo "${failedKernelMark}$(cat kernel)" >>${kernelPin}
  if [ "$(uname -r)" != '${kernel}' ]; then
    [ -e rebooted ] || { finish rebooted; exec systemctl start --no-block --job-mode=replace-irreversibly reboot.target; }
  fi
fi
[ "$(uname -r)" = '${kernel}' ] || code=1
finish rolled-back $code
`;

export const watchdogUnitText = (script: string) => `${confMark}
[Unit]
Description=Rolls back an upgrade of ClusterOS that does not work
StartLimitIntervalSec=300
StartLimitBurst=10

[Service]
ExecStart=/bin/sh ${script}
# A broken agent cannot restart its watchdog.
Restart=on-abnormal
RestartSec=10

[Install]
WantedBy=multi-user.target
`;
