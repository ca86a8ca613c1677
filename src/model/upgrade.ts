// Settings for the `upgrade` service: the weekly window for security updates. Pure.
import { z } from 'zod';
import { settingsError } from './schema.ts';
import { sectionReader } from './section.ts';
import type { ClusterView } from './view.ts';

export const service = 'upgrade';

const days = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];
const weekMinutes = 7 * 24 * 60;

const clockIn = (timeZone: string) =>
  new Intl.DateTimeFormat('en-US', {
    timeZone,
    weekday: 'short',
    hour: '2-digit',
    minute: '2-digit',
    hourCycle: 'h23',
  });

function isTimeZone(name: string): boolean {
  try {
    return Boolean(clockIn(name));
  } catch {
    return false;
  }
}

export const upgradeSettingsShape = z.strictObject({
  schedule: z
    .string()
    .regex(
      new RegExp(`^(off|(${days.join('|')}) ([01]\\d|2[0-3]):[0-5]\\d)$`),
      'use a day and a time such as "Sun 03:00", or "off"',
    )
    .default('off')
    .describe('Start of the weekly window for security updates and reboots, such as `Sun 03:00`.'),
  hours: z
    .int()
    .min(1)
    .max(48)
    .default(4)
    .describe(
      'Length of the window. After the window has ended, the upgrade does not start on another machine.',
    ),
  timeZone: z
    .string()
    .refine(isTimeZone, 'use a name such as Europe/Berlin')
    .default('UTC')
    .describe('Time zone of the schedule.'),
});

function minuteOfWeek(text: string): number {
  const [day = '', hour, minute] = text.split(/[\s,:]+/);
  return (days.indexOf(day) * 24 + Number(hour)) * 60 + Number(minute);
}

export const upgradeSettingsIn = sectionReader<z.infer<typeof upgradeSettingsShape>>(
  service,
  upgradeSettingsShape,
  stored => {
    const { data, error } = upgradeSettingsShape.safeParse(stored);
    return data ?? { refused: settingsError(error, []) };
  },
);

/** Returns the wall-clock times of the window that is open now; undefined if it is closed. */
export function openWindow({ settings, wallMs }: Pick<ClusterView, 'settings' | 'wallMs'>) {
  const data = upgradeSettingsIn({ settings });
  if (data.schedule === 'off') return undefined;
  const minutes =
    (minuteOfWeek(clockIn(data.timeZone).format(wallMs)) - minuteOfWeek(data.schedule) + weekMinutes) %
    weekMinutes;
  const fromMs = (Math.floor(wallMs / 60_000) - minutes) * 60_000;
  return minutes < data.hours * 60 ? { fromMs, untilMs: fromMs + data.hours * 3_600_000 } : undefined;
}

export const upgradeLog = '/var/log/clusteros-upgrade.log';

const version = z.string().regex(/^(\d[\w.+:~-]*)?$/);
/** These texts end up in a shell script, so the patterns allow nothing else than Debian does. */
export const changeShape = z.object({
  name: z.string().regex(/^[a-z0-9][a-z0-9+.:-]*$/),
  from: version,
  to: version,
});

export const surveyShape = z.object({
  platform: z.string(),
  changes: z.array(changeShape),
  /** Updates that would remove another package. */
  heldBack: z.array(changeShape),
  needsReboot: z.boolean(),
  notes: z.array(z.string()),
});
export type Survey = z.infer<typeof surveyShape>;

export const upgradeRoles = { updates: 'updates', step: 'step' } as const;
