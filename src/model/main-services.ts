// The services that people use, in the order in which they are listed. The others are mentioned only if something is wrong.
export const mainServices: readonly string[] = ['slurm', 'k3s', 'home'];
