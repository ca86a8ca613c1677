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
/** Matches the command line of the GlusterFS client that serves /home (pgrep(1)). */
export const clientPattern = '^[^ ]*/glusterfs .* /home$';
export const files = {
  /** Only root can enter this folder. GlusterFS follows links in a copy as root, so a user must never be able to change a copy directly. */
  private: '/srv/clusteros',
  /** Mount point at which root on a storage member has full access to the home folders. */
  repair: '/srv/clusteros/repair',
  /** The same for the agent. */
  agentMount: '/srv/clusteros/agent',
  /** This member's copy of the home folders. It contains ordinary files, which can be recovered without GlusterFS. */
  copy: '/srv/clusteros/home',
  authority: '/etc/ssl/glusterfs.ca',
  certificate: '/etc/ssl/glusterfs.pem',
  key: '/etc/ssl/glusterfs.key',
  /** If this file exists, glusterd also encrypts the connections between the storage members, and accepts only peers with a certificate. */
  secureAccess: '/var/lib/glusterd/secure-access',
  glusterdDropIn: '/etc/systemd/system/glusterd.service.d/70-clusteros.conf',
} as const;
