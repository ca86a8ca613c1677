// Parses k3s versions such as `v1.34.9+k3s1`. Detects unsupported versions, version skew and a known flannel bug.

import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem, problemText } from '../../model/problems/catalogue.ts';
import { shipped } from '../../model/shipped.ts';
import type { ViewNode } from '../../model/view.ts';
import { flannelFixedIn } from './limits.ts';

const maintainedMinors = shipped.k3s
  .map(({ version }) => versionFrom(`v${version}`)?.minor ?? 0)
  .toReversed();
const [oldestMaintained = 0] = maintainedMinors;
/** A cluster whose release has just reached its end of support must keep running until it is upgraded. */
const supportedMinors: readonly number[] = [oldestMaintained - 1, ...maintainedMinors];

export interface Version {
  readonly minor: number;
  readonly patch: number;
}

/** A member's k3s version; undefined when it is unknown. */
export const versionOf = ({ facts }: Pick<ViewNode, 'facts'>) => versionFrom(facts.versions?.k3s ?? '');

/** Parses a version such as `v1.35.1+k3s1`; undefined for any other text. */
export function versionFrom(text: string): Version | undefined {
  const [, minor, patch] = /^v1\.(\d+)\.(\d+)(\D|$)/.exec(text) ?? [];
  return minor === undefined || patch === undefined
    ? undefined
    : { minor: Number(minor), patch: Number(patch) };
}

/** Negative when `a` is older than `b`. */
export function compareVersions(a: Version, b: Version): number {
  return a.minor - b.minor || a.patch - b.patch;
}

/**
 * Explains why a kubelet at version `own` cannot join a server at version `server`; undefined if the versions are compatible. The kubelet may
 * be up to three minor versions older, but never newer (kubernetes.io, version skew policy).
 */
export function skewOf(own: Version | undefined, server: Version | undefined): Problem | undefined {
  if (!own || !server) return undefined;
  const text = (version: Version) => `v1.${version.minor}.${version.patch}`;
  if (own.minor > server.minor) return newProblem('version-skew', { own: text(own), server: text(server) });
  if (own.minor < server.minor - 3)
    return newProblem('version-too-old', { own: text(own), server: text(server) });
  return undefined;
}

/** Explains that this k3s version is not supported, and how to fix that; undefined for a supported or unknown version. */
export function unsupportedText(version: Version | undefined): string | undefined {
  if (!version || supportedMinors.includes(version.minor)) return undefined;
  const supported = `v1.${supportedMinors[0]} to v1.${supportedMinors.at(-1)}`;
  const code = version.minor < (supportedMinors[0] ?? 0) ? 'version-unsupported' : 'version-unknown';
  return problemText(code, { own: `v1.${version.minor}.${version.patch}`, supported });
}

export const isUnmaintained = ({ minor }: Version): boolean => minor < oldestMaintained;

/** True when flannel in this version permanently loses its network interface when tailscaled restarts. */
export function losesFlannel(version: Version | undefined): boolean {
  if (!version) return false;
  const fixed = flannelFixedIn[`1.${version.minor}`];
  return fixed === undefined ? version.minor < 33 : version.patch < fixed;
}

/** Whether a kernel, such as `6.12.48+deb13-amd64`, can map the IDs of a pod's volumes. tmpfs can since Linux 6.3 (kubernetes.io, "User Namespaces"). */
export function hasUserNamespaces(kernel = ''): boolean {
  const [major = 0, minor = 0] = kernel.split('.').map(each => Number.parseInt(each, 10));
  return major > 6 || (major === 6 && minor >= 3);
}
