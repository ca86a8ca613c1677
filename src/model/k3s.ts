// The Kubernetes settings that an operator can change, parsed from JSON. All servers use the same settings, because a k3s server does not
// start if its settings differ from those of the other servers (docs.k3s.io, cli/server, "critical configuration values"). Pure.

import { z } from 'zod';
import { taintsMax } from './limits.ts';
import { settingsError, textual } from './schema.ts';
import { sectionReader } from './section.ts';

const cidr = z.cidrv4('expected an IPv4 address range such as 10.42.0.0/16');
const ip = z.ipv4('expected an IPv4 address such as 10.43.0.10');
const domain = z
  .string()
  .regex(/^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/, 'expected a lowercase domain name such as cluster.local');
const member = z.string().regex(/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/, 'expected a machine name');
const tagName = z
  .string()
  .regex(/^[\p{L}\p{N}_.:/@-]{1,63}$/u, 'expected a tag of 1 to 63 letters, digits or . _ : / @ -');
const tagValue = textual.pipe(tagName);
/** A rule that taints the Kubernetes node of every member with the given tags. */
const taint = z.strictObject({
  tags: z
    .record(tagName, tagValue)
    .default({})
    .describe('Selects the machines that have all of these tags. If empty, selects all machines.'),
  key: z
    .string()
    .regex(
      /^([a-z0-9]([a-z0-9.-]*[a-z0-9])?\/)?[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?$/,
      'expected a key such as site.example/gpu',
    )
    .describe('Key of the taint.'),
  value: textual
    .pipe(z.string().regex(/^([A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?)?$/, 'expected a taint value'))
    .default('')
    .describe('Value of the taint.'),
  effect: z
    .enum(['NoSchedule', 'PreferNoSchedule', 'NoExecute'])
    .default('NoSchedule')
    .describe('Effect of the taint.'),
});
export const k3sFields = z.strictObject({
  servers: z
    .literal(['auto', 1, 3, 5], 'expected auto, 1, 3 or 5')
    .default('auto')
    .describe(
      'Number of servers: `auto`, 1, 3 or 5. `auto` means three if the cluster has at least three machines, and one otherwise.',
    ),
  roles: z
    .record(member, z.enum(['server', 'agent', 'none']))
    .default({})
    .describe(
      'Roles by machine name: `server`, `agent` or `none`. The leader chooses the roles of all other machines.',
    ),
  minimumVersion: z
    .string()
    .regex(/^(v1\.\d{1,3}\.\d{1,3})?$/, 'expected a version such as v1.33.13')
    .default('')
    .describe(
      'Minimum k3s version required for a machine to be assigned a role. If empty, any version is accepted.',
    ),
  clusterCidr: cidr.default('10.42.0.0/16').describe('Address range for pods.'),
  serviceCidr: cidr.default('10.43.0.0/16').describe('Address range for services.'),
  clusterDns: ip
    .optional()
    .describe('Address of the DNS service. Defaults to the tenth address of `serviceCidr`, as in k3s.'),
  clusterDomain: domain.default('cluster.local').describe('DNS domain of the cluster.'),
  flannelBackend: z
    .enum(['vxlan', 'host-gw', 'wireguard-native', 'none'])
    .default('vxlan')
    .describe('How flannel carries traffic between pods.'),
  disable: z
    .array(z.enum(['coredns', 'servicelb', 'traefik', 'local-storage', 'metrics-server', 'runtimes']))
    .default(['traefik', 'servicelb'])
    .describe('Packaged k3s components to disable.'),
  secretsEncryption: z
    .boolean()
    .default(false)
    .describe('Whether to encrypt Kubernetes secrets in the datastore.'),
  embeddedRegistry: z
    .boolean()
    .default(false)
    .describe('Whether to enable the k3s registry mirror, which shares container images between machines.'),
  tlsSans: z
    .array(z.string().regex(/^[A-Za-z0-9.:-]{1,253}$/, 'expected a host name or IP address'))
    .max(32)
    .default([])
    .describe('Additional host names and addresses to include in the API server certificate.'),
  taints: z
    .array(taint)
    .max(taintsMax)
    .default([])
    .describe('Taints to apply to Kubernetes nodes, based on machine tags.'),
  snapshots: z
    .strictObject({
      schedule: z
        .string()
        .refine(isSchedule, 'expected a five-field cron schedule such as "0 */12 * * *"')
        .default('0 */12 * * *')
        .describe('When to take a snapshot, in crontab(5) format.'),
      keep: z.int().min(1).max(100).default(5).describe('Number of scheduled snapshots to keep.'),
    })
    .default({ schedule: '0 */12 * * *', keep: 5 })
    .describe('Scheduled etcd snapshots.'),
});

/** Valid range for each crontab(5) field: minute, hour, day of the month, month, day of the week. */
const scheduleRanges = [
  [0, 59],
  [0, 23],
  [1, 31],
  [1, 12],
  [0, 6],
] as const;

/** Checks only the numbers, because k3s itself checks names such as `mon`. */
function isSchedule(text: string): boolean {
  const fields = text.split(' ');
  return (
    fields.length === scheduleRanges.length &&
    scheduleRanges.every(([least, most], at) => {
      const numbers = fields[at]?.match(/\d+/g) ?? [];
      return /^[\w*,/-]+$/.test(fields[at] ?? '') && numbers.every(each => +each >= least && +each <= most);
    })
  );
}

/** Returns the first and last addresses in an IPv4 range, as numbers. Also accepts a single address. */
function boundsOf(range: string): readonly [number, number] {
  const [address = '', bits = '32'] = range.split('/');
  const size = 2 ** (32 - Number(bits));
  const number = address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
  const first = Math.floor(number / size) * size;
  return [first, first + size - 1];
}

export function overlaps(a: string, b: string): boolean {
  const [firstA, lastA] = boundsOf(a);
  const [firstB, lastB] = boundsOf(b);
  return firstA <= lastB && firstB <= lastA;
}

/** Tailscale assigns addresses from this range (RFC 6598). */
const tailnetRange = '100.64.0.0/10';

/** Returns the default k3s DNS address, which is the tenth address in the service range. */
function usualDns(serviceCidr: string): string {
  const number = boundsOf(serviceCidr)[0] + 10;
  return [24, 16, 8, 0].map(shift => Math.floor(number / 2 ** shift) % 256).join('.');
}

export const k3sShape = k3sFields
  .transform(settings => ({
    ...settings,
    clusterDns: settings.clusterDns ?? usualDns(settings.serviceCidr),
  }))
  .check(({ value, issues }) => {
    const refuse = (path: string, message: string) =>
      issues.push({ code: 'custom', input: value, path: [path], message });
    const { clusterCidr, serviceCidr, clusterDns } = value;
    for (const [path, range] of Object.entries({ clusterCidr, serviceCidr }))
      if (overlaps(range, tailnetRange))
        refuse(path, `${range} overlaps ${tailnetRange}, the machines' address range`);
    if (overlaps(clusterCidr, serviceCidr))
      refuse('serviceCidr', `${serviceCidr} overlaps clusterCidr (${clusterCidr})`);
    if (!overlaps(serviceCidr, clusterDns))
      refuse('clusterDns', `${clusterDns} is not in serviceCidr (${serviceCidr})`);
  });

export type TaintRule = z.infer<typeof taint>;
export type K3sSettings = z.infer<typeof k3sShape>;

export const defaultSettings: K3sSettings = k3sShape.parse({});

/**
 * Settings that cannot change once the cluster exists: pods and services already depend on the network settings, and k3s cannot enable
 * encryption later (docs.k3s.io, cli/secrets-encrypt). Because these settings never change, every snapshot is compatible with them.
 */
export const fixedKeys = [
  'clusterCidr',
  'serviceCidr',
  'clusterDns',
  'clusterDomain',
  'flannelBackend',
  'secretsEncryption',
] as const;

/** Parses settings and fills in the defaults. If validation fails, returns the reason instead. */
export function settingsFrom(value: unknown): K3sSettings | { readonly refused: string } {
  const read = k3sShape.safeParse(value ?? {});
  if (read.success) return read.data;
  const known = [k3sFields, taint].flatMap(each => Object.keys(each.shape));
  return { refused: settingsError(read.error, known) };
}

/**
 * Omits the DNS address if it is the default for the service range, so that an operator who changes the range does not have to change
 * the address too.
 */
export function withoutUsualDns({ clusterDns, ...rest }: K3sSettings): Readonly<Record<string, unknown>> {
  return clusterDns === usualDns(rest.serviceCidr) ? rest : { clusterDns, ...rest };
}

export const service = 'k3s';

export const settingsIn = sectionReader(service, k3sShape, settingsFrom);
