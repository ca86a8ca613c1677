// Splits the manifest of a service's state into parts that fit within gRPC's size limit, and validates manifests from peers.
import type { ManifestPart, ManifestPart__Output } from '../../api/gen/clusteros/v1/ManifestPart.ts';
import type { StateFile as WireFile } from '../../api/gen/clusteros/v1/StateFile.ts';
import { manifestEntriesPerMessage } from '../limits.ts';
import { copyFilesMax } from './limits.ts';
import { checkManifest, type Manifest, type StateFile } from './manifest.ts';
import { inPieces } from './time-slices.ts';

/** Yields at least one part. @param base the peer's manifest; if set, the parts list only the changes since `base` */
export async function* partsOf(
  { token, generation, atMs, files }: Manifest,
  base: Manifest | undefined,
): AsyncGenerator<ManifestPart> {
  const changes: WireFile[] = [];
  await inPieces(files.values(), file => {
    const former = base?.files.get(file.path);
    if (former?.sha256 !== file.sha256 || former.mode !== file.mode)
      changes.push({ ...file, sha256: Buffer.from(file.sha256, 'hex') });
  });
  await inPieces(base?.files.keys() ?? [], path => {
    if (!files.has(path)) changes.push({ path });
  });
  const name = { token, generation, atMs, onlyChanges: base !== undefined };
  for (let at = 0; at === 0 || at < changes.length; at += manifestEntriesPerMessage)
    yield { ...name, files: changes.slice(at, at + manifestEntriesPerMessage) };
}

/**
 * Assembles a manifest from its parts. Returns undefined if there are no parts. Rejects if the manifest is invalid.
 * @param base the manifest to which the changes apply, if the parts list only changes
 */
export async function manifestFrom(
  parts: AsyncIterable<ManifestPart__Output>,
  base: Manifest | undefined,
): Promise<Manifest | undefined> {
  let files: Map<string, StateFile> | undefined;
  let manifest: Manifest | undefined;
  for await (const { token, generation, atMs, onlyChanges, files: changes } of parts) {
    files ??= new Map(onlyChanges ? base?.files : []);
    manifest = { token, generation, atMs, files };
    for (const { path, bytes, mode, sha256 } of changes) {
      files.delete(path);
      if (sha256.length > 0) files.set(path, { path, bytes, mode, sha256: sha256.toString('hex') });
    }
    if (files.size > copyFilesMax) throw new Error(`the manifest lists more than ${copyFilesMax} files`);
  }
  if (manifest) await checkManifest(manifest);
  return manifest;
}
