// Sizes and timeouts for the virtual machines, each with its unit and reason. Times were measured on an emulated processor, which is ten to
// fifty times slower than a real one. On a slow or busy computer, everything takes several times as long, and the timeouts allow for this.

/** Memory of a machine in MiB. systemd, SLURM and an agent need a third of it, and a test runs a job that requests 700 MiB. */
export const memoryMib = 1536;
/** Size of the root file system in MiB. The files take about 330 MiB, and the rest takes no space on the host. */
export const rootDiskMib = 4096;
/** Size in MiB of the disk with the programs of ClusterOS. */
export const programsDiskMib = 512;

/** Timeout for bootstrapping Debian. It takes 85 s on two cores, and longer with a slow mirror. */
export const rootBuildTimeoutMs = 420_000;
/** Timeout for creating a file system from a folder, which usually takes 2 s. */
export const diskBuildTimeoutMs = 60_000;
/** Timeout for sshd's greeting. QEMU accepts connections before sshd is running on the machine, so ssh would otherwise wait forever. */
export const greetingTimeoutS = 10;
/** Pause between attempts to connect to a machine that is booting. */
export const connectPauseMs = 500;
/** Interval at which to check whether the SSH connection is open. */
export const connectPollMs = 50;
/** Default timeout of `run`. Most commands take a second, but Node programs start very slowly while the machine is still booting. */
export const runTimeoutMs = 180_000;
/** Additional time before the machine kills a command that takes too long, so that the test reports the timeout first. */
export const runGraceS = 5;
/** Number of console lines in an error message: enough for a kernel panic or a failed unit. */
export const consoleLinesMax = 30;

/**
 * Timeout from the start of an agent until it is listening. The first start has taken up to 220 s, and later starts with a compile
 * cache take up to 15 s.
 */
export const answerTimeoutMs = 600_000;
/** Timeout from the start of an agent until SLURM is healthy on its machine. */
export const clusterTimeoutMs = 240_000;
/** Timeout of a short job on an idle node. */
export const jobTimeoutMs = 90_000;
/** Timeout from power-on until the agent is ready on a tailnet. Four Node programs start in sequence, each without a compile cache. */
export const chainTimeoutMs = 1_200_000;
/** Timeout for changing the WiFi settings, including a trial of 40 s and a rollback. */
export const wifiTrialTimeoutMs = 300_000;
