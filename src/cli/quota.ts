// The option --quota of users and projects.

export const quotaOption = [
  '--quota <SIZE>',
  'most space in the replicated shared folders, such as 100G or 2T; "none" resets it',
] as const;

/** The field of the configuration that the option sets, if it was given. "100 GiB" and "100gb" mean 100G. */
export function quotaField(text: string | undefined): { quota?: string | undefined } {
  if (text === undefined) return {};
  return { quota: text === 'none' ? undefined : text.toUpperCase().replace(/ ?([MGT])I?B$/, '$1') };
}
