// Parses the name of an image as Docker does (github.com/distribution/reference), and also in pyxis' form REGISTRY#IMAGE. Pure.
import { JobError } from '../job-error.ts';

export interface Reference {
  /** With its port, if it has one. */
  readonly registry: string;
  readonly repository: string;
  /** A tag, or a digest. */
  readonly version: string;
}

export const dockerHub = 'docker.io';
export const isDigest = (text: string) => /^sha256:[0-9a-f]{64}$/.test(text);
export const isFile = (name: string) => /^\.{0,2}\/|\.(sif|sqsh|squashfs)$/.test(name);

const host = String.raw`[a-zA-Z0-9.-]+(?::\d{1,5})?`;
const part = '[a-z0-9][a-z0-9._-]*';
const pattern = new RegExp(
  String.raw`^(?:docker://)?(?:(?:[\w$-]+@)?(?<named>${host})#|(?<first>(?=[^/]*[.:]|localhost/)${host})/)?` +
    String.raw`(?<path>${part}(?:/${part})*)(?::(?<tag>\w[\w.-]{0,127}))?(?:@(?<digest>sha256:[0-9a-f]{64}))?$`,
);

/** @throws JobError if the name is invalid */
export function referenceFrom(name: string): Reference {
  const { named, first, path, tag = 'latest', digest } = pattern.exec(name)?.groups ?? {};
  if (path === undefined)
    throw new JobError(
      `invalid image name "${name}"`,
      'use a name such as python:3.13 or ghcr.io/lab/train:v2, in lowercase, or the path of a .sif file',
    );
  const registry = (named ?? first ?? dockerHub).replace(/^(index|registry-1)\.docker\.io$/, dockerHub);
  const repository = registry === dockerHub && !path.includes('/') ? `library/${path}` : path;
  return { registry, repository, version: digest ?? tag };
}
