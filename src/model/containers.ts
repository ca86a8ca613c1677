// Where the parts of "srun --container-image" are (docs/decisions/0024-containers.md).

/** The program in src/jobs. It is not on the PATH, because only our scripts call it. */
export const jobProgram = '/usr/lib/clusteros/clusteros-job';
/** Finds the digest of an image at the submission. */
export const resolveScript = '/usr/lib/clusteros/resolve-image';
/** Has stand-ins for the FUSE programs that Apptainer starts. */
export const fuseHelpers = '/usr/lib/clusteros/fuse';
/** Starts a task in its container. */
export const containerScript = '/etc/slurm/clusteros-container';

/** SLURM loads only a plugin for its own release. Releases before 23.11 lack spank_prepend_task_argv. */
export const pluginReleases: readonly string[] = ['23.11', '24.05', '24.11', '25.05', '25.11'];
export const pluginFor = (release: string) => `/usr/lib/clusteros/spank-${release}.so`;
/** Has the folder in which a job or a step is meant to start. */
export const folderVariable = 'SLURM_CLUSTEROS_FOLDER';
/** Has the `--open-mode` that sbatch was given: `a`, `t` or `default`. SLURM puts SLURM_SPANK_ before the variables of a plugin. */
export const openModeVariable = 'SLURM_SPANK_CLUSTEROS_OPEN_MODE';
/** Has the cp of jobs (src/jobs/cp.sh). */
export const jobCommands = '/usr/lib/clusteros/job-commands';
