// Adds Kubernetes to the image: the official k3s release binary, at the path used by the k3s installer. The agent creates its
// units and settings.
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { folders, isImageArchive } from '../../src/integrations/k3s/names.ts';
import { type ArchitectureName, architectures } from '../package/architectures.ts';
import type { Entry } from '../package/deb.ts';
import { BuildError } from '../package/tools.ts';
import { mibBytes } from './layout.ts';

export interface K3sFiles {
  readonly program: string;
  /** Archive of container images for machines without internet access. */
  readonly images: string | undefined;
}

const releases = 'https://github.com/k3s-io/k3s/releases';
/** Commands that k3s also provides. The k3s installer creates the same links. */
const otherNames = ['kubectl', 'crictl', 'ctr'];

/** @throws BuildError if the program is for another architecture, or if k3s cannot import the archive */
export function k3sFiles(files: K3sFiles, architecture: ArchitectureName): K3sFiles {
  const { program, images } = files;
  if (machineOf(program) !== architectures[architecture].elfMachine)
    throw new BuildError(
      `K3S: ${program} is not an ${architecture} binary\nhint: download k3s${architecture === 'amd64' ? '' : `-${architecture}`} from ${releases}`,
    );
  if (images !== undefined && !isImageArchive(images))
    throw new BuildError(
      `K3S_IMAGES: k3s cannot import ${basename(images)}\nhint: download k3s-airgap-images-${architecture}.tar.zst from ${releases}`,
    );
  return files;
}

/** e_machine of a 64-bit little-endian ELF file, elf(5); undefined for other files. */
function machineOf(file: string): number | undefined {
  const head = Buffer.alloc(20);
  const descriptor = openSync(file, 'r');
  try {
    readSync(descriptor, head);
  } finally {
    closeSync(descriptor);
  }
  return head.toString('latin1', 0, 6) === '\x7fELF\x02\x01' ? head.readUInt16LE(18) : undefined;
}

export function k3sEntries({ program, images }: K3sFiles): readonly Entry[] {
  return [
    { path: '/usr/local/bin/k3s', copy: program, mode: 0o755 },
    ...otherNames.map(name => ({ path: `/usr/local/bin/${name}`, link: 'k3s' })),
    ...(images === undefined ? [] : [{ path: `${folders.images}/${basename(images)}`, copy: images }]),
  ];
}

/** Returns the combined size of the k3s binary and the archive, in MiB. The image size limit is raised by this amount. */
export function k3sMib({ program, images }: K3sFiles): number {
  const files = [program, ...(images === undefined ? [] : [images])];
  return Math.ceil(files.reduce((bytes, file) => bytes + statSync(file).size, 0) / mibBytes);
}
