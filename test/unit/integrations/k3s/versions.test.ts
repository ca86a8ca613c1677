// Tests which versions of k3s can run together, and which versions can lose flannel's interface.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { losesFlannel, skewOf, versionFrom } from '../../../../src/integrations/k3s/versions.ts';
import { versionProblem } from '../../../../src/integrations/k3s/view.ts';
import { said } from '../../model/views.ts';

test('a kubelet may be up to three minor versions older than the servers, but not newer', () => {
  const skew = (own: string, server: string) => skewOf(versionFrom(own), versionFrom(server));
  assert.equal(skew('v1.34.9+k3s1', 'v1.34.1+k3s1'), undefined, 'patch versions may differ');
  assert.equal(skew('v1.31.0+k3s1', 'v1.34.9+k3s1'), undefined);
  assert.match(said(skew('v1.30.9+k3s1', 'v1.34.9+k3s1')), /more than three minor versions older/);
  assert.match(said(skew('v1.35.0+k3s1', 'v1.34.9+k3s1')), /is newer than v1\.34\.9 on the servers/);
  assert.equal(skew('something', 'v1.34.9+k3s1'), undefined, 'k3s itself has to check an unknown version');
});

test("k3s versions before the fix lose flannel's interface when tailscaled restarts", () => {
  for (const [version, loses] of [
    ['v1.32.99+k3s1', true],
    ['v1.33.12+k3s1', true],
    ['v1.33.13+k3s1', false],
    ['v1.34.8+k3s1', true],
    ['v1.34.9+k3s1', false],
    ['v1.36.2+k3s1', false],
    ['v1.40.0+k3s1', false],
  ] as const)
    assert.equal(losesFlannel(versionFrom(version)), loses, version);
});

test('a member gets no role if its k3s is unsupported or older than the minimum version', () => {
  const problem = (version: string, minimumVersion = '') =>
    versionProblem(
      { settings: { k3s: { version: 7, settings: { minimumVersion } } } },
      { facts: { versions: { k3s: version } } },
    );
  assert.match(problem('v1.34.8+k3s1', 'v1.34.9') ?? '', /older than v1\.34\.9, the minimum version/);
  assert.match(
    problem('v1.33.9+k3s1') ?? '',
    /not supported \(supported versions: v1\.34 to v1\.37\): install a newer k3s/,
  );
  for (const fine of ['v1.34.9+k3s1', 'v1.37.2+k3s1', 'something'])
    assert.equal(problem(fine, 'v1.34.9'), undefined);
});
