// Tests the local health score and the quality of links.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  awarenessMax,
  lateToleranceMs,
  lossyAfterMs,
  lossyQuarantineMs,
  probeTimeoutMaxMs,
  probeTimeoutMinMs,
} from '../../../src/membership/limits.ts';
import { LinkQuality } from '../../../src/membership/link-quality.ts';
import { LocalHealth } from '../../../src/membership/local-health.ts';

test('a stall does not count as attended time and raises the health score', () => {
  const localHealth = new LocalHealth(0);
  assert.equal(localHealth.attend(1000, 1000), 1000);
  const toleratedMs = 1000 + lateToleranceMs;
  assert.equal(localHealth.attend(toleratedMs, 1000), toleratedMs, 'a small delay is normal');
  assert.equal(localHealth.score, 0);
  const before = localHealth.attend(2000, 2000);
  const stands = before + 500 + lateToleranceMs;
  // The tick was due at 2500 and arrived at 6000.
  assert.equal(localHealth.attend(6000, before + 500), stands);
  assert.deepEqual(localHealth.lapses, { count: 1, totalMs: 3500 - lateToleranceMs });
  assert.equal(localHealth.score, 1);
  assert.equal(localHealth.realMs(stands + 100), 6100, 'deadlines move by the length of the stall');
});

test('attended time stops while a tick is overdue, and this counts as one stall', () => {
  const localHealth = new LocalHealth(0);
  const stands = 1000 + lateToleranceMs;
  for (const nowMs of [2000, 2400, 3000]) assert.equal(localHealth.attend(nowMs, 1000), stands);
  assert.deepEqual(localHealth.lapses, { count: 1, totalMs: 3000 - stands });
  assert.equal(localHealth.score, 1);
  assert.equal(localHealth.attend(3100, stands + 500), stands + 100, 'time continues after the tick');
});

test('an input before the wake-up time is not late, even after a long pause', () => {
  const localHealth = new LocalHealth(0);
  assert.equal(localHealth.attend(50_000, 60_000), 50_000);
  assert.equal(localHealth.attend(60_000, 60_000), 60_000);
  assert.equal(localHealth.lapses.count, 0);
});

test('the health score stays within its bounds', () => {
  const localHealth = new LocalHealth(0);
  for (let i = 0; i < 20; i++) localHealth.worse();
  assert.equal(localHealth.score, awarenessMax);
  for (let i = 0; i < 20; i++) localHealth.better();
  assert.equal(localHealth.score, 0);
});

test('the ping timeout follows the round trip within its bounds (RFC 6298)', () => {
  const quality = new LinkQuality();
  for (let i = 0; i < 30; i++) quality.answered(0.3);
  assert.equal(quality.timeoutMs(), probeTimeoutMinMs);
  for (let i = 0; i < 60; i++) quality.answered(i % 2 === 0 ? 250 : 350);
  assert.ok(quality.timeoutMs() > 350 && quality.timeoutMs() < probeTimeoutMaxMs, `${quality.timeoutMs()}`);
  for (let i = 0; i < 60; i++) quality.answered(3000);
  assert.equal(quality.timeoutMs(), probeTimeoutMaxMs);
});

/** Simulates one probe per second and loses `missesOfTen` out of ten. Returns the seconds at which `lossy` changed. */
function verdicts(quality: LinkQuality, fromS: number, seconds: number, missesOfTen: number): number[] {
  const changes: number[] = [];
  for (let second = fromS; second < fromS + seconds; second++) {
    if ((second * 7) % 10 < missesOfTen) quality.missed();
    else quality.answered(1);
    if (quality.validate(second * 1000)) changes.push(second - fromS);
  }
  return changes;
}

test('a link with 80 % loss becomes lossy within 25 s and does not flap, and a link with 20 % loss never becomes lossy', () => {
  const bad = new LinkQuality();
  const changes = verdicts(bad, 0, 300, 8);
  assert.equal(changes.length, 1);
  assert.ok((changes[0] ?? 0) * 1000 >= lossyAfterMs && (changes[0] ?? 0) <= 25, `${changes}`);
  assert.deepEqual(verdicts(new LinkQuality(), 0, 300, 2), []);
});

test('a lossy link recovers after a quarantine, which grows with each relapse', () => {
  const quality = new LinkQuality();
  verdicts(quality, 0, 60, 8);
  const [first = 0] = verdicts(quality, 60, 300, 0);
  assert.ok(first * 1000 >= lossyQuarantineMs, `${first} s`);
  verdicts(quality, 360, 60, 8);
  const [second = 0] = verdicts(quality, 420, 600, 0);
  assert.ok(second > 1.5 * first, `${second} s after ${first} s`);
});
