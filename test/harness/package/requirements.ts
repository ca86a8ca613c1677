// Checks the requirements for building packages and testing them in a tree.
import {
  type ArchitectureName,
  architectures,
  ownArchitecture,
} from '../../../deploy/package/architectures.ts';
import { isInstalled, missingFor } from '../lab/requirements.ts';

const programs: Readonly<Record<string, string>> = {
  mmdebstrap: 'mmdebstrap',
  'dpkg-deb': 'dpkg',
  unshare: 'util-linux',
  nsenter: 'util-linux',
  setpriv: 'util-linux',
  ip: 'iproute2',
};

/** Returns why the package tests must be skipped on this machine; undefined if they can run. */
export function missingForPackage(): string | undefined {
  return missingFor(programs) ?? missingForBuild(ownArchitecture);
}

/** Returns why packages for this architecture cannot be built on this machine; undefined if they can. */
export function missingForBuild(architecture: ArchitectureName): string | undefined {
  const { prefix, package: name } = architectures[architecture].binutils;
  return isInstalled(`${prefix}strip`) ? undefined : `needs ${prefix}strip (package ${name})`;
}
