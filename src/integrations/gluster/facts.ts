// What the rest of ClusterOS must know about the storage of the replicated home folders. With backend.ts, this is all that other folders
// import, so that GlusterFS can be replaced.
import { mountOptions } from './consistency.ts';
import { clientPattern, files, glusterdPort, volumeName } from './names.ts';

export const storageFacts = {
  /** Number of members that store a copy. */
  copies: 3,
  serverPackage: 'glusterfs-server',
  clientPackage: 'glusterfs-client',
  /** Matches the names of its packages. */
  packagePattern: 'glusterfs-|libglusterfs|libglusterd|libgf(api|rpc|xdr|changelog)',
  account: 'gluster',
  unit: 'glusterd',
  port: glusterdPort,
  /** The type for mount(8). The kernel's mount table shows it with the prefix `fuse.`. */
  fileSystem: 'glusterfs',
  clientPattern,
  /** What to append to a storage member's address to mount the volume, and the options with which root keeps its privileges there. */
  volume: `:/${volumeName}`,
  rootMountOptions: [...mountOptions, 'no-root-squash=yes'].join(),
  /** The folder with this member's copy, and the folder in it that belongs to the storage itself. */
  copyFolder: files.copy,
  metadataFolder: '.glusterfs',
  logFolder: '/var/log/glusterfs',
  logs: { glusterd: '/var/log/glusterfs/glusterd.log', home: '/var/log/glusterfs/home.log' },
  /** The entries of `stateFolder` that two machines must never share. */
  stateFolder: '/var/lib/glusterd',
  identityFile: 'glusterd.info',
  identityPattern: /^(glusterd\.info|peers|vols|secure-access)$/,
  stateEntries: ['peers/*', 'vols/*', 'secure-access'],
  certificates: '/etc/ssl/glusterfs.*',
} as const;
