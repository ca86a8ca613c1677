// The folders that users see. They are apart from home.ts, because clusterctl's help must start without zod.

/** The mount point of the shared storage on every member. Without shared storage, it is a folder of each member. */
export const sharedFolder = '/cluster';
export const homesFolder = `${sharedFolder}/home`;
export const projectsFolder = `${sharedFolder}/projects`;
/** The lab's module files for Lmod. */
export const modulesFolder = `${sharedFolder}/modules`;

/** Has a mount point for each data folder. */
export const dataFolder = '/cluster-data';

export const isShared = (path: string): boolean => `${path}/`.startsWith(`${sharedFolder}/`);

export const defaultKeyFile = '/etc/clusteros/cluster.key';
