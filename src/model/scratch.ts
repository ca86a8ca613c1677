// The scratch space that logins and jobs share on each member.

export const scratchFolder = '/scratch';
/** Contains /scratch, unless the lab has mounted something there. */
export const scratchImage = '/scratch.img';
/** Exists while logins and jobs may use /scratch. They look here first, because a dead mount would block them. */
export const scratchReadyFile = '/run/clusteros-scratch.ready';
/** The entry of a user's scratch folder that contains the /tmp of each running job. */
export const tmpdirsName = '.tmpdirs';
/** The entries of a user's scratch folder with the TMPDIR of her logins, with container images, and with staged folders. */
export const loginTmpName = '.tmp';
export const imagesName = '.cache/images';
export const stagedName = '.staged';

/** The part of the scratch space that SLURM offers to jobs. One user cannot have all of it. */
export const jobScratchShare = 0.65;
