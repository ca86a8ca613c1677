// The scratch space that logins and jobs share on each member.

export const scratchFolder = '/scratch';
/** Contains /scratch, unless the lab has mounted something there. */
export const scratchImage = '/scratch.img';
/** Exists while logins and jobs may use /scratch. They look here first, because a dead mount would block them. */
export const scratchReadyFile = '/run/clusteros-scratch.ready';
/** The entry of a user's scratch folder that contains the TMPDIR of each running job. */
export const tmpdirsName = '.tmpdirs';
/** The entries of a user's scratch folder with container images, with the environments of uv projects, and with staged folders. */
export const imagesName = '.cache/images';
export const environmentsName = '.cache/environments';
export const stagedName = '.staged';
/** The script that comes before uv on the PATH, through a link. */
export const uvScriptFile = '/etc/clusteros-uv';

/** Only caches move. HF_HOME stays in the home folder, because it has the user's token. */
export const cacheVariables = (user: string): readonly (readonly [string, string])[] =>
  Object.entries({
    UV_CACHE_DIR: 'uv',
    UV_PYTHON_INSTALL_DIR: 'uv-python',
    PIP_CACHE_DIR: 'pip',
    CONDA_PKGS_DIRS: 'conda',
    APPTAINER_CACHEDIR: 'apptainer',
    HF_HUB_CACHE: 'huggingface-hub',
    HF_DATASETS_CACHE: 'huggingface-datasets',
    HF_XET_CACHE: 'huggingface-xet',
  }).map(([name, folder]) => [name, `${scratchFolder}/${user}/.cache/${folder}`]);

/** The part of the scratch space that SLURM offers to jobs. One user cannot have all of it. */
export const jobScratchShare = 0.65;
