// Names and paths used by GlusterFS.
import type { SecretKey } from '../../reconcile/controller.ts';

/** Seed for the key that signs all members' GlusterFS certificates. An Ed25519 key is 32 bytes long (RFC 8032). */
export const certificateKey: SecretKey = { name: 'home/ca.key', bytes: 32 };
/** Join steps for the `storage` role, in order. */
export const storageParts: readonly string[] = ['certificate', 'glusterd', 'volume', 'copy'];
export const coordinatorRole = 'coordinator';

export const volumeName = 'home';
/** Port of glusterd, which manages the volume. */
export const glusterdPort = 24_007;
/** Matches the command line of the GlusterFS client that serves /cluster (pgrep(1)). */
export const clientPattern = '^[^ ]*/glusterfs .* /cluster$';
export const serverPattern = `^[^ ]*/glusterfsd? .*--volfile-id (${volumeName}[.]|shd/${volumeName} )`;
export const files = {
  /** Only root can enter this folder. GlusterFS follows links in a copy as root, so a user must never be able to change a copy directly. */
  private: '/srv/clusteros',
  /** Has the ID of the member whose copy this is. */
  owner: '/srv/clusteros/member',
  /** Has the log index at which the storage was last built again, if it ever was. */
  generation: '/srv/clusteros/generation',
  /** Exists once the copy has had all files. */
  complete: '/srv/clusteros/complete',
  /** Keeps what a repair has taken out of the copy. */
  setAside: '/srv/clusteros/set-aside',
  /** This member's copy of the home folders. It contains ordinary files, which can be recovered without GlusterFS. */
  copy: '/srv/clusteros/home',
  authority: '/etc/ssl/glusterfs.ca',
  certificate: '/etc/ssl/glusterfs.pem',
  key: '/etc/ssl/glusterfs.key',
  /** If this file exists, glusterd also encrypts the connections between the storage members, and accepts only peers with a certificate. */
  secureAccess: '/var/lib/glusterd/secure-access',
  state: '/var/lib/glusterd',
  clientLog: '/var/log/glusterfs/cluster.log',
  glusterdDropIn: '/etc/systemd/system/glusterd.service.d/70-clusteros.conf',
} as const;

/**
 * The value of $PYTHON for GlusterFS. Each gluster command starts the Python program for geo-replication once, and glusterd starts it about
 * seventy times, which takes seconds. ClusterOS does not use geo-replication.
 */
export const noPython = '/bin/echo';
