// Formats member details: address, round-trip time, message loss, last-seen time and tags.

import type { Member__Output } from '../api/gen/clusteros/v1/Member.ts';
import { ageText } from '../model/text.ts';
import { seenNowMs } from './limits.ts';
import type { Column } from './output.ts';

/** Shows the port only with `-o wide`, or if it is not the default port. */
export const addressColumn: Column<{ readonly address: string }> = {
  title: 'ADDRESS',
  widthMin: 11,
  cell: ({ address }) => address.replace(/:7443$/, ''),
  wideCell: ({ address }) => address,
};

/** Formats a round-trip time, such as `0.4ms`. Returns `-` if there is no measurement. */
export function rttText(rttMs: number): string {
  return rttMs > 0 ? `${rttMs.toFixed(1)}ms` : '-';
}

/** Formats a loss rate, such as `12%`. Returns `-` if there is no measurement. @param loss a fraction from 0 to 1 */
export function lossText(rttMs: number, loss: number): string {
  return rttMs > 0 ? `${Math.round(loss * 100)}%` : '-';
}

/** Formats tags, such as `rack=r2,site=north`. Returns `-` if there are none. */
export function tagsText(tags: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(tags).map(([key, value]) => (value === '' ? key : `${key}=${value}`));
  return pairs.sort().join(',') || '-';
}

/** Time since this agent last heard from the member, or `-` if it never has. */
export function seenText({ state, seenMs }: Member__Output): string {
  if (seenMs === 0 && (state === 'dead' || state === 'left')) return '-';
  // The last-seen time of a degraded member can also be "now", because some of its messages still arrive.
  const now = seenMs < seenNowMs && (state === 'alive' || state === 'degraded');
  return now ? 'now' : `${ageText(seenMs)} ago`;
}

/** The host in a member's HOST:PORT, without the brackets of an IPv6 address. */
export const ipIn = (address: string): string => address.replace(/^\[|\]?:\d+$/g, '');
