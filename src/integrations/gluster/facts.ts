// What the rest of ClusterOS must know about the storage of the replicated home folders. With backend.ts, this is all that other folders
// import, so that GlusterFS can be replaced.
import { clientPattern, files, glusterdPort } from './names.ts';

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
  /** The folder with this member's copy, and a pattern for the entries in it that belong to the storage itself. */
  copyFolder: files.copy,
  metadataPattern: '.glusterfs*',
  setAsideFolder: files.setAside,
  /** Prints the ID of each object in a folder of a copy. */
  listObjects: [
    'getfattr',
    '--recursive',
    '--physical',
    '--no-dereference',
    '--name=trusted.gfid',
    '--encoding=hex',
  ],
  /** Returns the link by which a copy finds the object in a line of `listObjects`; undefined for other lines. */
  objectLinkIn(line: string): string | undefined {
    const [, ...parts] = /^trusted\.gfid=0x(\w{8})(\w{4})(\w{4})(\w{4})(\w{12})$/.exec(line) ?? [];
    const id = parts.join('-');
    return id === '' ? undefined : `.glusterfs/${id.slice(0, 2)}/${id.slice(2, 4)}/${id}`;
  },
  logFolder: '/var/log/glusterfs',
  logs: { glusterd: '/var/log/glusterfs/glusterd.log', home: files.clientLog },
  /** The entries of `stateFolder` that two machines must never share. */
  stateFolder: files.state,
  identityFile: 'glusterd.info',
  identityPattern: /^(glusterd\.info|peers|vols|secure-access)$/,
  stateEntries: ['peers/*', 'vols/*', 'secure-access'],
  certificates: '/etc/ssl/glusterfs.*',
} as const;
