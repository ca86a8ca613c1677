// Keeps the kernel's NFS servers from giving out delegations while one of ours runs. The setting is for the whole machine.
// After a move to another kernel, a lock under a delegation was lost silently. And Linux 7.3 gives one client a write delegation although
// another has a read lock, so that both then hold a lock.
import { confMark } from '../../host/file-text.ts';

const setting = '/proc/sys/fs/leases-enable';
const formerFile = '/run/clusteros-leases-enable';

/** A server requires this unit, and starts after it. */
export const noDelegationsUnit = 'clusteros-no-delegations.service';

/** The text of that unit, by its path. */
export const noDelegationsFile = {
  [`/run/systemd/system/${noDelegationsUnit}`]: `${confMark}
[Unit]
Description=No delegations from the NFS servers of ClusterOS
DefaultDependencies=no
StopWhenUnneeded=yes
StartLimitIntervalSec=0

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=cp ${setting} ${formerFile}
ExecStart=sysctl --quiet fs.leases-enable=0
ExecStop=cp ${formerFile} ${setting}
`,
};
